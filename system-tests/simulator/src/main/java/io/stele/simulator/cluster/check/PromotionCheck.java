package io.stele.simulator.cluster.check;

import io.stele.machine.cluster.MemberTable;
import io.stele.machine.record.MemberRecord;
import io.stele.simulator.Coverage;
import io.stele.simulator.Sometimes;
import io.stele.simulator.Violation;
import org.agrona.collections.LongHashSet;

/**
 * A learner that was added for automatic promotion keeps its mark until it is a voter, and so does a read replica. Any
 * learner but the first kind becomes a voter only on request, and a replica without keys never does. A voter becomes a
 * standby only on request. The peer port tells what the administrator asked for, also if the reply was lost.
 */
public final class PromotionCheck {
    public static final int AUTO_PROMOTED_PORT = 2381;
    public static final int REPLICA_PORT = 2382;
    public static final int KEYLESS_PORT = 2383;

    private final Coverage coverage;
    private final LongHashSet learners = new LongHashSet();
    private final LongHashSet requested = new LongHashSet();
    private final LongHashSet demotable = new LongHashSet();
    private final LongHashSet replaceable = new LongHashSet();

    public PromotionCheck(Coverage coverage) {
        this.coverage = coverage;
    }

    public void onPromotionRequested(long memberId) {
        requested.add(memberId);
    }

    public void onDemotionRequested(long memberId) {
        demotable.add(memberId);
    }

    public void onReplacementRequested(long memberId) {
        replaceable.add(memberId);
    }

    public static boolean isKeyless(MemberRecord member) {
        return member.peerUrls().get(0).endsWith(":" + KEYLESS_PORT);
    }

    /** Call before a new member's process starts, and afterwards. Returns whether no promotion is outstanding. */
    public boolean check(MemberTable table) {
        boolean isDone = true;
        for (MemberRecord member : table.members()) {
            long memberId = member.memberId();
            if (demotable.contains(memberId)
                    && member.isStandby()
                    && table.membership().isLearner(memberId)) {
                continue;
            }
            if (isKeyless(member) && member.mark() != MemberRecord.Mark.REPLICA) {
                throw new Violation("promotion", member + " has no keys, and is no plain replica");
            }
            boolean hasAutoPromotedPort = member.peerUrls().get(0).endsWith(":" + AUTO_PROMOTED_PORT);
            boolean replacesStandby = hasAutoPromotedPort && member.isReplica() && mayHaveReplacedStandby();
            boolean isAutoPromoted = hasAutoPromotedPort && !replacesStandby;
            boolean isLearner = table.membership().isLearner(memberId);
            boolean isReplica =
                    member.peerUrls().get(0).endsWith(":" + REPLICA_PORT) || isKeyless(member) || replacesStandby;
            if (member.autoPromotes() != (isLearner && isAutoPromoted)
                    || member.isReplica() != (isLearner && isReplica)) {
                throw new Violation("promotion", member + " has the wrong mark in " + table.membership());
            }
            if (isLearner) {
                learners.add(memberId);
                isDone &= !isAutoPromoted;
            } else if (learners.remove(memberId) && !requested.contains(memberId)) {
                if (!isAutoPromoted) {
                    throw new Violation("promotion", "the ordinary learner " + member + " was promoted unasked");
                }
                coverage.note(Sometimes.LEARNER_PROMOTED_BY_LEADER);
            }
        }
        return isDone;
    }

    /** A demotion can take effect after the administrator has chosen that voter for a replacement. */
    private boolean mayHaveReplacedStandby() {
        return replaceable.stream().anyMatch(demotable::contains);
    }
}
