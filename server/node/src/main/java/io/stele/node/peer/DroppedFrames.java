package io.stele.node.peer;

import io.stele.transport.peer.PeerHandler;
import org.agrona.DirectBuffer;

/** Takes the peer events of a member that was declared lost. Its link must still be polled, but nothing may act. */
enum DroppedFrames implements PeerHandler {
    INSTANCE;

    @Override
    public void onPeerRestarted(long memberId) {}

    @Override
    public void onFrame(long memberId, DirectBuffer buffer, int offset, int length) {}

    @Override
    public void onUnknownPeer(long memberId) {}
}
