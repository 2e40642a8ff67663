package io.stele.client.internal.dial;

import io.stele.client.internal.EventLoop;
import io.stele.client.internal.settings.ClientSettings;
import io.stele.client.internal.settings.Endpoint;
import io.stele.transport.dial.Dialer;
import io.stele.transport.dial.DialerContext;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Opens a client's connections, and owns the network threads on which their handlers and timers run. */
public interface Connector extends EventLoop {
    /** The threads are shared with those of other clients for the same purpose, unless that is null. */
    static Connector create(
            ClientSettings settings, DialerContext sockets, @Nullable String purpose, Consumer<Throwable> onFailure) {
        if (settings.networks != null) {
            return new NetworkConnector(settings.networks.get(), settings.scheduler);
        }
        sockets.useEpoll(settings.useEpoll)
                .loadsNativeCode(settings.tlsOrDefault().isNative())
                .replyWaitNs(settings.spinLimitNs)
                .connectTimeoutNs(settings.connectTimeoutNs)
                .handshakeTimeoutNs(settings.handshakeTimeoutNs())
                .onFailure(onFailure);
        Dialer dialer = settings.sharedThreads == null || purpose == null
                ? new Dialer(sockets)
                : settings.sharedThreads.newDialer(purpose, settings.useEpoll, sockets);
        return new SocketConnector(dialer, settings, onFailure);
    }

    /** Starts to connect, in plaintext if {@code tls} is null. The handler receives the result. */
    void open(Endpoint endpoint, Dialer.@Nullable Security tls, ConnectionHandler handler);

    /** The calling thread may be about to send many requests. They can wait briefly for {@link #endBatch}. */
    default void beginBatch() {}

    default void endBatch() {}

    /** Closes all connections, after sending what is queued, and stops the threads. */
    void close();
}
