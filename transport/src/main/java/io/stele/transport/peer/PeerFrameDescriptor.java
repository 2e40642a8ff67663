package io.stele.transport.peer;

/**
 * The layout of frames between members. Little endian. A frame that exceeds Aeron's message limit is sent in pieces,
 * each with its own header. Most frames are one piece.
 *
 * <pre>
 *    0                   1                   2                   3
 *    0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1
 *   +---------------------------------------------------------------+
 *  0|             CRC32C of everything after it                     |
 *   +---------------+---------------+-------------------------------+
 *  4|    version    |  stream kind  ||       magic: 'S' 'p'          |
 *   +---------------+---------------+-------------------------------+
 *  8|                        cluster id                             |
 *   |                                                               |
 *   +---------------------------------------------------------------+
 * 16|                        sender                                 |
 *   |                                                               |
 *   +---------------------------------------------------------------+
 * 24|                        receiver                               |
 *   |                                                               |
 *   +---------------------------------------------------------------+
 * 32|                        sender's boot id                       |
 *   |                                                               |
 *   +---------------------------------------------------------------+
 * 40|                 length of the whole frame                     |
 *   +---------------------------------------------------------------+
 * 44|                 offset of this piece in it                    |
 *   +---------------------------------------------------------------+
 * 48|                        piece ...
 * </pre>
 *
 * <p>A {@link #CHALLENGE} or {@link #CHALLENGE_REPLY} may replace the stream kind; its 8 bytes are its number.
 *
 * <p>Every piece names its sender and receiver, so there is no handshake whose result could be lost or outdated.
 */
final class PeerFrameDescriptor {
    static final byte VERSION = 1;
    static final short MAGIC = 0x7053;

    /** Sent to a member's address when two processes claim its ID; see {@link BootIdTracker}. */
    static final byte CHALLENGE = 2;

    /** The reply of the process that listens at that address. */
    static final byte CHALLENGE_REPLY = 3;

    static final int CHALLENGE_LENGTH = 8;

    static final int CRC_OFFSET = 0;
    static final int CHECKED_OFFSET = 4;
    static final int VERSION_OFFSET = 4;
    static final int STREAM_KIND_OFFSET = 5;
    static final int MAGIC_OFFSET = 6;
    static final int CLUSTER_OFFSET = 8;
    static final int SENDER_OFFSET = 16;
    static final int RECEIVER_OFFSET = 24;
    static final int BOOT_OFFSET = 32;
    static final int FRAME_LENGTH_OFFSET = 40;
    static final int PIECE_OFFSET_OFFSET = 44;
    static final int HEADER_LENGTH = 48;

    private PeerFrameDescriptor() {}
}
