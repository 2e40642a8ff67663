package io.stele.gateway.grpc;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.stele.gateway.etcdserverpb.DeleteRangeRequest;
import io.stele.gateway.etcdserverpb.PutRequest;
import io.stele.gateway.etcdserverpb.RequestOp;
import io.stele.gateway.etcdserverpb.TxnRequest;
import io.stele.gateway.node.Statuses;
import io.stele.protocol.ApiError;
import io.stele.protocol.Limit;
import io.stele.protocol.LimitLog;
import io.stele.transport.client.OverloadGate;
import java.io.IOException;

/**
 * Refuses the writes of an overload by their headers or first bytes. Buffering, decoding and queueing one only to
 * have the node refuse it would take the time of the writes that can still succeed.
 */
final class EarlyRefusals {
    static final Status REFUSAL = Statuses.of(ApiError.OVERLOADED);

    private final OverloadGate gate;
    private final LimitLog limits;

    EarlyRefusals(OverloadGate gate, LimitLog limits) {
        this.gate = gate;
        this.limits = limits;
    }

    boolean isOverloaded() {
        return gate.isRestricted();
    }

    /** See {@link OverloadGate#admit}. */
    OverloadGate.Verdict admit(long timeoutNs, long remainingNs) {
        OverloadGate.Verdict verdict = gate.admit(timeoutNs, remainingNs);
        if (verdict == OverloadGate.Verdict.REFUSED) {
            limits.onReached(Limit.OVERLOAD);
        }
        return verdict;
    }

    void onWaitEnded() {
        gate.onWaitEnded();
    }

    /** See {@link UploadPace#tryAwait}. */
    boolean tryAwait(UploadPace uploads, long timeoutNs) {
        boolean isAwaited = uploads.tryAwait(timeoutNs, System.nanoTime());
        if (!isAwaited) {
            limits.onReached(Limit.OVERLOAD);
        }
        return isAwaited;
    }

    /** Whether requests of this type carry values. */
    static boolean isUpload(Class<?> requestType) {
        return requestType == PutRequest.class || requestType == TxnRequest.class;
    }

    /** Whether every request of this type writes keys. */
    static boolean isWrite(Class<?> requestType) {
        return requestType == PutRequest.class || requestType == DeleteRangeRequest.class;
    }

    /** Whether these bytes begin an uncompressed transaction with a put or a delete. In doubt, the node decides. */
    static boolean beginsWritingTxn(Class<?> requestType, ByteBuf first) {
        int available = first.readableBytes() - MessageDecoder.PREFIX_LENGTH;
        if (requestType != TxnRequest.class || available <= 0 || first.getByte(first.readerIndex()) != 0) {
            return false;
        }
        int length = (int) Math.min(available, MessageDecoder.frameLength(first) - MessageDecoder.PREFIX_LENGTH);
        CodedInputStream txn = CodedInputStream.newInstance(
                first.nioBuffer(first.readerIndex() + MessageDecoder.PREFIX_LENGTH, length));
        try {
            for (int tag = txn.readTag(); isMessage(tag); tag = txn.readTag()) {
                int field = WireFormat.getTagFieldNumber(tag);
                int fieldLength = txn.readRawVarint32();
                int end = txn.getTotalBytesRead() + fieldLength;
                boolean isOperation =
                        field == TxnRequest.SUCCESS_FIELD_NUMBER || field == TxnRequest.FAILURE_FIELD_NUMBER;
                if (isOperation && fieldLength > 0 && isPutOrDelete(txn.readTag())) {
                    return true;
                }
                txn.skipRawBytes(end - txn.getTotalBytesRead());
            }
            return false;
        } catch (IOException e) {
            return false; // the rest has not arrived, or the decoder reports the error
        }
    }

    private static boolean isPutOrDelete(int tag) {
        int field = WireFormat.getTagFieldNumber(tag);
        return isMessage(tag)
                && (field == RequestOp.REQUEST_PUT_FIELD_NUMBER
                        || field == RequestOp.REQUEST_DELETE_RANGE_FIELD_NUMBER);
    }

    private static boolean isMessage(int tag) {
        return WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_LENGTH_DELIMITED;
    }
}
