package io.stele.transport.peer;

import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.HexFormat;
import javax.crypto.spec.SecretKeySpec;

/**
 * One side's half of a key exchange: the key with which it will encrypt. Travels only inside TLS. Big endian.
 *
 * <pre>
 *    0  magic "KEYX"        4  version
 *    8  cluster ID         16  sender          24  receiver
 *   32  sender's boot ID   40  key ID
 *   48  AES-256 key        80  duplicate token, 16 bytes
 * </pre>
 *
 * <p>The key ID begins with "AUTH" and the token with "ENCR". An offer that lacks these marks is from a process that
 * cannot take encrypted streams.
 *
 * <p>Each process draws its own sending keys and never stores them, so neither a restart nor a peer can make it repeat
 * a nonce.
 */
final class KeyOffer {
    static final int MAGIC = 0x4B455958;
    static final int LENGTH = 96;

    private static final int VERSION = 1;
    private static final int KEY_ID_MARK = 0x41555448;
    private static final int TOKEN_MARK = 0x454E4352;
    private static final int VERSION_OFFSET = 4;
    private static final int CLUSTER_OFFSET = 8;
    private static final int SENDER_OFFSET = 16;
    private static final int RECEIVER_OFFSET = 24;
    private static final int BOOT_OFFSET = 32;
    private static final int KEY_ID_OFFSET = 40;
    private static final int KEY_OFFSET = 48;
    private static final int TOKEN_OFFSET = 80;

    private final byte[] bytes;
    private final ByteBuffer fields;

    KeyOffer(byte[] bytes) {
        this.bytes = bytes;
        fields = ByteBuffer.wrap(bytes);
    }

    static KeyOffer generate(PeerIdentity sender, long receiver) {
        KeyOffer offer = new KeyOffer(new byte[LENGTH]);
        new SecureRandom().nextBytes(offer.bytes);
        offer.fields
                .putInt(0, MAGIC)
                .putInt(VERSION_OFFSET, VERSION)
                .putLong(CLUSTER_OFFSET, sender.clusterId())
                .putLong(SENDER_OFFSET, sender.memberId())
                .putLong(RECEIVER_OFFSET, receiver)
                .putLong(BOOT_OFFSET, sender.bootId())
                .putInt(KEY_ID_OFFSET, KEY_ID_MARK)
                .putInt(TOKEN_OFFSET, TOKEN_MARK);
        return offer;
    }

    boolean takesEncryptedStreams() {
        return fields.getInt(KEY_ID_OFFSET) == KEY_ID_MARK && fields.getInt(TOKEN_OFFSET) == TOKEN_MARK;
    }

    boolean isWellFormed() {
        return bytes.length == LENGTH
                && fields.getInt(0) == MAGIC
                && fields.getInt(VERSION_OFFSET) == VERSION
                && bootId() != 0;
    }

    byte[] bytes() {
        return bytes;
    }

    long clusterId() {
        return fields.getLong(CLUSTER_OFFSET);
    }

    long sender() {
        return fields.getLong(SENDER_OFFSET);
    }

    long receiver() {
        return fields.getLong(RECEIVER_OFFSET);
    }

    long bootId() {
        return fields.getLong(BOOT_OFFSET);
    }

    long keyId() {
        return fields.getLong(KEY_ID_OFFSET);
    }

    SecretKeySpec key() {
        return new SecretKeySpec(bytes, KEY_OFFSET, TOKEN_OFFSET - KEY_OFFSET, "AES");
    }

    /**
     * The secret that the receiver must quote to tell the sender that it is a duplicate member. That message stops the
     * sender's process, and travels in an Aeron error frame.
     */
    String duplicateToken() {
        return HexFormat.of().formatHex(bytes, TOKEN_OFFSET, LENGTH);
    }
}
