package io.stele.node.queue;

import io.stele.protocol.LongBuffer;
import io.stele.protocol.ReplySplitter;
import io.stele.protocol.SendResult;
import io.stele.protocol.codec.GoodbyeReason;
import io.stele.transport.server.ClientLink;
import io.stele.transport.server.LentValues;
import java.util.ArrayDeque;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * Replies on their way to the client link.
 *
 * <p>Normally a reply goes straight into the link. When the link refuses it because the client reads too slowly, it
 * waits here, in order, with everything after it on that connection. A connection that lets more than
 * {@link #WAITING_BYTES_MAX} pile up is closed; when more than {@link #ALL_WAITING_BYTES_MAX} wait for all of them, the
 * one with the most is closed, which bounds memory and keeps serving the clients that read. Long replies never wait
 * here: they check {@link #hasCapacity} before reading their next slice.
 *
 * <p>Each forwarded request has a connection of its own, which ends with the last frame of its reply. All of them
 * together count as one reader, so that a member that has stopped does not cost a client its connection.
 */
public final class Replies {

    /** Replies kept for one connection that does not read. */
    static final int WAITING_BYTES_MAX = 24 * 1024 * 1024;

    /** A frame with one very long value is off the heap and counts as no more than this, or it could never wait. */
    static final int COUNTED_LENGTH_MAX = 9 * 1024 * 1024;

    /** Bytes of replies kept for all connections together. */
    static final int ALL_WAITING_BYTES_MAX = 64 * 1024 * 1024;

    private final ClientLink link;
    private final Long2ObjectHashMap<Waiting> waiting = new Long2ObjectHashMap<>();

    private long waitingBytes;

    Replies(ClientLink link) {
        this.link = link;
    }

    public void send(long connectionId, DirectBuffer buffer, int offset, int length) {
        Waiting queue = waiting.isEmpty() ? null : waiting.get(connectionId);
        if (queue == null) {
            int result = link.send(connectionId, buffer, offset, length);
            if (result != SendResult.BACK_PRESSURED) {
                return; // sent, or the client is gone
            }
            queue = new Waiting();
            waiting.put(connectionId, queue);
        }
        queue.hasEnded = PeerConnections.isPeer(connectionId) && !ReplySplitter.isPartial(buffer, offset);
        if (queue.isClosed) {
            return;
        }
        queue.add(buffer, offset, length);
        waitingBytes += counted(length);
        if (queue.bytes > WAITING_BYTES_MAX) {
            close(connectionId, queue);
        }
        while (waitingBytes > ALL_WAITING_BYTES_MAX) {
            closeLargest();
        }
    }

    /** Sends a frame that lacks values. If it has to wait, it is filled now, so that it holds nothing in the store. */
    void send(long connectionId, MutableDirectBuffer frame, int length, LentValues values) {
        if (!isBackPressured(connectionId) && link.trySend(connectionId, frame, length, values)) {
            return;
        }
        try (values) {
            if (values.copyTo(frame, 0)) {
                send(connectionId, frame, 0, length);
            } else if (link.frameLengthMax(connectionId) != 0) {
                Waiting queue = waiting.computeIfAbsent(connectionId, (long id) -> new Waiting());
                close(connectionId, queue, GoodbyeReason.CLOSING, LentValues.FAILURE);
            }
        }
    }

    private void closeLargest() {
        long largestId = 0;
        Waiting largest = null;
        long forwardedBytes = 0;
        var entries = waiting.entrySet().iterator();
        while (entries.hasNext()) {
            entries.next();
            Waiting queue = entries.getValue();
            if (PeerConnections.isPeer(entries.getLongKey())) {
                forwardedBytes += queue.bytes;
            } else if (largest == null || queue.bytes > largest.bytes) {
                largest = queue;
                largestId = entries.getLongKey();
            }
        }
        if (largest != null && largest.bytes >= forwardedBytes) {
            close(largestId, largest);
        } else {
            closeForwarded();
        }
    }

    private void closeForwarded() {
        var entries = waiting.entrySet().iterator();
        while (entries.hasNext()) {
            entries.next();
            if (PeerConnections.isPeer(entries.getLongKey())) {
                close(entries.getLongKey(), entries.getValue());
            }
        }
    }

    private void close(long connectionId, Waiting queue) {
        close(connectionId, queue, GoodbyeReason.SLOW_READER, "replies are not being read");
    }

    /** Closes a connection, and discards further replies until the link reports the disconnect. */
    private void close(long connectionId, Waiting queue, GoodbyeReason reason, String text) {
        drop(queue);
        queue.isClosed = true;
        link.close(connectionId, reason.value(), text);
    }

    private void drop(Waiting queue) {
        waitingBytes -= queue.bytes;
        queue.bytes = 0;
        queue.frames.clear();
    }

    /** Whether replies are already queued for the connection. */
    public boolean isBackPressured(long connectionId) {
        return !waiting.isEmpty() && waiting.containsKey(connectionId);
    }

    /**
     * Whether at most {@code unsentBytesMax} are unsent on the connection. If not, the node is woken when some have
     * been sent.
     */
    public boolean hasCapacity(long connectionId, long unsentBytesMax) {
        if (isBackPressured(connectionId)) {
            return false;
        }
        if (link.queuedBytes(connectionId) <= unsentBytesMax) {
            return true;
        }
        // Request the wake-up, then check again: if the queue drained in between, no wake-up would come.
        link.wakeWhenTaken(connectionId);
        return link.queuedBytes(connectionId) <= unsentBytesMax;
    }

    /** Retries the replies that the link refused. */
    public int retry() {
        if (waiting.isEmpty()) {
            return 0;
        }
        int workCount = 0;
        var entries = waiting.entrySet().iterator();
        while (entries.hasNext()) {
            var entry = entries.next();
            Waiting queue = entry.getValue();
            while (!queue.frames.isEmpty()) {
                DirectBuffer frame = queue.frames.peek();
                if (link.send(entry.getKey(), frame, 0, frame.capacity()) == SendResult.BACK_PRESSURED) {
                    break;
                }
                queue.frames.poll();
                queue.bytes -= counted(frame.capacity());
                waitingBytes -= counted(frame.capacity());
                workCount++;
            }
            if (queue.frames.isEmpty() && (!queue.isClosed || queue.hasEnded)) {
                entries.remove();
            }
        }
        return workCount;
    }

    public void onDisconnected(long connectionId) {
        Waiting queue = waiting.remove(connectionId);
        if (queue != null) {
            drop(queue);
        }
    }

    /** Bytes that wait for all connections. */
    long waitingBytes() {
        return waitingBytes;
    }

    int waitingCount() {
        return waiting.size();
    }

    private static int counted(int length) {
        return Math.min(length, COUNTED_LENGTH_MAX);
    }

    private static final class Waiting {
        private final ArrayDeque<DirectBuffer> frames = new ArrayDeque<>();
        private long bytes;
        private boolean isClosed;

        /** No further frame follows, and the link will report no disconnect. */
        private boolean hasEnded;

        void add(DirectBuffer buffer, int offset, int length) {
            frames.add(LongBuffer.copyOf(buffer, offset, length));
            bytes += counted(length);
        }
    }
}
