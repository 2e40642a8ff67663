package io.stele.client;

import io.stele.client.SteleException.Reason;
import io.stele.client.internal.kv.Namespace;
import io.stele.client.internal.request.CapacityQueue;
import io.stele.client.internal.request.ClientCore;
import io.stele.client.internal.request.ClientMemory;
import io.stele.client.internal.request.Request;
import io.stele.client.internal.settings.ClientSettings;
import io.stele.client.internal.watch.EventBuffer;
import io.stele.protocol.HeapBuffer;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Gets, puts, deletes, transactions and watches without garbage. They have the same retries, failover, exactly-once
 * writes and reads as those of {@link KvClient}. One that comes from a {@linkplain ClientView#namespace namespace} adds
 * the prefix to the keys of requests, and hides it in replies and events.
 *
 * <p>One thread at a time uses an instance: it claims and sends requests, and polls for their replies. Only {@link
 * #await} blocks. A thread that stops polling holds up no other, and no keep-alive: see {@link
 * ClientContext#memoryMax}.
 *
 * <p>A reply is held whole until it is polled, so give a large range a limit. In a namespace, ranges end with the
 * namespace, and an empty single key throws {@link IllegalArgumentException}.
 *
 * <p>Failures, retries, new connections, a periodic timer and connections to etcd still allocate. So do request
 * listeners and tracers, for which {@link SteleClient#statistics} is the alternative. The JDK's TLS allocates for each
 * record, and from Java 24 on its selector for each wake-up: {@link ClientTls#withNativeProvider} avoids both on Linux.
 */
public final class BufferClient {

    /** Receives the end of each request, on the thread that polls. It may send further requests. */
    public interface Handler {
        /** The reply is valid only during the call. */
        void onReply(long token, BufferReply reply);

        /** The failure is the one that the request's future would have had. */
        void onFailure(long token, SteleException failure);
    }

    private final SteleClient owner;
    private final ClientCore client;
    private final ClientSettings settings;
    private final Namespace namespace;
    private final CapacityQueue queue;
    private final ClientMemory.Account replies;
    private final ClientMemory.Account events;
    private final Queue<EventBuffer> starvedWatches = new ConcurrentLinkedQueue<>();
    private final Runnable onTurn = this::onTurn;
    private final BufferRequest claim;
    private final BufferReply reply;
    private final ArrayDeque<Sent> unused = new ArrayDeque<>();

    /** The requests that have ended. Its lock guards the writes of the next field. */
    private final ArrayDeque<Sent> ended = new ArrayDeque<>();

    private volatile int endedCount;

    /** The watches that have something to poll. */
    private final AtomicInteger readyWatchCount = new AtomicInteger();

    /** Whether a refused claim waits in the queue for capacity. */
    private volatile boolean isQueued;

    /** Whether its turn has come since the last claim or wait. */
    private volatile boolean hasTurn;

    /** Whether its turn has come since the last request, which may then exceed the limits. */
    private volatile boolean hasPass;

    private volatile @Nullable Thread waiter;
    private @Nullable Reason refusal;
    private int pendingCount;
    private boolean isPolling;

    BufferClient(SteleClient owner, Namespace namespace) {
        this.namespace = namespace;
        this.owner = owner;
        client = owner.core;
        settings = client.settings;
        queue = client.dispatcher.queue;
        replies = client.dispatcher.budget.newAccount(this);
        events = client.dispatcher.budget.newAccount(this);
        claim = new BufferRequest(this, client.requests, namespace.prefix());
        reply = new BufferReply(namespace.prefix().length());
    }

    /** Returns a view of the array. Unlike Agrona's own buffers, which work too, it needs no JVM flag. */
    public static MutableDirectBuffer wrap(byte[] bytes) {
        return new HeapBuffer(bytes);
    }

    /**
     * Returns an empty request, or null while too many requests or bytes are in flight or wait to be polled; {@link
     * #refusal} says which. A claim that finds the client full takes a place in its queue for capacity. When that
     * place's turn comes, {@link #await} returns, and the next claim succeeds.
     *
     * <p>A request that was claimed earlier and not sent is discarded.
     */
    public @Nullable BufferRequest tryClaim() {
        if (isQueued) {
            return null;
        }
        if (hasTurn) {
            hasTurn = false;
        }
        if (pendingCount >= (long) settings.inFlightMax * settings.connectionCount) {
            refusal = endedCount > 0 ? Reason.TOO_MANY_RESULTS : Reason.TOO_MANY_IN_FLIGHT;
            return null;
        }
        boolean isFull = replies.isFull() && !client.dispatcher.isClosed;
        refusal = isFull ? Reason.TOO_MANY_RESULTS : hasPass ? null : queue.shortage();
        if (refusal != null && !isFull) {
            isQueued = true;
            queue.whenFree(onTurn);
        }
        return refusal == null ? claim.claim() : null;
    }

    /**
     * Why the last {@link #tryClaim} returned null: {@code TOO_MANY_RESULTS} if replies have to be consumed first, and
     * {@code TOO_MANY_IN_FLIGHT} or {@code TOO_MANY_BYTES_IN_FLIGHT} if requests have to end. Null if it did not.
     */
    public @Nullable Reason refusal() {
        return refusal;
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
     * Blocks until this client or one of its watches has something to poll, or a refused claim can be repeated. Returns
     * false at the timeout, or if the thread is interrupted.
     */
    public boolean await(long timeout, TimeUnit unit) {
        long deadlineNs = System.nanoTime() + unit.toNanos(timeout);
        try {
            while (true) {
                waiter = Thread.currentThread();
                if (hasTurn) {
                    hasTurn = false;
                    return true;
                }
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

    /** Like {@link #watch(Bytes, WatchOptions)}, for a UTF-8 key. */
    public BufferWatch watch(String key, WatchOptions options) {
        return watch(Bytes.of(key), options);
    }

    /** Starts a watch whose events this thread polls. See {@link WatchClient#watch}. */
    public BufferWatch watch(Bytes key, WatchOptions options) {
        EventBuffer buffer = new EventBuffer(
                this::onWatchReady, events, starvedWatches, client.arrays, options.fields.startRevision);
        return BufferWatch.open(owner, namespace, key, options, buffer);
    }

    void send(Request request, long token, long timeoutNs) {
        pendingCount++;
        Sent sent = unused.isEmpty() ? new Sent() : unused.pop();
        sent.token = token;
        request.begin(sent, timeoutNs, settings.requestTimeoutNs, settings.tracer);
        if (hasPass) {
            hasPass = false;
        }
        queue.admitClaimed(request, replies);
    }

    private void deliver(Sent sent, Handler handler) {
        pendingCount--;
        Request request = sent.answered;
        if (request == null) {
            replies.consume(0);
            handler.onFailure(sent.token, Objects.requireNonNull(sent.failure));
            return;
        }
        long token = sent.token;
        sent.answered = null;
        unused.push(sent);
        replies.consume(request.charge.replyBytes());
        handler.onReply(token, reply.wrap(request));
        request.recycle();
    }

    private Sent takeEnded() {
        synchronized (ended) {
            Sent sent = ended.remove();
            endedCount = ended.size();
            return sent;
        }
    }

    private void onEnded(Sent sent) {
        synchronized (ended) {
            ended.add(sent);
            endedCount = ended.size();
        }
        LockSupport.unpark(waiter);
    }

    private void onTurn() {
        hasPass = true;
        isQueued = false;
        hasTurn = true;
        LockSupport.unpark(waiter);
    }

    private void onWatchReady(int change) {
        if (readyWatchCount.addAndGet(change) > 0) {
            LockSupport.unpark(waiter);
        }
    }

    /** One request until it is polled. The reply stays in the request's memory. One that has failed is not reused. */
    private final class Sent implements Request.Receiver {
        private long token;
        private @Nullable Request answered;
        private @Nullable SteleException failure;

        @Override
        public void onReply(Request request, DirectBuffer buffer, int offset, int length, boolean isLast) {
            request.frames.add(buffer, offset, length, isLast);
            if (isLast && request.succeed()) {
                client.callbacks().onFinished(request, null);
                request.body.reset(); // it no longer counts as in flight
                answered = request;
                onEnded(this);
            }
        }

        @Override
        public void onFailure(Request request, SteleException cause) {
            client.callbacks().onFinished(request, cause);
            failure = cause;
            onEnded(this);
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
