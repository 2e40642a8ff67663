package io.stele.transport.peer;

/**
 * The layout of an encrypted piece. Little endian. The plaintext is one piece of {@link PeerFrameDescriptor} or several
 * whole frames, each with its header. The first 32 bytes are the additional authenticated data of AES-256-GCM; the
 * nonce is the sequence number and four zero bytes.
 *
 * <pre>
 *   +---------------------------------------------------------------+
 *  0|      frame number: the same in all pieces of one frame        |
 *   +---------------+---------------+-------------------------------+
 *  4|       0       |  stream kind  ||       magic: 'S' 'e'          |
 *   +---------------+---------------+-------------------------------+
 *  8|                    sender, 8 bytes                            |
 * 16|                    key ID, 8 bytes                            |
 * 24|     sequence number, 8 bytes: counts the uses of the key      |
 *   +---------------------------------------------------------------+
 * 32|              ciphertext ..., then a 16-byte tag
 * </pre>
 *
 * <p>From feature level 4, a piece within encrypted datagrams is only <em>numbered</em>: it has the magic 'S' 'n', the
 * plaintext in place of the ciphertext, and no tag. Its key ID and sequence number still make it arrive at most once,
 * even if old datagrams reopen a stream that has ended.
 */
final class EncryptedFrameDescriptor {
    static final short MAGIC = 0x6553;
    static final short NUMBERED_MAGIC = 0x6E53;

    static final int FRAME_NUMBER_OFFSET = 0;
    static final int STREAM_KIND_OFFSET = 5;
    static final int MAGIC_OFFSET = PeerFrameDescriptor.MAGIC_OFFSET;
    static final int SENDER_OFFSET = 8;
    static final int KEY_ID_OFFSET = 16;
    static final int SEQUENCE_OFFSET = 24;
    static final int HEADER_LENGTH = 32;
    static final int TAG_LENGTH = 16;
    static final int NONCE_LENGTH = 12;
    static final int OVERHEAD = HEADER_LENGTH + TAG_LENGTH;

    private EncryptedFrameDescriptor() {}
}
