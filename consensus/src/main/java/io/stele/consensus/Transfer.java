package io.stele.consensus;

import io.stele.consensus.log.RaftLog;
import io.stele.consensus.progress.Progress;
import io.stele.consensus.progress.ProgressTable;
import io.stele.membership.Membership;

/**
 * A leadership transfer (§3.10 of the dissertation): the leader stops taking proposals, commits those it has, brings
 * the target up to date and tells it to campaign. Catching up and campaigning each have a timeout that
 * follows the measured times: a leader that proposed again while the target saves its vote would make it lose.
 *
 * <p>Committing first lets the leader answer every proposal itself. A leader that was removed or is shutting down would
 * not learn their outcome from its successor.
 */
final class Transfer {
    private final RaftState raft;
    private final RaftLog log;
    private final ClusterPace pace;
    private long target;
    private boolean hasSentCampaignNow;
    private int elapsed;
    private long timeoutTicks;

    Transfer(RaftState raft, ClusterPace pace) {
        this.pace = pace;
        this.raft = raft;
        this.log = raft.log();
    }

    boolean isUnderWay() {
        return target != 0;
    }

    long target() {
        return target;
    }

    void begin(Progress member) {
        if (target != member.memberId()) {
            target = member.memberId();
            timeoutTicks = pace.replyTimeoutTicks(member);
            hasSentCampaignNow = false;
            elapsed = 0;
        }
    }

    /** Tells the target to campaign once it has the whole log, and all of that is committed. */
    void advance(ProgressTable progress) {
        if (target != 0 && !hasSentCampaignNow && mayCampaign(progress.get(target))) {
            hasSentCampaignNow = true;
            elapsed = 0;
            timeoutTicks = pace.replyTimeoutTicks(progress.get(target));
            raft.send(MessageType.CAMPAIGN_NOW, target);
        }
    }

    /** A target that still answers in this term has missed the request to campaign, or could not follow it yet. */
    void onHeartbeatReply(Progress member) {
        if (hasSentCampaignNow && member.memberId() == target && mayCampaign(member)) {
            raft.send(MessageType.CAMPAIGN_NOW, target);
        }
    }

    private boolean mayCampaign(Progress member) {
        return log.committed() == log.lastIndex() && member.match() == log.lastIndex();
    }

    void tick() {
        if (target != 0 && ++elapsed >= timeoutTicks) {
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
