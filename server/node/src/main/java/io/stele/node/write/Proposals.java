package io.stele.node.write;

import io.stele.consensus.ProposeResult;
import io.stele.consensus.Proposer;
import io.stele.consensus.log.Entry;
import io.stele.machine.FeatureLevel;
import io.stele.machine.MachineView;
import io.stele.machine.RequestLevel;
import io.stele.machine.auth.PrincipalEntry;
import io.stele.machine.record.MachineLimits;
import io.stele.machine.request.Effect;
import io.stele.machine.request.Permission;
import io.stele.machine.request.RequestType;
import io.stele.node.log.NodeConfig;
import io.stele.node.log.ReplicatedLog;
import io.stele.node.peer.FirstLevel;
import io.stele.node.peer.Peers;
import io.stele.node.queue.Envelope;
import io.stele.node.queue.Origin;
import io.stele.node.queue.Responder;
import io.stele.node.state.StateView;
import io.stele.protocol.ApiError;
import io.stele.protocol.Limit;
import io.stele.protocol.LongBuffer;
import io.stele.protocol.codec.LeaseGrantRequestDecoder;
import io.stele.protocol.codec.LeaseGrantRequestEncoder;
import io.stele.protocol.codec.MessageHeaderDecoder;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;

/** The leader's write path: checks alarms, disk space and quota, and proposes the request. */
public final class Proposals {
    private final MessageHeaderDecoder grantHeader = new MessageHeaderDecoder();
    private final LeaseGrantRequestDecoder grant = new LeaseGrantRequestDecoder();
    private final LeaseGrantRequestEncoder completedGrant = new LeaseGrantRequestEncoder();
    private final StateView state;
    private final PendingProposals pending;
    private final WriteWindow window;
    private final HeldRequests held;
    private final Responder responder;
    private final ReplicatedLog log;
    private final Peers peers;
    private final Proposer raft;
    private final QuotaGuard quota;
    private final DiskFullAdmission diskFull;
    private final long ttlMin;
    private final long tickNs;
    private final SplittableRandom leaseIds;
    private final PrincipalEntry principals = new PrincipalEntry();
    private final ExpandableArrayBuffer rewritten = new ExpandableArrayBuffer(128);

    Proposals(
            StateView state,
            PendingProposals pending,
            WriteWindow window,
            HeldRequests held,
            Responder responder,
            NodeConfig config,
            ReplicatedLog log,
            Peers peers) {
        this.state = state;
        this.pending = pending;
        this.window = window;
        this.held = held;
        this.responder = responder;
        this.log = log;
        this.peers = peers;
        raft = log.proposer();
        quota = new QuotaGuard(state, config.server().quotaBackendBytes());
        diskFull = new DiskFullAdmission(log, state);
        ttlMin = (TimeUnit.NANOSECONDS.toMillis(config.electionTimeoutNs()) * 3 / 2 + 999) / 1000;
        tickNs = config.tickNs();
        leaseIds = new SplittableRandom(config.bootId());
    }

    public QuotaGuard quota() {
        return quota;
    }

    /** As in etcd, a follower holds its own clients to its own quota, whatever the leader's is. */
    public boolean exceedsOwnQuota(Envelope request) {
        return request.origin() == Origin.CLIENT && quota.refuses(request.buffer(), request.offset(), request.length());
    }

    /** Proposes a request whose reply is awaited, or holds or fails it. */
    public void propose(Envelope request, long nowNs) {
        if (log.awaitsTimelineId() || (request.principal().isUser() && isLevelUncertain())) {
            held.hold(request, ApiError.NO_LEADER, nowNs);
            return;
        }
        ApiError refusal = refusal(request);
        boolean awaitsSpace = state.areFilesLost()
                ? refusal != null && expectsSuccessor(request, nowNs)
                : refusal == ApiError.NO_SPACE && mayFindSpace(request, nowNs);
        if (refusal != null && !awaitsSpace) {
            responder.fail(request, refusal);
            return;
        }
        if (awaitsFirstLevel(request)) {
            held.hold(request, ApiError.NO_LEADER, nowNs);
            return;
        }
        boolean mustWait = mustWait(request);
        if (awaitsSpace
                || held.awaitsCapacityBefore(request)
                || window.isFullFor(request, nowNs)
                || log.isAheadOfCheckpoint()
                || log.awaitsSegment()
                || (!mustWait && !reserve(request))) {
            held.holdBackPressured(request, nowNs);
            return;
        }
        if (mustWait) {
            held.holdForLongRequest(request, nowNs);
            return;
        }
        long result = append(request);
        if (result > 0) {
            if (request.type().effect() == Effect.BY_OPERATIONS) {
                request.txnCost(state.machine().checks().txnCost(request.buffer(), request.offset(), request.length()));
            }
            window.onProposed(request);
            pending.add(result, raft.term(), request, nowNs);
        } else if (result == ProposeResult.TRANSFERRING) {
            held.hold(request, ApiError.NO_LEADER, nowNs);
        } else if (result == ProposeResult.OVERLOADED) {
            held.holdBackPressured(request, nowNs);
        } else {
            responder.fail(request, error(result));
        }
    }

    /** A new leader does not know at once which voters have space. */
    private boolean mayFindSpace(Envelope request, long nowNs) {
        return lacksDiskSpace() && (raft.awaitsReports() || expectsSuccessor(request, nowNs));
    }

    private boolean lacksDiskSpace() {
        return state.isDiskFull() || raft.needsFullFollower();
    }

    /** A leader that cannot store writes is about to hand over. It needs one reply from its successor first. */
    private boolean expectsSuccessor(Envelope request, long nowNs) {
        return (state.isDiskFull() || state.areFilesLost())
                && raft.hasQuorumWithSpace(false)
                && (raft.isTransferring()
                        || !request.arrivedBefore(nowNs - raft.replyTimeoutTicks(raft.memberId()) * tickNs));
    }

    /** Proposes a request without waiting for its reply; the caller keeps the envelope. */
    public boolean tryPropose(Envelope request) {
        return !log.awaitsTimelineId() && refusal(request) == null && reserve(request) && append(request) > 0;
    }

    private boolean reserve(Envelope request) {
        return log.reserve(request.length() + (needsPrincipal(request) ? PrincipalEntry.OVERHEAD_MAX : 0));
    }

    /** The client's error for a negative {@link ProposeResult}. */
    static ApiError error(long result) {
        if (result == ProposeResult.MEMBERSHIP_INVALID) {
            return ApiError.UNHEALTHY;
        }
        if (result == ProposeResult.TOO_LARGE) {
            return ApiError.REQUEST_TOO_LARGE;
        }
        if (result == ProposeResult.OVERLOADED) {
            return ApiError.TOO_MANY_REQUESTS;
        }
        return result == ProposeResult.NO_LEADER ? ApiError.NO_LEADER : ApiError.NOT_LEADER;
    }

    private ApiError refusal(Envelope request) {
        if (state.areFilesLost()) {
            return ApiError.UNHEALTHY;
        }
        DirectBuffer buffer = request.buffer();
        int offset = request.offset();
        int length = request.length();
        MachineView machine = state.machine();
        if (request.type().effect() == Effect.BY_OPERATIONS && machine.checks().isTooCostly(buffer, offset, length)) {
            responder.limits().onReached(Limit.TXN_KEYS);
            return ApiError.TOO_MANY_OPERATIONS;
        }
        ApiError alarm = machine.checks().alarmRefusal(buffer, offset, length);
        if (alarm != null) {
            return alarm;
        }
        boolean fitsOnDisk = !lacksDiskSpace() || diskFull.allows(buffer, offset, length);
        return fitsOnDisk && !quota.refuses(buffer, offset, length) ? null : ApiError.NO_SPACE;
    }

    /**
     * A very long request waits until the one before it is committed and the WAL has room, so that no duty cycle copies
     * two of them or creates a segment. Later requests of this member's clients keep their order behind it. A follower
     * does the same for its clients: see {@link ForwardedRequests}.
     */
    private boolean mustWait(Envelope request) {
        if (request.length() <= RequestLevel.BASE_LENGTH_MAX) {
            return held.isAheadOf(request) && request.origin() != Origin.FORWARDED;
        }
        return held.isAheadOf(request)
                || raft.uncommittedBytes() > RequestLevel.BASE_LENGTH_MAX
                || !log.canAppend(request.length() + PrincipalEntry.OVERHEAD_MAX);
    }

    /** An alarm may keep the level out of the log, so its removal does not wait. */
    private boolean awaitsFirstLevel(Envelope request) {
        return FirstLevel.of(log.status(), log.level(), state, peers) > FeatureLevel.BASE
                && request.type() != RequestType.ALARM;
    }

    /** A new leader's unapplied entries may raise the level and enable authentication. */
    private boolean isLevelUncertain() {
        return state.machine().featureLevel() < FeatureLevel.AUTH
                && state.machine().appliedTerm() != raft.term();
    }

    private long append(Envelope request) {
        // The lease keeper decides how long an expiry waits for a transfer.
        if (request.type().effect() == Effect.EXPIRES_LEASE) {
            return raft.proposeDespiteTransfer(Entry.COMMAND, request.buffer(), request.offset(), request.length());
        }
        boolean hasPrincipal = needsPrincipal(request);
        boolean isGrant = request.type() == RequestType.LEASE_GRANT;
        if (!hasPrincipal && !isGrant) {
            return raft.propose(Entry.COMMAND, request.buffer(), request.offset(), request.length());
        }
        MutableDirectBuffer entry = LongBuffer.orReused(rewritten, request.length() + PrincipalEntry.OVERHEAD_MAX);
        entry.putBytes(0, request.buffer(), request.offset(), request.length());
        if (isGrant) {
            completeGrant(entry);
        }
        int length = hasPrincipal ? principals.append(request.principal(), entry, request.length()) : request.length();
        return raft.propose(hasPrincipal ? PrincipalEntry.TYPE : Entry.COMMAND, entry, 0, length);
    }

    /**
     * A user is recorded even while authentication is disabled, because an entry before this one may enable it. An
     * internal request type implies its principal.
     */
    private boolean needsPrincipal(Envelope request) {
        MachineView machine = state.machine();
        return request.principal().isUser()
                ? machine.featureLevel() >= FeatureLevel.AUTH
                : machine.auth().isEnabled() && request.type().permission() != Permission.INTERNAL;
    }

    /**
     * As in etcd, a lease outlasts this leader's election timeout, and the leader chooses the ID if the client did not.
     * The ID is random: a restore sets the replicated state back, so an ID derived from that state would be issued
     * again, and its old holder could revoke the new holder's lease.
     */
    private void completeGrant(MutableDirectBuffer entry) {
        grant.wrapAndApplyHeader(entry, 0, grantHeader);
        completedGrant.wrap(entry, grant.offset());
        if (ttlMin > MachineLimits.LEASE_TTL_MIN && grant.ttl() < ttlMin) {
            completedGrant.ttl(ttlMin);
        }
        if (grant.leaseId() == 0) {
            completedGrant.leaseId(leaseIds.nextLong(1, Long.MAX_VALUE));
        }
    }
}
