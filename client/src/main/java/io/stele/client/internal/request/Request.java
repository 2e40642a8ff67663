package io.stele.client.internal.request;

import io.stele.client.Outcome;
import io.stele.client.ReplyHandler;
import io.stele.client.RequestTracer;
import io.stele.client.SteleException;
import io.stele.client.SteleException.Reason;
import io.stele.client.internal.codec.ReplyFields;
import io.stele.client.internal.codec.ReplyFrames;
import io.stele.client.internal.codec.ReplyReader;
import io.stele.client.internal.codec.RequestBody;
import io.stele.client.internal.value.Values;
import io.stele.protocol.ApiError;
import io.stele.protocol.ErrorTexts;
import io.stele.protocol.ReplySplitter;
import io.stele.protocol.RequestFrame;
import io.stele.protocol.TraceParent;
import io.stele.protocol.TracedFrame;
import io.stele.protocol.codec.ErrorCode;
import io.stele.protocol.codec.RangeReplyDecoder;
import io.stele.protocol.codec.SnapshotReplyDecoder;
import java.util.EnumSet;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * One request, from its start to its end, which happens exactly once. Futures and the {@code BufferClient} differ only
 * in its {@link Receiver}. Each class that handles the request keeps its state in a part with private fields.
 *
 * <p>Once started, it is used by one thread at a time. A request that has succeeded is reused. One that has failed is
 * not, because a connection or a queue may still refer to it.
 */
public final class Request implements ReplyHandler {
    public static final String TIMED_OUT = "context deadline exceeded";

    /** Takes a request's reply or failure to the application, and then frees it in the consumer's account. */
    public interface Receiver {
        /** A whole reply, or a chunk of a range or snapshot. After the last, it must call {@link Request#succeed}. */
        void onReply(Request request, DirectBuffer buffer, int offset, int length, boolean isLast);

        void onFailure(Request request, SteleException cause);

        /** Discards the chunks before a retry. Returns false if the application has seen some. */
        boolean restart();

        /** Whether the application no longer wants the result. */
        boolean isAbandoned();

        /** Whether a thread waits for this result, and so takes it whatever the other results of the consumer do. */
        default boolean isAwaited() {
            return false;
        }
    }

    /** What sets a request apart from an application's ordinary one. Traits are given before it is queued. */
    public enum Trait {
        /** It goes ahead of the queue, and has reserved slots on a full connection. */
        PRIORITY,
        /** It needs no capacity. No application code depends on its future, so the network thread completes that. */
        INTERNAL,
        /** Request listeners and tracers do not see it. */
        UNREPORTED,
        LOGIN,
        /** One of the periodic keep-alives of a {@code LeaseKeeping}. */
        RENEWAL,
        /** Its thread has too many results waiting for their callbacks, and is blocked until they have caught up. */
        BEHIND,
        /** It only keeps an earlier write in its deduplication slot from being applied. */
        NO_OP,
        /** The application gets each chunk as it arrives, and the client keeps none. */
        STREAMED
    }

    public final ClientCore client;
    public final RequestBody body;
    public final ReplyFrames frames;
    public final Deadline deadline = new Deadline();
    public final Attempts attempts = new Attempts();
    final DedupSessions.Numbering numbering = new DedupSessions.Numbering();
    public final ClientMemory.Charge charge = new ClientMemory.Charge();

    private final EnumSet<Trait> traits = EnumSet.noneOf(Trait.class);

    /** Rises when the request ends, and again when it is reused. So it is odd for a request that has ended. */
    private final AtomicInteger use = new AtomicInteger();

    private @Nullable Receiver receiver;
    private @Nullable ReplyReader reader;

    /** Null unless the call is traced. */
    private @Nullable CallSpan span;

    /** The highest revision that the client had seen when the call began. */
    private long seenRevision;

    /** Selects the connection, so that the requests of one thread keep their order. */
    private long threadId;

    Request(ClientCore client) {
        this.client = client;
        body = new RequestBody(client.arrays);
        frames = new ReplyFrames(client.arrays);
    }

    public void mark(Trait trait) {
        traits.add(trait);
    }

    public boolean is(Trait trait) {
        return traits.contains(trait);
    }

    /** The first timeout is 0 if the second applies. The tracer may be null. */
    public void begin(Receiver value, long ownTimeoutNs, long timeoutNs, @Nullable RequestTracer tracer) {
        receiver = value;
        span = tracer == null || is(Trait.UNREPORTED) ? null : CallSpan.start(tracer, body.operation());
        threadId = Thread.currentThread().getId();
        deadline.start(client.scheduler().nanoTime(), ownTimeoutNs, timeoutNs);
        seenRevision = client.timeline().revision();
    }

    /** Call once the receiver has finished with a request that has succeeded. */
    public void recycle() {
        frames.clear();
        if (body.reset()) {
            receiver = null;
            span = null;
            attempts.reset();
            charge.reset(null);
            traits.clear();
            use.lazySet(use.get() + 1);
            client.requests.give(this);
        }
    }

    /** Identifies the current use of this object. */
    int use() {
        return use.get() & ~1;
    }

    Receiver receiver() {
        return Objects.requireNonNull(receiver);
    }

    public long threadId() {
        return threadId;
    }

    ReplyReader reader() {
        if (reader == null) {
            reader = new ReplyReader(client.headers);
        }
        return reader;
    }

    /** The trace context for the server; null without one, or if the server's frame limit leaves no space for it. */
    public @Nullable TraceParent traceParent() {
        boolean fits = body.length() <= attempts.server().frameLengthMax() - TracedFrame.CONTEXT_LENGTH;
        return span != null && fits ? span.parent() : null;
    }

    /** Whether this frame would take a serializable read back in time. A restore lowers the client's revision. */
    public boolean isTooOld(DirectBuffer reply, int offset) {
        long revision = body.isSerializable() ? ReplyFields.revision(reply, offset) : 0;
        return revision > 0
                && revision < seenRevision
                && revision < client.timeline().revision();
    }

    /** Whether the request has ended, or was cancelled. */
    boolean isSettled() {
        return use.get() % 2 != 0 || receiver().isAbandoned();
    }

    /** Whether the request has timed out or was cancelled. */
    boolean isOver(long nowNs) {
        return deadline.remainingNs(nowNs) < 0 || isSettled();
    }

    /**
     * The timeout that the member learns. It must not refuse a write whose earlier attempt may have been applied,
     * because the caller needs the result, nor one with which a closing client gives back what it holds.
     */
    public long toldTimeoutNs(long nowNs) {
        return attempts.isUncertain() || client.isClosed() ? Long.MAX_VALUE : deadline.remainingNs(nowNs);
    }

    /** Whether a retry is safe even if an earlier attempt was applied. */
    public boolean isRepeatable() {
        return !body.isWrite() || numbering.isNumbered();
    }

    /** Whether this is a read that can be held, or dropped and repeated, while its consumer is behind. */
    boolean mayWaitForConsumer() {
        return !body.isWrite() && !is(Trait.PRIORITY) && !receiver().isAwaited();
    }

    // ---- the reply

    /** Charges a frame that has arrived. Without memory for a read's reply, drops that and returns false. */
    public boolean tryCharge(int frameLength) {
        boolean hasEnded = use.get() % 2 != 0; // the rest of its frames is dropped
        boolean fits = hasEnded || is(Trait.STREAMED) || client.dispatcher.budget.tryCharge(this, frameLength);
        if (!fits) {
            frames.clear();
            receiver().restart();
        }
        return fits;
    }

    /** Ends an attempt of a read whose reply, which has this revision, did not fit the memory budget. */
    public void onReplyDropped(long revision) {
        onRevision(revision);
        client.dispatcher.retryCount.incrementAndGet();
        client.dispatcher.queue.repeat(this);
    }

    @Override
    public void onReply(long token, DirectBuffer buffer, int offset, int length) {
        int current = use();
        try {
            boolean isLast = !ReplySplitter.isPartial(buffer, offset);
            int templateId = RequestFrame.templateId(buffer, offset);
            if (templateId == RangeReplyDecoder.TEMPLATE_ID
                    || templateId == SnapshotReplyDecoder.TEMPLATE_ID
                    || (isLast && frames.length() == 0)) {
                receive(buffer, offset, length, isLast);
            } else {
                frames.add(buffer, offset, length, isLast);
                if (isLast) {
                    receive(frames.bytes(), 0, frames.length(), true);
                }
            }
        } catch (RuntimeException | Error e) { // the connection has released the request, so it must be failed here
            if (e instanceof OutOfMemoryError && use.get() != current) { // its result may not reach the application
                throw e;
            }
            ErrorCode code = e instanceof OutOfMemoryError ? ErrorCode.RESOURCE_EXHAUSTED : ErrorCode.INTERNAL;
            fail(current, code, Outcome.UNKNOWN, "cannot process the reply: " + e);
        }
    }

    /** The server has reached this revision, and has applied the request if that is a write. */
    public void onRevision(long revision) {
        client.timeline().onRevision(attempts.server(), revision);
        if (body.isWrite()) {
            client.writeTrackers.onWritten(body.frame, 0, body.length(), revision);
        }
    }

    private void receive(DirectBuffer buffer, int offset, int length, boolean isLast) {
        onRevision(ReplyFields.revision(buffer, offset));
        if (!isSettled()) {
            receiver().onReply(this, buffer, offset, length, isLast);
        } else if (isLast) {
            drop(false, false);
        }
    }

    @Override
    public void onFailure(long token, ErrorCode code, Outcome outcome, String text) {
        if (restart() && client.dispatcher.retry(this, code, outcome, text)) {
            client.dispatcher.retryCount.incrementAndGet();
        } else if (client.dispatcher.isClosed && code == ErrorCode.UNAVAILABLE) {
            fail(ErrorCode.CANCELLED, outcome, ClientCore.CLOSED);
        } else {
            fail(code, outcome, text);
        }
    }

    /** Discards the partial reply before a retry. Returns false if the request cannot be restarted. */
    public boolean restart() {
        frames.clear();
        client.dispatcher.budget.discardReply(charge);
        return receiver().restart();
    }

    // ---- the end

    /** Returns false if a closing client has failed the request meanwhile. */
    public boolean succeed() {
        boolean isFirst = end(use(), false, false);
        if (isFirst && span != null) {
            span.end(null);
        }
        return isFirst;
    }

    /** Ends a request that the application has abandoned. */
    void drop(boolean hasFailed, boolean isInDoubt) {
        if (!end(use(), hasFailed, isInDoubt)) {
            return;
        }
        if (charge.account() != null) {
            charge.account().consume(charge.replyBytes());
        }
        if (span != null) {
            Outcome outcome = body.isWrite() ? Outcome.UNKNOWN : Outcome.NOT_APPLIED;
            span.end(new SteleException(ErrorCode.CANCELLED, outcome, "the request was cancelled"));
        }
    }

    /** Fails a request whose current attempt has had no effect. */
    public void refuse(ErrorCode code, Reason reason, String text) {
        fail(use(), code, reason, Outcome.NOT_APPLIED, text);
    }

    /** Fails a write that has run, with an error that does not say whether its comparisons held. */
    public void failAfterRun(ErrorCode code, String text) {
        Reason reason = code == ErrorCode.ABORTED ? Reason.RESULT_LOST : Values.reasonOfServerError(text);
        failAfterRun(Values.failure(code, reason, body.hasComparison() ? Outcome.UNKNOWN : Outcome.APPLIED, text));
    }

    /** No copy of the write can be applied any more, so it needs neither a retry nor a no-op in its slot. */
    public void failAfterRun(SteleException cause) {
        restart();
        fail(use(), cause, false);
    }

    public void fail(ErrorCode code, Outcome outcome, String text) {
        fail(use(), code, outcome, text);
    }

    /** Does nothing if that use has ended, so a thread that no longer owns the request may call it. */
    void fail(int expectedUse, ErrorCode code, Outcome outcome, String text) {
        fail(expectedUse, code, Values.reasonOfServerError(text), outcome, text);
    }

    private void fail(int expectedUse, ErrorCode code, Reason reason, Outcome outcome, String text) {
        Outcome known = body.isWrite() ? outcome : Outcome.NOT_APPLIED;
        if (attempts.isUncertain() && known == Outcome.NOT_APPLIED && !isConclusive(code, text)) {
            known = Outcome.UNKNOWN; // refusing this attempt says nothing about the earlier one
        }
        boolean isInDoubt = is(Trait.NO_OP) ? code != ErrorCode.NOT_FOUND : known == Outcome.UNKNOWN;
        fail(expectedUse, Values.failure(code, reason, known, text), isInDoubt);
    }

    private void fail(int expectedUse, SteleException cause, boolean isInDoubt) {
        if (!end(expectedUse, true, isInDoubt)) {
            return;
        }
        if (span != null) {
            span.end(cause);
        }
        receiver().onFailure(this, cause);
        client.callbacks().queue().flush(); // results are flushed once per batch of replies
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
        return numbering.isNumbered()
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
