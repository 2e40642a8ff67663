package io.stele.node.diagnostics;

import io.stele.consensus.RaftStatus;
import io.stele.node.envelope.Envelope;
import io.stele.node.member.Peers;
import io.stele.node.settings.NodeConfig;
import io.stele.protocol.codec.MemberProblem;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Notices that writes cannot be committed or applied, and says why, in the log and in the member's status. */
final class QuorumMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(QuorumMonitor.class);
    private static final long TIMEOUT_NS_MIN = TimeUnit.SECONDS.toNanos(3);

    /** Members of a cluster do not start at the same moment. */
    private static final long START_UP_NS = TimeUnit.SECONDS.toNanos(10);

    private static final long REPEAT_NS = TimeUnit.SECONDS.toNanos(30);

    private final RaftStatus raft;
    private final Peers peers;
    private final PeerMonitor monitor;
    private final long timeoutNs;
    private long commitIndex;
    private long committedNs;
    private long healthyNs;

    /** How long recent commits took. One that is no slower than twice that is not a problem, unless it times out. */
    private long commitTookNs;

    private long reportedNs;
    private long timedOutNs;
    private long succeededNs;
    private boolean hasTimedOut;
    private boolean isForwardingLost;
    private boolean isLeaderStuck;
    private String lostFiles;
    private String diskStall;
    private boolean isDiskHung;
    private String diskSlowness;
    private String problem;
    private MemberProblem problemCode = MemberProblem.NONE;
    private String surveyFinding;
    private boolean awaitsLostWrites;

    QuorumMonitor(RaftStatus raft, Peers peers, PeerMonitor monitor, NodeConfig config, long nowNs) {
        this.raft = raft;
        this.peers = peers;
        this.monitor = monitor;
        timeoutNs = Math.max(TIMEOUT_NS_MIN, config.leaderlessNs());
        commitIndex = raft.commitIndex();
        committedNs = nowNs;
        succeededNs = nowNs;
        healthyNs = nowNs + START_UP_NS;
    }

    /** Why writes cannot be committed; null if there is no sign of that. */
    String problem() {
        return problem;
    }

    MemberProblem problemCode() {
        return problemCode;
    }

    /**
     * A follower that receives no entries cannot see that its leader commits nothing, so the heartbeats carry that
     * fact.
     */
    void onHeartbeat(boolean cannotCommit) {
        isLeaderStuck = cannotCommit;
    }

    /** The only sign of forwarded writes that are lost on the way. */
    void onWriteTimedOut(long nowNs) {
        if (nowNs - committedNs >= timeoutNs) {
            hasTimedOut = true;
        } else if (nowNs - succeededNs >= Envelope.TIMEOUT_NS) {
            isForwardingLost = true;
        }
        timedOutNs = nowNs;
    }

    void onWriteSucceeded(long nowNs) {
        succeededNs = nowNs;
        isForwardingLost = false;
    }

    /** What waits for this member's disk without progress, and in what way that disk is slow; null for nothing. */
    void onDisk(String stall, boolean isHung, String slowness) {
        isDiskHung = isHung;
        diskStall = stall;
        diskSlowness = slowness;
    }

    /** What the operator must know of deleted data files; null if there are none. */
    void onFiles(String text) {
        lostFiles = text;
    }

    /** What a survey of the members' logs has found; null if there is a leader. */
    String surveyFinding() {
        return surveyFinding;
    }

    boolean awaitsLostWrites() {
        return awaitsLostWrites;
    }

    void onSurvey(String finding, boolean isWaiting) {
        surveyFinding = finding;
        awaitsLostWrites = isWaiting;
    }

    void onPause(long pauseNs) {
        healthyNs += problem == null ? pauseNs : 0;
    }

    void onTick(long nowNs) {
        boolean hasCommitted = raft.commitIndex() != commitIndex;
        if (hasCommitted) {
            commitIndex = raft.commitIndex();
            commitTookNs = Math.max(Math.min(nowNs - healthyNs, nowNs - committedNs), commitTookNs / 2);
            committedNs = nowNs;
        }
        hasTimedOut &= !hasCommitted && nowNs - timedOutNs < Envelope.TIMEOUT_NS;
        isLeaderStuck &= !raft.isLeader();
        isForwardingLost &= isFollowing() && nowNs - timedOutNs < Envelope.TIMEOUT_NS;
        boolean commits =
                hasCommitted || (raft.isLed() && commitIndex >= raft.lastIndex() && !hasTimedOut && !isLeaderStuck);
        if (lostFiles != null) {
            // Never DISK_HUNG, for which a supervisor would kill the process, and with it the last copy of the files.
            problemCode = MemberProblem.DISK_STALLED;
            report(lostFiles, nowNs);
        } else if (diskStall != null) {
            problemCode = isDiskHung ? MemberProblem.DISK_HUNG : MemberProblem.DISK_STALLED;
            report("cannot apply: " + diskStall + "; check this member's disk", nowNs);
        } else if (commits && !isForwardingLost && !lacksStreamsToLeader()) {
            if (problem != null) {
                LOG.info("writes are committed and applied again; the commit index is {}", commitIndex);
            }
            problem = null;
            problemCode = MemberProblem.NONE;
            healthyNs = nowNs;
        } else if (hasTimedOut || problem != null || nowNs - healthyNs >= patienceNs()) {
            problemCode = MemberProblem.CANNOT_COMMIT;
            report("cannot commit: " + (commits || lacksStreamsToLeader() ? forwardingReason() : reason(nowNs)), nowNs);
        }
    }

    private long patienceNs() {
        return Math.max(timeoutNs, Math.min(2 * commitTookNs, Envelope.TIMEOUT_NS));
    }

    private void report(String text, long nowNs) {
        boolean isNew = problem == null;
        problem = text;
        if (isNew || nowNs - reportedNs >= REPEAT_NS) {
            reportedNs = nowNs;
            LOG.warn("{}", problem);
        }
    }

    private boolean isFollowing() {
        return raft.isLed() && !raft.isLeader();
    }

    private boolean lacksStreamsToLeader() {
        return isFollowing() && !(peers.isConnected(raft.leaderId()) && peers.isHeard(raft.leaderId()));
    }

    private String forwardingReason() {
        return "this member hears leader " + peers.describe(raft.leaderId())
                + (lacksStreamsToLeader()
                        ? " but cannot forward writes to it; check"
                        : " but cannot forward writes to it, or gets no replies in time; check the leader's log, and")
                + " UDP traffic between the peer ports";
    }

    private String reason(long nowNs) {
        if (raft.membership().isEmpty()) {
            return "this member has no state yet and hears no leader; check UDP traffic between the peer ports";
        }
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
