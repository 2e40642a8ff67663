package io.stele.transport.peer;

import static io.stele.transport.peer.EncryptedFrameDescriptor.FRAME_NUMBER_OFFSET;
import static io.stele.transport.peer.EncryptedFrameDescriptor.HEADER_LENGTH;
import static io.stele.transport.peer.EncryptedFrameDescriptor.KEY_ID_OFFSET;
import static io.stele.transport.peer.EncryptedFrameDescriptor.MAGIC;
import static io.stele.transport.peer.EncryptedFrameDescriptor.MAGIC_OFFSET;
import static io.stele.transport.peer.EncryptedFrameDescriptor.NUMBERED_MAGIC;
import static io.stele.transport.peer.EncryptedFrameDescriptor.OVERHEAD;
import static io.stele.transport.peer.EncryptedFrameDescriptor.SENDER_OFFSET;
import static io.stele.transport.peer.EncryptedFrameDescriptor.SEQUENCE_OFFSET;
import static io.stele.transport.peer.EncryptedFrameDescriptor.STREAM_KIND_OFFSET;

import java.nio.ByteOrder;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The first check of every incoming piece. It decrypts encrypted pieces and rejects altered or replayed ones, and
 * plaintext from a member that must encrypt. A rejected piece never reaches the {@link FrameGate}, so it has no effect
 * on boot IDs or duplicate detection. At most it prompts a key exchange.
 */
final class FrameAuthenticator {
    private static final ByteOrder LITTLE = ByteOrder.LITTLE_ENDIAN;

    private final FrameGate gate;
    private final LongFunction<PeerKeys> peers;
    private final LongPredicate isStreamOf;
    private final UnsafeBuffer copy = new UnsafeBuffer(0, 0);
    private final ExpandableArrayBuffer piece = new ExpandableArrayBuffer();
    private final ExpandableArrayBuffer plaintext = new ExpandableArrayBuffer();
    private final UnsafeBuffer view = new UnsafeBuffer(0, 0);
    private SessionKeys delivering;

    /**
     * @param peers the keys by member ID; null for an unknown member
     * @param isStreamOf whether the current piece has arrived on a stream of that member
     */
    FrameAuthenticator(FrameGate gate, LongFunction<PeerKeys> peers, LongPredicate isStreamOf) {
        this.isStreamOf = isStreamOf;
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
        } else if ((magic == MAGIC && length > OVERHEAD + PeerFrameDescriptor.HEADER_LENGTH)
                || magic == NUMBERED_MAGIC) {
            copyFromAeron(buffer, offset, length);
            long sender = copy.getLong(SENDER_OFFSET, LITTLE);
            PeerRefusal refusal = open(sender, magic == NUMBERED_MAGIC, nowNs);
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

    /** Puts the copy's plaintext into the view; returns why the piece is rejected, or null. */
    private PeerRefusal open(long sender, boolean isNumbered, long nowNs) {
        PeerKeys peer = peers.apply(sender);
        if (peer == null) {
            return PeerRefusal.STRANGER;
        }
        SessionKeys keys = peer.forReceiving(copy.getLong(KEY_ID_OFFSET, LITTLE), nowNs);
        if (keys == null) {
            return PeerRefusal.UNKNOWN_KEY;
        }
        if (!(isNumbered ? unwrap(sender, peer, keys) : decrypt(keys))) {
            return PeerRefusal.NOT_AUTHENTIC;
        }
        StreamKind streamKind = StreamKind.of(copy.getByte(STREAM_KIND_OFFSET));
        if (streamKind == null) {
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

    /** A numbered piece has no tag. It is accepted only if all datagrams of its sender's streams were authenticated. */
    private boolean unwrap(long sender, PeerKeys peer, SessionKeys keys) {
        view.wrap(copy, HEADER_LENGTH, copy.capacity() - HEADER_LENGTH);
        return keys.own().acceptsEncryptedDatagrams() && isStreamOf.test(sender) && !peer.hasUnauthenticatedBytes();
    }

    private boolean decrypt(SessionKeys keys) {
        plaintext.checkLimit(copy.capacity());
        view.wrap(plaintext.byteArray(), 0, copy.capacity() - OVERHEAD);
        return keys.decrypt(copy.byteArray(), copy.capacity(), plaintext.byteArray());
    }
}
