package io.stele.client;

import static io.stele.transport.codec.MessageHeaderDecoder.ENCODED_LENGTH;

import io.stele.transport.ApiError;
import io.stele.transport.HeapBuffer;
import io.stele.transport.MalformedMessageException;
import io.stele.transport.MessageSequence;
import io.stele.transport.ReplySplitter;
import io.stele.transport.RequestFrame;
import io.stele.transport.TimingsFlag;
import io.stele.transport.client.ServerIdentity;
import io.stele.transport.codec.ContinuationDecoder;
import io.stele.transport.codec.ErrorCode;
import io.stele.transport.codec.RangeReplyDecoder;
import io.stele.transport.codec.SnapshotReplyDecoder;
import org.agrona.DirectBuffer;

/**
 * One request of the future kind: keeps its encoded form, to be able to send it again, and gathers its reply.
 *
 * <p>Everything but its creation happens on network threads, one after the other.
 */
abstract class Call<T> implements ReplyHandler {
    final SteleClient client;
    final HeapBuffer request;
    final boolean isWrite;
    final ReplyFuture<T> future;
    volatile ServerIdentity identity;
    long startNs;
    long deadlineNs;
    int attemptCount;

    /** The session in which this write is numbered, and its slot there; null: none. */
    OnceSessions.Once once;

    int onceSlot;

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

    /** Whether the connection has failed, not the server refused. */
    boolean isLost;

    /** Whether an earlier attempt may have been carried out. */
    private boolean isUncertain;

    /** A long reply's messages so far, without Continuations. */
    private HeapBuffer gathered;

    private int gatheredLength;

    Call(SteleClient client, byte[] request, boolean isWrite) {
        this.client = client;
        this.request = new HeapBuffer(request);
        this.isWrite = isWrite;
        future = client.newFuture();
    }

    final void begin(long timeoutNs) {
        startNs = System.nanoTime();
        deadlineNs = startNs + timeoutNs;
    }

    /** Makes the result of a whole reply. The sequence stands on its first message. */
    abstract T decode(ReplyReader reader, MessageSequence reply);

    /** One chunk of a range or of a snapshot that is not the last. */
    void chunk(ReplyReader reader, MessageSequence reply) {
        throw new MalformedMessageException("chunked reply to a request that is not a range");
    }

    /** Throws away what came so far: it starts from the beginning. False if that cannot be. */
    boolean restart() {
        gathered = null;
        gatheredLength = 0;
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
        } catch (RuntimeException | Error e) { // whatever a handler throws: nobody else knows of this request any more
            fail(ErrorCode.INTERNAL, Outcome.UNKNOWN, "cannot process the reply: " + e);
        }
    }

    private void receive(DirectBuffer buffer, int offset, int length, boolean isPartial) {
        if (future.isSettled()) { // cancelled, or its handler has failed: nobody wants the rest
            if (!isPartial) {
                client.settled(this, false);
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
            T result = decode(reader, reply);
            client.settled(this, false);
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

    /** Whether it does no harm to send it again though it may have been carried out. */
    boolean isRepeatable() {
        return !isWrite || once != null;
    }

    /** Whether nobody waits for it any more: its time is up, or its caller gave it up. */
    boolean isOver(long nowNs) {
        return nowNs - deadlineNs > 0 || future.isSettled();
    }

    /** Whether an attempt may have been carried out of which nothing more will be heard. */
    boolean isUncertain() {
        return isUncertain;
    }

    @Override
    public final void onFailure(long token, ErrorCode code, Outcome outcome, String text) {
        boolean again = restart() && client.retry(this, code, outcome, text);
        if (again) {
            return;
        }
        if (client.isClosed() && code == ErrorCode.UNAVAILABLE) {
            fail(ErrorCode.CANCELLED, outcome, SteleClient.CLOSED);
        } else {
            fail(code, outcome, text);
        }
    }

    /** The attempt under way is over, and perhaps it was carried out. */
    void onUncertain() {
        isUncertain = isWrite;
    }

    void fail(ErrorCode code, Outcome outcome, String text) {
        Outcome known = isWrite ? outcome : Outcome.NOT_APPLIED;
        if (isUncertain && known == Outcome.NOT_APPLIED && !isVerdict(code, text)) {
            known = Outcome.UNKNOWN; // this attempt was refused, which says nothing about the one before
        }
        client.settled(this, true);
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
        if (isInternal || Thread.currentThread().equals(starter)) { // no application stage can be attached
            future.run();
        } else {
            client.callbacks().complete(future);
        }
        client.callbacks().onFinished(this, failure == null ? ErrorCode.OK : failure.code());
    }

    /** Whether a refusal would have met an earlier attempt too, or shows that none was carried out. */
    private boolean isVerdict(ErrorCode code, String text) {
        return once != null
                && !text.equals(ApiError.NOT_FOR_LEARNER.text()) // says something of the member, nothing of the write
                && !text.equals(ApiError.NOT_LEADER.text())
                && !ApiError.needsNewToken(text)
                && !text.equals(ApiError.AUTH_FAILED.text())
                && !text.equals(ApiError.TOO_MANY_OPERATIONS.text()) // limits are set for each member
                && !text.equals(ApiError.REQUEST_TOO_LARGE.text())
                && (code == ErrorCode.INVALID_ARGUMENT
                        || code == ErrorCode.NOT_FOUND
                        || code == ErrorCode.ALREADY_EXISTS
                        || code == ErrorCode.FAILED_PRECONDITION
                        || code == ErrorCode.OUT_OF_RANGE);
    }
}
