package io.stele.transport.peer;

import io.aeron.ExclusivePublication;
import io.aeron.Publication;
import io.stele.protocol.LongBuffer;
import io.stele.protocol.SendResult;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** One outgoing stream to one peer. A frame that is too long for one message is sent in pieces, as capacity allows. */
final class PeerStream {
    private static final int ATTEMPTS = 4;

    /** Small BULK frames of an encrypted stream share one numbered piece of up to this length. */
    private static final int BATCH_LENGTH_MAX = 8000;

    private final long receiver;
    private final StreamKind streamKind;
    private final FrameSealer sealer;
    private final PieceNumberer numberer;
    private final PeerKeys keys;
    /** The end of a long frame: at least the part that has not been sent. */
    private final UnsafeBuffer unfinished = new UnsafeBuffer(0, 0);

    private final ExpandableArrayBuffer batch = new ExpandableArrayBuffer();
    private int batchLength;
    private ExclusivePublication publication;
    private boolean isEncrypted;
    private int pieceLengthMax;
    private int frameNumber;
    private int frameLength;
    private int sent;
    private boolean isUnfinished;

    PeerStream(long receiver, StreamKind streamKind, FrameSealer sealer, PieceNumberer numberer, PeerKeys keys) {
        this.receiver = receiver;
        this.streamKind = streamKind;
        this.sealer = sealer;
        this.numberer = numberer;
        this.keys = keys;
    }

    long receiver() {
        return receiver;
    }

    StreamKind streamKind() {
        return streamKind;
    }

    boolean isOpen() {
        return publication != null;
    }

    boolean isConnected() {
        return publication != null && publication.isConnected();
    }

    /** Whether no datagram can be exchanged with the peer until a key exchange succeeds. */
    boolean awaitsKeys() {
        return !keys.canSend();
    }

    /** Whether the peer is connected but the stream is full. */
    boolean isBackPressured() {
        return isConnected() && (isUnfinished || publication.availableWindow() <= 0);
    }

    /** Switches to a new publication. The previous one, if any, has ended. */
    void open(ExclusivePublication newPublication, boolean isNewEncrypted) {
        close();
        isEncrypted = isNewEncrypted;
        publication = newPublication;
        pieceLengthMax = newPublication.maxMessageLength()
                - PeerFrameDescriptor.HEADER_LENGTH
                - NumberedPieceDescriptor.HEADER_LENGTH;
    }

    /** Closes a plaintext stream that should be encrypted, or the reverse. Aeron still sends what it has taken. */
    void closeIfOutdated() {
        if (publication != null && isEncrypted != keys.shouldEncrypt()) {
            close();
        }
    }

    int send(DirectBuffer buffer, int offset, int length) {
        if (publication == null) {
            return SendResult.NOT_CONNECTED;
        }
        if (isUnfinished) {
            return isConnected() ? SendResult.BACK_PRESSURED : SendResult.NOT_CONNECTED;
        }
        int pieceLength = PeerFrameDescriptor.HEADER_LENGTH + length;
        boolean isBatched = streamKind == StreamKind.BULK
                && pieceLength <= BATCH_LENGTH_MAX
                && isEncrypted
                && keys.forSending() != null;
        if (!isBatched || batchLength + pieceLength > BATCH_LENGTH_MAX) {
            int flushed = flush();
            if (flushed != SendResult.QUEUED) {
                return flushed;
            }
        }
        return isBatched ? addToBatch(buffer, offset, length) : sendAlone(buffer, offset, length);
    }

    private int addToBatch(DirectBuffer buffer, int offset, int length) {
        if (!publication.isConnected()) {
            return SendResult.NOT_CONNECTED;
        }
        sealer.seal(receiver, streamKind, length, 0, buffer, offset, length);
        batch.putBytes(batchLength, sealer.header(), 0, PeerFrameDescriptor.HEADER_LENGTH);
        batch.putBytes(batchLength + PeerFrameDescriptor.HEADER_LENGTH, buffer, offset, length);
        batchLength += PeerFrameDescriptor.HEADER_LENGTH + length;
        return SendResult.QUEUED;
    }

    /** Offers the batch. It is kept while the stream refuses it, and lost if the keys are gone. */
    private int flush() {
        if (batchLength == 0) {
            return SendResult.QUEUED;
        }
        int bodyAt = PeerFrameDescriptor.HEADER_LENGTH;
        boolean hasKeys = keys.forSending() != null;
        int result = hasKeys ? offer(batch, batch, bodyAt, batchLength - bodyAt) : SendResult.NOT_CONNECTED;
        if (result == SendResult.QUEUED || !hasKeys) {
            batchLength = 0;
        }
        return result;
    }

    private int sendAlone(DirectBuffer buffer, int offset, int length) {
        frameNumber = numberer.nextFrameNumber();
        frameLength = length;
        int first = Math.min(length, pieceLengthMax);
        int result = offer(0, buffer, offset, first);
        if (result == SendResult.QUEUED && first < length) {
            unfinished.wrap(buffer, offset, length);
            sent = first;
            isUnfinished = true;
            resume();
            if (isUnfinished && !(buffer instanceof LongBuffer)) { // the caller will reuse its buffer
                unfinished.wrap(LongBuffer.copyOf(buffer, offset + sent, length - sent));
            }
        }
        return result;
    }

    /**
     * Sends a challenge or its reply, if there is capacity now. It is not known which process listens at the member's
     * address, so each candidate gets a copy that it can decrypt.
     */
    void sendChallenge(byte kind, long number) {
        if (publication == null) {
            return;
        }
        sealer.sealChallenge(receiver, kind, number);
        if (isEncrypted) {
            for (SessionKeys session : keys.forEachProcess()) {
                publish(session, sealer.header(), sealer.challenge(), 0, PeerFrameDescriptor.CHALLENGE_LENGTH);
            }
        } else {
            publish(null, sealer.header(), sealer.challenge(), 0, PeerFrameDescriptor.CHALLENGE_LENGTH);
        }
    }

    boolean isPublication(long registrationId) {
        return publication != null && publication.registrationId() == registrationId;
    }

    /** Sends the batch, or more of an unfinished frame; returns how many pieces. Both wait for a silent peer. */
    int resume() {
        int pieces = batchLength > 0 && flush() == SendResult.QUEUED ? 1 : 0;
        while (isUnfinished && isConnected() && keys.canSend()) {
            int left = frameLength - sent;
            int length = Math.min(left, pieceLengthMax);
            int result = offer(sent, unfinished, unfinished.capacity() - left, length);
            if (result != SendResult.QUEUED) {
                return pieces;
            }
            sent += length;
            pieces++;
            if (sent == frameLength) {
                forget();
            }
        }
        return pieces;
    }

    private void forget() {
        isUnfinished = false;
        unfinished.wrap(0, 0);
        sealer.forgetFrames();
    }

    private int offer(int pieceAt, DirectBuffer buffer, int offset, int length) {
        sealer.seal(receiver, streamKind, frameLength, pieceAt, buffer, offset, length);
        return offer(sealer.header(), buffer, offset, length);
    }

    private int offer(DirectBuffer header, DirectBuffer buffer, int offset, int length) {
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            long result = publish(keys.forSending(), header, buffer, offset, length);
            if (result > 0) {
                return SendResult.QUEUED;
            }
            if (result == Publication.NOT_CONNECTED) {
                return SendResult.NOT_CONNECTED;
            }
            if (result == Publication.BACK_PRESSURED) {
                return SendResult.BACK_PRESSURED;
            }
            if (result != Publication.ADMIN_ACTION) {
                close(); // the publication has reached its maximum position; another will be opened
                return SendResult.NOT_CONNECTED;
            }
        }
        return SendResult.BACK_PRESSURED;
    }

    /** Offers a header and a body, unless the stream lacks its keys, or is plaintext and should be encrypted. */
    private long publish(SessionKeys session, DirectBuffer header, DirectBuffer body, int offset, int length) {
        if (!isEncrypted) {
            return keys.shouldEncrypt()
                    ? Publication.NOT_CONNECTED
                    : publication.offer(header, 0, PeerFrameDescriptor.HEADER_LENGTH, body, offset, length, null);
        }
        if (session == null) {
            return Publication.NOT_CONNECTED;
        }
        DirectBuffer headers = numberer.number(session, streamKind, frameNumber, header);
        return publication.offer(headers, 0, headers.capacity(), body, offset, length, null);
    }

    void close() {
        batchLength = 0;
        forget();
        CloseHelper.quietClose(publication);
        publication = null;
    }
}
