package io.stele.transport.peer;

import static io.stele.transport.peer.AuthenticatedDatagramDescriptor.FLOW_OFFSET;
import static io.stele.transport.peer.AuthenticatedDatagramDescriptor.FLOW_REPLY;
import static io.stele.transport.peer.AuthenticatedDatagramDescriptor.FLOW_STREAM;
import static io.stele.transport.peer.AuthenticatedDatagramDescriptor.KEY_ID_OFFSET;
import static io.stele.transport.peer.AuthenticatedDatagramDescriptor.MARKER;
import static io.stele.transport.peer.AuthenticatedDatagramDescriptor.MARKER_OFFSET;
import static io.stele.transport.peer.AuthenticatedDatagramDescriptor.OVERHEAD;
import static io.stele.transport.peer.AuthenticatedDatagramDescriptor.SEQUENCE_OFFSET;
import static io.stele.transport.peer.AuthenticatedDatagramDescriptor.TAG_LENGTH;
import static io.stele.transport.peer.AuthenticatedDatagramDescriptor.TAG_OFFSET;
import static io.stele.transport.peer.EncryptedDatagramDescriptor.HEADER_LENGTH;
import static io.stele.transport.peer.EncryptedDatagramDescriptor.LENGTH_OFFSET;
import static java.nio.ByteOrder.LITTLE_ENDIAN;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.concurrent.atomic.AtomicLong;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

/**
 * Protects datagrams under the keys of one exchange: see {@link AuthenticatedDatagramDescriptor} and {@link
 * EncryptedDatagramDescriptor}. Used by the driver's thread only.
 *
 * <p>No nonce repeats. Only this object sends with the key, and each flow has nonces of its own.
 * {@link #begin} takes the flow's next sequence number for every use of the cipher, a retransmission included.
 */
final class DatagramKeys {
    private static final String TRANSFORMATION = "AES/GCM/NoPadding";
    private static final int NONCE_LENGTH = 12;

    private final int sendKeyId;
    private final SecretKeySpec sendKey;
    private final SecretKeySpec receiveKey;
    private final Cipher tagging = newCipher();
    private final Cipher checking = newCipher();
    private final byte[] nonce = new byte[NONCE_LENGTH];
    private final ExpandableArrayBuffer datagram = new ExpandableArrayBuffer();
    private final ReplayWindow streamWindow = new ReplayWindow();
    private final ReplayWindow replyWindow = new ReplayWindow();
    private final AtomicLong usedBytes = new AtomicLong();
    private long streamSequence;
    private long replySequence;

    DatagramKeys(KeyOffer own, KeyOffer peer) {
        sendKeyId = (int) own.keyId();
        sendKey = own.key();
        receiveKey = peer.key();
    }

    private static Cipher newCipher() {
        try {
            return Cipher.getInstance(TRANSFORMATION);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java runtime has no " + TRANSFORMATION, e);
        }
    }

    /** Writes a reply and its trailer at the start of the target. No position or limit changes. */
    void wrap(ByteBuffer payload, int at, int length, ByteBuffer target) {
        datagram.checkLimit(length + OVERHEAD);
        byte[] bytes = datagram.byteArray();
        payload.get(at, bytes, 0, length);
        begin(MARKER, FLOW_REPLY, length);
        try {
            tagging.init(Cipher.ENCRYPT_MODE, sendKey, parameters(bytes, length));
            tagging.updateAAD(bytes, 0, length + TAG_OFFSET);
            tagging.doFinal(bytes, length + TAG_OFFSET);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("cannot authenticate a peer datagram", e);
        }
        target.put(0, bytes, 0, length + OVERHEAD);
    }

    /** Whether a reply, which its trailer follows, is authentic and no replay. */
    boolean verify(DirectBuffer buffer, int at, int length) {
        long sequence = buffer.getLong(at + length + SEQUENCE_OFFSET, LITTLE_ENDIAN);
        if (buffer.getByte(at + length + FLOW_OFFSET) != FLOW_REPLY || !replyWindow.isNew(sequence)) {
            return false;
        }
        datagram.putBytes(0, buffer, at, length + OVERHEAD);
        byte[] bytes = datagram.byteArray();
        try {
            checking.init(Cipher.DECRYPT_MODE, receiveKey, parameters(bytes, length));
            checking.updateAAD(bytes, 0, length + TAG_OFFSET);
            checking.doFinal(bytes, length + TAG_OFFSET, TAG_LENGTH);
        } catch (AEADBadTagException e) {
            return false;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("cannot verify a peer datagram", e);
        }
        replyWindow.add(sequence);
        return true;
    }

    /** Writes an encrypted datagram at {@code targetAt}. No position or limit changes. */
    void encrypt(byte[] payload, int at, int length, ByteBuffer target, int targetAt) {
        datagram.checkLimit(length + OVERHEAD);
        byte[] bytes = datagram.byteArray();
        begin(EncryptedDatagramDescriptor.MARKER, FLOW_STREAM, 0);
        datagram.putShort(LENGTH_OFFSET, (short) length, LITTLE_ENDIAN);
        try {
            tagging.init(Cipher.ENCRYPT_MODE, sendKey, parameters(bytes, 0));
            tagging.updateAAD(bytes, 0, HEADER_LENGTH);
            tagging.doFinal(payload, at, length, bytes, HEADER_LENGTH);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("cannot encrypt a peer datagram", e);
        }
        usedBytes.lazySet(usedBytes.get() + length + OVERHEAD);
        target.put(targetAt, bytes, 0, length + OVERHEAD);
    }

    /** Decrypts the datagram at {@code at}, whose payload has this length; false if it is forged or a replay. */
    boolean decrypt(DirectBuffer buffer, int at, int length, byte[] plaintext) {
        long sequence = buffer.getLong(at + SEQUENCE_OFFSET, LITTLE_ENDIAN);
        if (!streamWindow.isNew(sequence)) {
            return false;
        }
        datagram.putBytes(0, buffer, at, length + OVERHEAD);
        byte[] bytes = datagram.byteArray();
        try {
            checking.init(Cipher.DECRYPT_MODE, receiveKey, parameters(bytes, 0));
            checking.updateAAD(bytes, 0, HEADER_LENGTH);
            checking.doFinal(bytes, HEADER_LENGTH, length + TAG_LENGTH, plaintext, 0);
        } catch (AEADBadTagException e) {
            return false;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("cannot decrypt a peer datagram", e);
        }
        usedBytes.lazySet(usedBytes.get() + length + OVERHEAD);
        streamWindow.add(sequence);
        return true;
    }

    /** Any thread. The bytes of the encrypted datagrams in both directions. */
    long usedBytes() {
        return usedBytes.get();
    }

    /** Writes the fields that both formats have. */
    private void begin(byte marker, byte flow, int at) {
        datagram.putLong(at, 0);
        datagram.putInt(at + KEY_ID_OFFSET, sendKeyId, LITTLE_ENDIAN);
        datagram.putByte(at + MARKER_OFFSET, marker);
        datagram.putByte(at + FLOW_OFFSET, flow);
        long sequence = flow == FLOW_REPLY ? ++replySequence : ++streamSequence;
        datagram.putLong(at + SEQUENCE_OFFSET, sequence, LITTLE_ENDIAN);
    }

    private GCMParameterSpec parameters(byte[] bytes, int fieldsAt) {
        System.arraycopy(bytes, fieldsAt + SEQUENCE_OFFSET, nonce, 0, Long.BYTES);
        nonce[Long.BYTES] = bytes[fieldsAt + FLOW_OFFSET];
        return new GCMParameterSpec(TAG_LENGTH * Byte.SIZE, nonce);
    }
}
