package io.stele.transport.peer;

import static io.stele.transport.peer.AuthenticatedDatagramDescriptor.OVERHEAD;

import java.io.IOException;
import java.net.PortUnreachableException;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import org.agrona.BufferUtil;
import org.agrona.concurrent.NanoClock;

/**
 * Sends the datagrams of one connected socket in batches. The kernel cuts a write into datagrams of one length, so a
 * batch is full datagrams and at most one shorter one: the fragments of a message. Plaintext datagrams are
 * adjacent in Aeron's term buffer, and are sent from there. Used by the driver's thread only.
 */
final class DatagramWriter implements AutoCloseable {
    /** The kernel's limits for one write. */
    static final int BATCH_COUNT_MAX = 64;

    static final int BATCH_LENGTH_MAX = 65_507;

    /** A route that refused a batch may change. */
    static final long RETRY_NS = TimeUnit.MINUTES.toNanos(1);

    /** The socket, and the handling of its errors. */
    interface Socket {
        /** Writes all remaining bytes, or returns false if the socket is full. */
        boolean write(ByteBuffer bytes) throws IOException;

        /** See {@code UdpOffload.segment}. */
        boolean segment(int datagramLength);

        void onFailure(IOException failure);

        /** A write has failed with segmentation and worked without. */
        void onSegmentationRefused(IOException refusal);
    }

    private final Socket socket;
    private final int payloadLengthMax;
    private final DatagramCounts counts;
    private final NanoClock clock;
    private ByteBuffer encrypted;

    /** Holds the batch, from start to end; null if there is none. */
    private ByteBuffer batch;

    private int start;
    private int end;
    private int segmentLength;
    private boolean isSegmenting;
    private long retryNs;

    DatagramWriter(Socket socket, int payloadLengthMax, DatagramCounts counts, NanoClock clock) {
        this.socket = socket;
        this.payloadLengthMax = payloadLengthMax;
        this.counts = counts;
        this.clock = clock;
    }

    /**
     * Sends a datagram, or keeps a full one for the batch; its bytes must then stay as they are. Changes the buffer's
     * position and limit.
     *
     * @param keys null to send plaintext. An encrypted payload must be on the heap, and may be reused at once.
     * @return false if it was not taken, and is to be offered again
     */
    @SuppressWarnings("ReferenceEquality") // compares identity, not contents
    boolean send(ByteBuffer payload, int at, int length, DatagramKeys keys) {
        int overhead = keys == null ? 0 : OVERHEAD;
        boolean joins =
                batch != null && hasCapacity() && (keys == null ? batch == payload && end == at : batch == encrypted);
        if (!joins) {
            if (!flush()) {
                return false;
            }
            configure(payloadLengthMax + overhead);
            batch = keys == null ? payload : encrypted();
            start = keys == null ? at : 0;
            end = start;
        }
        if (keys != null) {
            keys.encrypt(payload.array(), payload.arrayOffset() + at, length, batch.clear(), end);
        }
        end += length + overhead;
        if ((length == payloadLengthMax && hasCapacity()) || flush()) {
            return true;
        }
        end -= length + overhead;
        batch = start < end ? batch : null;
        return false;
    }

    private boolean hasCapacity() {
        int next = end + segmentLength;
        return isSegmenting && next - start <= BATCH_COUNT_MAX * segmentLength && next - start <= BATCH_LENGTH_MAX;
    }

    private ByteBuffer encrypted() {
        if (encrypted == null) {
            encrypted = ByteBuffer.allocateDirect(2 * BATCH_LENGTH_MAX); // a batch may have been sent in part
        }
        return encrypted;
    }

    private void configure(int length) {
        if (length != segmentLength || (!isSegmenting && clock.nanoTime() - retryNs >= 0)) {
            segmentLength = length;
            isSegmenting = socket.segment(length);
            retryNs = clock.nanoTime() + RETRY_NS;
        }
    }

    /** Returns false if part of the batch has to wait. */
    boolean flush() {
        IOException refusal = null;
        while (batch != null) {
            int length = isSegmenting ? end - start : Math.min(end - start, segmentLength);
            try {
                if (!socket.write(batch.limit(start + length).position(start))) {
                    counts.onSendCall(0);
                    return false;
                }
            } catch (IOException e) {
                counts.onSendCall(0);
                if (isSegmenting && !(e instanceof PortUnreachableException) && socket.segment(0)) {
                    isSegmenting = false;
                    refusal = e;
                    continue;
                }
                if (refusal != null) {
                    isSegmenting = socket.segment(segmentLength); // segmentation was not the cause
                }
                socket.onFailure(e);
                return false;
            }
            counts.onSendCall(1 + (length - 1) / segmentLength);
            if (refusal != null) {
                retryNs = clock.nanoTime() + RETRY_NS;
                socket.onSegmentationRefused(refusal);
                refusal = null;
            }
            start += length;
            batch = start < end ? batch : null;
        }
        return true;
    }

    /** Sends or drops the batch, because the memory that holds it may be unmapped. A NAK recovers what is dropped. */
    void release() {
        flush();
        batch = null;
    }

    @Override
    public void close() {
        batch = null;
        BufferUtil.free(encrypted);
        encrypted = null;
    }
}
