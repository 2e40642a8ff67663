package io.stele.consensus.log;

import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Entries that have been accepted but not yet handed over to the write-ahead log: those of one duty cycle.
 *
 * <p>Payloads are copied into the {@link StagingArea} and, when that is full, into an arena. Both are reset with every
 * {@code advance()}. The arena grows up to a limit and never shrinks. A very long payload gets an array of its own, for
 * one cycle.
 */
final class UnstableLog {
    private static final int ARENA_INITIAL_LENGTH = 4096;
    private static final int ARENA_ENTRY_LENGTH_MAX = 2 * 1024 * 1024;
    private static final byte[] NO_BYTES = {};

    private final EntryList entries = new EntryList();
    private final UnsafeBuffer arena = new UnsafeBuffer(new byte[ARENA_INITIAL_LENGTH]);
    private final List<UnsafeBuffer> longPayloads = new ArrayList<>();
    private final StagingArea staging;
    private final int bytesMax;
    private int used;
    private int bytesOutsideArena;

    UnstableLog(StagingArea staging, int bytesMax) {
        this.staging = staging;
        this.bytesMax = bytesMax;
    }

    EntryList entries() {
        return entries;
    }

    boolean isEmpty() {
        return entries.count() == 0;
    }

    /** Index of the first entry; only when not empty. */
    long firstIndex() {
        return entries.get(0).logIndex();
    }

    Entry at(long logIndex) {
        return entries.get((int) (logIndex - firstIndex()));
    }

    boolean hasCapacityFor(int length) {
        return length <= bytesMax - used - bytesOutsideArena;
    }

    void append(long logIndex, long term, byte type, DirectBuffer buffer, int offset, int length) {
        assert isEmpty() || logIndex == firstIndex() + entries.count() : "gap at " + logIndex;
        assert hasCapacityFor(length) : "arena is full";
        int stagedOffset = staging.add(buffer, offset, length);
        if (stagedOffset != StagingArea.NO_SPACE) {
            entries.add(logIndex, term, type, staging.buffer(), stagedOffset, length);
            bytesOutsideArena += length;
            return;
        }
        if (length > ARENA_ENTRY_LENGTH_MAX) {
            UnsafeBuffer payload = new UnsafeBuffer(new byte[length]);
            payload.putBytes(0, buffer, offset, length);
            longPayloads.add(payload);
            entries.add(logIndex, term, type, payload, 0, length);
            bytesOutsideArena += length;
            return;
        }
        if (length > arena.capacity() - used) {
            grow(length);
        }
        if (length > 0) {
            arena.putBytes(used, buffer, offset, length);
        }
        entries.add(logIndex, term, type, arena, used, length);
        used += length;
    }

    /** Forgets the entries from an index on. Their bytes stay until {@link #clear}. */
    void truncateFrom(long logIndex) {
        entries.cut((int) (logIndex - firstIndex()));
    }

    void clear() {
        entries.clear();
        used = 0;
        bytesOutsideArena = 0;
        staging.clear();
        while (!longPayloads.isEmpty()) {
            longPayloads.remove(longPayloads.size() - 1).wrap(NO_BYTES); // pooled entries still refer to the buffer
        }
    }

    private void grow(int length) {
        int wanted = Math.max(used + length, (int) Math.min(bytesMax, 2L * arena.capacity()));
        byte[] grown = new byte[wanted];
        arena.getBytes(0, grown, 0, used);
        arena.wrap(grown); // entries refer to the buffer object, so they stay valid
    }
}
