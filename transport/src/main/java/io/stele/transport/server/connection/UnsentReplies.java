package io.stele.transport.server.connection;

import io.stele.protocol.SendResult;
import io.stele.transport.server.LentValues;
import io.stele.transport.server.SharedBytes;
import io.stele.transport.server.limit.MemoryAccount;
import io.stele.transport.socket.FrameDescriptor;
import java.util.ArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The replies that the node has sent and no socket has taken yet. They are limited by bytes per connection and in
 * total. Each connection's share of that total shrinks as it fills, so slow readers cannot take it all. The node thread
 * owns this object.
 */
final class UnsentReplies {
    /** A connection with an empty queue may always queue a reply of this length. */
    private static final int SMALL_REPLY_LENGTH = 4 * 1024;

    /** A connection with more than this unsent does not borrow from the reserve. */
    private static final int BORROWING_QUEUE_BYTES_MAX = 128 * 1024;

    private final NettyClientLink link;
    private final ClientLinkContext context;
    private final AtomicBoolean isSharedLimitReached = new AtomicBoolean();
    private final UnsafeBuffer view = new UnsafeBuffer(0, 0);
    private final ArrayList<Recipient> dirty = new ArrayList<>();
    private volatile boolean isQueueShort;
    private volatile boolean isLongReplyWaiting;
    private long acceptedBytes;

    UnsentReplies(NettyClientLink link) {
        this.link = link;
        context = link.context();
    }

    /** Whether unsent replies left less than half a share at the last count. Thread-safe. */
    boolean isQueueShort() {
        return isQueueShort;
    }

    /** Whether {@link #hasMemoryForLongReply} has returned false, and the memory is still lacking. Thread-safe. */
    boolean isLongReplyWaiting() {
        return isLongReplyWaiting;
    }

    int send(Recipient connection, DirectBuffer buffer, int offset, int length, SharedBytes tail) {
        if (NetworkLoop.pacedLength(tail) > 0 && connection.loop().isPacing()) {
            return SendResult.BACK_PRESSURED;
        }
        Egress egress = connection.egress();
        int framed = length + FrameDescriptor.LENGTH_LENGTH;
        if (!hasCapacity(egress.queuedBytes(), framed)) {
            egress.refuse();
            if (egress.queuedBytes() == 0) {
                isSharedLimitReached.set(true); // the limit is taken by other connections' replies
            }
            // Capacity may have been freed before the flag was set, so check again.
            if (!hasCapacity(egress.queuedBytes(), framed)) {
                return SendResult.BACK_PRESSURED;
            }
        }
        long before = egress.acceptedBytes();
        int result = egress.append(buffer, offset, length, tail, view);
        if (result == SendResult.QUEUED) {
            acceptedBytes += egress.acceptedBytes() - before - (tail == null ? 0 : tail.length());
            if (egress.markDirty()) {
                dirty.add(connection);
            }
        } else {
            connection.loop().blockReplyQueue();
            connection.loop().wake();
        }
        return result;
    }

    boolean trySend(Recipient connection, DirectBuffer frame, int length, LentValues values) {
        Egress egress = connection.egress();
        long before = egress.acceptedBytes();
        if (!hasCapacity(egress.queuedBytes(), length + FrameDescriptor.LENGTH_LENGTH)
                || !egress.appendLent(frame, length, values, view)) {
            return false;
        }
        acceptedBytes += egress.acceptedBytes() - before;
        if (egress.markDirty()) {
            dirty.add(connection);
        }
        return true;
    }

    /** For network threads: returns and clears whether the node waits for other connections' queues to drain. */
    boolean takeSharedLimitReached() {
        return isSharedLimitReached.get() && isSharedLimitReached.getAndSet(false);
    }

    boolean hasMemoryForLongReply() {
        countFreeBytes();
        if (isQueueShort) {
            isLongReplyWaiting = true;
            isSharedLimitReached.set(true);
            countFreeBytes(); // memory may have been freed before the flag was set
        }
        return !isQueueShort;
    }

    /** Dynamic threshold: a connection may queue as much as is free in total, up to its own limit. */
    private boolean hasCapacity(long queuedBytes, int framed) {
        long freeBytes = countFreeBytes();
        if (queuedBytes == 0) {
            return framed <= SMALL_REPLY_LENGTH
                    || context.unsent.bytes() == 0
                    || framed <= freeBytes + context.queueBytesMax;
        }
        long availableBytes =
                queuedBytes <= BORROWING_QUEUE_BYTES_MAX ? freeBytes : context.queueBytesMax - context.unsent.bytes();
        return queuedBytes + framed <= Math.min(context.connectionQueueBytesMax, availableBytes);
    }

    /** Brings the account of unsent replies up to date. The result is negative beyond its limit. */
    private long countFreeBytes() {
        long totalBytes = acceptedBytes;
        for (NetworkLoop loop : link.loops()) {
            totalBytes -= loop.flushedBytes();
        }
        MemoryAccount unsent = context.unsent;
        unsent.bytes(totalBytes);
        long freeBytes = (unsent.isOverdrawn() ? unsent.shareBytes() : unsent.limitBytes()) - totalBytes;
        if (isQueueShort != freeBytes < context.queueBytesMax / 2) {
            isQueueShort = freeBytes < context.queueBytesMax / 2;
            isLongReplyWaiting = false;
        }
        return freeBytes;
    }

    void flush() {
        if (dirty.isEmpty()) {
            return;
        }
        int kept = 0;
        for (int i = 0; i < dirty.size(); i++) {
            Recipient connection = dirty.get(i);
            if (!connection.egress().handOver()) {
                connection.loop().blockReplyQueue();
                dirty.set(kept++, connection);
            }
            link.wake(connection.loop());
        }
        while (dirty.size() > kept) {
            dirty.remove(dirty.size() - 1);
        }
    }

    void release() {
        dirty.forEach(connection -> connection.egress().release());
    }
}
