package io.stele.client.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.stele.gateway.etcdserverpb.Compare;
import io.stele.gateway.etcdserverpb.DeleteRangeRequest;
import io.stele.gateway.etcdserverpb.PutRequest;
import io.stele.gateway.etcdserverpb.RangeRequest;
import io.stele.gateway.etcdserverpb.RequestOp;
import io.stele.gateway.etcdserverpb.TxnRequest;
import io.stele.protocol.HeapBuffer;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.codec.CompareDecoder;
import io.stele.protocol.codec.DeleteRangeRequestDecoder;
import io.stele.protocol.codec.PutRequestDecoder;
import io.stele.protocol.codec.RangeRequestDecoder;
import io.stele.protocol.codec.TxnRequestDecoder;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;

/** Turns one request of the key space into etcd's message, and collects its footprint. */
final class RequestReader {
    final Footprint footprint = new Footprint();

    /** False if the request consists of serializable reads. */
    boolean needsLeader;

    /** Older releases of etcd do not check the sort options. */
    boolean hasInvalidSort;

    private final MessageSequence sequence;

    RequestReader(MessageSequence sequence) {
        this.sequence = sequence;
    }

    /** A decoder's next variable-length field. It is not copied, because the link owns the frame. */
    static ByteString bytes(Consumer<DirectBuffer> field) {
        HeapBuffer view = new HeapBuffer(new byte[0]);
        field.accept(view);
        return UnsafeByteOperations.unsafeWrap(view.byteArray(), view.wrapAdjustment(), view.capacity());
    }

    PutRequest put() {
        PutRequestDecoder put = sequence.decode(new PutRequestDecoder());
        PutRequest request = PutRequest.newBuilder()
                .setLease(put.lease())
                .setPrevKv(put.flags().previous())
                .setIgnoreValue(put.flags().ignoreValue())
                .setIgnoreLease(put.flags().ignoreLease())
                .setKey(bytes(put::wrapKey))
                .setValue(bytes(put::wrapValue))
                .build();
        footprint.keys(request.getKey(), ByteString.EMPTY, true).lease(request.getLease(), false);
        needsLeader = true;
        return request;
    }

    RangeRequest range() {
        RangeRequestDecoder range = sequence.decode(new RangeRequestDecoder());
        RangeRequest request = RangeRequest.newBuilder()
                .setRevision(range.revision())
                .setLimit(range.pairLimit())
                .setMinModRevision(range.minModRevision())
                .setMaxModRevision(range.maxModRevision())
                .setMinCreateRevision(range.minCreateRevision())
                .setMaxCreateRevision(range.maxCreateRevision())
                .setSortOrderValue(range.sortOrderRaw())
                .setSortTargetValue(range.sortTargetRaw())
                .setKeysOnly(range.flags().keysOnly())
                .setCountOnly(range.flags().countOnly())
                .setSerializable(range.flags().serializable())
                .setKey(bytes(range::wrapKey))
                .setRangeEnd(bytes(range::wrapRangeEnd))
                .build();
        footprint.keys(request.getKey(), request.getRangeEnd(), false);
        needsLeader |= !request.getSerializable();
        hasInvalidSort |= request.getSortOrder() == RangeRequest.SortOrder.UNRECOGNIZED
                || request.getSortTarget() == RangeRequest.SortTarget.UNRECOGNIZED;
        return request;
    }

    DeleteRangeRequest delete() {
        DeleteRangeRequestDecoder delete = sequence.decode(new DeleteRangeRequestDecoder());
        DeleteRangeRequest request = DeleteRangeRequest.newBuilder()
                .setPrevKv(delete.flags().previous())
                .setKey(bytes(delete::wrapKey))
                .setRangeEnd(bytes(delete::wrapRangeEnd))
                .build();
        footprint.keys(request.getKey(), request.getRangeEnd(), true);
        needsLeader = true;
        return request;
    }

    TxnRequest txn() {
        TxnRequestDecoder txn = sequence.decode(new TxnRequestDecoder());
        TxnRequest.Builder request = TxnRequest.newBuilder();
        for (long left = txn.compareCount(); left > 0; left--) {
            request.addCompare(nextCompare());
        }
        for (long left = txn.successCount(); left > 0; left--) {
            request.addSuccess(nextOperation());
        }
        for (long left = txn.failureCount(); left > 0; left--) {
            request.addFailure(nextOperation());
        }
        return request.build();
    }

    private Compare.Builder nextCompare() {
        sequence.next();
        CompareDecoder compare = sequence.decode(new CompareDecoder());
        Compare.Builder built = Compare.newBuilder()
                .setResultValue(compare.resultRaw())
                .setTargetValue(compare.targetRaw())
                .setKey(bytes(compare::wrapKey))
                .setRangeEnd(bytes(compare::wrapRangeEnd));
        footprint.keys(built.getKey(), built.getRangeEnd(), false);
        return switch (compare.target()) {
            case VERSION -> built.setVersion(compare.number());
            case CREATE -> built.setCreateRevision(compare.number());
            case MOD -> built.setModRevision(compare.number());
            case LEASE -> built.setLease(compare.number());
            case VALUE -> built.setValue(bytes(compare::wrapValue));
            case SBE_UNKNOWN, NULL_VAL -> built;
        };
    }

    private RequestOp.Builder nextOperation() {
        sequence.next();
        RequestOp.Builder operation = RequestOp.newBuilder();
        return switch (sequence.templateId()) {
            case PutRequestDecoder.TEMPLATE_ID -> operation.setRequestPut(put());
            case RangeRequestDecoder.TEMPLATE_ID -> operation.setRequestRange(range());
            case DeleteRangeRequestDecoder.TEMPLATE_ID -> operation.setRequestDeleteRange(delete());
            case TxnRequestDecoder.TEMPLATE_ID -> operation.setRequestTxn(txn());
            default -> operation; // an empty one, which etcd rejects
        };
    }
}
