package io.stele.backup.pack;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.stele.backup.BackupException;
import io.stele.protocol.Crc32c;
import io.stele.storage.file.UnsupportedVersionException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * A packed file: a backup file that is compressed, encrypted or both. Little endian.
 *
 * <pre>
 *   +======+======+========+
 *   | body | seal | footer |
 *   +======+======+========+
 *
 *   body: the content without its end; first compressed (zlib), then encrypted
 *
 *   seal: encrypted
 *   0                      8                 16
 *   +----------------------+-----------------+-------------------------------------------+
 *   | body's stored length | its real length | end: the last 256 bytes, or all there are |
 *   +----------------------+-----------------+-------------------------------------------+
 *
 *   footer
 *   0         16       20       22      24            28       32         40
 *   +---------+--------+--------+-------+-------------+--------+----------+
 *   | file ID | key ID | format | flags | seal length | CRC32C | STELEPAK |
 *   +---------+--------+--------+-------+-------------+--------+----------+
 * </pre>
 *
 * <p>Body and seal are two messages of Tink's streaming AEAD. The associated data of both begins with the first 24
 * bytes of the footer, whose file ID is random. That of the seal also has the file's path, which is unknown until the
 * body is written. A reader opens the seal first, so it yields no byte of a file that was moved or cut. The seal also
 * gives it the end of a file without the body. The checksum covers the seal and the footer before it, and tells a
 * damaged key ID from an unknown one.
 *
 * @param identity the first 24 bytes of the footer
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record PackDescriptor(byte[] identity) {
    static final int END_LENGTH = 256;
    static final int SEAL_HEADER_LENGTH = 16;
    static final int FILE_ID_LENGTH = 16;
    static final int FOOTER_LENGTH = 40;

    /** What a reader fetches first: the seal and the footer, and all of a short file. */
    static final int TAIL_LENGTH = 4096;

    private static final short FORMAT = 1;
    private static final short COMPRESSED = 1;
    private static final short ENCRYPTED = 2;
    private static final long MAGIC = 0x4B41_5045_4C45_5453L;
    private static final int KEY_ID_OFFSET = 16;
    private static final int FORMAT_OFFSET = 20;
    private static final int FLAGS_OFFSET = 22;
    private static final int SEAL_LENGTH_OFFSET = 24;
    private static final int CRC_OFFSET = 28;
    private static final int MAGIC_OFFSET = 32;

    /** {@code keyId}: null for a file that is not encrypted. */
    static PackDescriptor of(byte[] fileId, Integer keyId, boolean isCompressed) {
        return new PackDescriptor(wrap(new byte[SEAL_LENGTH_OFFSET])
                .put(fileId)
                .putInt(keyId == null ? 0 : keyId)
                .putShort(FORMAT)
                .putShort((short) ((isCompressed ? COMPRESSED : 0) | (keyId == null ? 0 : ENCRYPTED)))
                .array());
    }

    /** Checks the last bytes of a file. {@code expected}: what the file should be, for the message. */
    static PackDescriptor decode(byte[] tail, String description, String expected) {
        int footer = tail.length - FOOTER_LENGTH;
        if (footer < 0 || wrap(tail).getLong(footer + MAGIC_OFFSET) != MAGIC) {
            throw new BackupException(description + " is damaged: it is truncated, or is not " + expected);
        }
        int sealLength = sealLength(tail);
        if (sealLength < SEAL_HEADER_LENGTH
                || sealLength > footer
                || wrap(tail).getInt(footer + CRC_OFFSET) != crc(tail, footer - sealLength, footer + CRC_OFFSET)) {
            throw new BackupException(description + " is damaged: its end does not match its checksum");
        }
        int format = Short.toUnsignedInt(wrap(tail).getShort(footer + FORMAT_OFFSET));
        UnsupportedVersionException.checkFormat(description, format, FORMAT);
        return new PackDescriptor(Arrays.copyOfRange(tail, footer, footer + SEAL_LENGTH_OFFSET));
    }

    static int sealLength(byte[] tail) {
        return wrap(tail).getInt(tail.length - FOOTER_LENGTH + SEAL_LENGTH_OFFSET);
    }

    /** All that follows the body. */
    byte[] withFooter(byte[] seal) {
        byte[] bytes = new byte[seal.length + FOOTER_LENGTH];
        ByteBuffer buffer = wrap(bytes).put(seal).put(identity).putInt(seal.length);
        buffer.putInt(crc(bytes, 0, buffer.position())).putLong(MAGIC);
        return bytes;
    }

    int keyId() {
        return wrap(identity).getInt(KEY_ID_OFFSET);
    }

    boolean isCompressed() {
        return (wrap(identity).getShort(FLAGS_OFFSET) & COMPRESSED) != 0;
    }

    boolean isEncrypted() {
        return (wrap(identity).getShort(FLAGS_OFFSET) & ENCRYPTED) != 0;
    }

    byte[] bodyAssociatedData() {
        return associatedData("body");
    }

    byte[] sealAssociatedData(String path) {
        return associatedData("seal " + path);
    }

    private byte[] associatedData(String purpose) {
        byte[] text = purpose.getBytes(UTF_8);
        return wrap(new byte[identity.length + text.length])
                .put(identity)
                .put(text)
                .array();
    }

    static ByteBuffer wrap(byte[] bytes) {
        return ByteBuffer.wrap(bytes).order(LITTLE_ENDIAN);
    }

    private static int crc(byte[] bytes, int from, int to) {
        return Crc32c.ofArray(bytes, from, to - from);
    }
}
