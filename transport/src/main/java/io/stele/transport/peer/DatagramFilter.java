package io.stele.transport.peer;

import static io.stele.transport.peer.AuthenticatedDatagramDescriptor.OVERHEAD;

import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.protocol.SetupFlyweight;
import io.aeron.protocol.StatusMessageFlyweight;
import java.net.InetSocketAddress;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.collections.IntHashSet;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Splits what one read of a listening socket returned, and passes on only well-formed packets of a known peer's
 * streams, encrypted if that peer must encrypt them. Used by the driver's thread only, except where a method says so.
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

    /** The streams whose latest packet was encrypted and was not a setup frame, each with the keys of that packet. */
    private final Int2ObjectHashMap<SessionKeys> established = new Int2ObjectHashMap<>();

    private final ExpandableArrayBuffer plaintext = new ExpandableArrayBuffer();
    private final StatusMessageFlyweight status = new StatusMessageFlyweight();
    /** The streams that have taken plaintext. Never changed, but replaced, because the polling thread reads it. */
    private volatile IntHashSet plaintextStreams = new IntHashSet();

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
            int encryptedLength = EncryptedDatagramDescriptor.payloadLength(buffer, at, length);
            if (encryptedLength > 0) {
                onEncrypted(buffer, at, encryptedLength, source, sink);
                at += encryptedLength + OVERHEAD;
                continue;
            }
            int packetLength = AeronFrames.packetLength(buffer, at, length);
            if (packetLength == 0) {
                layer.refuse(PeerRefusal.MALFORMED_DATAGRAM, source);
                break;
            }
            if (AuthenticatedDatagramDescriptor.isTrailer(buffer, at + packetLength, length)) {
                layer.refuse(PeerRefusal.OLD_ENCRYPTION, source);
                break;
            }
            DatagramPeer peer = admitPlaintext(buffer, at, source);
            if (peer != null && deliver(peer, buffer, at, packetLength, source, sink)) {
                sender = peer;
                datagramCount += peer.datagramCount(packetLength);
            }
            at += packetLength;
        } while (at < length);
        if (sender == null) {
            layer.onIdleRead();
        } else {
            sender.counts().onReceiveCall(datagramCount);
        }
    }

    /** The keys of the stream's latest packet, which its sender is sure to have; null if it was plaintext. */
    DatagramKeys replyKeys(int sessionId) {
        return replyKeys.get(sessionId);
    }

    /** The keys of a stream whose sender encrypts its datagrams and has had a status message; else null. */
    SessionKeys establishedKeys(int sessionId) {
        return established.get(sessionId);
    }

    private void onEncrypted(DirectBuffer buffer, int at, int length, InetSocketAddress source, Sink sink) {
        plaintext.checkLimit(length + OVERHEAD);
        for (DatagramPeer peer : layer.peers()) {
            SessionKeys keys = peer.decrypt(buffer, at, length, plaintext.byteArray());
            if (keys != null) {
                sender = peer;
                datagramCount++;
                onBundle(keys, length, source, sink);
                return;
            }
        }
        layer.refuse(PeerRefusal.UNAUTHENTIC_DATAGRAM, source);
    }

    private void onBundle(SessionKeys keys, int end, InetSocketAddress source, Sink sink) {
        int at = 0;
        while (at < end) {
            if (AeronFrames.isPlainStatus(plaintext, at, end)) {
                status.wrap(plaintext, at, StatusMessageFlyweight.HEADER_LENGTH);
                layer.onBundledStatus(keys, status);
                at += StatusMessageFlyweight.HEADER_LENGTH;
                continue;
            }
            int length = AeronFrames.packetLength(plaintext, at, end);
            if (length == 0) {
                layer.refuse(PeerRefusal.MALFORMED_DATAGRAM, source);
                return;
            }
            int sessionId = AeronFrames.sessionId(plaintext, at);
            if (sessions.isFrom(sender.memberId(), AeronFrames.streamKind(plaintext, at), sessionId)) {
                remember(sessionId, keys, !AeronFrames.isSetup(plaintext, at));
                deliver(sender, plaintext, at, length, source, sink);
            } else {
                layer.refuse(PeerRefusal.UNKNOWN_STREAM, source);
            }
            at += length;
        }
    }

    /** The packet's sender, or null if it is rejected. A session ID has 20 bits for its sender, so two may match. */
    private DatagramPeer admitPlaintext(DirectBuffer buffer, int at, InetSocketAddress source) {
        int sessionId = AeronFrames.sessionId(buffer, at);
        PeerRefusal refusal = PeerRefusal.UNKNOWN_STREAM;
        for (DatagramPeer peer : layer.peers()) {
            if (!sessions.isFrom(peer.memberId(), AeronFrames.streamKind(buffer, at), sessionId)) {
                continue;
            }
            if (peer.keys().allowsPlaintext()) {
                replyKeys.remove(sessionId);
                established.remove(sessionId);
                notePlaintext(sessionId);
                return peer;
            }
            refusal = PeerRefusal.UNAUTHENTIC_DATAGRAM;
        }
        layer.refuse(refusal, source);
        return null;
    }

    private void remember(int sessionId, SessionKeys keys, boolean isEstablished) {
        if (replyKeys.size() >= REPLY_KEYS_MAX) {
            replyKeys.clear();
            established.clear();
        }
        replyKeys.put(sessionId, keys.datagrams());
        if (isEstablished) {
            established.put(sessionId, keys);
        } else {
            established.remove(sessionId);
        }
    }

    /** Must precede handing the packet to Aeron. */
    private void notePlaintext(int sessionId) {
        if (!plaintextStreams.contains(sessionId)) {
            IntHashSet streams = new IntHashSet();
            streams.addAll(plaintextStreams);
            streams.add(sessionId);
            plaintextStreams = streams;
        }
    }

    /** Any thread. Whether the stream's buffer may hold bytes that any host could have sent. */
    boolean hasTakenPlaintext(int sessionId) {
        return plaintextStreams.contains(sessionId);
    }

    private boolean deliver(
            DatagramPeer peer, DirectBuffer buffer, int at, int length, InetSocketAddress source, Sink sink) {
        packet.wrap(buffer, at, length);
        if (AeronFrames.isSetup(buffer, at)) {
            setup.wrap(packet);
            if (setup.termLength() > PeerDriver.termLength(AeronFrames.streamKind(buffer, at))
                    || setup.mtuLength() <= FrameDescriptor.FRAME_ALIGNMENT) {
                layer.refuse(PeerRefusal.MALFORMED_DATAGRAM, source);
                return false;
            }
            peer.onSetup(setup.mtuLength());
            layer.onSetup();
        } else {
            peer.onHeard();
        }
        sink.onPacket(packet, length, source);
        return true;
    }
}
