package io.stele.machine.kv;

import io.stele.protocol.ReplyLengths;
import io.stele.storage.page.io.Fetch;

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

    /**
     * Goes back to the first item, of a read that has written at least one. {@code isMeasuring}: the items will only be
     * measured, so their values are not needed. Only {@code MeasuredRead} calls it.
     */
    default void rewind(boolean isMeasuring) {
        throw new UnsupportedOperationException("this read is not measured from outside");
    }

    /**
     * Prepares to measure the items. {@code slice} has all that were written so far. A read that can keep them adds
     * them to {@code lengths} and goes on; any other starts again. Only {@code MeasuredRead} calls it.
     */
    default void beginMeasuring(ReplyEncoder slice, ReplyLengths lengths) {
        rewind(true);
    }

    /** What the reply will contain, from the moment that it has been measured; otherwise null. */
    default ReplyLengths lengths() {
        return null;
    }

    /** The revision beyond which it stops the removal of compacted versions; {@code Long.MAX_VALUE} if it does not. */
    default long heldRevision() {
        return Long.MAX_VALUE;
    }

    /** Whether it keeps freed pages from being reused. */
    default boolean pinsPages() {
        return false;
    }

    boolean isDone();

    /** Ends the read, finished or not. */
    @Override
    void close();
}
