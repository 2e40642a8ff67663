package io.stele.server.node.peer;

import io.stele.consensus.Message;
import io.stele.consensus.MessageType;
import io.stele.consensus.RaftConfig;
import io.stele.transport.peer.codec.MessageHeaderEncoder;
import io.stele.transport.peer.codec.RaftMessageDecoder;
import io.stele.transport.peer.codec.RaftMessageEncoder;
import org.agrona.MutableDirectBuffer;

/**
 * Translates a {@link Message} to and from {@code RaftMessage}, the form that releases 0.1.0 to 0.6.0 read. The meaning
 * of its fields depends on the type:
 *
 * <pre>
 *   type             logIndex     logTerm      commit     round           hint            flag
 *   PRE_VOTE, VOTE   logIndex     logTerm      commit     1: lowPriority  commitTerm      byTransfer
 *   their replies    .            .            commit     1: save report  commitTerm      refused
 *   APPEND           logIndex     logTerm      commit     lossToken       .               wantsReply
 *   APPEND_REPLY     logIndex     retryTerm    lossToken  1 or 2, below   retryIndex      refused
 *   HEARTBEAT        .            .            commit     round           roundTripTicks  cannotCommit
 *   HEARTBEAT_REPLY  syncTicks+1  delayTicks+1 commit     round           below           lowPriority
 *   READ, its reply  logIndex     .            .          readAttempt     .               refused
 *   TRANSFER         .            .            .          .               transferTarget  .
 * </pre>
 *
 * <p>A release sends 0 for a fact that it does not know, and ignores it when reading. Releases before 0.4.0 do not know
 * {@code ineligible}. Releases before 0.6.0 know neither the times nor the leader priority.
 */
final class LegacyCodec {
    // Values of round
    private static final long LOW_PRIORITY = 1;
    private static final long SAVE_REPORT = 1;
    private static final long NEEDS_SNAPSHOT = 1;
    private static final long HAS_LOSS_TOKEN = 2;

    // Values of hint in a HEARTBEAT_REPLY
    private static final long DEFAULT_PRIORITY = 0;
    private static final long INELIGIBLE = 1;
    private static final long PRIORITY_BASE = 2;

    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final RaftMessageEncoder out = new RaftMessageEncoder();

    /** Encodes an append without its entries, and returns the length. */
    int encode(PendingAppend append, MutableDirectBuffer buffer) {
        begin(MessageType.APPEND, append.term, buffer);
        out.logIndex(append.logIndex)
                .logTerm(append.logTerm)
                .commit(append.commit)
                .entryCount(append.entryCount);
        put(append.lossToken, 0, append.wantsReply);
        return out.limit();
    }

    /** Encodes any other message, and returns the length. */
    int encode(Message message, MutableDirectBuffer buffer) {
        begin(message.type(), message.term(), buffer);
        out.logIndex(message.logIndex())
                .logTerm(message.logTerm())
                .commit(message.commit())
                .entryCount(0);
        switch (message.type()) {
            case PRE_VOTE, VOTE ->
                put(message.lowPriority() ? LOW_PRIORITY : 0, message.commitTerm(), message.byTransfer());
            case PRE_VOTE_REPLY, VOTE_REPLY -> put(0, message.commitTerm(), message.refused());
            case APPEND_REPLY -> {
                out.logTerm(message.retryTerm()).commit(message.lossToken());
                long loss = message.lossToken() != 0 ? HAS_LOSS_TOKEN : 0;
                put(message.needsSnapshot() ? NEEDS_SNAPSHOT : loss, message.retryIndex(), message.refused());
            }
            case HEARTBEAT -> put(message.round(), message.roundTripTicks(), message.cannotCommit());
            case HEARTBEAT_REPLY -> {
                out.logIndex(message.syncTicks() + 1).logTerm(message.delayTicks() + 1);
                put(message.round(), successorHint(message), message.lowPriority());
            }
            case READ, READ_REPLY -> put(message.readAttempt(), 0, message.refused());
            case TRANSFER -> put(0, message.transferTarget(), false);
            case CAMPAIGN_NOW -> put(0, 0, false);
            case APPEND, SNAPSHOT -> throw new IllegalArgumentException("cannot encode " + message);
        }
        return out.limit();
    }

    private void begin(MessageType type, long term, MutableDirectBuffer buffer) {
        out.wrapAndApplyHeader(buffer, 0, header)
                .term(term)
                .messageType(type.code())
                .entryType((byte) 0);
        out.putPayload(buffer, 0, 0);
    }

    private void put(long round, long hint, boolean flag) {
        out.round(round).hint(hint).flag((byte) (flag ? 1 : 0));
    }

    private static long successorHint(Message reply) {
        if (reply.ineligible()) {
            return INELIGIBLE;
        }
        long priority = reply.leaderPriority();
        return priority == RaftConfig.LEADER_PRIORITY_DEFAULT ? DEFAULT_PRIORITY : PRIORITY_BASE + priority;
    }

    /** Release 0.6.0 says so while it saves a vote. Raft would take the report for a refused pre-vote. */
    static boolean isSaveReport(RaftMessageDecoder in) {
        return in.messageType() == MessageType.PRE_VOTE_REPLY.code() && in.round() == SAVE_REPORT;
    }

    /** Fills a message that has been reset to its type. */
    static void decode(RaftMessageDecoder in, Message message) {
        long round = in.round();
        long hint = in.hint();
        boolean flag = in.flag() != 0;
        switch (message.type()) {
            case PRE_VOTE, VOTE ->
                message.log(in.logIndex(), in.logTerm())
                        .commit(in.commit())
                        .commitTerm(hint)
                        .lowPriority(round == LOW_PRIORITY)
                        .byTransfer(flag);
            case PRE_VOTE_REPLY, VOTE_REPLY ->
                message.commit(in.commit()).commitTerm(hint).refused(flag);
            case APPEND ->
                message.log(in.logIndex(), in.logTerm())
                        .commit(in.commit())
                        .lossToken(round)
                        .wantsReply(flag);
            case APPEND_REPLY ->
                message.log(in.logIndex(), 0)
                        .retryIndex(hint)
                        .retryTerm(in.logTerm())
                        .lossToken(round == HAS_LOSS_TOKEN ? in.commit() : 0)
                        .needsSnapshot(flag && round == NEEDS_SNAPSHOT)
                        .refused(flag);
            case HEARTBEAT ->
                message.commit(in.commit()).round(round).roundTripTicks(hint).cannotCommit(flag);
            case HEARTBEAT_REPLY -> {
                message.commit(in.commit())
                        .round(round)
                        .syncTicks(in.logIndex() - 1)
                        .delayTicks(in.logTerm() - 1)
                        .ineligible(hint == INELIGIBLE)
                        .lowPriority(flag);
                if (hint != DEFAULT_PRIORITY && hint != INELIGIBLE) {
                    message.leaderPriority(hint - PRIORITY_BASE);
                }
            }
            case READ, READ_REPLY ->
                message.log(in.logIndex(), 0).readAttempt(round).refused(flag);
            case TRANSFER -> message.transferTarget(hint);
            case CAMPAIGN_NOW, SNAPSHOT -> {}
        }
    }
}
