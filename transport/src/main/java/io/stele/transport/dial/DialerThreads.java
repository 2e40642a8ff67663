package io.stele.transport.dial;

import io.netty.channel.EventLoop;
import io.stele.transport.socket.NetworkThreads;
import java.util.Arrays;

/** The network threads of one or more {@link Dialer}s. They end when this object and all its dialers are closed. */
public final class DialerThreads implements AutoCloseable {
    /** From this Java release on, loading the epoll library prints a warning. */
    private static final int JNI_WARNING_RELEASE = 24;

    final NetworkThreads network;
    private final int count;
    private boolean isClosed;

    /** An array, because an error is reported when the heap may be full. */
    private volatile Dialer[] dialers = {};

    /** Takes the number of threads and their settings from the context. A thread starts with its first task. */
    public DialerThreads(DialerContext context) {
        count = context.loopCount;
        network = new NetworkThreads(
                "stele-client",
                count,
                context.useEpoll
                        && (context.loadsNativeCode || Runtime.version().feature() < JNI_WARNING_RELEASE),
                () -> new ReplyWait(context.replyWaitNs),
                this::onError);
    }

    /** Returns the next threads in turn, at most so many. */
    synchronized EventLoop[] take(int countMax) {
        EventLoop[] loops = new EventLoop[Math.min(count, countMax)];
        Arrays.setAll(loops, i -> network.group().next());
        return loops;
    }

    synchronized void add(Dialer dialer) {
        if (isClosed) {
            throw new IllegalStateException("the shared network threads were closed");
        }
        Dialer[] more = Arrays.copyOf(dialers, dialers.length + 1);
        more[dialers.length] = dialer;
        dialers = more;
    }

    /** Returns whether the threads have ended with this dialer. */
    boolean remove(Dialer dialer) {
        synchronized (this) {
            dialers = Arrays.stream(dialers)
                    .filter(other -> !other.equals(dialer))
                    .toArray(Dialer[]::new);
            if (!isClosed || dialers.length > 0) {
                return false;
            }
        }
        network.close();
        return true;
    }

    /** Nothing tells whose work the error has cut short. */
    private void onError(Throwable error) {
        for (Dialer dialer : dialers) {
            dialer.fail(error);
        }
    }

    @Override
    public void close() {
        synchronized (this) {
            isClosed = true;
        }
        remove(null);
    }
}
