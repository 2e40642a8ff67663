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
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

/** Encrypts outgoing pieces; see {@link EncryptedFrameDescriptor}. */
final class FrameEncrypter {
    private static final ByteOrder LITTLE = ByteOrder.LITTLE_ENDIAN;

    private final ExpandableArrayBuffer plaintext = new ExpandableArrayBuffer();
    private final ExpandableArrayBuffer piece = new ExpandableArrayBuffer();
    private int frameNumber;

    int nextFrameNumber() {
        return ++frameNumber;
    }

    /** Encrypts a plaintext header and the bytes that follow it into {@link #piece()}; returns the length. */
    int encrypt(
            SessionKeys keys,
            StreamKind streamKind,
            int number,
            DirectBuffer header,
            DirectBuffer body,
            int offset,
            int length) {
        int plaintextLength = PeerFrameDescriptor.HEADER_LENGTH + length;
        plaintext.putBytes(0, header, 0, PeerFrameDescriptor.HEADER_LENGTH);
        plaintext.putBytes(PeerFrameDescriptor.HEADER_LENGTH, body, offset, length);
        piece.checkLimit(plaintextLength + OVERHEAD);
        begin(MAGIC, keys, streamKind, number);
        keys.encrypt(plaintext.byteArray(), plaintextLength, piece.byteArray());
        return plaintextLength + OVERHEAD;
    }

    /** Writes both headers of a numbered piece into {@link #piece()}; returns their length. */
    int number(SessionKeys keys, StreamKind streamKind, int number, DirectBuffer header) {
        begin(NUMBERED_MAGIC, keys, streamKind, number);
        piece.putBytes(HEADER_LENGTH, header, 0, PeerFrameDescriptor.HEADER_LENGTH);
        return HEADER_LENGTH + PeerFrameDescriptor.HEADER_LENGTH;
    }

    private void begin(short magic, SessionKeys keys, StreamKind streamKind, int number) {
        piece.putInt(FRAME_NUMBER_OFFSET, number, LITTLE);
        piece.putByte(STREAM_KIND_OFFSET, (byte) streamKind.code());
        piece.putShort(MAGIC_OFFSET, magic, LITTLE);
        piece.putLong(SENDER_OFFSET, keys.own().sender(), LITTLE);
        piece.putLong(KEY_ID_OFFSET, keys.own().keyId(), LITTLE);
        piece.putLong(SEQUENCE_OFFSET, keys.nextSequence(), LITTLE);
    }

    /** Valid until the next {@link #encrypt} or {@link #number}. */
    DirectBuffer piece() {
        return piece;
    }
}
