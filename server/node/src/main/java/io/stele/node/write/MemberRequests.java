package io.stele.node.write;

import io.stele.consensus.Leadership;
import io.stele.consensus.ProposeResult;
import io.stele.consensus.Proposer;
import io.stele.machine.FeatureLevel;
import io.stele.machine.cluster.MemberTable;
import io.stele.machine.record.MemberRecord;
import io.stele.machine.record.MemberRecord.Mark;
import io.stele.membership.Membership;
import io.stele.membership.MembershipChange;
import io.stele.node.log.NodeConfig;
import io.stele.node.log.ReplicatedLog;
import io.stele.node.peer.PeerVersion;
import io.stele.node.peer.Peers;
import io.stele.node.queue.Envelope;
import io.stele.node.queue.InternalRequests;
import io.stele.node.queue.Responder;
import io.stele.node.queue.Stage;
import io.stele.node.read.ReplicaLag;
import io.stele.node.state.StateView;
import io.stele.protocol.ApiError;
import io.stele.protocol.codec.MemberChangeRequestDecoder;
import io.stele.protocol.codec.MemberChangeRequestEncoder;
import io.stele.protocol.codec.MemberItemEncoder;
import io.stele.protocol.codec.MemberListReplyEncoder;
import io.stele.protocol.codec.MemberOperation;
import io.stele.protocol.codec.MessageHeaderDecoder;
import io.stele.protocol.codec.MessageHeaderEncoder;
import io.stele.protocol.codec.MoveLeaderReplyEncoder;
import io.stele.protocol.codec.MoveLeaderRequestDecoder;
import io.stele.settings.ConfigException;
import io.stele.settings.ListenUrl;
import io.stele.storage.wal.EntryView;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.agrona.ExpandableArrayBuffer;

/** Handles membership requests: lists members, checks and proposes changes as etcd does, and transfers leadership. */
public final class MemberRequests {

    private static final long PROMOTION_WAIT_NS = TimeUnit.SECONDS.toNanos(2);

    /** Members report to each other every two seconds. */
    private static final long REPORT_WAIT_NS = TimeUnit.SECONDS.toNanos(3);

    private static final long PUBLISH_INTERVAL_NS = TimeUnit.SECONDS.toNanos(2);

    private record Invitation(MemberOperation operation, String peerUrls) {}

    private final NodeConfig config;
    private final StateView state;
    private final Peers peers;
    private final PendingProposals pending;
    private final Responder responder;
    private final ReplicaLag replica;
    private final ReplicatedLog log;
    private final Proposer raft;
    private final Leadership leadership;
    private final AutoPromotion promotion;
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
    private final ExpandableArrayBuffer context = new ExpandableArrayBuffer();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final MessageHeaderEncoder headerEncoder = new MessageHeaderEncoder();
    private final Queue<Invitation> invited = new ConcurrentLinkedQueue<>();
    private long addedCount;
    private long nextPublishNs;

    private Envelope transfer;
    private long transferTarget;
    private long transferDeadlineNs;

    MemberRequests(
            NodeConfig config,
            ReplicatedLog log,
            StateView state,
            Peers peers,
            PendingProposals pending,
            Responder responder,
            ReplicaLag replica,
            long nowNs) {
        this.config = config;
        this.replica = replica;
        this.state = state;
        this.peers = peers;
        this.pending = pending;
        this.responder = responder;
        this.log = log;
        raft = log.proposer();
        leadership = log.leadership();
        promotion = new AutoPromotion(config, raft, state, peers, nowNs);
    }

    public void list(Envelope envelope) {
        sendList(envelope, 0);
    }

    private void sendList(Envelope envelope, long memberId) {
        List<MemberRecord> members = state.machine().members().members();
        Membership membership = state.machine().members().membership();
        MemberListReplyEncoder reply = new MemberListReplyEncoder();
        reply.wrapAndApplyHeader(buffer, 0, headerEncoder)
                .correlationId(envelope.correlationId())
                .revision(0)
                .raftTerm(raft.term())
                .memberCount(members.size())
                .memberId(memberId)
                .leaderId(replica.isBehind() ? 0 : raft.leaderId()); // a client leaves a member that names no leader
        reply.flags().clear();
        int at = reply.limit();
        MemberItemEncoder item = new MemberItemEncoder();
        for (MemberRecord member : members) {
            item.wrapAndApplyHeader(buffer, at, headerEncoder)
                    .memberId(member.memberId())
                    .learner((short) (member.isStandby() ? 2 : membership.isLearner(member.memberId()) ? 1 : 0))
                    .replica((short) (member.isReplica() ? 1 : 0));
            item.name(member.name())
                    .peerUrls(String.join(",", member.peerUrls()))
                    .clientUrls(String.join(",", member.clientUrls()));
            at = item.limit();
        }
        responder.complete(envelope, buffer, 0, at);
    }

    /** Without a leader, an update of a member's peer URLs may be what restores the quorum that it needs. */
    public void anticipateUpdate(Envelope envelope, long nowNs) {
        MemberChangeRequestDecoder request = new MemberChangeRequestDecoder();
        request.wrapAndApplyHeader(envelope.buffer(), envelope.offset(), header);
        long memberId = request.memberId();
        if (raft.leaderId() == 0
                && request.operation() == MemberOperation.UPDATE
                && state.machine().members().member(memberId) != null) {
            List<String> peerUrls =
                    record(MemberOperation.UPDATE, memberId, request).peerUrls();
            if (areUrls(peerUrls)) {
                peers.onMoveRequested(memberId, peerUrls, nowNs);
            }
        }
    }

    /** Proposes a change on the leader. False, with no effect, if it has to wait for this or another leader. */
    public boolean change(Envelope envelope, long nowNs) {
        if (!raft.hasCommittedInTerm() || log.awaitsTimelineId() || awaitsAuthState()) {
            return false;
        }
        MemberChangeRequestDecoder request = new MemberChangeRequestDecoder();
        request.wrapAndApplyHeader(envelope.buffer(), envelope.offset(), header);

        MemberOperation operation = request.operation();
        long memberId = isAddition(operation) ? newMemberId() : request.memberId();
        MemberRecord record = record(operation, memberId, request);
        ApiError error = pending.isFull() ? ApiError.TOO_MANY_REQUESTS : refusal(operation, memberId, record);
        if (error == ApiError.LEARNER_NOT_READY && awaitsLearner(envelope, memberId, nowNs)) {
            return false;
        }
        if (error == ApiError.NOT_AT_LISTED_URL) {
            peers.listedAddresses().queryAgain();
        }
        ApiError noQuorum = operation == MemberOperation.DEMOTE ? ApiError.DEMOTION_COSTS_QUORUM : ApiError.UNHEALTHY;
        boolean mayPass = error == ApiError.NOT_AT_LISTED_URL // the next query may find this member there
                || (error == noQuorum && check().mayHavePausedVoter());
        if (mayPass && hasWaitedLess(envelope, REPORT_WAIT_NS, nowNs)) {
            return false;
        }
        boolean needsReports = operation == MemberOperation.REPLACE || operation == MemberOperation.DEMOTE;
        if (error == null && needsReports && !check().isQuorumHeard(memberId, envelope)) {
            if (hasWaitedLess(envelope, REPORT_WAIT_NS, nowNs)) {
                return false;
            }
            error = noQuorum;
        }
        if (error == null && takesVote(operation) && transfersLeadershipFirst(memberId)) {
            return false;
        }
        if (error == null) {
            MembershipChange change =
                    toChange(operation, memberId, record).context(context, 0, record.encode(context, 0));
            long result = raft.proposeMembership(change);
            if (result > 0) {
                pending.add(result, raft.term(), envelope, nowNs);
                return true;
            }
            if (result == ProposeResult.TRANSFERRING || result == ProposeResult.MEMBERSHIP_PENDING) {
                return false;
            }
            error = Proposals.error(result);
        }
        responder.fail(envelope, error);
        return true;
    }

    /**
     * Membership changes and leadership transfers are not authorized again at apply, so a new leader first applies the
     * revocations that its predecessors acknowledged.
     */
    public boolean awaitsAuthState() {
        return raft.isLeader() && state.machine().appliedTerm() != raft.term();
    }

    /** A running learner reports itself ready slightly before the leader has its acknowledgement. */
    private boolean awaitsLearner(Envelope request, long learnerId, long nowNs) {
        boolean isRunning = peers.isHeard(learnerId) || peers.isConnected(learnerId);
        return isRunning && hasWaitedLess(request, PROMOTION_WAIT_NS, nowNs);
    }

    private static boolean hasWaitedLess(Envelope request, long waitNs, long nowNs) {
        return !request.isExpired(nowNs + Envelope.TIMEOUT_NS - waitNs);
    }

    private static boolean isAddition(MemberOperation operation) {
        return operation == MemberOperation.ADD
                || operation == MemberOperation.ADD_LEARNER
                || operation == MemberOperation.ADD_AUTO_PROMOTED
                || operation == MemberOperation.ADD_REPLICA;
    }

    private static boolean takesVote(MemberOperation operation) {
        return operation == MemberOperation.REMOVE
                || operation == MemberOperation.REPLACE
                || operation == MemberOperation.DEMOTE;
    }

    private ReconfigurationCheck check() {
        return new ReconfigurationCheck(config, raft, state, peers);
    }

    /**
     * A leader that is one of two voters transfers leadership instead of giving up its vote. The reply proves only
     * that the leader has saved the commit index, and it is the remaining voter that needs it once the other has gone.
     */
    private boolean transfersLeadershipFirst(long memberId) {
        Membership membership = raft.membership();
        if (memberId != raft.memberId() || membership.voterCount() != 2) {
            return false;
        }
        for (long voter : membership.voters()) {
            if (voter != memberId) {
                leadership.transferLeadership(voter);
            }
        }
        return true;
    }

    /** The record that a change carries: for a replacement, that of the new member. */
    private MemberRecord record(MemberOperation operation, long memberId, MemberChangeRequestDecoder request) {
        String name = request.name();
        List<String> peerUrls = split(request.peerUrls());
        List<String> clientUrls = split(request.clientUrls());
        return switch (operation) {
            case ADD, ADD_LEARNER -> new MemberRecord(memberId, "", peerUrls, List.of());
            case ADD_AUTO_PROMOTED -> new MemberRecord(memberId, "", peerUrls, List.of(), Mark.AUTO_PROMOTED);
            case ADD_REPLICA -> new MemberRecord(memberId, "", peerUrls, List.of(), Mark.REPLICA);
            case REPLACE -> new MemberRecord(newMemberId(), "", peerUrls, clientUrls, markOfReplacement(memberId));
            case DEMOTE -> new MemberRecord(memberId, null, null, null, Mark.STANDBY);
            case UPDATE -> new MemberRecord(memberId, null, peerUrls, null);
            case PUBLISH -> new MemberRecord(memberId, name, null, clientUrls);
            case PUBLISH_STANDBY -> standbyRecord(memberId, name, clientUrls);
            default -> new MemberRecord(memberId, null, null, null);
        };
    }

    /**
     * A request without a name withdraws the standby mark. A plain {@code PUBLISH} cannot do that, because a member
     * that has yet to apply its demotion also sends one.
     */
    private MemberRecord standbyRecord(long memberId, String name, List<String> clientUrls) {
        boolean isReplica = state.machine().members().isReplica(memberId); // it may have been promoted since it asked
        return name.isEmpty()
                ? new MemberRecord(memberId, null, null, null, isReplica ? Mark.REPLICA : Mark.NONE)
                : new MemberRecord(memberId, name, null, clientUrls, isReplica ? Mark.STANDBY : Mark.NONE);
    }

    /** The replacement of a standby says itself whether it has the keys. */
    private Mark markOfReplacement(long memberId) {
        MemberTable members = state.machine().members();
        MemberRecord member = members.member(memberId);
        if (member == null) {
            return Mark.NONE;
        }
        if (member.isReplica()) {
            return Mark.REPLICA;
        }
        return members.membership().isVoter(memberId) ? Mark.AUTO_PROMOTED : member.mark();
    }

    private static List<String> split(String urls) {
        return urls.isEmpty() ? List.of() : List.of(urls.split(",", -1));
    }

    /** The reply names the member of the first step. */
    private static MembershipChange toChange(MemberOperation operation, long memberId, MemberRecord record) {
        return switch (operation) {
            case ADD, PROMOTE -> MembershipChange.addVoter(memberId);
            case ADD_LEARNER, ADD_AUTO_PROMOTED, ADD_REPLICA, DEMOTE -> MembershipChange.addLearner(memberId);
            case REPLACE -> MembershipChange.addLearner(record.memberId()).and(MembershipChange.Kind.REMOVE, memberId);
            case REMOVE -> MembershipChange.remove(memberId);
            default -> MembershipChange.update(memberId);
        };
    }

    /** A new member ID, which differs even from that of an earlier member at the same address. */
    private long newMemberId() {
        long id = (config.bootId() ^ ++addedCount) * 0x9E3779B97F4A7C15L ^ raft.lastIndex();
        return id == 0 ? 1 : id;
    }

    private ApiError refusal(MemberOperation operation, long memberId, MemberRecord record) {
        ReconfigurationCheck check = check();
        boolean isAdded = isAddition(operation);
        if (operation == MemberOperation.SBE_UNKNOWN || operation == MemberOperation.NULL_VAL) {
            return ApiError.UNIMPLEMENTED;
        }
        if (!isAdded && state.machine().members().member(memberId) == null) {
            return ApiError.MEMBER_NOT_FOUND;
        }
        if (!record.isEncodable()) {
            return ApiError.REQUEST_TOO_LARGE;
        }
        if (isAdded || operation == MemberOperation.UPDATE || operation == MemberOperation.REPLACE) {
            if (!areUrls(record.peerUrls()) || !areClientUrls(record.clientUrls())) {
                return ApiError.MEMBER_URLS_INVALID;
            }
            if (check.isTaken(memberId, record.peerUrls())) {
                return ApiError.MEMBER_URL_EXISTS;
            }
        }
        ApiError error = switch (operation) {
            case ADD -> check.addVoter();
            case ADD_LEARNER, ADD_AUTO_PROMOTED -> check.addLearner();
            case ADD_REPLICA -> check.addReplica();
            case REPLACE -> check.replace(memberId);
            case PROMOTE -> promotionRefusal(check, memberId);
            case DEMOTE -> check.demote(memberId);
            case UPDATE ->
                memberId != raft.memberId() || peers.listedAddresses().mayUpdateSelf()
                        ? null
                        : ApiError.LEARNER_NOT_MOVED;
            case REMOVE -> check.remove(memberId);
            default -> null;
        };
        boolean bringsMember = isAdded || operation == MemberOperation.REPLACE;
        return error == null && bringsMember && !peers.listedAddresses().admitsMembers()
                ? ApiError.NOT_AT_LISTED_URL
                : error;
    }

    /** A replica tells whether it has the keys together with its name, so until then it is only not ready. */
    private ApiError promotionRefusal(ReconfigurationCheck check, long memberId) {
        MemberRecord member = state.machine().members().member(memberId);
        if (member.mark() == Mark.REPLICA && state.machine().featureLevel() >= FeatureLevel.STANDBYS) {
            return member.name().isEmpty() ? ApiError.LEARNER_NOT_READY : ApiError.NOT_A_STANDBY;
        }
        return lacksLevel(memberId) ? ApiError.LEARNER_NOT_READY : check.promote(memberId);
    }

    /** The feature level rises without the replicas, and a voter that cannot follow it would cost the quorum. */
    private boolean lacksLevel(long memberId) {
        PeerVersion version = peers.version(memberId);
        return state.machine().members().isReplica(memberId)
                && (version == null || version.diskLevel() < log.level().onDisk());
    }

    private static boolean areClientUrls(List<String> urls) {
        try {
            return urls == null
                    || urls.isEmpty()
                    || !ListenUrl.parseClientList("url", String.join(",", urls)).isEmpty();
        } catch (ConfigException e) {
            return false;
        }
    }

    private static boolean areUrls(List<String> urls) {
        try {
            return !urls.isEmpty()
                    && urls.stream().allMatch(url -> ListenUrl.parse("url", url).port() > 0);
        } catch (ConfigException e) {
            return false;
        }
    }

    /** Replies to an applied change. */
    void onApplied(Envelope envelope, EntryView entry) {
        MembershipChange change = MembershipChange.decode(entry.buffer(), entry.offset(), entry.length());
        sendList(envelope, change.stepCount() == 0 ? 0 : change.memberId(0));
    }

    public void moveLeader(Envelope envelope, long nowNs) {
        MoveLeaderRequestDecoder request = new MoveLeaderRequestDecoder();
        request.wrapAndApplyHeader(envelope.buffer(), envelope.offset(), header);
        long target = request.targetId();
        ApiError error = null;
        if (!raft.isLeader()) {
            error = ApiError.NOT_LEADER;
        } else if (!raft.membership().isVoter(target)
                || raft.isSilent(target)
                || (raft.isOutOfSpace(target) && raft.hasQuorumWithSpace(!state.isDiskFull()))) {
            error = ApiError.BAD_LEADER_TRANSFEREE;
        } else if (transferTarget != 0) {
            error = ApiError.TOO_MANY_REQUESTS;
        }
        if (error != null) {
            responder.fail(envelope, error);
            return;
        }
        transfer = envelope.keepHead();
        transfer.enter(Stage.REPLICATION, nowNs);
        transferTarget = target;
        transferDeadlineNs = nowNs + Envelope.TIMEOUT_NS;
        leadership.transferLeadership(target);
    }

    public int doWork(InternalRequests requests, long nowNs) {
        int workCount = watchTransfer(nowNs) + publish(requests, nowNs);
        return workCount + addInvited(requests) + promotion.doWork(nowNs);
    }

    /** Any thread. */
    public void invite(MemberOperation operation, String peerUrls) {
        invited.add(new Invitation(operation, peerUrls));
    }

    private int addInvited(InternalRequests requests) {
        Invitation next = invited.poll();
        if (next == null) {
            return 0;
        }
        MemberChangeRequestEncoder request = new MemberChangeRequestEncoder();
        request.wrapAndApplyHeader(buffer, 0, headerEncoder)
                .correlationId(0)
                .memberId(0)
                .operation(next.operation());
        request.name("").peerUrls(next.peerUrls()).clientUrls("");
        requests.submit(buffer, request.limit());
        return 1;
    }

    private int watchTransfer(long nowNs) {
        if (transferTarget == 0) {
            return 0;
        }
        boolean done = raft.leaderId() == transferTarget;
        boolean failed = nowNs - transferDeadlineNs >= 0 || (raft.isLeader() && raft.transferTarget() == 0 && !done);
        if (done) {
            MoveLeaderReplyEncoder reply = new MoveLeaderReplyEncoder();
            reply.wrapAndApplyHeader(buffer, 0, headerEncoder)
                    .correlationId(transfer.correlationId())
                    .revision(state.machine().revision())
                    .raftTerm(raft.term());
            reply.flags().clear();
            responder.complete(transfer, buffer, 0, reply.limit());
        } else if (failed) {
            responder.fail(transfer, ApiError.TIMEOUT_LEADER_TRANSFER);
        }
        if (done || failed) {
            transferTarget = 0;
            return 1;
        }
        return 0;
    }

    /** Publishes this member's name, its client URLs and whether it is a standby, until the member list has them. */
    private int publish(InternalRequests requests, long nowNs) {
        if (nowNs - nextPublishNs < 0 || raft.leaderId() == 0) {
            return 0;
        }
        if (state.machine().members().member(raft.memberId()) == null) {
            return 0; // a joining member has yet to apply its own addition
        }
        nextPublishNs = nowNs + PUBLISH_INTERVAL_NS;
        if (config.isListedIn(state.machine())) {
            return 0;
        }
        boolean isStandby = config.isStandbyIn(state.machine());
        boolean withdraws = !isStandby && state.machine().members().isStandby(raft.memberId());
        MemberChangeRequestEncoder request = new MemberChangeRequestEncoder();
        request.wrapAndApplyHeader(buffer, 0, headerEncoder)
                .correlationId(0)
                .memberId(raft.memberId())
                .operation(isStandby || withdraws ? MemberOperation.PUBLISH_STANDBY : MemberOperation.PUBLISH);
        request.name(withdraws ? "" : config.name()).peerUrls("").clientUrls(String.join(",", config.clientUrls()));
        requests.submit(buffer, request.limit());
        return 1;
    }
}
