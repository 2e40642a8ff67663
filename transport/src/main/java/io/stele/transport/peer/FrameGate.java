package io.stele.transport.peer;

import static io.stele.transport.peer.PeerFrameDescriptor.BOOT_OFFSET;
import static io.stele.transport.peer.PeerFrameDescriptor.CHALLENGE;
import static io.stele.transport.peer.PeerFrameDescriptor.CHALLENGE_LENGTH;
import static io.stele.transport.peer.PeerFrameDescriptor.CHALLENGE_REPLY;
import static io.stele.transport.peer.PeerFrameDescriptor.CHECKED_OFFSET;
import static io.stele.transport.peer.PeerFrameDescriptor.CLUSTER_OFFSET;
import static io.stele.transport.peer.PeerFrameDescriptor.CRC_OFFSET;
import static io.stele.transport.peer.PeerFrameDescriptor.FRAME_LENGTH_OFFSET;
import static io.stele.transport.peer.PeerFrameDescriptor.HEADER_LENGTH;
import static io.stele.transport.peer.PeerFrameDescriptor.MAGIC;
import static io.stele.transport.peer.PeerFrameDescriptor.MAGIC_OFFSET;
import static io.stele.transport.peer.PeerFrameDescriptor.PIECE_OFFSET_OFFSET;
import static io.stele.transport.peer.PeerFrameDescriptor.RECEIVER_OFFSET;
import static io.stele.transport.peer.PeerFrameDescriptor.SENDER_OFFSET;
import static io.stele.transport.peer.PeerFrameDescriptor.STREAM_KIND_OFFSET;
import static io.stele.transport.peer.PeerFrameDescriptor.VERSION;
import static io.stele.transport.peer.PeerFrameDescriptor.VERSION_OFFSET;

import io.stele.protocol.Crc32c;
import io.stele.protocol.LongBuffer;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Validates every incoming piece: format, checksum, version, cluster, receiver, sender and boot ID. It also assembles
 * long frames, one at a time for each member and stream kind.
 *
 * <p>It holds at most one maximum-length frame per known member and stream kind, and nothing for unknown senders.
 *
 * <p>A frame is refused unless it has the member's accepted boot ID, which {@link BootIdTracker} determines. Its
 * challenges and replies pass between gates, and are not delivered to the handler.
 */
public final class FrameGate {
    private static final ByteOrder LITTLE = ByteOrder.LITTLE_ENDIAN;
    private static final long UNKNOWN_SENDER_REPORT_INTERVAL = 16;
    private static final int KEPT_LENGTH_MAX = LongBuffer.HEAP_LENGTH_MAX;

    private final PeerIdentity identity;
    private final int frameLengthMax;
    private final PeerCounters counters;
    private final RefusalListener refusals;
    private final Outlet outlet;
    private final Crc32c checksum = new Crc32c();
    private final Long2ObjectHashMap<Sender> senders = new Long2ObjectHashMap<>();

    /** Receives each refused piece. */
    @FunctionalInterface
    public interface RefusalListener {
        void onRefused(PeerRefusal reason, long claimedSender, long claimedCluster);
    }

    /** Sends the gate's own messages. Lost ones are repeated. */
    public interface Outlet {
        /**
         * Sends a challenge, or the reply to one, to the member's address.
         *
         * @param kind replaces the stream kind in the frame's header; see {@link FrameSealer#sealChallenge}
         */
        void send(long memberId, byte kind, long challenge);

        /** Tells the sender of the current piece that it is a duplicate of this member. */
        void refuse(long memberId);
    }

    public FrameGate(
            PeerIdentity identity, int frameLengthMax, PeerCounters counters, RefusalListener refusals, Outlet outlet) {
        this.outlet = outlet;
        this.identity = identity;
        this.frameLengthMax = frameLengthMax;
        this.counters = counters;
        this.refusals = refusals;
    }

    public void addPeer(long memberId) {
        if (memberId == identity.memberId()) {
            throw new IllegalArgumentException("a member is not its own peer");
        }
        if (!senders.containsKey(memberId)) {
            counters.addPeer(memberId);
            senders.put(memberId, new Sender(identity.bootId()));
        }
    }

    public void removePeer(long memberId) {
        counters.removePeer(memberId);
        senders.remove(memberId);
    }

    /** The boot ID of the process that is accepted as a known member; 0 if there is none yet. */
    long acceptedBootId(long memberId) {
        return senders.get(memberId).claims.acceptedBootId();
    }

    /** Processes a piece, and delivers the frame if it is complete. Returns whether it delivered one. */
    public boolean onPiece(DirectBuffer buffer, int offset, int length, long nowNs, PeerHandler handler) {
        return onPiece(buffer, offset, length, 0, nowNs, handler);
    }

    /** @param frameNumber pieces are joined only if theirs are equal, so dropping pieces cannot splice two frames */
    boolean onPiece(DirectBuffer buffer, int offset, int length, int frameNumber, long nowNs, PeerHandler handler) {
        if (length < HEADER_LENGTH || buffer.getShort(offset + MAGIC_OFFSET, LITTLE) != MAGIC) {
            return refuse(PeerRefusal.MALFORMED, 0, 0);
        }
        long sender = buffer.getLong(offset + SENDER_OFFSET, LITTLE);
        long cluster = buffer.getLong(offset + CLUSTER_OFFSET, LITTLE);
        PeerRefusal reason = headerRefusal(buffer, offset, length, sender, cluster);
        if (reason != null) {
            if (reason == PeerRefusal.STRANGER && counters.refused(reason) % UNKNOWN_SENDER_REPORT_INTERVAL == 0) {
                handler.onUnknownPeer(sender);
            }
            return refuse(reason, sender, cluster);
        }
        Sender known = senders.get(sender);
        long bootId = buffer.getLong(offset + BOOT_OFFSET, LITTLE);
        byte kind = buffer.getByte(offset + STREAM_KIND_OFFSET);
        if (kind == CHALLENGE) {
            outlet.send(sender, CHALLENGE_REPLY, buffer.getLong(offset + HEADER_LENGTH, LITTLE));
            handler.onChallenged(sender);
            return false;
        }
        if (kind == CHALLENGE_REPLY) {
            if (known.claims.onChallengeReply(bootId, buffer.getLong(offset + HEADER_LENGTH, LITTLE), nowNs)) {
                known.acceptBootId(sender, handler);
            }
            return false;
        }
        if (bootId == known.claims.acceptedBootId()) {
            known.claims.onAcceptedFrame();
        } else if (known.claims.onClaim(bootId, nowNs)) {
            known.acceptBootId(sender, handler);
        } else {
            return refuseClaim(known.claims, sender, bootId, nowNs);
        }
        return deliver(known, sender, frameNumber, buffer, offset, length, handler);
    }

    private boolean refuseClaim(BootIdTracker claims, long sender, long bootId, long nowNs) {
        if (claims.isChallengeDue(nowNs)) {
            outlet.send(sender, CHALLENGE, claims.nextChallenge(nowNs));
        }
        if (claims.isRefuted(bootId)) {
            outlet.refuse(sender);
            return refuse(PeerRefusal.CLONE, sender, identity.clusterId());
        }
        return refuse(
                claims.wasAccepted(bootId) ? PeerRefusal.STALE_BOOT_ID : PeerRefusal.UNCONFIRMED_BOOT_ID,
                sender,
                identity.clusterId());
    }

    private PeerRefusal headerRefusal(DirectBuffer buffer, int offset, int length, long sender, long cluster) {
        int frameLength = buffer.getInt(offset + FRAME_LENGTH_OFFSET, LITTLE);
        int pieceAt = buffer.getInt(offset + PIECE_OFFSET_OFFSET, LITTLE);
        int pieceLength = length - HEADER_LENGTH;
        if (frameLength <= 0 || frameLength > frameLengthMax || pieceLength <= 0 || pieceAt < 0) {
            return PeerRefusal.MALFORMED;
        }
        byte kind = buffer.getByte(offset + STREAM_KIND_OFFSET);
        boolean isChallenge = (kind == CHALLENGE || kind == CHALLENGE_REPLY) && pieceLength == CHALLENGE_LENGTH;
        if (pieceLength > frameLength - pieceAt || (StreamKind.of(kind) == null && !isChallenge)) {
            return PeerRefusal.MALFORMED;
        }
        checksum.begin().update(buffer, offset + CHECKED_OFFSET, length - CHECKED_OFFSET);
        if (checksum.value() != buffer.getInt(offset + CRC_OFFSET, LITTLE)) {
            return PeerRefusal.CHECKSUM;
        }
        if (buffer.getByte(offset + VERSION_OFFSET) != VERSION) {
            return PeerRefusal.VERSION;
        }
        if (cluster != identity.clusterId()) {
            return PeerRefusal.FOREIGN_CLUSTER;
        }
        if (buffer.getLong(offset + RECEIVER_OFFSET, LITTLE) != identity.memberId()) {
            return PeerRefusal.WRONG_RECEIVER;
        }
        return senders.containsKey(sender) ? null : PeerRefusal.STRANGER;
    }

    private boolean deliver(
            Sender known,
            long sender,
            int frameNumber,
            DirectBuffer buffer,
            int offset,
            int length,
            PeerHandler handler) {
        int frameLength = buffer.getInt(offset + FRAME_LENGTH_OFFSET, LITTLE);
        int pieceAt = buffer.getInt(offset + PIECE_OFFSET_OFFSET, LITTLE);
        int pieceLength = length - HEADER_LENGTH;
        if (pieceLength == frameLength) {
            counters.onReceived(sender, frameLength);
            handler.onFrame(sender, buffer, offset + HEADER_LENGTH, frameLength);
            return true;
        }
        Assembly assembly = known.assemblies[buffer.getByte(offset + STREAM_KIND_OFFSET)];
        if (!assembly.take(frameNumber, frameLength, pieceAt, buffer, offset + HEADER_LENGTH, pieceLength)) {
            return refuse(PeerRefusal.GAP, sender, identity.clusterId());
        }
        if (assembly.isComplete()) {
            counters.onReceived(sender, frameLength);
            handler.onFrame(sender, assembly.frame, 0, frameLength);
            assembly.clear();
            return true;
        }
        return false;
    }

    /** Counts and reports a rejected piece; returns false. */
    boolean refuse(PeerRefusal reason, long claimedSender, long claimedCluster) {
        counters.onRefused(reason, claimedSender);
        refusals.onRefused(reason, claimedSender, claimedCluster);
        return false;
    }

    private static final class Sender {
        private final Assembly[] assemblies = {new Assembly(), new Assembly()};
        private final BootIdTracker claims;

        Sender(long firstChallenge) {
            claims = new BootIdTracker(firstChallenge);
        }

        void acceptBootId(long memberId, PeerHandler handler) {
            for (Assembly assembly : assemblies) {
                assembly.clear();
            }
            handler.onPeerRestarted(memberId);
        }
    }

    /** One long frame being assembled. Its pieces arrive in order; if one is missing, the frame is lost. */
    private static final class Assembly {
        private final UnsafeBuffer frame = new UnsafeBuffer(0, 0);
        private int frameLength;
        private int frameNumber;
        private int received;

        boolean take(int number, int length, int pieceAt, DirectBuffer buffer, int offset, int pieceLength) {
            if (pieceAt == 0) {
                frameNumber = number;
                begin(length);
            } else if (pieceAt != received || length != frameLength || number != frameNumber) {
                clear();
                return false;
            }
            frame.putBytes(pieceAt, buffer, offset, pieceLength);
            received = pieceAt + pieceLength;
            return true;
        }

        private void begin(int length) {
            frameLength = length;
            received = 0;
            if (frame.capacity() < length) {
                frame.wrap(LongBuffer.allocate(length));
            }
        }

        boolean isComplete() {
            return received == frameLength;
        }

        void clear() {
            frameLength = 0;
            received = 0;
            if (frame.capacity() > KEPT_LENGTH_MAX) {
                frame.wrap(0, 0);
            }
        }
    }
}
