package io.stele.server.node.snapshot;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class SnapshotSpaceCheckTest {
    private static final long NOW_NS = TimeUnit.HOURS.toNanos(1);
    private static final long MB = 1_000_000;

    private final SnapshotSpaceCheck room = new SnapshotSpaceCheck();

    @Test
    void shouldNotRetryASnapshotUntilThereIsMoreSpace() {
        assertTrue(room.mayBegin(160 * MB, NOW_NS));
        room.onRefused(0, 160 * MB, NOW_NS);
        assertFalse(room.mayBegin(160 * MB, NOW_NS + 1));
        assertFalse(room.mayBegin(169 * MB, NOW_NS + 2), "such a small change is noise");
        assertTrue(room.mayBegin(171 * MB, NOW_NS + 3));
    }

    @Test
    void shouldRetryOnceSpaceTakenDuringTheTransferIsFreed() {
        assertTrue(room.mayBegin(160 * MB, NOW_NS));
        room.onRefused(0, 3 * MB, NOW_NS);
        assertFalse(room.mayBegin(3 * MB, NOW_NS + 1));
        assertTrue(room.mayBegin(160 * MB, NOW_NS + 2), "as much space as at the start of the transfer");
    }

    @Test
    void shouldRetryOccasionally() {
        assertTrue(room.mayBegin(160 * MB, NOW_NS));
        room.onRefused(0, 160 * MB, NOW_NS);
        assertTrue(room.mayBegin(160 * MB, NOW_NS + TimeUnit.MINUTES.toNanos(5)));
        room.onComplete();
        assertTrue(room.mayBegin(MB, NOW_NS), "after a snapshot that fitted");
    }

    /** For example under a file system quota, which the free space does not reflect. */
    @Test
    void shouldRetrySoonerIfTheFreeSpaceLookedSufficient() {
        assertTrue(room.mayBegin(1_000_000 * MB, NOW_NS));
        room.onRefused(1_000_000 * MB, 1_000_000 * MB, NOW_NS);
        assertFalse(room.mayBegin(1_000_000 * MB, NOW_NS + 1));
        assertTrue(room.mayBegin(1_000_000 * MB, NOW_NS + TimeUnit.SECONDS.toNanos(30)));
    }
}
