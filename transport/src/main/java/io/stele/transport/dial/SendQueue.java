package io.stele.transport.dial;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.stele.transport.SendResult;
import io.stele.transport.codec.MessageHeaderDecoder;
import io.stele.transport.codec.SetCredentialsDecoder;
import io.stele.transport.socket.FrameDescriptor;
import java.util.ArrayDeque;
import java.util.function.LongConsumer;
import org.agrona.DirectBuffer;

/**
 * Carries frames from any thread to a connection's network thread. Callers copy them straight into the buffers that are
 * written to the socket, so many requests share one system call.
 */
final class SendQueue {
    private static final int BATCH_LENGTH_MIN = 512;
    private static final int BATCH_LENGTH_MAX = 64 * 1024;
    private static final int CORRELATION_OFFSET = FrameDescriptor.LENGTH_LENGTH + FrameDescriptor.FRAME_LENGTH_MIN;

    private final ArrayDeque<ByteBuf> batches = new ArrayDeque<>();
    private final int capacity;
    private int queuedBytes;
    private int batchLength = BATCH_LENGTH_MIN;
    private boolean isClosed;

    /** Frames larger than a batch do not count towards the capacity; the caller's in-flight limit bounds them. */
    SendQueue(int capacity) {
        this.capacity = capacity;
    }

    /** Appends a frame and, if it is a request, sets its correlation ID. Returns a {@link SendResult}. */
    synchronized int offer(ByteBufAllocator allocator, DirectBuffer frame, int offset, int length, long correlationId) {
        frame.boundsCheck(offset, length);
        if (isClosed) {
            return SendResult.CLOSED;
        }
        if (queuedBytes >= capacity) {
            return SendResult.BACK_PRESSURED;
        }
        int framed = FrameDescriptor.LENGTH_LENGTH + length;
        ByteBuf batch = batchFor(allocator, framed);
        int start = batch.writerIndex();
        int body = start + FrameDescriptor.LENGTH_LENGTH;
        batch.setIntLE(start, length);
        if (frame.byteArray() != null) {
            batch.setBytes(body, frame.byteArray(), frame.wrapAdjustment() + offset, length);
        } else {
            frame.getBytes(offset, batch.internalNioBuffer(body, length), length);
        }
        if (isRequest(batch, start)) {
            batch.setLongLE(start + CORRELATION_OFFSET, correlationId);
        }
        batch.writerIndex(start + framed);
        queuedBytes += counted(framed);
        return SendResult.QUEUED;
    }

    /** Returns the oldest batch, which the caller must release, or null. */
    synchronized ByteBuf poll() {
        ByteBuf batch = batches.poll();
        if (batch != null) {
            queuedBytes -= counted(batch.readableBytes());
            if (batch.readableBytes() < batchLength / 8) {
                batchLength = Math.max(BATCH_LENGTH_MIN, batchLength / 2);
            }
        }
        return batch;
    }

    synchronized void close() {
        isClosed = true;
    }

    /** Passes on the correlation ID of each request in the batch, and returns their number. */
    static int forEachRequest(ByteBuf batch, LongConsumer action) {
        int count = 0;
        for (int at = 0; at < batch.writerIndex(); at += FrameDescriptor.LENGTH_LENGTH + batch.getIntLE(at)) {
            if (isRequest(batch, at)) {
                action.accept(batch.getLongLE(at + CORRELATION_OFFSET));
                count++;
            }
        }
        return count;
    }

    private ByteBuf batchFor(ByteBufAllocator allocator, int framed) {
        ByteBuf last = batches.peekLast();
        if (last != null && last.writableBytes() >= framed) {
            return last;
        }
        if (last != null) {
            batchLength = Math.min(BATCH_LENGTH_MAX, 2 * batchLength);
        }
        int length = Math.max(batchLength, framed);
        batches.add(allocator.directBuffer(length, length));
        return batches.peekLast();
    }

    private static int counted(int length) {
        return length > BATCH_LENGTH_MAX ? 0 : length;
    }

    private static boolean isRequest(ByteBuf batch, int start) {
        return batch.getUnsignedShortLE(
                        start + FrameDescriptor.LENGTH_LENGTH + MessageHeaderDecoder.templateIdEncodingOffset())
                != SetCredentialsDecoder.TEMPLATE_ID;
    }
}
