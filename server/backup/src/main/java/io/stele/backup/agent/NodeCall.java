package io.stele.backup.agent;

import java.io.IOException;
import java.util.function.Supplier;

/**
 * One call at a time from the backup's thread to the node's. Neither thread waits for the other. A buffer that the call
 * refers to belongs to the node's thread until the continuation runs, so the destination sets the pace.
 */
public final class NodeCall {
    /** Continues on the backup's thread. The result is null if the node could not produce it. */
    @FunctionalInterface
    interface Continuation<T> {
        void accept(T result) throws IOException;
    }

    private static final class Call<T> {
        private final Supplier<T> onNode;
        private final Continuation<T> then;
        private T result;

        Call(Supplier<T> onNode, Continuation<T> then) {
            this.onNode = onNode;
            this.then = then;
        }

        void serve() {
            result = onNode.get();
        }

        void resume() throws IOException {
            then.accept(result);
        }
    }

    private Runnable node = () -> {};
    private Runnable agent = () -> {};
    private volatile Call<?> requested;
    private volatile Call<?> served;
    private boolean isOpen;

    public void wakers(Runnable ofNode, Runnable ofAgent) {
        node = ofNode;
        agent = ofAgent;
    }

    /** Backup's thread. */
    <T> void send(Supplier<T> onNode, Continuation<T> then) {
        assert !isOpen;
        isOpen = true;
        requested = new Call<>(onNode, then);
        node.run();
    }

    /** Backup's thread: whether a call has been sent and its continuation has not run. */
    boolean isOpen() {
        return isOpen;
    }

    /** Backup's thread: runs the continuation of a call that was served; returns whether there was one. */
    boolean resume() throws IOException {
        Call<?> call = served;
        if (call == null) {
            return false;
        }
        served = null;
        isOpen = false;
        call.resume();
        return true;
    }

    /** Node's thread. */
    public boolean isRequested() {
        return requested != null;
    }

    /** Node's thread: serves the call that {@link #isRequested}. Its exceptions are the node's. */
    public void serve() {
        Call<?> call = requested;
        requested = null;
        try {
            call.serve();
        } finally {
            served = call;
            agent.run();
        }
    }
}
