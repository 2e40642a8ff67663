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
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Writes the headers of the pieces in encrypted streams; see {@link NumberedPieceDescriptor}. */
final class PieceNumberer {
    private static final ByteOrder LITTLE = ByteOrder.LITTLE_ENDIAN;

    private final UnsafeBuffer headers = new UnsafeBuffer(new byte[HEADER_LENGTH + PeerFrameDescriptor.HEADER_LENGTH]);
    private int frameNumber;

    int nextFrameNumber() {
        return ++frameNumber;
    }

    /** Returns the numbered header, followed by the piece's own. Valid until the next call. */
    DirectBuffer number(SessionKeys keys, StreamKind streamKind, int number, DirectBuffer header) {
        headers.putInt(FRAME_NUMBER_OFFSET, number, LITTLE);
        headers.putByte(STREAM_KIND_OFFSET, (byte) streamKind.code());
        headers.putShort(MAGIC_OFFSET, MAGIC, LITTLE);
        headers.putLong(SENDER_OFFSET, keys.own().sender(), LITTLE);
        headers.putLong(KEY_ID_OFFSET, keys.own().keyId(), LITTLE);
        headers.putLong(SEQUENCE_OFFSET, keys.nextSequence(), LITTLE);
        headers.putBytes(HEADER_LENGTH, header, 0, PeerFrameDescriptor.HEADER_LENGTH);
        return headers;
    }
}
