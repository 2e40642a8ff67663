package io.stele.client;

import io.stele.transport.HeapBuffer;
import io.stele.transport.codec.ErrorCode;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Gets, puts, deletes, transactions and watches without garbage. They have the same retries, failover, exactly-once
 * writes and reads as those of {@link KvClient}.
 *
 * <p>One thread at a time uses an instance: it claims and sends requests, and polls for their replies. Only {@link
 * #await} blocks. A thread that stops polling holds up no other, and no keep-alive.
 */
public final class BufferClient {
    static final String UNPOLLED = "the replies that wait to be polled take a quarter of the heap";

    /** Receives the end of each request, on the thread that polls. It may send further requests. */
    public interface Handler {
        /** The reply is valid only during the call. */
        void onReply(long token, BufferReply reply);

        /** The failure is the one that the request's future would have had. */
        void onFailure(long token, SteleException failure);
    }

    private final SteleClient client;
    private final ClientContext context;
    private final long endedBytesMax;
    private final BufferRequest claim;
    private final BufferReply reply = new BufferReply();
    private final Request.Receiver receiver = new Receiver();

    /** The requests that have ended. Its lock guards the writes of the next two fields. */
    private final ArrayDeque<Request> ended = new ArrayDeque<>();

    private volatile int endedCount;
    private volatile long endedBytes;

    /** The watches that have something to poll. */
    private final AtomicInteger readyWatchCount = new AtomicInteger();

    private volatile Thread waiter;
    private int pendingCount;
    private boolean isPolling;

    BufferClient(SteleClient client, ClientContext context, long endedBytesMax) {
        this.endedBytesMax = endedBytesMax;
        this.client = client;
        this.context = context;
        claim = new BufferRequest(this, client.requests);
    }

    /** Returns a view of the array. Unlike Agrona's own buffers, which work too, it needs no JVM flag. */
    public static MutableDirectBuffer wrap(byte[] bytes) {
        return new HeapBuffer(bytes);
    }

    /**
     * Returns an empty request, or null while too many requests or bytes are in flight or wait to be polled. A request
     * that was claimed earlier and not sent is discarded.
     */
    public BufferRequest tryClaim() {
        boolean hasCapacity = pendingCount < context.inFlightMax * context.connectionCount
                && endedBytes < context.inFlightBytesMax
                && client.dispatcher.hasCapacity();
        return hasCapacity ? claim.claim() : null;
    }

    /** The requests that were sent and have not been polled yet. */
    public int pendingCount() {
        return pendingCount;
    }

    /**
     * Passes on up to {@code limit} requests that have ended, and returns their number. If the handler throws, its
     * request counts as polled, and the others stay for the next call.
     */
    public int poll(Handler handler, int limit) {
        if (isPolling) {
            throw new IllegalStateException("a handler must not poll");
        }
        int count = Math.max(0, Math.min(limit, endedCount));
        isPolling = true;
        try {
            for (int i = 0; i < count; i++) {
                deliver(takeEnded(), handler);
            }
        } finally {
            isPolling = false;
        }
        return count;
    }

    /**
     * Blocks until this client or one of its watches has something to poll. Returns false at the timeout, or if the
     * thread is interrupted.
     */
    public boolean await(long timeout, TimeUnit unit) {
        long deadlineNs = System.nanoTime() + unit.toNanos(timeout);
        try {
            while (true) {
                waiter = Thread.currentThread();
                if (endedCount > 0 || readyWatchCount.get() > 0) {
                    return true;
                }
                long remainingNs = deadlineNs - System.nanoTime();
                if (remainingNs <= 0 || Thread.currentThread().isInterrupted()) {
                    return false;
                }
                LockSupport.parkNanos(this, remainingNs);
            }
        } finally {
            waiter = null;
        }
    }

    /** Starts a watch whose events this thread polls. See {@link WatchClient#watch}. */
    public BufferWatch watch(Bytes key, WatchOptions options) {
        return new BufferWatch(client.watch(), key, options, this::onWatchReady);
    }

    void send(Request request, long timeoutNs) {
        pendingCount++;
        request.begin(receiver, timeoutNs, context.requestTimeoutNs, context.tracer);
        client.dispatcher.admitClaimed(request);
    }

    private void deliver(Request request, Handler handler) {
        pendingCount--;
        if (request.failure == null) {
            handler.onReply(request.token, reply.wrap(request));
            request.recycle();
        } else {
            handler.onFailure(request.token, request.failure);
        }
    }

    private Request takeEnded() {
        synchronized (ended) {
            Request request = ended.remove();
            endedCount = ended.size();
            endedBytes -= bytesOf(request);
            return request;
        }
    }

    private void onEnded(Request request) {
        client.callbacks().onFinished(request, request.failure);
        synchronized (ended) {
            ended.add(request);
            endedBytes += bytesOf(request);
            endedCount = ended.size();
        }
        LockSupport.unpark(waiter);
    }

    private static long bytesOf(Request request) {
        return (long) request.length + (request.failure == null ? request.framesLength() : 0);
    }

    private void onWatchReady(int change) {
        if (readyWatchCount.addAndGet(change) > 0) {
            LockSupport.unpark(waiter);
        }
    }

    /** Leaves each reply in its request's memory until it is polled. */
    private final class Receiver implements Request.Receiver {
        @Override
        public void onReply(Request request, DirectBuffer buffer, int offset, int length, boolean isLast) {
            if (!request.isWrite && endedBytes > endedBytesMax) { // a read's length says nothing about its reply's
                request.restart();
                request.refuse(ErrorCode.RESOURCE_EXHAUSTED, SteleException.Reason.TOO_MANY_RESULTS, UNPOLLED);
                return;
            }
            request.keep(buffer, offset, length);
            if (isLast && request.succeed()) {
                onEnded(request);
            }
        }

        @Override
        public void onFailure(Request request, SteleException cause) {
            request.failure = cause;
            onEnded(request);
        }

        @Override
        public boolean restart() {
            return true;
        }

        @Override
        public boolean isAbandoned() {
            return false;
        }
    }
}
