package io.stele.machine;

import io.stele.machine.auth.AuthOperations;
import io.stele.machine.auth.AuthTable;
import io.stele.machine.auth.Authorizer;
import io.stele.machine.auth.Principal;
import io.stele.machine.auth.PrincipalEntry;
import io.stele.machine.auth.TokenTable;
import io.stele.machine.cluster.AlarmRules;
import io.stele.machine.cluster.MemberTable;
import io.stele.machine.cluster.StopQueue;
import io.stele.machine.follow.FollowOperations;
import io.stele.machine.history.Compactor;
import io.stele.machine.index.Indexes;
import io.stele.machine.kv.KeySpace;
import io.stele.machine.kv.OperationCounts;
import io.stele.machine.kv.Operations;
import io.stele.machine.kv.ReplyEncoder;
import io.stele.machine.kv.YieldHook;
import io.stele.machine.lease.LeaseOperations;
import io.stele.machine.range.OutlinedReply;
import io.stele.machine.range.RangeScan;
import io.stele.machine.record.MachineLimits;
import io.stele.machine.record.MachineMetadata;
import io.stele.machine.record.SessionDescriptor;
import io.stele.machine.request.Permission;
import io.stele.machine.request.RequestType;
import io.stele.machine.txn.Txn;
import io.stele.machine.txn.TxnRanges.Rule;
import io.stele.protocol.ApiError;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.codec.CloseSessionRequestDecoder;
import io.stele.protocol.codec.CompactRequestDecoder;
import io.stele.protocol.codec.DiskSizeRequestDecoder;
import io.stele.protocol.codec.FeatureLevelRequestDecoder;
import io.stele.protocol.codec.LeaseExpireRequestDecoder;
import io.stele.protocol.codec.OpenSessionRequestDecoder;
import io.stele.protocol.codec.RevisionJumpRequestDecoder;
import io.stele.protocol.codec.SessionExpireRequestDecoder;
import io.stele.protocol.codec.StopQueueRequestDecoder;
import org.agrona.DirectBuffer;

/** Executes the requests in the log: authorizes each again, deduplicates it and runs its operation. */
final class Commands {
    private final CurrentRequest request;
    private final MessageSequence sequence;
    private final MachineLimits limits;
    private final MachineMetadata metadata;
    private final KeySpace space;
    private final LeaseOperations leaseOperations;
    private final Authorizer authorizer;
    private final Indexes indexes;
    private final AuthOperations auth;
    private final AuthTable authTable;
    private final SystemOperations systemOperations;
    private final SessionTable sessions;
    private final AlarmRules alarmRules;
    private final Operations operations;
    private final OperationCounts counts;
    private final Txn txn;
    private final RangeScan txnScan;
    private final TokenTable tokens;
    private final Compactor compactor;
    private final MemberTable members;
    private final FollowOperations follow;
    private final PrincipalEntry principals = new PrincipalEntry();
    private final CompactRequestDecoder compact = new CompactRequestDecoder();
    private final OpenSessionRequestDecoder openSession = new OpenSessionRequestDecoder();
    private final SessionExpireRequestDecoder sessionExpire = new SessionExpireRequestDecoder();
    private final CloseSessionRequestDecoder closeSession = new CloseSessionRequestDecoder();
    /** Holds a reply that a session must store when no client waits on this member. */
    private final ReplyEncoder unsent = new ReplyEncoder();

    /** Below feature level 7: holds what a session stores in place of a very long reply. */
    private final ReplyEncoder lost = new ReplyEncoder();

    private YieldHook yieldHook = YieldHook.NONE;

    Commands(StateParts state) {
        request = new CurrentRequest(state);
        sequence = request.sequence;
        limits = state.limits;
        metadata = state.metadata;
        space = state.space;
        leaseOperations = state.leaseOperations;
        authorizer = state.authorizer;
        indexes = state.indexes;
        auth = state.auth;
        authTable = state.authTable;
        systemOperations = state.systemOperations;
        sessions = state.sessions;
        alarmRules = state.alarmRules;
        operations = state.operations;
        counts = state.counts;
        txn = state.txn;
        txnScan = state.txnScan;
        tokens = state.tokens;
        compactor = state.compactor;
        members = state.members;
        follow = state.follow;
    }

    void yieldHook(YieldHook value) {
        yieldHook = value;
        operations.yieldHook(value);
        auth.yieldHook(value);
        tokens.yieldHook(value);
        sessions.yieldHook(value);
    }

    void apply(
            long logIndex,
            long term,
            byte entryType,
            DirectBuffer buffer,
            int offset,
            int length,
            int entryCrc,
            ReplyEncoder reply) {
        RequestType type = RequestType.of(buffer, offset);
        Principal principal = entryType == StateMachine.COMMAND
                ? impliedPrincipal(type)
                : principals.principal(buffer, offset, length);
        int requestLength = PrincipalEntry.requestLength(entryType, buffer, offset, length);
        sequence.wrap(buffer, offset, requestLength).next();
        space.onEntry(buffer, offset, length, entryCrc);
        applyCommand(type, principal, logIndex, term, requestLength, reply);
    }

    /** No client can propose an internal request type. Any other plain command was admitted without credentials. */
    private static Principal impliedPrincipal(RequestType type) {
        return type.permission() == Permission.INTERNAL ? Principal.INTERNAL : Principal.ANONYMOUS;
    }

    /** In a dry run: what {@link #apply} would read if it ran now. */
    void fetch(long logIndex, byte entryType, DirectBuffer buffer, int offset, int length, boolean isAwaited) {
        RequestType type = RequestType.of(buffer, offset);
        int requestLength = PrincipalEntry.requestLength(entryType, buffer, offset, length);
        sequence.wrap(buffer, offset, requestLength).next();
        boolean isInSession = SessionTable.concerns(type, sequence);
        if (isInSession) {
            space.prefetcher.dryRun.attempt(() -> sessions.look(sequence));
        }
        boolean hasReply = isAwaited || isInSession;
        switch (type) {
            case PUT -> operations.fetchPut(sequence, hasReply);
            case DELETE_RANGE -> operations.fetchDeleteRange(sequence, hasReply);
            case TXN -> txn.fetch(buffer, offset, requestLength, hasReply);
            case LEASE_GRANT, LEASE_REVOKE, LEASE_EXPIRE -> leaseOperations.fetch(sequence, logIndex);
            case INDEX_BUILD -> indexes.operations().fetchBuild(sequence);
            case OPEN_SESSION ->
                sessions.exists(
                        SessionTable.proposedId(sequence.decode(openSession).nonce(), logIndex));
            case CLOSE_SESSION -> sessions.exists(sequence.decode(closeSession).closedSessionId());
            case SESSION_EXPIRE -> {
                sequence.decode(sessionExpire);
                sessions.forEach(sessionExpire.firstId(), sessionExpire.lastId(), (id, usedIndex) -> {});
            }
            default -> {}
        }
    }

    private void applyCommand(
            RequestType type, Principal principal, long logIndex, long term, int length, ReplyEncoder reply) {
        if (reply != null) {
            reply.wholeLength(limits.wholeReplyLength());
        }
        space.begin();
        // A denial is not remembered by the session: the client retries the same sequence with a new token.
        ApiError denial = authorizer.check(principal, type, sequence.buffer(), sequence.messageOffset(), length);
        if (denial != null) {
            request.fail(denial, request.correlationId(), reply);
        } else if (!SessionTable.concerns(type, sequence)) {
            execute(type, principal, logIndex, term, length, reply);
        } else if (mayUseSession(principal, sequence.sessionId())) {
            executeDeduplicated(type, principal, logIndex, term, length, reply);
        } else {
            request.fail(ApiError.SESSION_NOT_FOUND, request.correlationId(), reply);
        }
        if (reply != null) {
            reply.finish(request.correlationId(), space.revision());
        }
        space.end();
    }

    /** A session's stored replies may hold values, so it is unknown to every user but its owner. */
    private boolean mayUseSession(Principal principal, long sessionId) {
        return !authTable.isEnabled() || sessions.owner(sessionId).equals(principal.user());
    }

    /** Applies a write and stores its reply, or replays the stored reply if the write is a retry. */
    private void executeDeduplicated(
            RequestType type, Principal principal, long logIndex, long term, int length, ReplyEncoder reply) {
        long correlationId = request.correlationId();
        switch (sessions.look(sequence)) {
            case NEW -> {
                ReplyEncoder answer = reply;
                if (reply == null) { // all members remember the reply
                    answer = unsent;
                    answer.reset();
                }
                answer.wholeLength(Math.max(limits.wholeReplyLength(), SessionTable.REPLY_LENGTH_MAX + 1));
                execute(type, principal, logIndex, term, length, answer);
                boolean isLegacy = answer.isCut() && metadata.featureLevel() < FeatureLevel.REPLY_SUMMARIES;
                sessions.remember(logIndex, sequence, isLegacy ? storedInPlaceOf(answer) : answer);
            }
            case REPEATED -> {
                if (reply != null) {
                    sessions.replay(sequence, correlationId, space.revision(), reply);
                }
            }
            case OVERTAKEN -> request.fail(ApiError.SEQUENCE_OVERTAKEN, correlationId, reply);
            case UNKNOWN_SESSION -> request.fail(ApiError.SESSION_NOT_FOUND, correlationId, reply);
        }
    }

    /** Below feature level 7, a cut reply is not kept. See {@link MachineLimits#sessionReplyLength(int)}. */
    private ReplyEncoder storedInPlaceOf(ReplyEncoder cut) {
        if (cut.isAbandoned()) {
            cut.finish(request.correlationId(), space.revision());
            return cut;
        }
        try (var whole = new OutlinedReply(space, txnScan, cut.outline(), limits.scanRowsPerSlice(), () -> {})) {
            if (!whole.exceeds(limits.sessionReplyLength(), lost, yieldHook)) {
                return cut;
            }
        }
        lost.replyLost(0, space.revision());
        return lost;
    }

    private void execute(
            RequestType type, Principal principal, long logIndex, long term, int length, ReplyEncoder reply) {
        ApiError refusal = alarmRules.refusal(sequence.buffer(), sequence.messageOffset(), length);
        if (refusal != null) {
            refuse(refusal, reply);
            return;
        }
        switch (type) {
            case PUT -> executePut(reply);
            case DELETE_RANGE -> operations.deleteRange(sequence, reply, false);
            case TXN -> executeTxn(length, reply);
            case COMPACT -> executeCompact(reply);
            case LEASE_GRANT -> leaseOperations.grant(sequence, logIndex, reply);
            case LEASE_REVOKE -> leaseOperations.revoke(sequence, reply);
            case LEASE_EXPIRE -> leaseOperations.expire(sequence, term);
            case LEASE_CHECKPOINT -> leaseOperations.checkpoint(sequence, logIndex, term);
            case AUTH_CHANGE -> auth.change(sequence, metadata.featureLevel() >= FeatureLevel.AUTH, reply);
            case TOKEN -> tokens.apply(sequence, logIndex, space.revision(), reply);
            case INDEX_CREATE -> indexes.operations().create(sequence, logIndex, reply);
            case INDEX_DROP -> indexes.operations().drop(sequence, reply);
            case INDEX_BUILD -> indexes.operations().build(sequence);
            case INDEX_PURGE -> indexes.operations().purge(sequence);
            case FEATURE_LEVEL -> raiseFeatureLevel();
            case STOP_QUEUE -> changeStopQueue(reply);
            case DISK_SIZE -> recordDiskSize(reply);
            case REVISION_JUMP -> jumpRevision();
            case FOLLOW -> follow.execute(sequence, logIndex, yieldHook, reply);
            case OPEN_SESSION -> executeOpenSession(principal, logIndex, reply);
            case CLOSE_SESSION -> executeCloseSession(principal, reply);
            case SESSION_EXPIRE -> {
                sequence.decode(sessionExpire);
                sessions.expire(sessionExpire.firstId(), sessionExpire.lastId(), sessionExpire.usedIndexMax());
            }
            case ALARM -> systemOperations.alarm(sequence, space.revision(), reply);
            case DOWNGRADE -> systemOperations.downgrade(sequence, limits.clusterVersion(), space.revision(), reply);
            default -> throw new IllegalStateException(type + " is not a command of the log");
        }
    }

    private void raiseFeatureLevel() {
        FeatureLevelRequestDecoder raise = sequence.decode(new FeatureLevelRequestDecoder());
        if (raise.level() >= FeatureLevel.HISTORY_BUDGET && metadata.isUnused()) {
            members.markNewCluster();
        }
        metadata.featureLevel(Math.max(metadata.featureLevel(), raise.level()));
        if (metadata.featureLevel() >= FeatureLevel.VALUE_EXTENTS) {
            space.useExtents();
        }
    }

    /** Raises the revision as {@link MachineRestore} does in a stopped state. Only releases up to 0.10.0 write this. */
    private void jumpRevision() {
        space.jump(sequence.decode(new RevisionJumpRequestDecoder()).amount());
        ApiError refusal = compactor.compact(space.revision());
        assert refusal == null : refusal;
        tokens.removeAll();
    }

    private void changeStopQueue(ReplyEncoder reply) {
        StopQueueRequestDecoder change = sequence.decode(new StopQueueRequestDecoder());
        members.changeStopQueue(new StopQueue.Entry(change.memberId(), change.requestId()), change.joins() != 0);
        if (reply != null) {
            reply.closeSession(change.correlationId(), space.revision()); // an empty reply, which ends the forwarding
        }
    }

    private void recordDiskSize(ReplyEncoder reply) {
        DiskSizeRequestDecoder report = sequence.decode(new DiskSizeRequestDecoder());
        members.recordDiskBytes(report.memberId(), report.diskBytes());
        if (reply != null) {
            reply.closeSession(report.correlationId(), space.revision()); // an empty reply, which ends the forwarding
        }
    }

    private void refuse(ApiError error, ReplyEncoder reply) {
        if (sequence.templateId() == LeaseExpireRequestDecoder.TEMPLATE_ID) {
            leaseOperations.refuseExpiry(sequence);
        } else {
            request.fail(error, request.correlationId(), reply);
        }
    }

    private void executePut(ReplyEncoder reply) {
        ApiError error = operations.checkPut(sequence);
        if (error == null) {
            operations.put(sequence, reply, false);
        } else {
            request.fail(error, request.correlationId(), reply);
        }
    }

    private void executeTxn(int length, ReplyEncoder reply) {
        boolean isBounded = metadata.featureLevel() >= FeatureLevel.BOUNDED_TXNS;
        long stepsMax = isBounded ? limits.txnStepsMax() : Long.MAX_VALUE;
        ApiError error = txn.prepare(sequence.buffer(), sequence.messageOffset(), length, stepsMax, yieldHook);
        if (error != null) {
            request.fail(error, txn.correlationId(), reply);
            return;
        }
        Rule ofSession = isBounded ? Rule.PREDICTED : Rule.WHOLE;
        boolean isStored = SessionTable.concerns(RequestType.TXN, sequence);
        txn.execute(sequence.messageOffset(), isStored ? ofSession : Rule.MEASURED, reply);
        counts.txns++;
    }

    private void executeCompact(ReplyEncoder reply) {
        sequence.decode(compact);
        ApiError error = compactor.compact(compact.revision());
        if (error != null) {
            request.fail(error, compact.correlationId(), reply);
            return;
        }
        if (compact.flags().physical()) {
            compactor.purge();
        }
        if (reply != null) {
            reply.compact(compact.correlationId(), space.revision());
        }
    }

    private void executeOpenSession(Principal principal, long logIndex, ReplyEncoder reply) {
        sequence.decode(openSession);
        String owner = authTable.isEnabled() && principal.isUser() ? principal.user() : "";
        long sessionId = sessions.open(openSession.nonce(), logIndex, owner);
        if (sessionId == 0) {
            request.fail(ApiError.TOO_MANY_REQUESTS, openSession.correlationId(), reply);
        } else if (reply != null) {
            reply.openSession(openSession.correlationId(), space.revision(), sessionId, SessionDescriptor.SLOT_COUNT);
        }
    }

    private void executeCloseSession(Principal principal, ReplyEncoder reply) {
        sequence.decode(closeSession);
        long sessionId = closeSession.closedSessionId();
        if (!mayUseSession(principal, sessionId) || !sessions.close(sessionId)) {
            request.fail(ApiError.SESSION_NOT_FOUND, closeSession.correlationId(), reply);
        } else if (reply != null) {
            reply.closeSession(closeSession.correlationId(), space.revision());
        }
    }
}
