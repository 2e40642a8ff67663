package io.stele.transport.dial;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.stele.protocol.HeapBuffer;
import io.stele.protocol.RequestFrame;
import io.stele.protocol.SendResult;
import io.stele.protocol.codec.SetCredentialsDecoder;
import io.stele.protocol.codec.SetTimeoutDecoder;
import io.stele.transport.socket.CallerTimeouts;
import io.stele.transport.socket.FrameDescriptor;
import java.lang.ref.SoftReference;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.collections.LongArrayList;

/**
 * Carries frames from any thread to a connection's network thread, so that many share one system call. They wait on the
 * heap, in chunks that are reused: Netty's allocator would leave its state in each thread of the application.
 */
final class SendQueue {
    /** The most that a TLS record holds. */
    static final int CHUNK_LENGTH = 16 * 1024;

    private static final int CORRELATION_OFFSET = FrameDescriptor.LENGTH_LENGTH + FrameDescriptor.FRAME_LENGTH_MIN;

    /** The start of a frame, which is never split. */
    private static final int HEAD_LENGTH = CORRELATION_OFFSET + Long.BYTES;

    /** A piece of the stream, with the correlation IDs of the requests that begin in it. */
    static final class Chunk {
        final HeapBuffer bytes = new HeapBuffer(new byte[CHUNK_LENGTH]);
        final LongArrayList requestIds = new LongArrayList();
        int length;
    }

    private final ArrayDeque<Chunk> chunks = new ArrayDeque<>();
    private final int capacity;
    private SoftReference<ArrayDeque<Chunk>> unused = new SoftReference<>(null);
    private long queuedBytes;
    private long timeoutMs;
    private long spentMs;

    /** When the last SetTimeout was queued, by the sum of the intervals that the server has been told. */
    private long timeoutSetNs = System.nanoTime();

    private boolean isClosed;

    /** The last frame may exceed the capacity. */
    SendQueue(int capacity) {
        this.capacity = capacity;
    }

    /** Appends a request, behind a SetTimeout if the last one is old or does not fit its caller's timeout. */
    synchronized int offer(
            DirectBuffer frame, int offset, int length, long correlationId, long timeoutNs, long spentNs) {
        long neededMs = roundedMs(timeoutNs);
        long passedMs = roundedMs(timeoutNs + Math.min(spentNs, Long.MAX_VALUE - timeoutNs)) - neededMs;
        long intervalMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - timeoutSetNs);
        if (neededMs != timeoutMs
                || passedMs != spentMs
                || intervalMs >= Math.max(1, timeoutMs / CallerTimeouts.STEPS)) {
            DirectBuffer setting = ClientHandshake.setTimeout(neededMs, passedMs, intervalMs);
            int result = offer(setting, 0, setting.capacity(), 0);
            if (result != SendResult.QUEUED) {
                return result;
            }
            timeoutMs = neededMs;
            spentMs = passedMs;
            timeoutSetNs += TimeUnit.MILLISECONDS.toNanos(intervalMs);
        }
        return offer(frame, offset, length, correlationId);
    }

    /** Rounds up, so that the server never gives up before the caller, and so that most requests share a value. */
    private static long roundedMs(long timeoutNs) {
        long exactMs = Math.min(Math.max(0, timeoutNs - 1) / TimeUnit.MILLISECONDS.toNanos(1) + 1, Integer.MAX_VALUE);
        long stepMs = Math.max(1, Long.highestOneBit(exactMs) / CallerTimeouts.STEPS);
        return (exactMs + stepMs - 1) & -stepMs;
    }

    /** Appends a frame and, if it is a request, sets its correlation ID. Returns a {@link SendResult}. */
    synchronized int offer(DirectBuffer frame, int offset, int length, long correlationId) {
        frame.boundsCheck(offset, length);
        if (isClosed) {
            return SendResult.CLOSED;
        }
        if (isFull()) {
            return SendResult.BACK_PRESSURED;
        }
        Chunk first = chunks.peekLast();
        int space = first == null ? 0 : CHUNK_LENGTH - first.length;
        ArrayDeque<Chunk> spare = space >= HEAD_LENGTH + length ? null : reserve(HEAD_LENGTH + length);
        if (space < HEAD_LENGTH) {
            first = append(spare);
        }
        int templateId = RequestFrame.templateId(frame, offset);
        boolean isRequest =
                templateId != SetCredentialsDecoder.TEMPLATE_ID && templateId != SetTimeoutDecoder.TEMPLATE_ID;
        if (isRequest) {
            first.requestIds.addLong(correlationId);
        }
        int start = first.length;
        first.bytes.putInt(start, length, LITTLE_ENDIAN);
        first.length += FrameDescriptor.LENGTH_LENGTH;
        int copied = fill(first, frame, offset, length);
        while (copied < length) {
            copied += fill(append(spare), frame, offset + copied, length - copied);
        }
        if (isRequest) {
            first.bytes.putLong(start + CORRELATION_OFFSET, correlationId, LITTLE_ENDIAN);
        }
        queuedBytes += FrameDescriptor.LENGTH_LENGTH + length;
        return SendResult.QUEUED;
    }

    private boolean isFull() {
        return queuedBytes >= capacity;
    }

    synchronized int chunkCount() {
        return chunks.size();
    }

    /** Returns the oldest chunk, or null. */
    synchronized Chunk poll() {
        if (chunks.isEmpty()) {
            return null;
        }
        queuedBytes -= chunks.peek().length;
        return chunks.poll();
    }

    synchronized void recycle(Chunk chunk) {
        chunk.length = 0;
        chunk.requestIds.clear();
        reserve(0).push(chunk);
    }

    synchronized void close() {
        isClosed = true;
    }

    /** Allocates before a frame is begun, so that a lack of memory does not leave half of one in the stream. */
    private ArrayDeque<Chunk> reserve(int length) {
        ArrayDeque<Chunk> spare = unused.get();
        if (spare == null) {
            spare = new ArrayDeque<>();
            unused = new SoftReference<>(spare);
        }
        while ((long) spare.size() * CHUNK_LENGTH < length) {
            spare.push(new Chunk());
        }
        return spare;
    }

    private Chunk append(ArrayDeque<Chunk> spare) {
        chunks.add(spare.pop());
        return chunks.peekLast();
    }

    private static int fill(Chunk chunk, DirectBuffer frame, int offset, int length) {
        int copied = Math.min(length, CHUNK_LENGTH - chunk.length);
        chunk.bytes.putBytes(chunk.length, frame, offset, copied);
        chunk.length += copied;
        return copied;
    }
}
