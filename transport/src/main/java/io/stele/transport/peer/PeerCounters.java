package io.stele.transport.peer;

import java.util.EnumMap;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.collections.MutableLong;

/**
 * A link's counters. The polling thread writes them, except for the datagram counts, which the driver's thread writes.
 */
public final class PeerCounters {
    private final EnumMap<PeerRefusal, MutableLong> refused = new EnumMap<>(PeerRefusal.class);
    private final Long2ObjectHashMap<OfPeer> peers = new Long2ObjectHashMap<>();
    private long framesReceived;
    private long framesSent;
    private long backPressured;
    private long streamResets;
    private final AtomicLong idleReads = new AtomicLong();

    public PeerCounters() {
        for (PeerRefusal reason : PeerRefusal.values()) {
            refused.put(reason, new MutableLong());
        }
    }

    void onReceived(long memberId, int length) {
        framesReceived++;
        OfPeer peer = peers.get(memberId);
        if (peer != null) { // the handler may have removed it on learning of its restart
            peer.bytesReceived += length;
        }
    }

    public void onSent(long memberId, int length) {
        framesSent++;
        peers.get(memberId).bytesSent += length;
    }

    public void onBackPressured() {
        backPressured++;
    }

    void onRefused(PeerRefusal reason) {
        refused.get(reason).increment();
    }

    void addPeer(long memberId) {
        peers.computeIfAbsent(memberId, (long id) -> new OfPeer());
    }

    void removePeer(long memberId) {
        peers.remove(memberId);
    }

    /** The sender is only claimed, so unknown IDs get no counter of their own. */
    void onRefused(PeerRefusal reason, long claimedSender) {
        onRefused(reason);
        OfPeer peer = peers.get(claimedSender);
        if (peer != null) {
            peer.rejectedFrames++;
        }
    }

    void onSendFailure(long memberId) {
        peers.get(memberId).sendFailures++;
    }

    void onIdleRead() {
        idleReads.incrementAndGet();
    }

    void onStreamReset() {
        streamResets++;
    }

    /** The datagrams exchanged with a member; none if it is not known. */
    public DatagramCounts datagrams(long memberId) {
        OfPeer peer = peers.get(memberId);
        return peer == null ? new DatagramCounts() : peer.datagrams;
    }

    /** Socket reads that returned nothing from any peer. */
    public long idleReads() {
        return idleReads.get();
    }

    /** Datagrams that were dropped before Aeron saw them. */
    public long rejectedDatagrams() {
        return refused(PeerRefusal.UNKNOWN_STREAM)
                + refused(PeerRefusal.MALFORMED_DATAGRAM)
                + refused(PeerRefusal.UNAUTHENTIC_DATAGRAM);
    }

    /** Incoming streams that were reset because they had gone wrong. */
    public long streamResets() {
        return streamResets;
    }

    /** Frames for the member that were dropped because it was not connected. Back pressure is not a failure. */
    public long sendFailures(long memberId) {
        OfPeer peer = peers.get(memberId);
        return peer == null ? 0 : peer.sendFailures;
    }

    /** Rejected frames that named the member as their sender. */
    public long rejectedFrames(long memberId) {
        OfPeer peer = peers.get(memberId);
        return peer == null ? 0 : peer.rejectedFrames;
    }

    public long refused(PeerRefusal reason) {
        return refused.get(reason).get();
    }

    public long framesReceived() {
        return framesReceived;
    }

    public long bytesReceived(long memberId) {
        OfPeer peer = peers.get(memberId);
        return peer == null ? 0 : peer.bytesReceived;
    }

    public long framesSent() {
        return framesSent;
    }

    public long bytesSent(long memberId) {
        OfPeer peer = peers.get(memberId);
        return peer == null ? 0 : peer.bytesSent;
    }

    public long backPressured() {
        return backPressured;
    }

    private static final class OfPeer {
        private final DatagramCounts datagrams = new DatagramCounts();
        private long bytesSent;
        private long bytesReceived;
        private long sendFailures;
        private long rejectedFrames;
    }
}
