package io.stele.node.snapshot;

import io.stele.consensus.RaftStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;

/**
 * Retains the WAL for followers that have just installed a snapshot. More may have been written during the transfer
 * than is normally retained, and the follower would then need one snapshot after another. The leader gives up on a
 * follower whose lag does not shrink.
 */
final class CatchUpRetention {
    private static final long GIVE_UP_NS = TimeUnit.SECONDS.toNanos(30);

    private static final class Follower {
        private final long memberId;
        private long logIndex;
        private long fewestMissing = Long.MAX_VALUE;
        private long gainedNs;

        Follower(long memberId, long logIndex, long nowNs) {
            this.memberId = memberId;
            this.logIndex = logIndex;
            gainedNs = nowNs;
        }
    }

    private final RaftStatus raft;
    private final List<Follower> followers = new ArrayList<>();

    CatchUpRetention(RaftStatus raft) {
        this.raft = raft;
    }

    /** Retains the WAL for a member that has installed a snapshot at this index. */
    void add(long memberId, long logIndex, long nowNs) {
        followers.removeIf(follower -> follower.memberId == memberId);
        followers.add(new Follower(memberId, logIndex, nowNs));
    }

    /** The index after which these members need the WAL, given a checkpoint up to {@code coveredIndex}. */
    long oldestIndex(LongPredicate counts, long coveredIndex, long nowNs) {
        long oldest = Long.MAX_VALUE;
        for (int i = followers.size() - 1; i >= 0; i--) {
            Follower follower = followers.get(i);
            long match = raft.matchIndex(follower.memberId);
            follower.logIndex = Math.max(follower.logIndex, match);
            long missing = coveredIndex - follower.logIndex;
            if (missing < follower.fewestMissing) {
                follower.fewestMissing = missing;
                follower.gainedNs = nowNs;
            }
            if (match < 0 || missing <= 0 || nowNs - follower.gainedNs >= GIVE_UP_NS) {
                followers.remove(i);
            } else if (counts.test(follower.memberId)) {
                oldest = Math.min(oldest, follower.logIndex);
            }
        }
        return oldest;
    }
}
