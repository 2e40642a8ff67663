package io.stele.node.diagnostics;

import io.stele.consensus.RaftStatus;
import io.stele.node.peer.Peers;
import io.stele.protocol.codec.MemberProblem;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Says why writes cannot be committed or applied, in the log and in the member's status. */
final class QuorumMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(QuorumMonitor.class);
    private static final long REPEAT_NS = TimeUnit.SECONDS.toNanos(30);

    private final RaftStatus raft;
    private final Peers peers;
    private final PeerMonitor monitor;
    private final CommitProgress progress;
    private MemberProblem problemCode = MemberProblem.NONE;

    /** Only shown, never decided by. */
    private String problem;

    private long reportedNs;

    QuorumMonitor(RaftStatus raft, Peers peers, PeerMonitor monitor, CommitProgress progress) {
        this.raft = raft;
        this.peers = peers;
        this.monitor = monitor;
        this.progress = progress;
    }

    /** Why writes cannot be committed; null if there is no sign of that. */
    String problem() {
        return problem;
    }

    boolean hasProblem() {
        return problemCode != MemberProblem.NONE;
    }

    MemberProblem problemCode() {
        return problemCode;
    }

    /**
     * Each text is null if there is nothing to say.
     *
     * @param lostFiles what the operator must know of deleted data files
     * @param diskStall what waits for this member's disk without progress
     * @param diskSlowness in what way that disk is slow
     */
    void onTick(String lostFiles, String diskStall, boolean isDiskHung, String diskSlowness, long nowNs) {
        boolean commits = progress.onTick(nowNs);
        if (lostFiles != null) {
            // Never DISK_HUNG, for which a supervisor would kill the process, and with it the last copy of the files.
            report(MemberProblem.DISK_STALLED, lostFiles, nowNs);
        } else if (diskStall != null) {
            MemberProblem code = isDiskHung ? MemberProblem.DISK_HUNG : MemberProblem.DISK_STALLED;
            report(code, "cannot apply: " + diskStall + "; check this member's disk", nowNs);
        } else if (commits && !progress.isForwardingLost() && !lacksStreamsToLeader()) {
            if (hasProblem()) {
                LOG.info("writes are committed and applied again; the commit index is {}", raft.commitIndex());
            }
            problem = null;
            problemCode = MemberProblem.NONE;
            progress.onHealthy(nowNs);
        } else if (hasProblem() || progress.isOverdue(nowNs)) {
            String reason = commits || lacksStreamsToLeader() ? forwardingReason() : reason(diskSlowness, nowNs);
            report(MemberProblem.CANNOT_COMMIT, "cannot commit: " + reason, nowNs);
        }
    }

    private void report(MemberProblem code, String text, long nowNs) {
        boolean isNew = !hasProblem();
        problemCode = code;
        problem = text;
        if (isNew || nowNs - reportedNs >= REPEAT_NS) {
            reportedNs = nowNs;
            LOG.warn("{}", problem);
        }
    }

    private boolean lacksStreamsToLeader() {
        return progress.isFollowing() && !(peers.isConnected(raft.leaderId()) && peers.isHeard(raft.leaderId()));
    }

    private String forwardingReason() {
        return "this member hears leader " + peers.describe(raft.leaderId())
                + (lacksStreamsToLeader()
                        ? " but cannot forward writes to it; check"
                        : " but cannot forward writes to it, or gets no replies in time; check the leader's log, and")
                + " UDP traffic between the peer ports";
    }

    private String reason(String diskSlowness, long nowNs) {
        if (raft.membership().isEmpty()) {
            return "this member has no state yet and hears no leader; check UDP traffic between the peer ports";
        }
        long commitIndex = raft.commitIndex();
        long[] voters = raft.membership().voters();
        List<String> unreachable = describe(voters, id -> !monitor.isActive(id, nowNs));
        int reachable = voters.length - unreachable.size();
        int quorum = voters.length / 2 + 1;
        if (raft.isLeader() && commitIndex >= raft.lastIndex()) {
            return "a quorum has every entry, but writes time out on this leader"
                    + (diskSlowness == null
                            ? "; see its slow requests"
                            : ", whose " + diskSlowness + "; check this member's disk");
        }
        if (raft.isLeader()) {
            return "entry " + (commitIndex + 1) + " is not durable on a quorum; waiting for "
                    + String.join(", ", describe(voters, id -> raft.matchIndex(id) <= commitIndex))
                    + "; check their disks and the network path to them";
        }
        if (raft.isLed()) {
            return "leader " + peers.describe(raft.leaderId()) + " sends heartbeats but no commits; see its log";
        }
        List<String> refused = describe(voters, peers::isRefused);
        if (!refused.isEmpty()) {
            return "no leader, and a cluster origin mismatch with " + String.join(", ", refused)
                    + "; follow 'Members refuse each other' in docs/recovery.md";
        }
        if (reachable >= quorum) {
            return "no leader, although " + reachable + " of " + voters.length
                    + " voters are reachable; see their logs";
        }
        return "quorum lost: " + reachable + " of " + voters.length + " voters reachable, " + quorum
                + " needed; unreachable: " + String.join(", ", unreachable)
                + "; check their processes and UDP traffic between the peer ports";
    }

    private List<String> describe(long[] memberIds, LongPredicate filter) {
        return Arrays.stream(memberIds).filter(filter).mapToObj(peers::describe).toList();
    }
}
