package io.stele.transport.peer;

/**
 * The header of a piece in an encrypted stream. Little endian. It is followed by one piece of {@link
 * PeerFrameDescriptor}, or by several whole frames, each with its header.
 *
 * <pre>
 *   +---------------------------------------------------------------+
 *  0|      frame number: the same in all pieces of one frame        |
 *   +---------------+---------------+-------------------------------+
 *  4|       0       |  stream kind  |        magic: 'S' 'n'         |
 *   +---------------+---------------+-------------------------------+
 *  8|                    sender, 8 bytes                            |
 * 16|                    key ID, 8 bytes                            |
 * 24|     sequence number, 8 bytes: counts the pieces of the key    |
 *   +---------------------------------------------------------------+
 * </pre>
 *
 * <p>Only its datagrams protect a piece. The key ID and the sequence number make it arrive at most once, even if old
 * datagrams reopen a stream that has ended.
 */
final class NumberedPieceDescriptor {
    static final short MAGIC = 0x6E53;

    static final int FRAME_NUMBER_OFFSET = 0;
    static final int STREAM_KIND_OFFSET = 5;
    static final int MAGIC_OFFSET = PeerFrameDescriptor.MAGIC_OFFSET;
    static final int SENDER_OFFSET = 8;
    static final int KEY_ID_OFFSET = 16;
    static final int SEQUENCE_OFFSET = 24;
    static final int HEADER_LENGTH = 32;

    private NumberedPieceDescriptor() {}
}
