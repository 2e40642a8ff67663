package io.stele.transport.peer;

import static io.stele.transport.peer.AuthenticatedDatagramDescriptor.FLOW_STREAM;
import static io.stele.transport.peer.AuthenticatedDatagramDescriptor.OVERHEAD;

import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.protocol.SetupFlyweight;
import java.net.InetSocketAddress;
import org.agrona.DirectBuffer;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Splits what one read of a listening socket returned, and passes on only well-formed packets of a known peer's
 * streams, authenticated if that peer must authenticate them. Used by the driver's thread only.
 */
final class DatagramFilter {
    /**
     * Far more than the live streams. At the limit the map is cleared, and each stream's next heartbeat restores it.
     */
    private static final int REPLY_KEYS_MAX = 1024;

    /** Takes the packets that have passed. */
    @FunctionalInterface
    interface Sink {
        /** The packet begins at offset 0, and is valid during the call. */
        void onPacket(UnsafeBuffer packet, int length, InetSocketAddress source);
    }

    private final DatagramLayer layer;
    private final PeerSessions sessions;
    private final UnsafeBuffer packet = new UnsafeBuffer(0, 0);
    private final SetupFlyweight setup = new SetupFlyweight();
    private final Int2ObjectHashMap<DatagramKeys> replyKeys = new Int2ObjectHashMap<>();
    private DatagramPeer sender;
    private int datagramCount;

    DatagramFilter(DatagramLayer layer, PeerSessions sessions) {
        this.layer = layer;
        this.sessions = sessions;
    }

    void onRead(DirectBuffer buffer, int length, InetSocketAddress source, Sink sink) {
        sender = null;
        datagramCount = 0;
        int at = 0;
        do {
            int packetLength = AeronFrames.packetLength(buffer, at, length);
            if (packetLength == 0) {
                layer.refuse(PeerRefusal.MALFORMED_DATAGRAM, source);
                break;
            }
            boolean hasTrailer = AuthenticatedDatagramDescriptor.isTrailer(buffer, at + packetLength, length);
            DatagramPeer peer = admit(buffer, at, packetLength, hasTrailer, source);
            if (peer != null) {
                deliver(peer, buffer, at, packetLength, source, sink);
            }
            at += packetLength + (hasTrailer ? OVERHEAD : 0);
        } while (at < length);
        if (sender == null) {
            layer.onIdleRead();
        } else {
            sender.counts().onReceiveCall(datagramCount);
        }
    }

    /** The keys of the stream's latest packet, which its sender is sure to have; null if that packet had no tag. */
    DatagramKeys replyKeys(int sessionId) {
        return replyKeys.get(sessionId);
    }

    /** The packet's sender, or null if it is rejected. A session ID has 20 bits for its sender, so two may match. */
    private DatagramPeer admit(DirectBuffer buffer, int at, int length, boolean hasTrailer, InetSocketAddress source) {
        int sessionId = AeronFrames.sessionId(buffer, at);
        PeerRefusal refusal = PeerRefusal.UNKNOWN_STREAM;
        for (DatagramPeer peer : layer.peers()) {
            if (!sessions.isFrom(peer.memberId(), AeronFrames.streamKind(buffer, at), sessionId)) {
                continue;
            }
            SessionKeys keys = hasTrailer ? peer.verify(FLOW_STREAM, buffer, at, length) : null;
            if (keys != null) {
                if (replyKeys.size() >= REPLY_KEYS_MAX) {
                    replyKeys.clear();
                }
                replyKeys.put(sessionId, keys.datagrams());
                return peer;
            }
            if (!hasTrailer && peer.keys().allowsUnauthenticatedDatagrams()) {
                replyKeys.remove(sessionId);
                return peer;
            }
            peer.keys().onRejectedDatagram();
            refusal = PeerRefusal.UNAUTHENTIC_DATAGRAM;
        }
        layer.refuse(refusal, source);
        return null;
    }

    private void deliver(
            DatagramPeer peer, DirectBuffer buffer, int at, int length, InetSocketAddress source, Sink sink) {
        packet.wrap(buffer, at, length);
        if (AeronFrames.isSetup(buffer, at)) {
            setup.wrap(packet);
            if (setup.termLength() > PeerDriver.termLength(AeronFrames.streamKind(buffer, at))
                    || setup.mtuLength() <= FrameDescriptor.FRAME_ALIGNMENT) {
                layer.refuse(PeerRefusal.MALFORMED_DATAGRAM, source);
                return;
            }
            peer.onSetup(setup.mtuLength());
            layer.onSetup();
        }
        sender = peer;
        datagramCount += peer.datagramCount(length);
        sink.onPacket(packet, length, source);
    }
}
