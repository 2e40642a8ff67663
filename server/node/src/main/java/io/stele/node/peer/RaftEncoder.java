package io.stele.node.peer;

import io.stele.consensus.Message;
import io.stele.consensus.MessageType;
import io.stele.transport.peer.codec.MessageHeaderEncoder;
import io.stele.transport.peer.codec.RaftAppendEncoder;
import io.stele.transport.peer.codec.RaftAppendReplyEncoder;
import io.stele.transport.peer.codec.RaftCampaignNowEncoder;
import io.stele.transport.peer.codec.RaftHeartbeatEncoder;
import io.stele.transport.peer.codec.RaftHeartbeatReplyEncoder;
import io.stele.transport.peer.codec.RaftReadEncoder;
import io.stele.transport.peer.codec.RaftReadReplyEncoder;
import io.stele.transport.peer.codec.RaftTransferEncoder;
import io.stele.transport.peer.codec.RaftVoteEncoder;
import io.stele.transport.peer.codec.RaftVoteReplyEncoder;
import org.agrona.MutableDirectBuffer;

/** Encodes a {@link Message} as the schema's message for its type. */
final class RaftEncoder {
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final RaftVoteEncoder vote = new RaftVoteEncoder();
    private final RaftVoteReplyEncoder voteReply = new RaftVoteReplyEncoder();
    private final RaftAppendEncoder append = new RaftAppendEncoder();
    private final RaftAppendReplyEncoder appendReply = new RaftAppendReplyEncoder();
    private final RaftHeartbeatEncoder heartbeat = new RaftHeartbeatEncoder();
    private final RaftHeartbeatReplyEncoder heartbeatReply = new RaftHeartbeatReplyEncoder();
    private final RaftReadEncoder read = new RaftReadEncoder();
    private final RaftReadReplyEncoder readReply = new RaftReadReplyEncoder();
    private final RaftTransferEncoder transfer = new RaftTransferEncoder();
    private final RaftCampaignNowEncoder campaignNow = new RaftCampaignNowEncoder();

    /** Encodes an append without its entries, and returns the length. */
    int encode(PendingAppend pending, MutableDirectBuffer buffer) {
        return append.wrapAndApplyHeader(buffer, 0, header)
                .term(pending.term)
                .logIndex(pending.logIndex)
                .logTerm(pending.logTerm)
                .commit(pending.commit)
                .lossToken(pending.lossToken)
                .entryCount(pending.entryCount)
                .wantsReply(bit(pending.wantsReply))
                .limit();
    }

    /** Encodes any other message, and returns the length. */
    int encode(Message message, MutableDirectBuffer buffer) {
        return switch (message.type()) {
            case PRE_VOTE, VOTE -> encodeVote(message, buffer);
            case PRE_VOTE_REPLY, VOTE_REPLY ->
                voteReply
                        .wrapAndApplyHeader(buffer, 0, header)
                        .term(message.term())
                        .commit(message.commit())
                        .commitTerm(message.commitTerm())
                        .preVote(bit(message.type() == MessageType.PRE_VOTE_REPLY))
                        .refused(bit(message.refused()))
                        .limit();
            case APPEND_REPLY ->
                appendReply
                        .wrapAndApplyHeader(buffer, 0, header)
                        .term(message.term())
                        .logIndex(message.logIndex())
                        .retryIndex(message.retryIndex())
                        .retryTerm(message.retryTerm())
                        .lossToken(message.lossToken())
                        .refused(bit(message.refused()))
                        .needsSnapshot(bit(message.needsSnapshot()))
                        .commitMayWait(bit(message.commitMayWait()))
                        .limit();
            case HEARTBEAT ->
                heartbeat
                        .wrapAndApplyHeader(buffer, 0, header)
                        .term(message.term())
                        .commit(message.commit())
                        .round(message.round())
                        .roundTripTicks(message.roundTripTicks())
                        .cannotCommit(bit(message.cannotCommit()))
                        .limit();
            case HEARTBEAT_REPLY -> encodeHeartbeatReply(message, buffer);
            case READ ->
                read.wrapAndApplyHeader(buffer, 0, header)
                        .term(message.term())
                        .readAttempt(message.readAttempt())
                        .limit();
            case READ_REPLY ->
                readReply
                        .wrapAndApplyHeader(buffer, 0, header)
                        .term(message.term())
                        .logIndex(message.logIndex())
                        .readAttempt(message.readAttempt())
                        .refused(bit(message.refused()))
                        .limit();
            case TRANSFER ->
                transfer.wrapAndApplyHeader(buffer, 0, header)
                        .term(message.term())
                        .transferTarget(message.transferTarget())
                        .limit();
            case CAMPAIGN_NOW ->
                campaignNow
                        .wrapAndApplyHeader(buffer, 0, header)
                        .term(message.term())
                        .limit();
            case APPEND, SNAPSHOT -> throw new IllegalArgumentException("cannot encode " + message);
        };
    }

    private int encodeVote(Message message, MutableDirectBuffer buffer) {
        return vote.wrapAndApplyHeader(buffer, 0, header)
                .term(message.term())
                .logIndex(message.logIndex())
                .logTerm(message.logTerm())
                .commit(message.commit())
                .commitTerm(message.commitTerm())
                .preVote(bit(message.type() == MessageType.PRE_VOTE))
                .lowPriority(bit(message.lowPriority()))
                .byTransfer(bit(message.byTransfer()))
                .limit();
    }

    private int encodeHeartbeatReply(Message message, MutableDirectBuffer buffer) {
        return heartbeatReply
                .wrapAndApplyHeader(buffer, 0, header)
                .term(message.term())
                .commit(message.commit())
                .round(message.round())
                .syncTicks(message.syncTicks())
                .delayTicks(message.delayTicks())
                .leaderPriority(message.leaderPriority())
                .lowPriority(bit(message.lowPriority()))
                .ineligible(bit(message.ineligible()))
                .limit();
    }

    private static byte bit(boolean value) {
        return (byte) (value ? 1 : 0);
    }
}
