package io.stele.perf.target;

import io.stele.client.Bytes;
import io.stele.client.ClientResources;
import io.stele.client.ConnectionState;
import io.stele.client.PutOptions;
import io.stele.client.SteleClient;
import io.stele.perf.load.Access;
import io.stele.perf.load.Completion;
import io.stele.perf.load.FleetDialer;
import io.stele.perf.load.Watcher;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;

/** A Java client with its default routing for each client of the fleet. It chooses its own home member. */
final class SteleFleet implements FleetDialer {
    /** Closing a client blocks until its member has replied. */
    private static final int CLOSING_MAX = 16;

    private final ExecutorService closers = Executors.newFixedThreadPool(CLOSING_MAX);
    private final List<String> endpoints;
    private final Access access;
    private final ClientResources resources;

    SteleFleet(List<String> endpoints, Access access, int ioThreads) {
        this.endpoints = endpoints;
        this.access = access;

        resources = ClientResources.create(ioThreads);
    }

    @Override
    public Connection open(int endpoint, Consumer<String> onBroken) {
        SteleClient client = SteleClient.connect(access.lightContext(endpoints)
                .resources(resources)
                .connectLazily(true)
                .directCallbacks(true)
                .connectionListener(state -> {
                    if (state == ConnectionState.DISCONNECTED) {
                        onBroken.accept("the client lost its connection");
                    }
                }));
        SteleLoadClient calls = new SteleLoadClient(client, Duration.ZERO);
        return new Connection() {
            @Override
            public CompletableFuture<?> grant(long lease, long ttlSeconds) {
                return client.lease().grant(lease, ttlSeconds);
            }

            @Override
            public void keepAlive(long lease, Completion completion) {
                calls.keepAlive(lease, completion);
            }

            @Override
            public CompletableFuture<?> put(byte[] key, byte[] value, long lease) {
                return client.kv().put(Bytes.of(key), Bytes.of(value), PutOptions.DEFAULT.withLease(lease));
            }

            @Override
            public CompletableFuture<?> watch(Watcher watcher) {
                return calls.watch(watcher);
            }

            @Override
            public CompletableFuture<?> close() {
                return CompletableFuture.runAsync(client::close, closers);
            }
        };
    }

    @Override
    public List<String> endpoints() {
        return endpoints;
    }

    @Override
    public boolean failsOver() {
        return true;
    }

    /** One for its requests, and one for its watches. */
    @Override
    public int socketsPerClient() {
        return 2;
    }

    @Override
    public void close() {
        closers.shutdown();
        resources.close();
    }
}
