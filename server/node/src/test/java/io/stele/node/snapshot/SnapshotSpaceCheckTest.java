package io.stele.node.snapshot;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class SnapshotSpaceCheckTest {
    private static final long NOW_NS = TimeUnit.HOURS.toNanos(1);
    private static final long MB = 1_000_000;

    private final SnapshotSpaceCheck spaceCheck = new SnapshotSpaceCheck();

    @Test
    void shouldNotRetryASnapshotUntilThereIsMoreSpace() {
        assertTrue(spaceCheck.mayBegin(160 * MB, NOW_NS));
        spaceCheck.onRefused(0, 160 * MB, NOW_NS);
        assertFalse(spaceCheck.mayBegin(160 * MB, NOW_NS + 1));
        assertFalse(spaceCheck.mayBegin(169 * MB, NOW_NS + 2), "such a small change is noise");
        assertTrue(spaceCheck.mayBegin(171 * MB, NOW_NS + 3));
    }

    @Test
    void shouldRetryOnceSpaceTakenDuringTheTransferIsFreed() {
        assertTrue(spaceCheck.mayBegin(160 * MB, NOW_NS));
        spaceCheck.onRefused(0, 3 * MB, NOW_NS);
        assertFalse(spaceCheck.mayBegin(3 * MB, NOW_NS + 1));
        assertTrue(spaceCheck.mayBegin(160 * MB, NOW_NS + 2), "as much space as at the start of the transfer");
    }

    @Test
    void shouldRetryOccasionally() {
        assertTrue(spaceCheck.mayBegin(160 * MB, NOW_NS));
        spaceCheck.onRefused(0, 160 * MB, NOW_NS);
        assertTrue(spaceCheck.mayBegin(160 * MB, NOW_NS + TimeUnit.MINUTES.toNanos(5)));
        spaceCheck.onComplete();
        assertTrue(spaceCheck.mayBegin(MB, NOW_NS), "after a snapshot that fitted");
    }

    /** For example under a file system quota, which the free space does not reflect. */
    @Test
    void shouldRetrySoonerIfTheFreeSpaceLookedSufficient() {
        assertTrue(spaceCheck.mayBegin(1_000_000 * MB, NOW_NS));
        spaceCheck.onRefused(1_000_000 * MB, 1_000_000 * MB, NOW_NS);
        assertFalse(spaceCheck.mayBegin(1_000_000 * MB, NOW_NS + 1));
        assertTrue(spaceCheck.mayBegin(1_000_000 * MB, NOW_NS + TimeUnit.SECONDS.toNanos(30)));
    }
}
