package io.stele.transport.peer.sim;

import io.stele.transport.peer.PeerAddress;
import io.stele.transport.peer.PeerCounters;
import io.stele.transport.peer.PeerHandler;
import io.stele.transport.peer.PeerLink;
import io.stele.transport.peer.StreamKind;
import java.util.List;
import org.agrona.DirectBuffer;

/** Delegates every call to another link. Subclasses override methods to observe or alter the traffic. */
public abstract class ForwardingPeerLink implements PeerLink {
    protected final PeerLink link;

    protected ForwardingPeerLink(PeerLink link) {
        this.link = link;
    }

    @Override
    public void addPeer(long memberId, PeerAddress address) {
        link.addPeer(memberId, address);
    }

    @Override
    public void onAnnounced(long memberId, List<PeerAddress> addresses) {
        link.onAnnounced(memberId, addresses);
    }

    @Override
    public void removePeer(long memberId) {
        link.removePeer(memberId);
    }

    @Override
    public int poll(PeerHandler handler, int limit) {
        return link.poll(handler, limit);
    }

    @Override
    public int pollUrgent(PeerHandler handler, int limit) {
        return link.pollUrgent(handler, limit);
    }

    @Override
    public long sleepNs() {
        return link.sleepNs();
    }

    @Override
    public int send(long memberId, StreamKind streamKind, DirectBuffer buffer, int offset, int length) {
        return link.send(memberId, streamKind, buffer, offset, length);
    }

    @Override
    public void flush() {
        link.flush();
    }

    @Override
    public boolean isConnected(long memberId) {
        return link.isConnected(memberId);
    }

    @Override
    public boolean isHeard(long memberId) {
        return link.isHeard(memberId);
    }

    @Override
    public boolean usesAnnouncedAddress(long memberId) {
        return link.usesAnnouncedAddress(memberId);
    }

    @Override
    public int frameLengthMax() {
        return link.frameLengthMax();
    }

    @Override
    public PeerCounters counters() {
        return link.counters();
    }

    @Override
    public void close() {
        link.close();
    }
}
