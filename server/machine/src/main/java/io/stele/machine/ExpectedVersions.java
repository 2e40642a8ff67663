package io.stele.machine;

import io.stele.machine.record.StateDigest;
import org.agrona.DirectBuffer;

/**
 * A cache of what a snapshot's keys say about their newest versions, by revision. Versions arrive in that order, so
 * they are compared without a random read of the tree of keys. It takes 4 MiB, and a key may displace another.
 */
final class ExpectedVersions {
    static final int SLOTS = 1 << 18;

    /** Pairs of a revision and a {@link #hash}. */
    private final long[] slots = new long[2 * SLOTS];

    /** Only the first change of a revision is cached. */
    void add(long revision, int subRevision, long hash) {
        if (subRevision == 0) {
            slots[slot(revision)] = revision;
            slots[slot(revision) + 1] = hash;
        }
    }

    boolean contains(long revision, int subRevision) {
        return subRevision == 0 && revision > 0 && slots[slot(revision)] == revision;
    }

    /** For a revision that this {@link #contains}. */
    long hashAt(long revision) {
        return slots[slot(revision) + 1];
    }

    /** Covers all that a key's record and its newest version have in common, except the revision. */
    static long hash(
            DirectBuffer key, int offset, int length, long createRevision, long version, long lease, long valueHash) {
        return StateDigest.hash(StateDigest.hash(valueHash, key, offset, length), createRevision, version, lease);
    }

    private static int slot(long revision) {
        return 2 * (int) (revision & (SLOTS - 1));
    }
}
