package io.stele.node;

import io.stele.transport.peer.PeerAddress;
import io.stele.transport.peer.PeerHandler;
import io.stele.transport.peer.PeerLink;
import io.stele.transport.peer.StreamKind;
import io.stele.transport.peer.sim.ForwardingPeerLink;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** A peer link that lets a test change or truncate frames before their checksums are computed. */
final class GarblingPeers extends ForwardingPeerLink {
    private final Map<Long, PeerAddress> addresses;
    private final Map<Long, PeerAddress> listed = new HashMap<>();
    private final Consumer<UnsafeBuffer> garbler;
    private final LongPredicate isHeard;
    private final Queue<Long> rejections;

    /** {@code addresses} receives the peers' URLs, which the simulated link ignores. */
    GarblingPeers(
            PeerLink link,
            Map<Long, PeerAddress> addresses,
            Consumer<UnsafeBuffer> garbler,
            LongPredicate isHeard,
            Queue<Long> rejections) {
        super(link);
        this.addresses = addresses;
        this.garbler = garbler;
        this.isHeard = isHeard;
        this.rejections = rejections;
    }

    @Override
    public int poll(PeerHandler handler, int limit) {
        while (!rejections.isEmpty()) {
            handler.onRejectedAsDuplicate(rejections.remove());
        }
        return link.poll(handler, limit);
    }

    @Override
    public void onAnnounced(long memberId, List<PeerAddress> announced) {
        addresses.put(memberId, announced.get(0));
    }

    @Override
    public boolean usesAnnouncedAddress(long memberId) {
        return !Objects.equals(addresses.get(memberId), listed.get(memberId));
    }

    @Override
    public boolean isHeard(long memberId) {
        return link.isHeard(memberId) && isHeard.test(memberId);
    }

    @Override
    public void addPeer(long memberId, PeerAddress address) {
        if (!address.equals(listed.put(memberId, address))) {
            addresses.put(memberId, address);
        }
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
