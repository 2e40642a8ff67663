package io.stele.node.maintenance;

import io.stele.consensus.RaftStatus;
import io.stele.machine.cluster.AlarmTable;
import io.stele.machine.cluster.AlarmsView;
import io.stele.node.queue.InternalRequests;
import io.stele.node.state.StateIntegrity;
import io.stele.node.state.StateView;
import io.stele.node.write.QuotaGuard;
import io.stele.protocol.codec.AlarmAction;
import io.stele.protocol.codec.AlarmRequestEncoder;
import io.stele.protocol.codec.MessageHeaderEncoder;
import java.util.concurrent.TimeUnit;
import org.agrona.ExpandableArrayBuffer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Raises this member's alarms, and clears those that end automatically. An alarm is a log entry, so all members reject
 * the same requests from that index on.
 *
 * <pre>
 *   alarm     raised                                            cleared
 *   NOSPACE   by a member whose data is beyond its quota        by an operator
 *   CORRUPT   by a leader: no majority of members has one state by a leader, once a majority has
 * </pre>
 *
 * <p>A member that differs from a majority raises no alarm: it is fenced and repaired from a snapshot. Nor does one
 * whose disk is nearly full: the cluster can continue without it, and its status reports the problem. A read
 * replica beyond its quota refuses only its own clients' writes.
 */
public final class AlarmKeeper {
    private static final Logger LOG = LoggerFactory.getLogger(AlarmKeeper.class);

    /** A request may be lost, so it is repeated after this time. */
    private static final long REPEAT_NS = TimeUnit.SECONDS.toNanos(1);

    private final RaftStatus raft;
    private final StateView state;
    private final StateIntegrity integrity;
    private final QuotaGuard quota;
    private final InternalRequests requests;
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer(64);
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final AlarmRequestEncoder encoder = new AlarmRequestEncoder();
    private long leadsInTerm;
    private long agreementsBefore;
    private boolean isQuotaExceeded;
    private boolean hasRequested;
    private long askedNs;

    /** {@code requests}: submits this member's alarm requests. */
    public AlarmKeeper(
            RaftStatus raft, StateView state, StateIntegrity integrity, QuotaGuard quota, InternalRequests requests) {
        this.raft = raft;
        this.state = state;
        this.integrity = integrity;
        this.quota = quota;
        this.requests = requests;
    }

    public int doWork(long nowNs) {
        isQuotaExceeded |= quota.pollExceeded();
        if (hasRequested && nowNs - askedNs < REPEAT_NS) {
            return 0;
        }
        hasRequested = false;
        if (state.isFenced() || raft.leaderId() == 0) {
            return 0;
        }
        return noSpace(nowNs) || (raft.isLeader() && corrupt(nowNs)) ? 1 : 0;
    }

    private boolean noSpace(long nowNs) {
        if (!isQuotaExceeded) {
            return false;
        }
        isQuotaExceeded = false;
        long memberId = raft.memberId();
        if (state.machine().members().isReplica(memberId)
                || state.machine().alarms().find(AlarmTable.NO_SPACE, memberId) != null) {
            return false;
        }
        LOG.warn(
                "raising the NOSPACE alarm: {} bytes are in use and the quota is {}; compact, then"
                        + " disarm the alarm",
                state.spaceUsed(),
                quota.quotaBytes());
        return submitAlarm(AlarmAction.ACTIVATE, AlarmTable.NO_SPACE, memberId, AlarmTable.CAUSE_QUOTA, nowNs);
    }

    private boolean corrupt(long nowNs) {
        if (raft.term() != leadsInTerm) {
            leadsInTerm = raft.term();
            agreementsBefore = integrity.agreementCount();
        }
        AlarmsView alarms = state.machine().alarms();
        if (state.isClusterCorrupt()) {
            long memberId = raft.memberId();
            return alarms.find(AlarmTable.CORRUPT, memberId) == null
                    && submitAlarm(
                            AlarmAction.ACTIVATE,
                            AlarmTable.CORRUPT,
                            memberId,
                            AlarmTable.CAUSE_CORRUPTION_CHECK,
                            nowNs);
        }
        if (!alarms.isRaised(AlarmTable.CORRUPT) || integrity.agreementCount() == agreementsBefore) {
            return false;
        }
        for (AlarmTable.Alarm alarm : alarms.alarms()) {
            if (alarm.alarm() == AlarmTable.CORRUPT && alarm.cause() == AlarmTable.CAUSE_CORRUPTION_CHECK) {
                return submitAlarm(AlarmAction.DISARM, AlarmTable.CORRUPT, alarm.memberId(), alarm.cause(), nowNs);
            }
        }
        return false;
    }

    /** Submits an alarm request; a follower forwards it to the leader. */
    private boolean submitAlarm(AlarmAction action, int alarm, long memberId, int cause, long nowNs) {
        encoder.wrapAndApplyHeader(buffer, 0, header)
                .correlationId(0)
                .sessionId(0)
                .sequence(0)
                .memberId(memberId)
                .action(action)
                .alarm((short) alarm)
                .cause((short) cause);
        hasRequested = true;
        askedNs = nowNs;
        requests.submit(buffer, encoder.limit());
        return true;
    }
}
