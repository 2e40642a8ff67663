package io.stele.client.internal.connection;

import io.stele.client.internal.EventLoop;
import io.stele.client.internal.dial.ConnectionHandler;
import io.stele.protocol.HeapBuffer;
import io.stele.protocol.SendResult;
import io.stele.transport.dial.ServerConnection;
import io.stele.transport.dial.ServerIdentity;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.DirectBuffer;
import org.agrona.collections.LongHashSet;

/**
 * Stands for a socket to a {@code WatchConnection} whose frames travel on a connection for requests, its
 * <em>carrier</em>.
 *
 * <p>The carrier's thread never waits for a listener. It copies each frame, and hands it to the watch thread. Once too
 * many wait there, a watch that gets a further event is <em>dropped</em>: it is cancelled on the member, and later
 * resumes from the history.
 */
public final class WatchLink implements ServerConnection {
    /** Speaks for the watches, on the watch thread. */
    public interface Handler extends ConnectionHandler {
        /** The link has cancelled the watch, because the listeners are too far behind. */
        void onDropped(long watchId);

        /** A frame could not be processed. */
        void fail(String text);
    }

    /** About what the buffers of a socket hold. */
    private static final long WAITING_BYTES_MAX = 4 * 1024 * 1024;

    /** The heap that a waiting frame takes beside its bytes. */
    private static final int FRAME_COST = 128;

    /** The watches that the member has for this link. Used only by the carrier's thread. */
    final LongHashSet watchIds = new LongHashSet();

    private final MemberConnection carrier;
    private final EventLoop watchThread;
    private final Handler handler;
    private final AtomicLong waitingBytes = new AtomicLong();
    private long firstCorrelationId;
    private volatile boolean hasRead;

    /** Used only by the watch thread. */
    private boolean hasFailed;

    public WatchLink(MemberConnection carrier, EventLoop watchThread, Handler handler) {
        this.carrier = carrier;
        this.watchThread = watchThread;
        this.handler = handler;
    }

    public MemberConnection carrier() {
        return carrier;
    }

    /** The link's requests have the IDs above this one. */
    public long firstCorrelationId() {
        return firstCorrelationId;
    }

    // ---- watch thread

    /** Whether any bytes have arrived on the carrier since the last call. */
    public boolean takeRead() {
        boolean result = hasRead;
        hasRead = false;
        return result;
    }

    @Override
    public int send(DirectBuffer request, int offset, int length, long correlationId) {
        return carrier.sendForWatches(request, offset, length, correlationId);
    }

    /** The carrier presents the client's newest token before each request. */
    @Override
    public int setCredentials(String token) {
        return SendResult.QUEUED;
    }

    @Override
    public void schedule(Runnable task, long delayNs) {
        watchThread.schedule(task, delayNs);
    }

    @Override
    public boolean isWritable() {
        return carrier.isWritable();
    }

    @Override
    public void close() {
        carrier.detach(this);
    }

    private void deliver(HeapBuffer frame) {
        waitingBytes.addAndGet(-FRAME_COST - frame.capacity());
        try {
            if (!hasFailed) {
                handler.onReply(frame, 0, frame.capacity());
            }
        } catch (RuntimeException e) { // events may be lost, so the link ends as a socket would
            hasFailed = true;
            handler.fail("protocol error: " + e);
        }
    }

    // ---- the carrier's thread

    void onAttached(long correlationId, ServerIdentity server) {
        firstCorrelationId = correlationId;
        watchThread.execute(() -> handler.onConnected(this, server));
    }

    void onTimeline(ServerIdentity server) {
        watchThread.execute(() -> handler.onTimeline(server));
    }

    void onRead() {
        if (!hasRead) {
            hasRead = true;
        }
    }

    boolean isFull() {
        return waitingBytes.get() >= WAITING_BYTES_MAX;
    }

    void pass(DirectBuffer buffer, int offset, int length) {
        byte[] frame = new byte[length];
        buffer.getBytes(offset, frame);
        waitingBytes.addAndGet(FRAME_COST + length);
        watchThread.execute(() -> deliver(new HeapBuffer(frame)));
    }

    void onDropped(long watchId) {
        watchThread.execute(() -> handler.onDropped(watchId));
    }

    void onClosed(String text) {
        watchThread.execute(() -> handler.onClosed(text));
    }
}
