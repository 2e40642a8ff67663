package io.stele.simulator.workload;

import io.stele.transport.RequestEncoder;
import io.stele.transport.codec.CompareResult;
import io.stele.transport.codec.CompareTarget;
import org.agrona.ExpandableArrayBuffer;

/** Encodes requests as a sequence of native protocol messages. */
public final class RequestWriter extends RequestEncoder<RequestWriter> {
    static final byte[] NO_BYTES = new byte[0];

    /** Bits of a put's options, in the order of the schema. */
    static final int PREVIOUS = 1;

    static final int IGNORE_VALUE = 2;
    static final int IGNORE_LEASE = 4;

    /** Bits of a range's options. */
    static final int KEYS_ONLY = 1;

    static final int COUNT_ONLY = 2;
    static final int SERIALIZABLE = 4;

    public RequestWriter() {
        super(new ExpandableArrayBuffer(1024));
    }

    @Override
    protected RequestWriter request() {
        return this;
    }

    /** Returns the encoded bytes and resets the writer. */
    public byte[] take() {
        byte[] bytes = copy();
        limit = 0;
        return bytes;
    }

    public RequestWriter put(long correlationId, byte[] key, byte[] value, long lease, int options) {
        int at = limit;
        appendPut(lease, (options & PREVIOUS) != 0, (options & IGNORE_VALUE) != 0, (options & IGNORE_LEASE) != 0);
        append(key, value);
        return identified(at, correlationId);
    }

    RequestWriter range(long correlationId, byte[] key, byte[] end, RangeShape shape) {
        int at = limit;
        int bits = shape.options;
        appendRange(
                        shape.revision,
                        shape.pairLimit,
                        (bits & KEYS_ONLY) != 0,
                        (bits & COUNT_ONLY) != 0,
                        (bits & SERIALIZABLE) != 0)
                .minModRevision(shape.minModRevision)
                .maxModRevision(shape.maxModRevision)
                .minCreateRevision(shape.minCreateRevision)
                .maxCreateRevision(shape.maxCreateRevision)
                .sortOrder(shape.order)
                .sortTarget(shape.target);
        append(key, end);
        return identified(at, correlationId);
    }

    /** All keys, as they were at a revision; 0: now. */
    public RequestWriter everything(long correlationId, long revision) {
        RangeShape shape = new RangeShape();
        shape.revision = revision;
        byte[] zero = {0};
        return range(correlationId, zero, zero, shape);
    }

    /** Some keys, as they are now. */
    public RequestWriter between(long correlationId, byte[] key, byte[] end) {
        return range(correlationId, key, end, new RangeShape());
    }

    /** One key, as it is now. */
    public RequestWriter get(long correlationId, byte[] key) {
        return range(correlationId, key, NO_BYTES, new RangeShape());
    }

    public RequestWriter delete(long correlationId, byte[] key, byte[] end, boolean previous) {
        int at = limit;
        appendDelete(previous);
        append(key, end);
        return identified(at, correlationId);
    }

    /** Begins a transaction. Its comparisons and operations follow. */
    public RequestWriter txn(long correlationId, int compareCount, int successCount, int failureCount) {
        int at = limit;
        appendTxn(compareCount, successCount, failureCount);
        return identified(at, correlationId);
    }

    public RequestWriter compare(byte[] key, byte[] end, CompareTarget target, CompareResult result, long number) {
        return compare(key, end, target, result, number, NO_BYTES);
    }

    public RequestWriter compare(
            byte[] key, byte[] end, CompareTarget target, CompareResult result, long number, byte[] value) {
        appendCompare(target, result, number);
        append(key, end);
        append(value, 0, value.length);
        return this;
    }

    public RequestWriter compact(long correlationId, long revision, boolean physical) {
        return compact(revision, physical).identified(0, correlationId);
    }

    public RequestWriter grant(long correlationId, long leaseId, long ttl) {
        return leaseGrant(leaseId, ttl).identified(0, correlationId);
    }

    public RequestWriter revoke(long correlationId, long leaseId) {
        return leaseRevoke(leaseId).identified(0, correlationId);
    }

    public RequestWriter timeToLive(long correlationId, long leaseId, boolean keys) {
        return leaseTimeToLive(leaseId, keys).identified(0, correlationId);
    }

    public RequestWriter keepAlive(long correlationId, long leaseId) {
        return leaseKeepAlive(leaseId).identified(0, correlationId);
    }

    public RequestWriter leases(long correlationId) {
        return leases().identified(0, correlationId);
    }

    public RequestWriter status(long correlationId) {
        return status().identified(0, correlationId);
    }

    public RequestWriter openSession(long correlationId, long nonce) {
        return openSession(nonce).identified(0, correlationId);
    }

    public RequestWriter closeSession(long correlationId, long sessionId) {
        return closeSession(sessionId).identified(0, correlationId);
    }

    /** Sets the session and sequence number of the first message.  */
    public RequestWriter numbered(long sessionId, long sequence) {
        setSequence(sessionId, sequence);
        return this;
    }

    public RequestWriter noOperation() {
        appendNoOperation();
        return this;
    }

    private RequestWriter identified(int offset, long correlationId) {
        setCorrelationId(offset, correlationId);
        return this;
    }
}
