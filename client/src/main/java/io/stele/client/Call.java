package io.stele.client;

import static io.stele.transport.codec.MessageHeaderDecoder.ENCODED_LENGTH;

import io.stele.transport.ApiError;
import io.stele.transport.HeapBuffer;
import io.stele.transport.MalformedMessageException;
import io.stele.transport.MessageSequence;
import io.stele.transport.MessageTable;
import io.stele.transport.ReplySplitter;
import io.stele.transport.RequestFrame;
import io.stele.transport.TimingsFlag;
import io.stele.transport.TracedFrame;
import io.stele.transport.codec.ContinuationDecoder;
import io.stele.transport.codec.ErrorCode;
import io.stele.transport.codec.RangeReplyDecoder;
import io.stele.transport.codec.SnapshotReplyDecoder;
import io.stele.transport.dial.ServerIdentity;
import java.util.function.BiFunction;
import org.agrona.DirectBuffer;

/**
 * One request whose result is a future. It keeps the encoded request for retries, and assembles the reply.
 *
 * <p>After its creation it is used only by network threads, one at a time.
 */
abstract class Call<T> implements ReplyHandler {
    static final String TIMED_OUT = "context deadline exceeded";

    final SteleClient client;
    final HeapBuffer request;
    final boolean isWrite;
    final ReplyFuture<T> future;
    volatile ServerIdentity identity;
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
    boolean isProbe;

    /** Selects the connection, so that the requests of one thread keep their order. */
    final long threadId = Thread.currentThread().getId();

    /** Whether a server without label indexes must not get this request. */
    boolean needsIndexes;

    /** The auth token of the current attempt. */
    Authenticator.Token authToken;

    int tokenRefreshCount;

    /** The thread that is starting the request; null afterwards. */
    Thread starter;

    /** Whether the last attempt failed by a lost connection rather than an error reply. */
    boolean isLost;

    /** Whether an earlier attempt may have been applied. */
    private boolean isUncertain;

    /** The messages of a multi-frame reply so far, without their Continuation headers. */
    private HeapBuffer gathered;

    private int gatheredLength;
    private boolean hasAllFrames;

    Call(SteleClient client, byte[] request, boolean isWrite) {
        this.client = client;
        this.request = new HeapBuffer(request);
        this.isWrite = isWrite;
        future = client.newFuture();
    }

    /** A call whose reply is decoded in one step. */
    static <T> Call<T> of(
            SteleClient client, byte[] request, boolean isWrite, BiFunction<ReplyReader, MessageSequence, T> decoder) {
        return new Call<>(client, request, isWrite) {
            @Override
            T decode(ReplyReader reader, MessageSequence reply) {
                return decoder.apply(reader, reply);
            }
        };
    }

    final void begin(long timeoutNs) {
        startNs = client.scheduler().nanoTime();
        deadlineNs = startNs + timeoutNs;
        seenRevision = client.history().revision();
    }

    /** Whether this frame would take a serializable read back in time. A restore lowers the client's revision. */
    final boolean isTooOld(DirectBuffer reply, int offset) {
        long revision = isSerializable ? Session.revision(reply, offset) : 0;
        return revision > 0
                && revision < seenRevision
                && revision < client.history().revision();
    }

    /** Keeps a frame for {@link #deliverFrames}. Returns false for a chunk of a range, which cannot be kept. */
    final boolean hold(DirectBuffer buffer, int offset, int length) {
        hasAllFrames = !ReplySplitter.isPartial(buffer, offset);
        gather(buffer, offset, length);
        return hasAllFrames || RequestFrame.templateId(buffer, offset) != RangeReplyDecoder.TEMPLATE_ID;
    }

    final boolean hasFrames() {
        return gathered != null;
    }

    final boolean hasAllFrames() {
        return hasAllFrames;
    }

    final void deliverFrames() {
        try {
            receive(gathered, 0, gatheredLength, false);
        } catch (RuntimeException | Error e) {
            fail(ErrorCode.INTERNAL, Outcome.UNKNOWN, "cannot process the reply: " + e);
        }
    }

    final boolean hasOwnTimeout() {
        return ownTimeoutNs != 0;
    }

    /** For example {@code DeleteRange}. */
    final String operation() {
        return MessageTable.name(RequestFrame.templateId(request, 0)).replace("Request", "");
    }

    /** Whether there is a trace context, and the server's frame limit leaves space for it. */
    final boolean sendsTrace() {
        return span != null
                && span.parent() != null
                && request.capacity() <= identity.frameLengthMax() - TracedFrame.CONTEXT_LENGTH;
    }

    /** The request is over, and its future was settled earlier. If the application did that, the span is still open. */
    final void onDropped() {
        if (span != null) {
            SteleException cause = new SteleException(
                    ErrorCode.CANCELLED, isWrite ? Outcome.UNKNOWN : Outcome.NOT_APPLIED, "the request was cancelled");
            if (future.settle(null, cause, deadlineNs)) {
                span.end(cause);
            }
        }
    }

    /** Decodes a complete reply. The sequence is positioned on its first message. */
    abstract T decode(ReplyReader reader, MessageSequence reply);

    /** Handles a chunk of a range or snapshot other than the last. */
    void chunk(ReplyReader reader, MessageSequence reply) {
        throw new MalformedMessageException("chunked reply to a request that is not a range");
    }

    /** Discards the partial reply before a retry. Returns false if the request cannot be restarted. */
    boolean restart() {
        gathered = null;
        gatheredLength = 0;
        hasAllFrames = false;
        return true;
    }

    @Override
    public final void onReply(long token, DirectBuffer buffer, int offset, int length) {
        try {
            boolean isPartial = ReplySplitter.isPartial(buffer, offset);
            int templateId = RequestFrame.templateId(buffer, offset);
            if (templateId == RangeReplyDecoder.TEMPLATE_ID || templateId == SnapshotReplyDecoder.TEMPLATE_ID) {
                receive(buffer, offset, length, isPartial);
            } else if (gathered == null && !isPartial) {
                receive(buffer, offset, length, false);
            } else {
                gather(buffer, offset, length);
                if (!isPartial) {
                    receive(gathered, 0, gatheredLength, false);
                }
            }
        } catch (RuntimeException | Error e) { // the session has released the request, so it must be failed here
            fail(ErrorCode.INTERNAL, Outcome.UNKNOWN, "cannot process the reply: " + e);
        }
    }

    private void receive(DirectBuffer buffer, int offset, int length, boolean isPartial) {
        client.history().onRevision(identity.clusterId(), Session.revision(buffer, offset));
        if (future.isSettled()) { // cancelled, or its handler has failed: drop the rest
            if (!isPartial) {
                client.dispatcher.settled(this, false, false);
                onDropped();
            }
            return;
        }
        if (client.isForStreams()) {
            client.callbacks().runHandler(() -> read(buffer, offset, length, isPartial));
        } else {
            read(buffer, offset, length, isPartial);
        }
    }

    private void read(DirectBuffer buffer, int offset, int length, boolean isPartial) {
        ReplyReader reader = new ReplyReader(identity);
        MessageSequence reply = new MessageSequence().wrap(buffer, offset, length);
        reply.next();
        if (isPartial) {
            chunk(reader, reply);
        } else {
            if (TimingsFlag.isSet(request, 0)) {
                reader.timings(buffer, offset, length);
            }
            if (isWrite) {
                long revision = new ContinuationDecoder()
                        .wrap(buffer, reply.bodyOffset(), reply.blockLength(), reply.version())
                        .revision();
                client.writeTrackers.onWritten(request, 0, request.capacity(), revision);
            }
            T result = decode(reader, reply);
            client.dispatcher.settled(this, false, false);
            finish(result, null);
        }
    }

    private void gather(DirectBuffer buffer, int offset, int length) {
        int skipped = 0;
        if (gathered == null) {
            gathered = new HeapBuffer();
        }
        if (RequestFrame.templateId(buffer, offset) == ContinuationDecoder.TEMPLATE_ID) {
            skipped = ENCODED_LENGTH + ContinuationDecoder.BLOCK_LENGTH;
        }
        gathered.putBytes(gatheredLength, buffer, offset + skipped, length - skipped);
        gatheredLength += length - skipped;
    }

    /** Whether a retry is safe even if an earlier attempt was applied. */
    boolean isRepeatable() {
        return !isWrite || dedupSession != null;
    }

    /** Whether the request has timed out or was cancelled. */
    boolean isOver(long nowNs) {
        return nowNs - deadlineNs > 0 || future.isSettled();
    }

    /** Whether an earlier attempt may have been applied without its reply arriving. */
    boolean isUncertain() {
        return isUncertain;
    }

    @Override
    public final void onFailure(long token, ErrorCode code, Outcome outcome, String text) {
        boolean again = restart() && client.dispatcher.retry(this, code, outcome, text);
        if (again) {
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

    void fail(ErrorCode code, Outcome outcome, String text) {
        Outcome known = isWrite ? outcome : Outcome.NOT_APPLIED;
        if (isUncertain && known == Outcome.NOT_APPLIED && !isConclusive(code, text)) {
            known = Outcome.UNKNOWN; // refusing this attempt says nothing about the earlier one
        }
        client.dispatcher.settled(this, true, isFence ? code != ErrorCode.NOT_FOUND : known == Outcome.UNKNOWN);
        finish(
                null,
                known == Outcome.UNKNOWN
                        ? new UnknownOutcomeException(code, text)
                        : new SteleException(code, known, text));
        client.callbacks().queue().flush(); // results are flushed once per batch of replies
    }

    private void finish(T result, SteleException failure) {
        if (!future.settle(result, failure, deadlineNs)) {
            return;
        }
        if (span != null) {
            span.end(failure);
        }
        if (isInternal || Thread.currentThread().equals(starter)) { // no application stage can be attached
            future.run();
        } else {
            client.callbacks().complete(future);
        }
        client.callbacks().onFinished(this, failure == null ? ErrorCode.OK : failure.code());
    }

    /** Whether this error would also have met any earlier attempt, or proves that none was applied. */
    private boolean isConclusive(ErrorCode code, String text) {
        return dedupSession != null
                && !text.equals(ApiError.NOT_FOR_LEARNER.text()) // specific to the member, not to the write
                && !text.equals(ApiError.NOT_LEADER.text())
                && !ApiError.needsNewToken(text)
                && !text.equals(ApiError.AUTH_FAILED.text())
                && !text.equals(ApiError.TOO_MANY_OPERATIONS.text()) // limits can differ between members
                && !text.equals(ApiError.REQUEST_TOO_LARGE.text())
                && (code == ErrorCode.INVALID_ARGUMENT
                        || code == ErrorCode.NOT_FOUND
                        || code == ErrorCode.ALREADY_EXISTS
                        || code == ErrorCode.FAILED_PRECONDITION
                        || code == ErrorCode.OUT_OF_RANGE);
    }
}
