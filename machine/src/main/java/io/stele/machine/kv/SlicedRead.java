package io.stele.machine.kv;

/** A read whose reply is built in slices, while the state machine keeps applying between them. */
public interface SlicedRead extends AutoCloseable {
    /**
     * Writes the next slice, of about {@code bytes}, into {@code reply}; nothing if it has only looked or sorted.
     * Returns whether there are more.
     */
    boolean next(ReplyEncoder reply, int bytes);

    boolean isDone();

    /** Ends the read, finished or not. */
    @Override
    void close();
}
