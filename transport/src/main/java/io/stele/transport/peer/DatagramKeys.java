package io.stele.transport.peer;

import static io.stele.transport.peer.AuthenticatedDatagramDescriptor.FLOW_OFFSET;
import static io.stele.transport.peer.AuthenticatedDatagramDescriptor.FLOW_REPLY;
import static io.stele.transport.peer.AuthenticatedDatagramDescriptor.KEY_ID_OFFSET;
import static io.stele.transport.peer.AuthenticatedDatagramDescriptor.MARKER;
import static io.stele.transport.peer.AuthenticatedDatagramDescriptor.MARKER_OFFSET;
import static io.stele.transport.peer.AuthenticatedDatagramDescriptor.OVERHEAD;
import static io.stele.transport.peer.AuthenticatedDatagramDescriptor.SEQUENCE_OFFSET;
import static io.stele.transport.peer.AuthenticatedDatagramDescriptor.TAG_LENGTH;
import static io.stele.transport.peer.AuthenticatedDatagramDescriptor.TAG_OFFSET;
import static java.nio.ByteOrder.LITTLE_ENDIAN;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

/**
 * Makes and checks the tags of {@link AuthenticatedDatagramDescriptor} under the keys of one exchange. Used by the
 * driver's thread only.
 */
final class DatagramKeys {
    private final int sendKeyId;
    private final SecretKeySpec sendKey;
    private final SecretKeySpec receiveKey;
    private final Cipher tagging = SessionKeys.newCipher();
    private final Cipher checking = SessionKeys.newCipher();
    private final byte[] nonce = new byte[EncryptedFrameDescriptor.NONCE_LENGTH];
    private final ExpandableArrayBuffer datagram = new ExpandableArrayBuffer();
    private final ReplayWindow streamWindow = new ReplayWindow();
    private final ReplayWindow replyWindow = new ReplayWindow();
    private long streamSequence;
    private long replySequence;

    DatagramKeys(KeyOffer own, KeyOffer peer) {
        sendKeyId = (int) own.keyId();
        sendKey = own.key();
        receiveKey = peer.key();
    }

    /** Writes the payload and its trailer at {@code targetAt}. No position or limit changes. */
    void wrap(byte flow, ByteBuffer payload, int at, int length, ByteBuffer target, int targetAt) {
        datagram.checkLimit(length + OVERHEAD);
        byte[] bytes = datagram.byteArray();
        payload.get(at, bytes, 0, length);
        datagram.putLong(length, 0);
        datagram.putInt(length + KEY_ID_OFFSET, sendKeyId, LITTLE_ENDIAN);
        datagram.putByte(length + MARKER_OFFSET, MARKER);
        datagram.putByte(length + FLOW_OFFSET, flow);
        long sequence = flow == FLOW_REPLY ? ++replySequence : ++streamSequence;
        datagram.putLong(length + SEQUENCE_OFFSET, sequence, LITTLE_ENDIAN);
        try {
            tagging.init(Cipher.ENCRYPT_MODE, sendKey, parameters(bytes, length));
            tagging.updateAAD(bytes, 0, length + TAG_OFFSET);
            tagging.doFinal(bytes, length + TAG_OFFSET);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("cannot authenticate a peer datagram", e);
        }
        target.put(targetAt, bytes, 0, length + OVERHEAD);
    }

    /** Whether a payload, which its trailer follows, is authentic, of this flow, and no replay. */
    boolean verify(byte flow, DirectBuffer buffer, int at, int length) {
        ReplayWindow window = flow == FLOW_REPLY ? replyWindow : streamWindow;
        long sequence = buffer.getLong(at + length + SEQUENCE_OFFSET, LITTLE_ENDIAN);
        if (buffer.getByte(at + length + FLOW_OFFSET) != flow || !window.isNew(sequence)) {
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
        window.add(sequence);
        return true;
    }

    private GCMParameterSpec parameters(byte[] bytes, int trailerAt) {
        System.arraycopy(bytes, trailerAt + SEQUENCE_OFFSET, nonce, 0, Long.BYTES);
        nonce[Long.BYTES] = bytes[trailerAt + FLOW_OFFSET];
        return new GCMParameterSpec(TAG_LENGTH * Byte.SIZE, nonce);
    }
}
