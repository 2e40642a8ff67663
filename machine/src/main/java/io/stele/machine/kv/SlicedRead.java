package io.stele.machine.kv;

import io.stele.storage.page.Fetch;

/** A read whose reply is built in slices, while the state machine keeps applying between them. */
public interface SlicedRead extends AutoCloseable {
    /**
     * Writes the next slice, of about {@code bytes}, into {@code reply}; nothing if it has only looked or sorted.
     * Returns whether there are more.
     */
    boolean next(ReplyEncoder reply, int bytes);

    /** Whether {@link #next} can run without waiting for the disk. If not, ask again when {@code fetch} has ended. */
    default boolean fetch(Fetch fetch, int bytes) {
        return true;
    }

    boolean isDone();

    /** Ends the read, finished or not. */
    @Override
    void close();
}
