package io.stele.storage.page.io;

import org.agrona.collections.LongLongConsumer;

/**
 * Sends what a {@link WriteQueue} has written on to the disk, a little at a time. Those bytes do not change again, so
 * that costs no more writes, and the checkpoint need not send them all at once. It still syncs them. Writer thread.
 *
 * <p>Only blocks that were written whole are sent. The pages between them may still change, and writing them back would
 * also write-protect them.
 */
final class WriteBack {
    /** A sync of the WAL may queue behind this much. */
    private static final int BYTES_MAX = 256 * 1024;

    /** Each run of adjacent bytes is a request to the disk. */
    private static final int RUNS_MAX = 16;

    private final LongLongConsumer start;
    private final int blockBytes;
    private final int bytesMax;
    private final long[] starts = new long[RUNS_MAX];
    private final long[] ends = new long[RUNS_MAX];
    private int runCount;
    private long bytes;

    /** {@code start} takes the position and the length of a range. */
    WriteBack(int blockBytes, int regionBytes, LongLongConsumer start) {
        this.start = start;
        this.blockBytes = blockBytes;
        bytesMax = Math.min(BYTES_MAX, regionBytes / 16);
    }

    /** Throws if the write-back fails. */
    void onWritten(long position, int length) {
        int last = runCount - 1;
        if (last < 0 || position < starts[last] || position > ends[last]) {
            last = runCount++;
            starts[last] = position;
            ends[last] = position;
        }
        ends[last] = Math.max(ends[last], position + length);
        bytes += length;
        if (bytes >= bytesMax || runCount == RUNS_MAX) {
            startAll();
        }
    }

    /** The last block stays behind, because its end may be padding that the next value replaces. */
    private void startAll() {
        int last = runCount - 1;
        long end = ends[last];
        long kept = Math.max(starts[last], (end - 1) & -blockBytes);
        ends[last] = kept;
        for (int run = 0; run <= last; run++) {
            long from = (starts[run] + blockBytes - 1) & -blockBytes;
            long to = ends[run] & -blockBytes;
            if (from < to) {
                start.accept(from, to - from);
            }
        }
        starts[0] = kept;
        ends[0] = end;
        runCount = 1;
        bytes = 0;
    }
}
