package io.stele.transport.peer;

import static io.stele.transport.peer.PeerFrameDescriptor.BOOT_OFFSET;
import static io.stele.transport.peer.PeerFrameDescriptor.CHALLENGE_LENGTH;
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
import io.stele.protocol.Crc32cAlgebra;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Builds the headers of outgoing pieces. Send {@link #header()} in front of the piece. */
public final class FrameSealer {
    private static final ByteOrder LITTLE = ByteOrder.LITTLE_ENDIAN;

    private final UnsafeBuffer header = new UnsafeBuffer(new byte[HEADER_LENGTH]);
    private final UnsafeBuffer challenge = new UnsafeBuffer(new byte[CHALLENGE_LENGTH]);
    private final Crc32c checksum = new Crc32c();

    public FrameSealer(PeerIdentity identity) {
        header.putByte(VERSION_OFFSET, VERSION);
        header.putShort(MAGIC_OFFSET, MAGIC, LITTLE);
        header.putLong(CLUSTER_OFFSET, identity.clusterId(), LITTLE);
        header.putLong(SENDER_OFFSET, identity.memberId(), LITTLE);
        header.putLong(BOOT_OFFSET, identity.bootId(), LITTLE);
    }

    /** Builds {@link #header()} for the piece {@code [offset, offset + length)} of a frame. */
    public void seal(
            long receiver,
            StreamKind streamKind,
            int frameLength,
            int pieceAt,
            DirectBuffer buffer,
            int offset,
            int length) {
        seal(receiver, (byte) streamKind.code(), frameLength, pieceAt, buffer, offset, length);
    }

    /** Builds {@link #header()} for a challenge or its reply, and {@link #challenge()}, which follows it. */
    public void sealChallenge(long receiver, byte kind, long number) {
        challenge.putLong(0, number, LITTLE);
        seal(receiver, kind, CHALLENGE_LENGTH, 0, challenge, 0, CHALLENGE_LENGTH);
    }

    /** Valid until the next {@link #sealChallenge}. */
    public DirectBuffer challenge() {
        return challenge;
    }

    private void seal(
            long receiver, byte kind, int frameLength, int pieceAt, DirectBuffer buffer, int offset, int length) {
        header.putByte(STREAM_KIND_OFFSET, kind);
        header.putLong(RECEIVER_OFFSET, receiver, LITTLE);
        header.putInt(FRAME_LENGTH_OFFSET, frameLength, LITTLE);
        header.putInt(PIECE_OFFSET_OFFSET, pieceAt, LITTLE);
        checksum.begin().update(header, CHECKED_OFFSET, HEADER_LENGTH - CHECKED_OFFSET);
        int crc = buffer instanceof ChecksummedFrame frame && length == frame.capacity()
                ? Crc32cAlgebra.concat(checksum.value(), frame.crc(), length)
                : checksum.update(buffer, offset, length).value();
        header.putInt(CRC_OFFSET, crc, LITTLE);
    }

    /** Drops the references to the frames that were sealed, so that a long one can be freed. */
    void forgetFrames() {
        checksum.forgetBuffers();
    }

    /** Valid until the next {@link #seal}. */
    public DirectBuffer header() {
        return header;
    }

    public int headerLength() {
        return HEADER_LENGTH;
    }
}
