package io.stele.node.peer;

import io.stele.consensus.Message;
import io.stele.consensus.MessageType;
import io.stele.protocol.MalformedMessageException;
import io.stele.transport.peer.codec.MessageHeaderDecoder;
import io.stele.transport.peer.codec.RaftAppendDecoder;
import io.stele.transport.peer.codec.RaftAppendReplyDecoder;
import io.stele.transport.peer.codec.RaftCampaignNowDecoder;
import io.stele.transport.peer.codec.RaftHeartbeatDecoder;
import io.stele.transport.peer.codec.RaftHeartbeatReplyDecoder;
import io.stele.transport.peer.codec.RaftReadDecoder;
import io.stele.transport.peer.codec.RaftReadReplyDecoder;
import io.stele.transport.peer.codec.RaftTransferDecoder;
import io.stele.transport.peer.codec.RaftVoteDecoder;
import io.stele.transport.peer.codec.RaftVoteReplyDecoder;
import org.agrona.DirectBuffer;

/** Decodes what {@link RaftEncoder} writes. */
final class RaftDecoder {
    private final RaftVoteDecoder vote = new RaftVoteDecoder();
    private final RaftVoteReplyDecoder voteReply = new RaftVoteReplyDecoder();
    private final RaftAppendDecoder append = new RaftAppendDecoder();
    private final RaftAppendReplyDecoder appendReply = new RaftAppendReplyDecoder();
    private final RaftHeartbeatDecoder heartbeat = new RaftHeartbeatDecoder();
    private final RaftHeartbeatReplyDecoder heartbeatReply = new RaftHeartbeatReplyDecoder();
    private final RaftReadDecoder read = new RaftReadDecoder();
    private final RaftReadReplyDecoder readReply = new RaftReadReplyDecoder();
    private final RaftTransferDecoder transfer = new RaftTransferDecoder();
    private final RaftCampaignNowDecoder campaignNow = new RaftCampaignNowDecoder();
    private final MessageHeaderDecoder header;
    private final Message message;
    private DirectBuffer frame;
    private int blockAt;
    private long from;
    private long to;

    RaftDecoder(MessageHeaderDecoder header, Message message) {
        this.header = header;
        this.message = message;
    }

    static boolean knows(int templateId) {
        return templateId >= RaftVoteDecoder.TEMPLATE_ID && templateId <= RaftCampaignNowDecoder.TEMPLATE_ID;
    }

    /** Fills the message, except its entries, from the block after the header. That block must lie within the frame. */
    void decode(long sender, long receiver) {
        from = sender;
        to = receiver;
        frame = header.buffer();
        blockAt = header.offset() + MessageHeaderDecoder.ENCODED_LENGTH;
        switch (header.templateId()) {
            case RaftVoteDecoder.TEMPLATE_ID -> decodeVote();
            case RaftVoteReplyDecoder.TEMPLATE_ID -> decodeVoteReply();
            case RaftAppendDecoder.TEMPLATE_ID -> decodeAppend();
            case RaftAppendReplyDecoder.TEMPLATE_ID -> decodeAppendReply();
            case RaftHeartbeatDecoder.TEMPLATE_ID -> decodeHeartbeat();
            case RaftHeartbeatReplyDecoder.TEMPLATE_ID -> decodeHeartbeatReply();
            case RaftReadDecoder.TEMPLATE_ID -> decodeRead();
            case RaftReadReplyDecoder.TEMPLATE_ID -> decodeReadReply();
            case RaftTransferDecoder.TEMPLATE_ID -> decodeTransfer();
            case RaftCampaignNowDecoder.TEMPLATE_ID -> decodeCampaignNow();
            default -> throw new MalformedMessageException("message " + header.templateId() + " is not a Raft message");
        }
    }

    private void decodeVote() {
        vote.wrap(frame, blockAt, blockLength(RaftVoteDecoder.BLOCK_LENGTH), header.version());
        reset(vote.preVote() != 0 ? MessageType.PRE_VOTE : MessageType.VOTE, vote.term())
                .log(vote.logIndex(), vote.logTerm())
                .commit(vote.commit())
                .commitTerm(vote.commitTerm())
                .lowPriority(vote.lowPriority() != 0)
                .byTransfer(vote.byTransfer() != 0);
    }

    private void decodeVoteReply() {
        voteReply.wrap(frame, blockAt, blockLength(RaftVoteReplyDecoder.BLOCK_LENGTH), header.version());
        reset(voteReply.preVote() != 0 ? MessageType.PRE_VOTE_REPLY : MessageType.VOTE_REPLY, voteReply.term())
                .commit(voteReply.commit())
                .commitTerm(voteReply.commitTerm())
                .refused(voteReply.refused() != 0);
    }

    private void decodeAppend() {
        append.wrap(frame, blockAt, blockLength(RaftAppendDecoder.BLOCK_LENGTH), header.version());
        reset(MessageType.APPEND, append.term())
                .log(append.logIndex(), append.logTerm())
                .commit(append.commit())
                .lossToken(append.lossToken())
                .entryCount(append.entryCount())
                .wantsReply(append.wantsReply() != 0);
    }

    private void decodeAppendReply() {
        appendReply.wrap(frame, blockAt, blockLength(RaftAppendReplyDecoder.BLOCK_LENGTH), header.version());
        reset(MessageType.APPEND_REPLY, appendReply.term())
                .log(appendReply.logIndex(), 0)
                .retryIndex(appendReply.retryIndex())
                .retryTerm(appendReply.retryTerm())
                .lossToken(appendReply.lossToken())
                .refused(appendReply.refused() != 0)
                .needsSnapshot(appendReply.needsSnapshot() != 0)
                .commitMayWait(appendReply.commitMayWait() == 1);
    }

    private void decodeHeartbeat() {
        heartbeat.wrap(frame, blockAt, blockLength(RaftHeartbeatDecoder.BLOCK_LENGTH), header.version());
        reset(MessageType.HEARTBEAT, heartbeat.term())
                .commit(heartbeat.commit())
                .round(heartbeat.round())
                .roundTripTicks(heartbeat.roundTripTicks())
                .cannotCommit(heartbeat.cannotCommit() != 0);
    }

    private void decodeHeartbeatReply() {
        heartbeatReply.wrap(frame, blockAt, blockLength(RaftHeartbeatReplyDecoder.BLOCK_LENGTH), header.version());
        reset(MessageType.HEARTBEAT_REPLY, heartbeatReply.term())
                .commit(heartbeatReply.commit())
                .round(heartbeatReply.round())
                .syncTicks(heartbeatReply.syncTicks())
                .delayTicks(heartbeatReply.delayTicks())
                .leaderPriority(heartbeatReply.leaderPriority())
                .lowPriority(heartbeatReply.lowPriority() != 0)
                .ineligible(heartbeatReply.ineligible() != 0);
    }

    private void decodeRead() {
        read.wrap(frame, blockAt, blockLength(RaftReadDecoder.BLOCK_LENGTH), header.version());
        reset(MessageType.READ, read.term()).readAttempt(read.readAttempt());
    }

    private void decodeReadReply() {
        readReply.wrap(frame, blockAt, blockLength(RaftReadReplyDecoder.BLOCK_LENGTH), header.version());
        reset(MessageType.READ_REPLY, readReply.term())
                .log(readReply.logIndex(), 0)
                .readAttempt(readReply.readAttempt())
                .refused(readReply.refused() != 0);
    }

    private void decodeTransfer() {
        transfer.wrap(frame, blockAt, blockLength(RaftTransferDecoder.BLOCK_LENGTH), header.version());
        reset(MessageType.TRANSFER, transfer.term()).transferTarget(transfer.transferTarget());
    }

    private void decodeCampaignNow() {
        campaignNow.wrap(frame, blockAt, blockLength(RaftCampaignNowDecoder.BLOCK_LENGTH), header.version());
        reset(MessageType.CAMPAIGN_NOW, campaignNow.term());
    }

    private int blockLength(int lengthMin) {
        if (header.blockLength() < lengthMin) {
            throw new MalformedMessageException("a Raft message is truncated");
        }
        return header.blockLength();
    }

    private Message reset(MessageType type, long term) {
        return message.reset(type, from, to, term);
    }
}
