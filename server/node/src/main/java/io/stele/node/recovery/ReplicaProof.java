package io.stele.node.recovery;

import io.stele.node.recovery.rules.Incarnation;
import java.util.HashMap;
import java.util.Map;

/**
 * Collects the proof that a rolled-back read replica was not promoted on the disk that it has lost. A committed
 * promotion is in the logs of a majority of the voters. So there is none if a majority of one configuration {@linkplain
 * Incarnation#mayVouch vouches} for this process.
 *
 * <p>The replica may also have been a voter that was demoted. Each quorum that counted it then has another member in
 * that majority, so the replica raises its vote floor to the term of each voter that vouches.
 */
final class ReplicaProof {
    /** The digest of the membership in which each voter has vouched. */
    private final Map<Long, Long> digests = new HashMap<>();

    private boolean isAwaited;

    /** Meanwhile the member exchanges no Raft message, and takes no incarnation number. */
    boolean isAwaited() {
        return isAwaited;
    }

    void await(boolean value) {
        isAwaited = value;
        digests.clear();
    }

    void onVouched(long voterId, long memberDigest, int voterCount) {
        digests.put(voterId, memberDigest);
        long count = digests.values().stream()
                .filter(digest -> digest == memberDigest)
                .count();
        isAwaited &= count <= voterCount / 2;
    }
}
