package io.stele.server.node;

import io.stele.transport.peer.PeerAddress;
import io.stele.transport.peer.PeerLink;
import io.stele.transport.peer.StreamKind;
import io.stele.transport.peer.sim.ForwardingPeerLink;
import java.util.Map;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** A link that gives frames to somebody who may change or shorten them: checksums are made after that. */
final class GarblingPeers extends ForwardingPeerLink {
    private final Map<Long, PeerAddress> addresses;
    private final Consumer<UnsafeBuffer> garbler;

    /** {@code addresses}: told where others live, which the link itself does not care for. */
    GarblingPeers(PeerLink link, Map<Long, PeerAddress> addresses, Consumer<UnsafeBuffer> garbler) {
        super(link);
        this.addresses = addresses;
        this.garbler = garbler;
    }

    @Override
    public void addPeer(long memberId, PeerAddress address) {
        addresses.put(memberId, address);
        link.addPeer(memberId, address);
    }

    @Override
    public int send(long memberId, StreamKind streamKind, DirectBuffer buffer, int offset, int length) {
        byte[] copy = new byte[length];
        buffer.getBytes(offset, copy);
        UnsafeBuffer frame = new UnsafeBuffer(copy);
        garbler.accept(frame);
        return link.send(memberId, streamKind, frame, 0, frame.capacity());
    }
}
