package io.stele.simulator.workload;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.stele.protocol.RequestEncoder;
import io.stele.protocol.codec.AuthChange;
import io.stele.protocol.codec.CompareResult;
import io.stele.protocol.codec.CompareTarget;
import io.stele.protocol.codec.PermissionType;
import io.stele.protocol.codec.ProbeRequestEncoder;
import org.agrona.ExpandableArrayBuffer;

/** Encodes requests as a sequence of native protocol messages. */
public final class RequestWriter extends RequestEncoder<RequestWriter> {
    static final byte[] NO_BYTES = new byte[0];

    /** Bits of a put's options, in the order of the schema. */
    public static final int PREVIOUS = 1;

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
    public byte[] take(long correlationId) {
        setCorrelationId(0, correlationId);
        byte[] bytes = copy();
        limit = 0;
        return bytes;
    }
    /** Likewise, as a call with this description. */
    public Call call(long correlationId, String text) {
        return new Call(correlationId, take(correlationId), text);
    }

    public RequestWriter put(byte[] key, byte[] value, long lease, int options) {
        appendPut(lease, (options & PREVIOUS) != 0, (options & IGNORE_VALUE) != 0, (options & IGNORE_LEASE) != 0);
        append(key, value);
        return this;
    }

    RequestWriter range(byte[] key, byte[] end, RangeShape shape) {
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
        return this;
    }

    /** All keys, as they were at a revision; 0: now. */
    public RequestWriter everything(long revision) {
        RangeShape shape = new RangeShape();
        shape.revision = revision;
        byte[] zero = {0};
        return range(zero, zero, shape);
    }

    /** Some keys, as they are now. */
    public RequestWriter between(byte[] key, byte[] end) {
        return range(key, end, new RangeShape());
    }

    /** One key, as it is now. */
    public RequestWriter get(byte[] key) {
        return range(key, NO_BYTES, new RangeShape());
    }

    /** One key, from the member's own state; if {@code isCommitted}, once that has reached its commit index. */
    RequestWriter localGet(byte[] key, boolean isCommitted) {
        appendRange(0, 0, false, false, true).flags().committed(isCommitted);
        append(key, NO_BYTES);
        return this;
    }

    public RequestWriter probe() {
        return end(
                new ProbeRequestEncoder().wrapAndApplyHeader(buffer, 0, header).limit());
    }

    public RequestWriter delete(byte[] key, byte[] end, boolean previous) {
        appendDelete(previous);
        append(key, end);
        return this;
    }

    /** Begins a transaction. Its comparisons and operations follow. */
    public RequestWriter txn(int compareCount, int successCount, int failureCount) {
        appendTxn(compareCount, successCount, failureCount);
        return this;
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

    /** Sets the session and sequence number of the first message.  */
    public RequestWriter numbered(long sessionId, long sequence) {
        setSequence(sessionId, sequence);
        return this;
    }

    public RequestWriter noOperation() {
        appendNoOperation();
        return this;
    }

    /** Creates a watch, or resumes it at a later revision. */
    public RequestWriter watch(WatchSpec spec, long wantedId, long startRevision) {
        beginWatch(wantedId, startRevision, spec.selector() != null)
                .previous(spec.previous())
                .progressNotify(spec.progressNotify())
                .noPut(spec.noPut())
                .noDelete(spec.noDelete())
                .requireLeader(spec.requireLeader());
        append(spec.key(), spec.end());
        if (spec.selector() != null) {
            append(spec.selector().getBytes(US_ASCII), 0, spec.selector().length());
        }
        return this;
    }

    RequestWriter authChange(
            AuthChange change, PermissionType type, String name, String role, String hash, byte[] key, byte[] end) {
        beginAuthChange(change, type, false, name, role, hash);
        append(key, end);
        return this;
    }
}
