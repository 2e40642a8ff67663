package io.stele.transport.peer;

import static io.stele.transport.peer.NumberedPieceDescriptor.FRAME_NUMBER_OFFSET;
import static io.stele.transport.peer.NumberedPieceDescriptor.HEADER_LENGTH;
import static io.stele.transport.peer.NumberedPieceDescriptor.KEY_ID_OFFSET;
import static io.stele.transport.peer.NumberedPieceDescriptor.MAGIC;
import static io.stele.transport.peer.NumberedPieceDescriptor.MAGIC_OFFSET;
import static io.stele.transport.peer.NumberedPieceDescriptor.SENDER_OFFSET;
import static io.stele.transport.peer.NumberedPieceDescriptor.SEQUENCE_OFFSET;
import static io.stele.transport.peer.NumberedPieceDescriptor.STREAM_KIND_OFFSET;

import java.nio.ByteOrder;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The first check of every incoming piece. It rejects replayed pieces, and plaintext from a member that must encrypt.
 * A rejected piece never reaches the {@link FrameGate}, so it has no effect on boot IDs or duplicate detection. At most
 * it prompts a key exchange.
 */
final class PieceFilter {
    private static final ByteOrder LITTLE = ByteOrder.LITTLE_ENDIAN;

    private final FrameGate gate;
    private final LongFunction<PeerKeys> peers;
    private final LongPredicate isEncryptedBy;
    private final UnsafeBuffer copy = new UnsafeBuffer(0, 0);
    private final ExpandableArrayBuffer piece = new ExpandableArrayBuffer();
    private final UnsafeBuffer view = new UnsafeBuffer(0, 0);
    private SessionKeys delivering;

    /**
     * @param peers the keys by member ID; null for an unknown member
     * @param isEncryptedBy whether the current piece has arrived on a stream of that member that was always encrypted
     */
    PieceFilter(FrameGate gate, LongFunction<PeerKeys> peers, LongPredicate isEncryptedBy) {
        this.isEncryptedBy = isEncryptedBy;
        this.gate = gate;
        this.peers = peers;
    }

    /** The keys of the piece that the gate is handling; null if it came in plaintext. */
    SessionKeys delivering() {
        return delivering;
    }

    void onPiece(DirectBuffer buffer, int offset, int length, long nowNs, PeerHandler handler) {
        delivering = null;
        short magic = length > PeerFrameDescriptor.HEADER_LENGTH ? buffer.getShort(offset + MAGIC_OFFSET, LITTLE) : 0;
        if (magic == PeerFrameDescriptor.MAGIC) {
            onPlaintext(buffer, offset, length, nowNs, handler);
        } else if (magic == MAGIC) {
            copyFromAeron(buffer, offset, length);
            long sender = copy.getLong(SENDER_OFFSET, LITTLE);
            PeerRefusal refusal = admit(sender, nowNs);
            if (refusal == null) {
                deliver(sender, nowNs, handler);
            } else {
                gate.refuse(refusal, sender, 0);
            }
        } else {
            gate.refuse(PeerRefusal.MALFORMED, 0, 0);
        }
    }

    private void onPlaintext(DirectBuffer buffer, int offset, int length, long nowNs, PeerHandler handler) {
        long sender = buffer.getLong(offset + PeerFrameDescriptor.SENDER_OFFSET, LITTLE);
        boolean isBulk = buffer.getByte(offset + PeerFrameDescriptor.STREAM_KIND_OFFSET) == StreamKind.BULK.code();
        PeerKeys peer = peers.apply(sender);
        if (peer == null || peer.admitPlaintext(isBulk ? StreamKind.BULK : StreamKind.URGENT, nowNs)) {
            gate.onPiece(buffer, offset, length, nowNs, handler);
        } else {
            gate.refuse(PeerRefusal.PLAINTEXT, sender, 0);
        }
    }

    /** Passes on the pieces in the view. Each must name the process that the keys were exchanged with. */
    private void deliver(long sender, long nowNs, PeerHandler handler) {
        int frameNumber = copy.getInt(FRAME_NUMBER_OFFSET, LITTLE);
        view.wrap(copy, HEADER_LENGTH, copy.capacity() - HEADER_LENGTH);
        int at = 0;
        while (at < view.capacity()) {
            int rest = view.capacity() - at - PeerFrameDescriptor.HEADER_LENGTH;
            if (rest <= 0
                    || view.getLong(at + PeerFrameDescriptor.SENDER_OFFSET, LITTLE) != sender
                    || view.getLong(at + PeerFrameDescriptor.BOOT_OFFSET, LITTLE)
                            != delivering.peer().bootId()) {
                gate.refuse(PeerRefusal.NOT_AUTHENTIC, sender, 0);
                return;
            }
            int frameLength = Math.max(0, view.getInt(at + PeerFrameDescriptor.FRAME_LENGTH_OFFSET, LITTLE));
            int length = PeerFrameDescriptor.HEADER_LENGTH + Math.min(rest, frameLength);
            gate.onPiece(view, at, length, frameNumber, nowNs, handler);
            at += length;
        }
    }

    /** A driver thread may write to Aeron's buffers meanwhile. A piece of several fragments is a copy already. */
    private void copyFromAeron(DirectBuffer buffer, int offset, int length) {
        byte[] bytes = buffer.byteArray();
        if (bytes == null || buffer.wrapAdjustment() + offset != 0) {
            piece.putBytes(0, buffer, offset, length);
            bytes = piece.byteArray();
        }
        copy.wrap(bytes, 0, length);
    }

    /** Returns why the copied piece is rejected, or null. */
    private PeerRefusal admit(long sender, long nowNs) {
        PeerKeys peer = peers.apply(sender);
        if (peer == null) {
            return PeerRefusal.STRANGER;
        }
        SessionKeys keys = peer.forReceiving(copy.getLong(KEY_ID_OFFSET, LITTLE), nowNs);
        if (keys == null) {
            return PeerRefusal.UNKNOWN_KEY;
        }
        StreamKind streamKind = StreamKind.of(copy.getByte(STREAM_KIND_OFFSET));
        if (streamKind == null || !isEncryptedBy.test(sender)) {
            return PeerRefusal.NOT_AUTHENTIC;
        }
        if (!keys.advance(streamKind, copy.getLong(SEQUENCE_OFFSET, LITTLE))) {
            return PeerRefusal.REPLAY;
        }
        keys.confirm();
        peer.onEncrypted(streamKind);
        delivering = keys;
        return null;
    }
}
