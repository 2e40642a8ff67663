package io.stele.client;

import static io.stele.transport.codec.MessageHeaderDecoder.ENCODED_LENGTH;

import io.stele.transport.ApiError;
import io.stele.transport.ErrorTexts;
import io.stele.transport.HeapBuffer;
import io.stele.transport.MessageTable;
import io.stele.transport.ReplySplitter;
import io.stele.transport.RequestFrame;
import io.stele.transport.TracedFrame;
import io.stele.transport.codec.ContinuationDecoder;
import io.stele.transport.codec.ErrorCode;
import io.stele.transport.codec.RangeReplyDecoder;
import io.stele.transport.codec.SnapshotReplyDecoder;
import io.stele.transport.dial.ServerIdentity;
import java.util.concurrent.atomic.AtomicInteger;
import org.agrona.DirectBuffer;

/**
 * One request, from its encoding to its end. It keeps its bytes for retries, and assembles the reply. Futures and the
 * {@link BufferClient} differ only in its {@link Receiver}.
 *
 * <p>Once started, it is used by one thread at a time. A request that has succeeded is reused. One that has failed is
 * not, because a connection or a queue may still refer to it.
 */
final class Request implements ReplyHandler {
    static final String TIMED_OUT = "context deadline exceeded";

    private static final byte[] NO_BYTES = {};

    // About what the objects of a queued request, and those of its writer, take on the heap:
    private static final int OBJECT_BYTES = 384;
    private static final int WRITER_BYTES = 1152;

    /** Takes a request's reply or failure to the application. */
    interface Receiver {
        /** A whole reply, or a chunk of a range or snapshot. After the last, it must call {@link Request#succeed}. */
        void onReply(Request request, DirectBuffer buffer, int offset, int length, boolean isLast);

        void onFailure(Request request, SteleException cause);

        /** Discards the chunks before a retry. Returns false if the application has seen some. */
        boolean restart();

        /** Whether the application no longer wants the result. */
        boolean isAbandoned();
    }

    final SteleClient client;

    /** Null after {@link #shrink}. */
    OperationWriter writer;

    /** Exactly the encoded request, once it is admitted. */
    final HeapBuffer frame = new HeapBuffer(NO_BYTES);

    private final RequestPool pool;

    /** Rises when the request ends, and again when it is reused. So it is odd for a request that has ended. */
    private final AtomicInteger use = new AtomicInteger();

    private Receiver receiver;
    private ReplyReader reader;
    int length;
    boolean isWrite;

    /** Whether it holds a share of the {@link Capacity}. */
    boolean isAdmitted;

    // For a BufferClient:
    long token;
    SteleException failure;

    ServerIdentity identity;
    long startNs;
    long deadlineNs;
    int attemptCount;

    /** The timeout that the caller has set for this call; 0 if the client's applies. */
    long ownTimeoutNs;

    /** Whether it reads only single keys, all with the same consistency, so that any member may be asked. */
    boolean isPointRead;

    boolean isSerializable;

    /** The highest revision that the client had seen when the call began. */
    private long seenRevision;

    /** Null unless the call is traced. */
    CallSpan span;

    /** The deduplication session that numbers this write, or null. */
    DedupSessions.DedupSession dedupSession;

    int dedupSlot;

    /** Whether this write only keeps an earlier one in its slot from being applied. */
    boolean isFence;

    /** Keep-alives and logins use reserved slots when a connection is full. */
    boolean hasPriority;

    /** No application code depends on the future, so the network thread completes it. */
    boolean isInternal;

    boolean isLogin;

    /** One of the client's own checks, which request listeners do not see. */
    boolean isUnreported;

    /** Selects the connection, so that the requests of one thread keep their order. */
    long threadId;

    /** Whether a server without label indexes must not get this request. */
    boolean needsIndexes;

    /** The auth token of the current attempt. */
    Authenticator.Token authToken;

    int tokenRefreshCount;

    /** Whether the last attempt failed by a lost connection rather than an error reply. */
    boolean isLost;

    /** Whether an earlier attempt may have been applied. */
    private boolean isUncertain;

    /** The messages of a multi-frame reply so far, without their Continuation headers. */
    private PooledBuffer gathered;

    private int gatheredLength;
    private boolean hasAllFrames;

    Request(SteleClient client, RequestPool pool) {
        this.client = client;
        this.pool = pool;
        writer = new OperationWriter(new PooledBuffer(pool));
    }

    /** For a request that its own writer has not encoded. */
    Request wrap(byte[] encoded, boolean writes) {
        frame.wrap(encoded);
        length = encoded.length;
        isWrite = writes;
        return this;
    }

    /** The first timeout is 0 if the second applies. The tracer may be null. */
    void begin(Receiver value, long callersTimeoutNs, long timeoutNs, RequestTracer tracer) {
        receiver = value;
        span = tracer == null || isUnreported ? null : CallSpan.start(tracer, operation());
        threadId = Thread.currentThread().getId();
        ownTimeoutNs = callersTimeoutNs;
        startNs = client.scheduler().nanoTime();
        deadlineNs = startNs + (hasOwnTimeout() ? ownTimeoutNs : timeoutNs);
        seenRevision = client.timeline().revision();
    }

    /** Call once the receiver has finished with a request that has succeeded. */
    void recycle() {
        if (writer == null) {
            dropFrames();
            return;
        }
        writer.reset();
        frame.wrap(NO_BYTES);
        dropFrames();
        receiver = null;
        span = null;
        attemptCount = 0;
        tokenRefreshCount = 0;
        isAdmitted = false;
        isPointRead = false;
        isSerializable = false;
        isFence = false;
        hasPriority = false;
        isInternal = false;
        isLogin = false;
        isUnreported = false;
        needsIndexes = false;
        isUncertain = false;
        use.lazySet(use.get() + 1);
        pool.give(this);
    }

    void finishEncoding() {
        if (writer != null) {
            writer.appendDeferredValue(this);
        }
    }

    /** For a wait among any number of others: a short request keeps only its bytes, and is not reused. */
    void shrink() {
        if (length < WRITER_BYTES) {
            finishEncoding();
            byte[] bytes = new byte[length];
            frame.getBytes(0, bytes);
            frame.wrap(bytes);
            writer = null;
        }
    }

    /** About what the request takes on the heap while it is queued. */
    int footprint() {
        return length + OBJECT_BYTES + (writer == null ? 0 : WRITER_BYTES);
    }

    ReplyReader reader() {
        if (reader == null) {
            reader = new ReplyReader(client.headers);
        }
        return reader;
    }

    /** Whether this frame would take a serializable read back in time. A restore lowers the client's revision. */
    boolean isTooOld(DirectBuffer reply, int offset) {
        long revision = isSerializable ? MemberConnection.revision(reply, offset) : 0;
        return revision > 0
                && revision < seenRevision
                && revision < client.timeline().revision();
    }

    /** Keeps a frame for {@link #deliverFrames}. Returns false if it cannot be kept, like a chunk of a range. */
    boolean hold(DirectBuffer buffer, int offset, int length) {
        hasAllFrames = !ReplySplitter.isPartial(buffer, offset);
        try {
            gather(buffer, offset, length);
        } catch (OutOfMemoryError e) { // an ordinary request reports it, if it meets it too
            return false;
        }
        return hasAllFrames || RequestFrame.templateId(buffer, offset) != RangeReplyDecoder.TEMPLATE_ID;
    }

    boolean hasFrames() {
        return gatheredLength > 0;
    }

    boolean hasAllFrames() {
        return hasAllFrames;
    }

    /** Keeps what the receiver is given, unless it is the gathered frames themselves. */
    void keep(DirectBuffer buffer, int offset, int length) {
        if (!hasAllFrames) {
            gather(buffer, offset, length);
        }
    }

    DirectBuffer frames() {
        return gathered.bytes;
    }

    int framesLength() {
        return gatheredLength;
    }

    void deliverFrames() {
        int current = use();
        try {
            receive(frames(), 0, gatheredLength, true);
        } catch (RuntimeException | Error e) {
            onUnreadable(current, e);
        }
    }

    boolean hasOwnTimeout() {
        return ownTimeoutNs != 0;
    }

    /** For example {@code DeleteRange}. */
    String operation() {
        return MessageTable.name(RequestFrame.templateId(frame, 0)).replace("Request", "");
    }

    /** Whether there is a trace context, and the server's frame limit leaves space for it. */
    boolean sendsTrace() {
        return span != null
                && span.parent() != null
                && length <= identity.frameLengthMax() - TracedFrame.CONTEXT_LENGTH;
    }

    /** Ends a request that the application has abandoned. */
    void drop(boolean hasFailed, boolean isInDoubt) {
        if (end(use(), hasFailed, isInDoubt) && span != null) {
            span.end(new SteleException(
                    ErrorCode.CANCELLED, isWrite ? Outcome.UNKNOWN : Outcome.NOT_APPLIED, "the request was cancelled"));
        }
    }

    /** Discards the partial reply before a retry. Returns false if the request cannot be restarted. */
    boolean restart() {
        dropFrames();
        return receiver.restart();
    }

    private void dropFrames() {
        if (hasFrames()) {
            gathered.release();
        }
        gatheredLength = 0;
        hasAllFrames = false;
    }

    @Override
    public void onReply(long token, DirectBuffer buffer, int offset, int length) {
        int current = use();
        try {
            boolean isLast = !ReplySplitter.isPartial(buffer, offset);
            int templateId = RequestFrame.templateId(buffer, offset);
            if (templateId == RangeReplyDecoder.TEMPLATE_ID
                    || templateId == SnapshotReplyDecoder.TEMPLATE_ID
                    || (isLast && !hasFrames())) {
                receive(buffer, offset, length, isLast);
            } else {
                gather(buffer, offset, length);
                hasAllFrames = isLast;
                if (isLast) {
                    deliverFrames();
                }
            }
        } catch (RuntimeException | Error e) { // the connection has released the request, so it must be failed here
            onUnreadable(current, e);
        }
    }

    private void onUnreadable(int current, Throwable cause) {
        ErrorCode code = cause instanceof OutOfMemoryError ? ErrorCode.RESOURCE_EXHAUSTED : ErrorCode.INTERNAL;
        fail(current, code, Outcome.UNKNOWN, "cannot process the reply: " + cause);
    }

    private void receive(DirectBuffer buffer, int offset, int replyLength, boolean isLast) {
        long revision = MemberConnection.revision(buffer, offset);
        client.timeline().onRevision(identity.clusterId(), revision);
        if (isWrite) {
            client.writeTrackers.onWritten(frame, 0, length, revision);
        }
        if (!isSettled()) {
            receiver.onReply(this, buffer, offset, replyLength, isLast);
        } else if (isLast) {
            drop(false, false);
        }
    }

    private void gather(DirectBuffer buffer, int offset, int length) {
        if (gathered == null) {
            gathered = new PooledBuffer(pool);
        }
        boolean continues = RequestFrame.templateId(buffer, offset) == ContinuationDecoder.TEMPLATE_ID;
        int skipped = continues ? ENCODED_LENGTH + ContinuationDecoder.BLOCK_LENGTH : 0;
        gathered.reserve(gatheredLength, length - skipped);
        gathered.bytes.putBytes(gatheredLength, buffer, offset + skipped, length - skipped);
        gatheredLength += length - skipped;
    }

    /** Whether the request has ended, or was cancelled. */
    boolean isSettled() {
        return use.get() % 2 != 0 || receiver.isAbandoned();
    }

    /** Whether a retry is safe even if an earlier attempt was applied. */
    boolean isRepeatable() {
        return !isWrite || dedupSession != null;
    }

    /** Whether the request has timed out or was cancelled. */
    boolean isOver(long nowNs) {
        return nowNs - deadlineNs > 0 || isSettled();
    }

    /** Whether an earlier attempt may have been applied without its reply arriving. */
    boolean isUncertain() {
        return isUncertain;
    }

    @Override
    public void onFailure(long token, ErrorCode code, Outcome outcome, String text) {
        boolean again = restart() && client.dispatcher.retry(this, code, outcome, text);
        if (again) {
            client.dispatcher.retryCount.incrementAndGet();
            return;
        }
        if (client.dispatcher.isClosed && code == ErrorCode.UNAVAILABLE) {
            fail(ErrorCode.CANCELLED, outcome, SteleClient.CLOSED);
        } else {
            fail(code, outcome, text);
        }
    }

    /** The current attempt has ended with an unknown outcome. */
    void onUncertain() {
        isUncertain = isWrite;
    }

    /** Identifies the current use of this object. */
    int use() {
        return use.get() & ~1;
    }

    void fail(ErrorCode code, Outcome outcome, String text) {
        fail(use(), code, outcome, text);
    }

    /** Fails a request that this client has not sent. */
    void refuse(ErrorCode code, SteleException.Reason reason, String text) {
        fail(use(), code, reason, Outcome.NOT_APPLIED, text);
    }

    /** Does nothing if that use has ended, so a thread that no longer owns the request may call it. */
    void fail(int expectedUse, ErrorCode code, Outcome outcome, String text) {
        fail(expectedUse, code, SteleException.Reason.ofServerError(text), outcome, text);
    }

    private void fail(int expectedUse, ErrorCode code, SteleException.Reason reason, Outcome outcome, String text) {
        Outcome known = isWrite ? outcome : Outcome.NOT_APPLIED;
        if (isUncertain && known == Outcome.NOT_APPLIED && !isConclusive(code, text)) {
            known = Outcome.UNKNOWN; // refusing this attempt says nothing about the earlier one
        }
        SteleException cause = SteleException.of(code, reason, known, text);
        if (!end(expectedUse, true, isFence ? code != ErrorCode.NOT_FOUND : known == Outcome.UNKNOWN)) {
            return;
        }
        if (span != null) {
            span.end(cause);
        }
        receiver.onFailure(this, cause);
        client.callbacks().queue().flush(); // results are flushed once per batch of replies
    }

    /** Returns false if a closing client has failed the request meanwhile. */
    boolean succeed() {
        boolean isFirst = end(use(), false, false);
        if (isFirst && span != null) {
            span.end(null);
        }
        return isFirst;
    }

    private boolean end(int expectedUse, boolean hasFailed, boolean isInDoubt) {
        boolean isFirst = use.compareAndSet(expectedUse, expectedUse + 1);
        if (isFirst) {
            client.dispatcher.settled(this, hasFailed, isInDoubt);
        }
        return isFirst;
    }

    /** Whether this error would also have met any earlier attempt, or proves that none was applied. */
    private boolean isConclusive(ErrorCode code, String text) {
        ApiError error = ErrorTexts.etcdError(text);
        return dedupSession != null
                && error != ApiError.NOT_FOR_LEARNER // specific to the member, not to the write
                && error != ApiError.NOT_LEADER
                && !ApiError.needsNewToken(text)
                && error != ApiError.AUTH_FAILED
                && error != ApiError.TOO_MANY_OPERATIONS // limits can differ between members
                && error != ApiError.REQUEST_TOO_LARGE
                && (code == ErrorCode.INVALID_ARGUMENT
                        || code == ErrorCode.NOT_FOUND
                        || code == ErrorCode.ALREADY_EXISTS
                        || code == ErrorCode.FAILED_PRECONDITION
                        || code == ErrorCode.OUT_OF_RANGE);
    }
}
