package io.stele.client.internal;

import java.net.SocketAddress;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/**
 * Carries a client's frames to etcd, as gRPC calls. {@code stele-client-etcd} provides it as a service, and each
 * instance has one network thread. Not part of the API.
 */
public interface EtcdTransport extends EventLoop {
    /** The error text of a request that needs a label index. */
    String NO_INDEXES = "stele: etcd does not support label indexes and selectors";

    /**
     * Where and how to connect.
     *
     * @param authority the host and port as they were configured
     * @param tls creates an engine in client mode, or null for plaintext
     * @param pagesRanges whether long ranges are read in pages, because their consumer may not keep them in memory
     */
    record Target(
            SocketAddress address,
            String authority,
            @Nullable Supplier<SSLEngine> tls,
            long timeoutNs,
            boolean pagesRanges) {}

    /** Starts to connect. The link and its receiver run on the given loop, which may be this transport's own. */
    void open(Target target, EventLoop loop, Network.Receiver receiver);

    /** Sets what is told when an error has lost a task of the thread or cut it short. The heap may be full. */
    default void onFailure(Consumer<Throwable> listener) {}

    /** Closes all links and stops the thread. The other loops that links run on must have ended. */
    void close();
}
