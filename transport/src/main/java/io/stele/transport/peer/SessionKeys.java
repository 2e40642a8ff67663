package io.stele.transport.peer;

import static io.stele.transport.peer.EncryptedFrameDescriptor.HEADER_LENGTH;
import static io.stele.transport.peer.EncryptedFrameDescriptor.NONCE_LENGTH;
import static io.stele.transport.peer.EncryptedFrameDescriptor.SEQUENCE_OFFSET;
import static io.stele.transport.peer.EncryptedFrameDescriptor.TAG_LENGTH;

import java.security.GeneralSecurityException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * The result of one key exchange between two processes: a key for each direction, with its sequence numbers. Created on
 * the thread of the exchange, then used by the polling thread only, except for the offers, the confirmation and
 * {@link #datagrams}.
 */
final class SessionKeys {
    static final long REKEY_AGE_NS = TimeUnit.MINUTES.toNanos(5);

    /** Bounds how long a member with an expired or no longer trusted certificate stays connected. */
    static final long AGE_NS_MAX = TimeUnit.MINUTES.toNanos(30);

    static final long REKEY_BYTES = 16L << 30;

    /** Below the volume that TLS 1.3 allows for one AES-GCM key. */
    static final long BYTES_MAX = 256L << 30;

    private static final String TRANSFORMATION = "AES/GCM/NoPadding";

    private final KeyOffer own;
    private final KeyOffer peer;
    private final SecretKeySpec sendKey;
    private final SecretKeySpec receiveKey;
    private final Cipher encryption = newCipher();
    private final Cipher decryption = newCipher();
    private final DatagramKeys datagrams;
    private final byte[] nonce = new byte[NONCE_LENGTH];
    private final BooleanSupplier isRevoked;
    private final long createdNs;

    /** By stream kind: each stream is ordered, but one may overtake the other. */
    private final long[] receivedSequences = new long[StreamKind.values().length];

    private long sentSequence;
    private long usedBytes;
    private volatile boolean isConfirmed;

    /** @param isRevoked whether the peer's certificate has been revoked since the exchange */
    SessionKeys(KeyOffer own, KeyOffer peer, BooleanSupplier isRevoked, long nowNs) {
        this.isRevoked = isRevoked;
        this.own = own;
        this.peer = peer;
        sendKey = own.key();
        receiveKey = peer.key();
        createdNs = nowNs;
        boolean isAgreed = own.offersDatagramAuthentication() && peer.offersDatagramAuthentication();
        datagrams = isAgreed ? new DatagramKeys(own, peer) : null;
    }

    static Cipher newCipher() {
        try {
            return Cipher.getInstance(TRANSFORMATION);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java runtime has no " + TRANSFORMATION, e);
        }
    }

    KeyOffer own() {
        return own;
    }

    KeyOffer peer() {
        return peer;
    }

    /** Null if one of the two processes did not offer to authenticate datagrams. */
    DatagramKeys datagrams() {
        return datagrams;
    }

    /** Whether the peer accepts encrypted datagrams under these keys. */
    boolean canEncryptDatagrams() {
        return datagrams != null && peer.acceptsEncryptedDatagrams();
    }

    /** Records that the peer has these keys too, so that they can be used for sending. */
    void confirm() {
        if (!isConfirmed) {
            isConfirmed = true;
        }
    }

    boolean isConfirmed() {
        return isConfirmed;
    }

    long ageNs(long nowNs) {
        return nowNs - createdNs;
    }

    boolean needsRekey(long nowNs, long rekeyAgeNs) {
        return ageNs(nowNs) >= rekeyAgeNs || totalBytes() >= REKEY_BYTES;
    }

    boolean isExpired(long nowNs) {
        return ageNs(nowNs) >= AGE_NS_MAX || totalBytes() >= BYTES_MAX || isRevoked.getAsBoolean();
    }

    private long totalBytes() {
        return usedBytes + (datagrams == null ? 0 : datagrams.usedBytes());
    }

    long nextSequence() {
        return ++sentSequence;
    }

    /** Records the sequence number of an authenticated piece; false if the piece is a replay. */
    boolean advance(StreamKind streamKind, long sequence) {
        if (sequence <= receivedSequences[streamKind.code()]) {
            return false;
        }
        receivedSequences[streamKind.code()] = sequence;
        return true;
    }

    /** Encrypts into {@code piece}, after the header that it already holds. */
    void encrypt(byte[] plaintext, int length, byte[] piece) {
        try {
            encryption.init(Cipher.ENCRYPT_MODE, sendKey, parameters(piece));
            encryption.updateAAD(piece, 0, HEADER_LENGTH);
            usedBytes += encryption.doFinal(plaintext, 0, length, piece, HEADER_LENGTH);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("cannot encrypt a peer frame", e);
        }
    }

    /** Returns false if the piece is not authentic. */
    boolean decrypt(byte[] piece, int length, byte[] plaintext) {
        try {
            decryption.init(Cipher.DECRYPT_MODE, receiveKey, parameters(piece));
            decryption.updateAAD(piece, 0, HEADER_LENGTH);
            usedBytes += decryption.doFinal(piece, HEADER_LENGTH, length - HEADER_LENGTH, plaintext, 0) + TAG_LENGTH;
            return true;
        } catch (AEADBadTagException e) {
            return false;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("cannot decrypt a peer frame", e);
        }
    }

    private GCMParameterSpec parameters(byte[] piece) {
        System.arraycopy(piece, SEQUENCE_OFFSET, nonce, 0, Long.BYTES);
        return new GCMParameterSpec(TAG_LENGTH * Byte.SIZE, nonce);
    }
}
