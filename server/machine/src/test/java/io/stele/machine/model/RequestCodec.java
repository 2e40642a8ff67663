package io.stele.machine.model;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.stele.protocol.RequestEncoder;
import io.stele.protocol.codec.CompareEncoder;
import io.stele.protocol.codec.CompareResult;
import io.stele.protocol.codec.CompareTarget;
import io.stele.protocol.codec.LeaseCheckpointRequestEncoder;
import io.stele.protocol.codec.LeaseExpireRequestEncoder;
import io.stele.protocol.codec.RangeRequestEncoder;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.agrona.ExpandableDirectByteBuffer;

/** Encodes a {@link Request} in the native protocol. */
public final class RequestCodec extends RequestEncoder<RequestCodec> {
    public RequestCodec() {
        super(new ExpandableDirectByteBuffer(4096));
    }

    @Override
    protected RequestCodec request() {
        return this;
    }

    /** Encodes at offset 0; returns the length. */
    public int encode(Request request, long correlationId) {
        limit = 0;
        write(request);
        boolean isLeaders = request instanceof Request.LeaseExpire || request instanceof Request.LeaseCheckpoint;
        setCorrelationId(0, isLeaders ? 0 : correlationId);
        return limit;
    }

    /** Sets the correlation ID of the last request; returns its length. */
    public int withId(long correlationId) {
        setCorrelationId(0, correlationId);
        return limit;
    }

    private void write(Request request) {
        if (request instanceof Request.Operation operation) {
            writeOperation(operation);
        } else if (request instanceof Request.Compact compact) {
            compact(compact.revision(), compact.physical());
        } else if (request instanceof Request.LeaseGrant grant) {
            leaseGrant(grant.id(), grant.ttl());
        } else if (request instanceof Request.LeaseRevoke revoke) {
            leaseRevoke(revoke.id());
        } else if (request instanceof Request.LeaseExpire expire) {
            var encoder = new LeaseExpireRequestEncoder().wrapAndApplyHeader(buffer, 0, header);
            encoder.sessionId(0).sequence(0);
            limit = encoder.term(expire.term())
                    .leaseId(expire.id())
                    .epoch(expire.epoch())
                    .limit();
        } else if (request instanceof Request.LeaseCheckpoint checkpoint) {
            writeCheckpoint(checkpoint);
        } else if (request instanceof Request.OpenSession open) {
            openSession(open.nonce());
        } else if (request instanceof Request.CloseSession close) {
            closeSession(close.id());
        } else if (request instanceof Request.Once once) {
            write(once.write());
            setSequence(once.sessionId(), once.sequence());
        }
    }

    private void writeCheckpoint(Request.LeaseCheckpoint checkpoint) {
        var encoder = new LeaseCheckpointRequestEncoder().wrapAndApplyHeader(buffer, 0, header);
        encoder.correlationId(0).sessionId(0).sequence(0).term(checkpoint.term());
        byte[] item = ByteBuffer.allocate(3 * Long.BYTES)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putLong(checkpoint.id())
                .putLong(checkpoint.grantedIndex())
                .putLong(checkpoint.remaining())
                .array();
        encoder.putLeases(item, 0, item.length);
        limit = encoder.limit();
    }

    private void writeOperation(Request.Operation operation) {
        if (operation instanceof Request.Put put) {
            appendPut(put.lease(), put.previous(), put.ignoreValue(), put.ignoreLease());
            append(bytes(put.key()), bytes(put.value()));
        } else if (operation instanceof Request.Range range) {
            writeRange(range);
        } else if (operation instanceof Request.DeleteRange delete) {
            appendDelete(delete.previous());
            append(bytes(delete.key()), bytes(delete.end()));
        } else if (operation instanceof Request.Txn txn) {
            appendTxn(txn.compares().size(), txn.success().size(), txn.failure().size());
            txn.compares().forEach(this::writeCompare);
            txn.success().forEach(this::writeOperation);
            txn.failure().forEach(this::writeOperation);
        } else {
            appendNoOperation();
        }
    }

    private void writeRange(Request.Range range) {
        var encoder =
                appendRange(range.revision(), range.limit(), range.keysOnly(), range.countOnly(), range.serializable());
        encoder.minModRevision(range.minMod()).maxModRevision(range.maxMod());
        encoder.minCreateRevision(range.minCreate()).maxCreateRevision(range.maxCreate());
        // Written raw, so that tests can send values that the client never would.
        buffer.putByte(encoder.offset() + RangeRequestEncoder.sortOrderEncodingOffset(), (byte) range.order());
        buffer.putByte(encoder.offset() + RangeRequestEncoder.sortTargetEncodingOffset(), (byte) range.target());
        append(bytes(range.key()), bytes(range.end()));
    }

    private void writeCompare(Request.Compare compare) {
        int block = appendCompare(CompareTarget.VERSION, CompareResult.EQUAL, compare.number())
                .offset();
        buffer.putByte(block + CompareEncoder.resultEncodingOffset(), (byte) compare.result());
        buffer.putByte(block + CompareEncoder.targetEncodingOffset(), (byte) compare.target());
        append(bytes(compare.key()), bytes(compare.end()));
        append(bytes(compare.value()), 0, compare.value().length());
    }

    private static byte[] bytes(String text) {
        return text.getBytes(ISO_8859_1);
    }
}
