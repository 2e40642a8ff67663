package io.stele.transport.dial;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** The settings of a {@link Dialer}. */
public final class DialerContext {
    /** The longest frame that servers are asked to send. A longer key-value pair still arrives in one frame. */
    static final int FRAME_LENGTH_MAX = 4 * 1024 * 1024;

    int loopCount = 1;
    boolean useEpoll = true;
    long connectTimeoutNs = TimeUnit.SECONDS.toNanos(5);
    long handshakeTimeoutNs = connectTimeoutNs;
    int ringCapacity = 1024 * 1024;

    Supplier<String> credentials = () -> "";
    String clientName = "stele-java";
    public Function<String, List<InetAddress>> resolver = DialerContext::resolve;
    long replyWaitNs;
    boolean loadsNativeCode;
    DialerThreads threads;
    Consumer<Throwable> onFailure = error -> {};

    /** The number of network threads. */
    public DialerContext loopCount(int value) {
        loopCount = value;
        return this;
    }

    /** False selects the JDK's selector even where epoll is available. */
    public DialerContext useEpoll(boolean value) {
        useEpoll = value;
        return this;
    }

    /** Whether the process loads native code anyway, so that epoll causes no further warning on newer JDKs. */
    public DialerContext loadsNativeCode(boolean value) {
        loadsNativeCode = value;
        return this;
    }

    /** Runs on {@link #loopCount} of these threads, whose own settings then apply; null for threads of its own. */
    public DialerContext threads(DialerThreads value) {
        threads = value;
        return this;
    }

    /**
     * Is told when an error has lost a task or cut it short, so that no handler's state can be trusted any more. It is
     * called on any thread, perhaps repeatedly, and perhaps while the heap is full. The dialer can still be closed.
     */
    public DialerContext onFailure(Consumer<Throwable> value) {
        onFailure = value;
        return this;
    }

    /** For the TCP connection, and for each step of the handshake. */
    public DialerContext connectTimeoutNs(long value) {
        connectTimeoutNs = value;
        handshakeTimeoutNs = value;
        return this;
    }

    /** For each step of the handshake. Call it after {@link #connectTimeoutNs}. */
    public DialerContext handshakeTimeoutNs(long value) {
        handshakeTimeoutNs = value;
        return this;
    }

    /** How long a network thread may spin, yielding, for the reply to a single request; 0 to sleep at once. */
    public DialerContext replyWaitNs(long value) {
        replyWaitNs = value;
        return this;
    }

    /** The bytes of requests that may wait for one connection's network thread. */
    public DialerContext ringCapacity(int value) {
        ringCapacity = value;
        return this;
    }

    public DialerContext clientName(String value) {
        clientName = value;
        return this;
    }

    /** Supplies the token for each new connection, on its network thread; an empty string for none. */
    public DialerContext credentials(Supplier<String> value) {
        credentials = value;
        return this;
    }

    /** All addresses of a name; none if it is unknown. */
    private static List<InetAddress> resolve(String host) {
        try {
            return List.of(InetAddress.getAllByName(host));
        } catch (UnknownHostException e) {
            return List.of();
        }
    }
}
