package io.stele.transport.server.connection;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.stele.protocol.LongBuffer;
import io.stele.transport.server.ClientHandler;
import io.stele.transport.server.ClientLink;
import io.stele.transport.server.limit.HeldWriters;
import io.stele.transport.server.port.Caller;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.BufferUtil;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.MessageHandler;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.ringbuffer.ManyToOneRingBuffer;
import org.agrona.concurrent.ringbuffer.RingBuffer;
import org.agrona.concurrent.ringbuffer.RingBufferDescriptor;

/**
 * Carries the events of all connections from the network threads to the node thread in one off-heap ring. When the
 * ring is full, the producer keeps the event and offers it again later.
 *
 * <pre>
 *   ring message:   type = CONNECTED | REQUEST | DISCONNECTED
 *    0                8              16            24          32               40
 *   +----------------+--------------+-------------+-----------+----------------+-------------+
 *   |  connectionId  |  receivedNs  |  timeoutNs  |  spentNs  |  attachmentId  |  the frame  |
 *   +----------------+--------------+-------------+-----------+----------------+-------------+
 *   all but connectionId: REQUEST only
 * </pre>
 *
 * <p>Two rare things travel beside the ring, as an attachment: a change of the connection's {@link Caller}, and a
 * frame that is too long for the ring. So the ring can be small, and long frames take memory only while they wait.
 */
final class Ingress implements MessageHandler {
    static final int RECORD_HEADER_LENGTH = 5 * Long.BYTES;
    static final int CONNECTED = 1;
    static final int REQUEST = 2;
    static final int DISCONNECTED = 3;
    static final DirectBuffer NO_TAIL = new UnsafeBuffer(new byte[0]);

    private static final int RECEIVED_OFFSET = Long.BYTES;
    private static final int TIMEOUT_OFFSET = 2 * Long.BYTES;
    private static final int SPENT_OFFSET = 3 * Long.BYTES;
    private static final int ATTACHMENT_OFFSET = 4 * Long.BYTES;
    private static final long NO_ATTACHMENT = 0;
    private static final int CALLER_BYTES_MAX = 8 * 1024 * 1024;
    private static final int CALLER_OVERHEAD_BYTES = 256;

    /** Either part may be null. */
    private record Attachment(Caller caller, LongFrame frame) {}

    /** {@code pooled} is the memory of the bytes, or null if they are a {@link LongBuffer}, which may be kept. */
    private record LongFrame(UnsafeBuffer bytes, ByteBuf pooled) {}

    private final ByteBuffer memory;
    private final RingBuffer ring;
    private final Map<Long, Attachment> attachments = new ConcurrentHashMap<>();
    private final AtomicLong lastAttachmentId = new AtomicLong();
    /** The heap that queued callers take. Their tokens are unverified, and the client chooses their length. */
    private final AtomicLong callerBytes = new AtomicLong();

    private final AtomicLong longFrameBytes = new AtomicLong();
    private final long longFrameBytesMax;
    private final ByteBufAllocator allocator;

    private final AtomicLong retryCount = new AtomicLong();
    private volatile HeldWriters heldWriters = HeldWriters.NONE;

    // The polling thread owns the rest.
    private final Long2ObjectHashMap<Caller> callers = new Long2ObjectHashMap<>();
    private Caller caller = Caller.ANONYMOUS;
    private ClientHandler handler;
    private long receivedNs;
    private long timeoutNs;
    private long spentNs;

    /** Long frames count until their poll ends. Otherwise one duty cycle could take more than the log has room for. */
    private long polledFrameBytes;

    /** A long frame of any length is queued if the other long frames take less than {@code longFrameBytesMax}. */
    Ingress(int capacity, long longFrameBytesMax, ByteBufAllocator allocator) {
        this.longFrameBytesMax = longFrameBytesMax;
        this.allocator = allocator;
        memory = ByteBuffer.allocateDirect(capacity + RingBufferDescriptor.TRAILER_LENGTH);
        ring = new ManyToOneRingBuffer(new UnsafeBuffer(memory));
    }

    /** The sender of the request that is being delivered. Polling thread. */
    Caller caller() {
        return caller;
    }

    /** When the request that is being delivered arrived. Polling thread. */
    long receivedNs() {
        return receivedNs;
    }

    /** Its {@link ClientLink#timeoutNs}. Polling thread. */
    long timeoutNs() {
        return timeoutNs;
    }

    /** Its {@link ClientLink#spentNs}. Polling thread. */
    long spentNs() {
        return spentNs;
    }

    /** See {@link ClientLink#holdBack}. Polling thread. */
    void holdBack(HeldWriters writers) {
        heldWriters = writers;
        retryCount.incrementAndGet();
    }

    /** Whether the request has to wait although the ring may have room. */
    boolean holdsBack(Caller sender, DirectBuffer frame, int offset) {
        return heldWriters.holdsBack(sender, frame, offset);
    }

    /**
     * Rises when an event finds no room, and when the held writers change. An event that was not taken is worth
     * offering again after a poll, but only if this has risen since before it was last offered.
     */
    long retryCount() {
        return retryCount.get();
    }

    /** Frees the ring and the frames that still wait. Call it after all threads have stopped using it. */
    void free() {
        for (Attachment attachment : attachments.values()) {
            if (attachment.frame() != null) {
                release(attachment.frame());
            }
        }
        attachments.clear();
        BufferUtil.free(memory);
    }

    boolean offer(int type, long connectionId) {
        int index = ring.tryClaim(type, RECORD_HEADER_LENGTH);
        if (index < 0) {
            retryCount.incrementAndGet();
            return false;
        }
        ring.buffer().putLong(index, connectionId);
        ring.commit(index);
        return true;
    }

    /**
     * Offers a frame that begins its buffer, and continues with all of {@code tail}.
     *
     * @param newCaller the sender of this and all later requests of the connection; null if unchanged
     */
    boolean offerRequest(
            long connectionId,
            Caller newCaller,
            long nowNs,
            long waitNs,
            long waitedNs,
            DirectBuffer frame,
            int length,
            DirectBuffer tail) {
        if (newCaller != null && callerBytes.get() > CALLER_BYTES_MAX) {
            retryCount.incrementAndGet();
            return false;
        }
        if (RECORD_HEADER_LENGTH + length + tail.capacity() <= ring.maxMsgLength()) {
            Attachment attachment = newCaller == null ? null : new Attachment(newCaller, null);
            return write(connectionId, attachment, nowNs, waitNs, waitedNs, frame, length, tail);
        }
        int frameLength = length + tail.capacity();
        if (longFrameBytes.getAndAdd(frameLength) >= longFrameBytesMax) {
            longFrameBytes.addAndGet(-frameLength);
            retryCount.incrementAndGet();
            return false;
        }
        LongFrame copy = allocate(frameLength);
        copy.bytes().putBytes(0, frame, 0, length);
        copy.bytes().putBytes(length, tail, 0, tail.capacity());
        boolean isQueued =
                write(connectionId, new Attachment(newCaller, copy), nowNs, waitNs, waitedNs, frame, 0, NO_TAIL);
        if (!isQueued) {
            release(copy);
        }
        return isQueued;
    }

    private LongFrame allocate(int length) {
        if (length > LongBuffer.HEAP_LENGTH_MAX) {
            return new LongFrame(LongBuffer.allocate(length), null);
        }
        ByteBuf pooled = allocator.directBuffer(length, length);
        ByteBuffer view = pooled.nioBuffer(0, length);
        return new LongFrame(new UnsafeBuffer(view, view.position(), length), pooled);
    }

    private void release(LongFrame frame) {
        longFrameBytes.addAndGet(-frame.bytes().capacity());
        free(frame);
    }

    private static void free(LongFrame frame) {
        if (frame.pooled() != null) {
            frame.pooled().release();
        }
    }

    private boolean write(
            long connectionId,
            Attachment attachment,
            long nowNs,
            long waitNs,
            long waitedNs,
            DirectBuffer frame,
            int length,
            DirectBuffer tail) {
        int index = ring.tryClaim(REQUEST, RECORD_HEADER_LENGTH + length + tail.capacity());
        if (index < 0) {
            retryCount.incrementAndGet();
            return false;
        }
        long attachmentId = NO_ATTACHMENT;
        if (attachment != null) {
            attachmentId = lastAttachmentId.incrementAndGet();
            callerBytes.addAndGet(heapBytes(attachment.caller()));
            attachments.put(attachmentId, attachment);
        }
        ring.buffer().putLong(index, connectionId);
        ring.buffer().putLong(index + RECEIVED_OFFSET, nowNs);
        ring.buffer().putLong(index + TIMEOUT_OFFSET, waitNs);
        ring.buffer().putLong(index + SPENT_OFFSET, waitedNs);
        ring.buffer().putLong(index + ATTACHMENT_OFFSET, attachmentId);
        ring.buffer().putBytes(index + RECORD_HEADER_LENGTH, frame, 0, length);
        if (tail.capacity() > 0) {
            ring.buffer().putBytes(index + RECORD_HEADER_LENGTH + length, tail, 0, tail.capacity());
        }
        ring.commit(index);
        return true;
    }

    int poll(ClientHandler receiver, int limit) {
        handler = receiver;
        try {
            return RingReader.read(ring, this, limit);
        } finally {
            longFrameBytes.addAndGet(-polledFrameBytes);
            polledFrameBytes = 0;
        }
    }

    @Override
    public void onMessage(int type, MutableDirectBuffer buffer, int index, int length) {
        long connectionId = buffer.getLong(index);
        switch (type) {
            case CONNECTED -> handler.onConnected(connectionId);
            case REQUEST -> deliver(connectionId, buffer, index, length);
            case DISCONNECTED -> {
                callers.remove(connectionId);
                handler.onDisconnected(connectionId);
            }
            default -> throw new AssertionError("event " + type);
        }
    }

    private void deliver(long connectionId, DirectBuffer buffer, int index, int length) {
        long attachmentId = buffer.getLong(index + ATTACHMENT_OFFSET);
        Attachment attachment = attachmentId == NO_ATTACHMENT ? null : attachments.remove(attachmentId);
        if (attachment != null && attachment.caller() != null) {
            callerBytes.addAndGet(-heapBytes(attachment.caller()));
            callers.put(connectionId, attachment.caller());
        }
        caller = callers.getOrDefault(connectionId, Caller.ANONYMOUS);
        receivedNs = buffer.getLong(index + RECEIVED_OFFSET);
        timeoutNs = buffer.getLong(index + TIMEOUT_OFFSET);
        spentNs = buffer.getLong(index + SPENT_OFFSET);
        if (attachment != null && attachment.frame() != null) {
            UnsafeBuffer frame = attachment.frame().bytes();
            try {
                handler.onRequest(connectionId, frame, 0, frame.capacity());
            } finally {
                polledFrameBytes += frame.capacity();
                free(attachment.frame());
            }
        } else {
            handler.onRequest(connectionId, buffer, index + RECORD_HEADER_LENGTH, length - RECORD_HEADER_LENGTH);
        }
        caller = Caller.ANONYMOUS;
        receivedNs = 0;
        timeoutNs = 0;
        spentNs = 0;
    }

    private static int heapBytes(Caller caller) {
        return caller == null
                ? 0
                : CALLER_OVERHEAD_BYTES + Character.BYTES * caller.token().length();
    }
}
