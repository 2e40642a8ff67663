package io.stele.consensus;

import io.stele.consensus.log.RaftLog;
import io.stele.consensus.progress.ProgressTable;
import io.stele.membership.Membership;

/**
 * A leadership transfer (§3.10 of the dissertation): the leader stops taking proposals, commits those it has, brings
 * the target up to date and tells it to campaign. It is aborted after an election timeout.
 *
 * <p>Committing first lets the leader answer every proposal itself. A leader that was removed or is shutting down would
 * not learn their outcome from its successor.
 */
final class Transfer {
    private final RaftState raft;
    private final RaftLog log;
    private long target;
    private boolean hasSentCampaignNow;
    private int elapsed;

    Transfer(RaftState raft) {
        this.raft = raft;
        this.log = raft.log();
    }

    boolean isUnderWay() {
        return target != 0;
    }

    long target() {
        return target;
    }

    void begin(long memberId) {
        if (target != memberId) {
            target = memberId;
            hasSentCampaignNow = false;
            elapsed = 0;
        }
    }

    /** Tells the target to campaign once it has the whole log, and all of that is committed. */
    void advance(ProgressTable progress) {
        if (target != 0
                && !hasSentCampaignNow
                && log.committed() == log.lastIndex()
                && progress.get(target).match() == log.lastIndex()) {
            hasSentCampaignNow = true;
            raft.send(MessageType.CAMPAIGN_NOW, target);
        }
    }

    void tick() {
        if (target != 0 && ++elapsed >= raft.config().electionTicks()) {
            end();
        }
    }

    void endUnless(Membership membership) {
        if (target != 0 && !membership.isVoter(target)) {
            end();
        }
    }

    void end() {
        target = 0;
        hasSentCampaignNow = false;
    }
}
