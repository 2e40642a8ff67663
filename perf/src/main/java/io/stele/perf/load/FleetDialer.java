package io.stele.perf.load;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Opens the connections of a fleet's clients, which share their threads. */
public interface FleetDialer extends AutoCloseable {
    /** One client's connection. No call blocks. */
    interface Connection {
        CompletableFuture<?> grant(long lease, long ttlSeconds);

        /** The key count is 0 if the lease does not exist. */
        void keepAlive(long lease, Completion completion);

        /** A lease of 0 means none. */
        CompletableFuture<?> put(byte[] key, byte[] value, long lease);

        CompletableFuture<?> watch(Watcher watcher);

        CompletableFuture<?> close();
    }

    /** Begins to connect to the endpoint with this number. {@code onBroken} gets the reason if the connection fails. */
    Connection open(int endpoint, Consumer<String> onBroken);

    List<String> endpoints();

    /** Whether a connection chooses its member, and resumes its watches at another one, by itself. */
    boolean failsOver();

    /** How many sockets a client needs at least. */
    int socketsPerClient();

    @Override
    void close();
}
