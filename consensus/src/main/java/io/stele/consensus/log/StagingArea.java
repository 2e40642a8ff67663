package io.stele.consensus.log;

import org.agrona.DirectBuffer;

/**
 * Memory that the write-ahead log lends to the core for the payloads of unstable entries, so that it can write them
 * without another copy. The core keeps what does not fit in memory of its own.
 */
public interface StagingArea {
    /** {@link #add}: nothing was copied. */
    int NO_SPACE = -1;

    /** Has no space. */
    StagingArea NONE = new StagingArea() {
        @Override
        public int add(DirectBuffer payload, int offset, int length) {
            return NO_SPACE;
        }

        @Override
        public DirectBuffer buffer() {
            throw new IllegalStateException("nothing is staged");
        }

        @Override
        public void clear() {}
    };

    /** Copies a payload; returns its offset in {@link #buffer}, where it stays until {@link #clear}. */
    int add(DirectBuffer payload, int offset, int length);

    DirectBuffer buffer();

    /** Every payload has been appended to the log or dropped. */
    void clear();
}
