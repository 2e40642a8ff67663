package io.stele.node.peer;

import io.stele.transport.peer.PeerHandler;
import io.stele.transport.peer.codec.MessageHeaderDecoder;
import org.agrona.DirectBuffer;

/** Passes on only Raft frames. All others are dropped, which the protocol tolerates like network loss. */
public final class RaftFrames implements PeerHandler {
    private final PeerHandler handler;
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();

    public RaftFrames(PeerHandler handler) {
        this.handler = handler;
    }

    @Override
    public void onFrame(long memberId, DirectBuffer buffer, int offset, int length) {
        if (length >= MessageHeaderDecoder.ENCODED_LENGTH
                && MessageReader.isRaft(header.wrap(buffer, offset).templateId())) {
            handler.onFrame(memberId, buffer, offset, length);
        }
    }

    @Override
    public void onPeerRestarted(long memberId) {
        handler.onPeerRestarted(memberId);
    }

    @Override
    public void onUnknownPeer(long memberId) {
        handler.onUnknownPeer(memberId);
    }

    @Override
    public void onPeerStopped(long memberId) {
        handler.onPeerStopped(memberId);
    }

    @Override
    public void onChallenged(long memberId) {
        handler.onChallenged(memberId);
    }

    @Override
    public void onRejectedAsDuplicate(long memberId) {
        handler.onRejectedAsDuplicate(memberId);
    }
}
