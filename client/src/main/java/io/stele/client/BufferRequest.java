package io.stele.client;

import io.stele.client.Compare.Relation;
import io.stele.client.internal.codec.OperationWriter;
import io.stele.client.internal.request.CallOptions;
import io.stele.client.internal.request.Request;
import io.stele.client.internal.request.RequestPool;
import io.stele.client.internal.value.KeyRange;
import io.stele.protocol.codec.CompareTarget;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A request that the caller encodes in the client's memory: one operation, or {@link #txn} followed by comparisons,
 * operations, and optionally {@link #orElse} and more operations. Keys and values are copied at once.
 *
 * <p>It is valid from {@link BufferClient#tryClaim} until {@link #send}, or until one of its methods throws.
 */
public final class BufferRequest {
    private enum State {
        UNCLAIMED,
        EMPTY,
        COMPLETE,
        COMPARING,
        SUCCESS,
        FAILURE
    }

    private final BufferClient owner;
    private final RequestPool pool;
    private final Bytes prefix;
    private final Bytes prefixEnd;
    private @Nullable Request request;
    private State state = State.UNCLAIMED;
    private long timeoutNs;
    private int compareCount;
    private int successCount;
    private int failureCount;

    BufferRequest(BufferClient owner, RequestPool pool, Bytes prefix) {
        this.owner = owner;
        this.pool = pool;
        this.prefix = prefix;
        prefixEnd = prefix.prefixEnd();
    }

    BufferRequest claim() {
        if (request == null) {
            request = pool.take();
        } else {
            writer().reset();
        }
        writer().enterNamespace(prefix, prefixEnd);
        timeoutNs = 0;
        compareCount = 0;
        successCount = 0;
        failureCount = 0;
        return enter(State.EMPTY);
    }

    /** Replaces the client's timeout for this request. See {@link KvClient#withTimeout}. */
    public BufferRequest timeout(Duration timeout) {
        State next = require(true, "");
        timeoutNs = CallOptions.checkedNanos(timeout);
        return enter(next);
    }

    /** Adds a linearizable get of one key. */
    public BufferRequest get(DirectBuffer key, int offset, int length) {
        return get(key, offset, length, GetOptions.DEFAULT);
    }

    /** Adds a get of the key or the range that the options select. Keep the options, so that they make no garbage. */
    public BufferRequest get(DirectBuffer key, int offset, int length, GetOptions options) {
        State next = beginOperation();
        writer().get(key, offset, length, options);
        return enter(next);
    }

    /** Adds a put without a lease. Both buffers can be reused as soon as this returns. */
    public BufferRequest put(
            DirectBuffer key, int offset, int length, DirectBuffer value, int valueOffset, int valueLength) {
        return put(key, offset, length, value, valueOffset, valueLength, PutOptions.DEFAULT);
    }

    /** Adds a put, for example with a lease. Both buffers can be reused as soon as this returns. */
    public BufferRequest put(
            DirectBuffer key,
            int offset,
            int length,
            DirectBuffer value,
            int valueOffset,
            int valueLength,
            PutOptions options) {
        State next = beginOperation();
        writer().beginPut(key, offset, length, options);
        writer().field(value, valueOffset, valueLength);
        return enter(next);
    }

    /**
     * Adds a put whose value the codec writes into the request.
     *
     * @throws CodecException if the codec fails
     */
    public <T> BufferRequest put(
            DirectBuffer key, int offset, int length, T value, BufferCodec<T> codec, PutOptions options) {
        State next = beginOperation();
        writer().beginPut(key, offset, length, options);
        try {
            writer().value(value, codec);
        } catch (IOException | RuntimeException e) {
            throw new CodecException(
                    "cannot encode a value for key \"" + key.getStringWithoutLengthUtf8(offset, length) + "\"", e);
        }
        return enter(next);
    }

    /** Adds a put, and returns its value's bytes, all zero. Write them before the next call of this request. */
    public MutableDirectBuffer putInPlace(
            DirectBuffer key, int offset, int length, int valueLength, PutOptions options) {
        State next = beginOperation();
        writer().beginPut(key, offset, length, options);
        MutableDirectBuffer value = writer().claimValue(valueLength);
        state = next;
        return value;
    }

    /** Adds a delete of one key. {@link BufferReply#count} tells whether it existed. */
    public BufferRequest delete(DirectBuffer key, int offset, int length) {
        return delete(key, offset, length, DeleteOptions.DEFAULT);
    }

    /** Adds a delete of the key or the range that the options select. */
    public BufferRequest delete(DirectBuffer key, int offset, int length, DeleteOptions options) {
        State next = beginOperation();
        writer().delete(key, offset, length, options);
        return enter(next);
    }

    /** Makes the request a transaction. With only gets of single keys, it reads them at one revision, as one get. */
    public BufferRequest txn() {
        require(state == State.EMPTY, "txn() must come first");
        writer().beginTxn();
        return enter(State.COMPARING);
    }

    /** Adds a comparison of the number of puts since the key was created, which is 0 if it does not exist. */
    public BufferRequest ifVersion(DirectBuffer key, int offset, int length, Relation relation, long version) {
        return compare(CompareTarget.VERSION, key, offset, length, relation, version);
    }

    /** Adds a comparison of the revision that created the key, which is 0 if it does not exist. */
    public BufferRequest ifCreateRevision(DirectBuffer key, int offset, int length, Relation relation, long revision) {
        return compare(CompareTarget.CREATE, key, offset, length, relation, revision);
    }

    /** Adds a comparison of the revision of the key's last change, which is 0 if it does not exist. */
    public BufferRequest ifModRevision(DirectBuffer key, int offset, int length, Relation relation, long revision) {
        return compare(CompareTarget.MOD, key, offset, length, relation, revision);
    }

    /** Adds a comparison of the ID of the key's lease, which is 0 if it has none. */
    public BufferRequest ifLease(DirectBuffer key, int offset, int length, Relation relation, long leaseId) {
        return compare(CompareTarget.LEASE, key, offset, length, relation, leaseId);
    }

    /** Adds a comparison of the key's value, byte by byte. It never holds if the key does not exist. */
    public BufferRequest ifValue(
            DirectBuffer key,
            int offset,
            int length,
            Relation relation,
            DirectBuffer value,
            int valueOffset,
            int valueLength) {
        beginCompare(CompareTarget.VALUE, key, offset, length, relation, 0);
        writer().field(value, valueOffset, valueLength);
        return enter(State.COMPARING);
    }

    /** The operations that follow run if a comparison does not hold. */
    public BufferRequest orElse() {
        require(state == State.COMPARING || state == State.SUCCESS, "orElse() can come once, after txn()");
        return enter(State.FAILURE);
    }

    /** Sends the request without blocking. {@link BufferClient#poll} reports its end exactly once, with this token. */
    public void send(long token) {
        if (require(state != State.EMPTY, "the request has no operation") != State.COMPLETE) {
            writer().endTxn(0, compareCount, successCount, failureCount);
        }
        Request sent = Objects.requireNonNull(request);
        request = null;
        sent.body.seal();
        owner.send(sent, token, timeoutNs);
    }

    private BufferRequest compare(
            CompareTarget target, DirectBuffer key, int offset, int length, Relation relation, long number) {
        beginCompare(target, key, offset, length, relation, number);
        writer().field(Bytes.EMPTY);
        return enter(State.COMPARING);
    }

    private void beginCompare(
            CompareTarget target, DirectBuffer key, int offset, int length, Relation relation, long number) {
        require(state == State.COMPARING, "comparisons come after txn(), and before the operations");
        compareCount++;
        writer().beginCompare(target, relation.result(), number);
        writer().key(key, offset, length, KeyRange.ONE);
        writer().field(Bytes.EMPTY);
    }

    /** Returns the state after the operation. */
    private State beginOperation() {
        State before = require(state != State.COMPLETE, "several operations need txn()");
        if (before == State.FAILURE) {
            failureCount++;
            return State.FAILURE;
        }
        successCount++;
        return before == State.EMPTY ? State.COMPLETE : State.SUCCESS;
    }

    /** Returns the state, and leaves the request unclaimed, so that it cannot be sent if a step fails halfway. */
    private State require(boolean condition, String rule) {
        State before = state;
        state = State.UNCLAIMED;
        if (before == State.UNCLAIMED || !condition) {
            throw new IllegalStateException(
                    before == State.UNCLAIMED ? "the request was sent or has failed: call tryClaim() again" : rule);
        }
        return before;
    }

    private OperationWriter writer() {
        return Objects.requireNonNull(request).body.writer();
    }

    private BufferRequest enter(State next) {
        state = next;
        return this;
    }
}
