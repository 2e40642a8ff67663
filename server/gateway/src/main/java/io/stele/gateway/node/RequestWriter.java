package io.stele.gateway.node;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import com.google.protobuf.ByteString;
import io.stele.gateway.etcdserverpb.CompactionRequest;
import io.stele.gateway.etcdserverpb.Compare;
import io.stele.gateway.etcdserverpb.DeleteRangeRequest;
import io.stele.gateway.etcdserverpb.PutRequest;
import io.stele.gateway.etcdserverpb.RangeRequest;
import io.stele.gateway.etcdserverpb.RequestOp;
import io.stele.gateway.etcdserverpb.TxnRequest;
import io.stele.gateway.etcdserverpb.WatchCreateRequest;
import io.stele.protocol.LongBuffer;
import io.stele.protocol.RequestEncoder;
import io.stele.protocol.RequestFrame;
import io.stele.protocol.codec.Access;
import io.stele.protocol.codec.AccessCheckRequestEncoder;
import io.stele.protocol.codec.AuthChangeRequestEncoder;
import io.stele.protocol.codec.AuthQuestion;
import io.stele.protocol.codec.AuthReadRequestEncoder;
import io.stele.protocol.codec.CompareResult;
import io.stele.protocol.codec.CompareTarget;
import io.stele.protocol.codec.LogoutRequestEncoder;
import io.stele.protocol.codec.MemberOperation;
import io.stele.protocol.codec.SortOrder;
import io.stele.protocol.codec.SortTarget;
import io.stele.protocol.codec.WatchCancelRequestEncoder;
import io.stele.protocol.codec.WatchCreateRequestEncoder;
import io.stele.protocol.codec.WatchProgressRequestEncoder;
import java.util.List;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.ExpandableDirectByteBuffer;
import org.agrona.MutableDirectBuffer;

/** Encodes etcd's requests as native ones. {@link #buffer} holds the last request. Each thread has one writer. */
public final class RequestWriter extends RequestEncoder<RequestWriter> {
    private static final SortOrder[] ORDERS = {SortOrder.NONE, SortOrder.ASCEND, SortOrder.DESCEND};
    private static final SortTarget[] TARGETS = {
        SortTarget.KEY, SortTarget.VERSION, SortTarget.CREATE, SortTarget.MOD, SortTarget.VALUE
    };
    private static final CompareResult[] RESULTS = {
        CompareResult.EQUAL, CompareResult.GREATER, CompareResult.LESS, CompareResult.NOT_EQUAL
    };
    private static final CompareTarget[] COMPARE_TARGETS = {
        CompareTarget.VERSION, CompareTarget.CREATE, CompareTarget.MOD, CompareTarget.VALUE, CompareTarget.LEASE
    };

    /** Above any member's limit. It bounds the buffer, since an operation is much longer here than in protobuf. */
    private static final int OPERATIONS_MAX = 100_000;

    private static final int FIRST_LENGTH = 4096;

    private final MutableDirectBuffer reused;
    private int operationCount;

    public RequestWriter() {
        super(new ExpandableArrayBuffer(FIRST_LENGTH));
        reused = buffer;
    }

    @Override
    protected RequestWriter request() {
        return this;
    }

    /** Call once the request has been copied or refused. Frees the buffer if a long request has grown it. */
    void release() {
        buffer = reused;
    }

    /** A put without the bytes of its value, which {@link NodeConnection} sends after it. */
    public RequestWriter putHead(PutRequest request) {
        limit = 0;
        writePutWithoutValue(request);
        buffer.putInt(limit, request.getValue().size(), LITTLE_ENDIAN);
        limit += LENGTH_LENGTH;
        return this;
    }

    public RequestWriter range(RangeRequest request) {
        limit = 0;
        writeRange(request);
        return this;
    }

    public RequestWriter deleteRange(DeleteRangeRequest request) {
        limit = 0;
        writeDelete(request);
        return this;
    }

    /** Returns null if the transaction is nested deeper than the node allows, or has far too many operations. */
    public RequestWriter txn(TxnRequest request) {
        limit = 0;
        operationCount = 0;
        return writeTxn(request, 1) ? this : null;
    }

    public RequestWriter compact(CompactionRequest request) {
        return compact(request.getRevision(), request.getPhysical());
    }

    /** Fails unless the caller has this access, which must not be one to a key range. */
    public RequestWriter accessCheck(Access access) {
        AccessCheckRequestEncoder encoder = new AccessCheckRequestEncoder().wrapAndApplyHeader(buffer, 0, header);
        encoder.correlationId(0).access(access).putKey(new byte[0], 0, 0).putRangeEnd(new byte[0], 0, 0);
        return end(encoder.limit());
    }

    /** Revokes the caller's token. */
    public RequestWriter logout() {
        LogoutRequestEncoder encoder = new LogoutRequestEncoder().wrapAndApplyHeader(buffer, 0, header);
        return end(encoder.correlationId(0).limit());
    }

    /** A change of users and roles. */
    public RequestWriter auth(AuthChangeRequest request) {
        AuthChangeRequestEncoder encoder = new AuthChangeRequestEncoder().wrapAndApplyHeader(buffer, 0, header);
        encoder.correlationId(0).sessionId(0).sequence(0);
        encoder.change(request.change()).permission(request.permission());
        encoder.flags().clear().noPassword(request.noPassword());
        limit = encoder.limit();
        writeBytes(ByteString.copyFromUtf8(request.name()));
        writeBytes(ByteString.copyFromUtf8(request.role()));
        writeBytes(ByteString.copyFromUtf8(request.passwordHash()));
        writeBytes(request.key());
        writeBytes(request.rangeEnd());
        return this;
    }

    /** A read of users and roles. */
    public RequestWriter auth(AuthQuestion question, String name) {
        AuthReadRequestEncoder encoder = new AuthReadRequestEncoder().wrapAndApplyHeader(buffer, 0, header);
        encoder.correlationId(0).question(question);
        limit = encoder.limit();
        writeBytes(ByteString.copyFromUtf8(name));
        return this;
    }

    public RequestWriter watchCreate(WatchCreateRequest request, boolean requireLeader) {
        WatchCreateRequestEncoder encoder = new WatchCreateRequestEncoder().wrapAndApplyHeader(buffer, 0, header);
        encoder.correlationId(0).watchId(request.getWatchId()).startRevision(request.getStartRevision());
        encoder.flags()
                .clear()
                .previous(request.getPrevKv())
                .progressNotify(request.getProgressNotify())
                .noPut(request.getFiltersList().contains(WatchCreateRequest.FilterType.NOPUT))
                .noDelete(request.getFiltersList().contains(WatchCreateRequest.FilterType.NODELETE))
                .requireLeader(requireLeader);
        limit = encoder.limit();
        writeBytes(request.getKey());
        writeBytes(request.getRangeEnd());
        return this;
    }

    public RequestWriter watchCancel(long watchId) {
        WatchCancelRequestEncoder encoder = new WatchCancelRequestEncoder().wrapAndApplyHeader(buffer, 0, header);
        encoder.correlationId(0).watchId(watchId);
        return end(encoder.limit());
    }

    /** Requests a progress notification for all watches of the connection. */
    public RequestWriter watchProgress() {
        WatchProgressRequestEncoder encoder = new WatchProgressRequestEncoder().wrapAndApplyHeader(buffer, 0, header);
        encoder.correlationId(0).putWatchIds(new byte[0], 0, 0);
        return end(encoder.limit());
    }

    public RequestWriter memberChange(MemberOperation change, long memberId, List<String> peerUrls) {
        return memberChange(change, memberId, peerUrls, List.of());
    }

    /** Ends a request whose fixed fields were written into {@link #buffer}, up to {@code blockEnd}. */
    RequestWriter withParts(int blockEnd, ByteString... parts) {
        limit = blockEnd;
        for (ByteString part : parts) {
            writeBytes(part);
        }
        return this;
    }

    private void writePut(PutRequest request) {
        writePutWithoutValue(request);
        writeBytes(request.getValue());
    }

    private void writePutWithoutValue(PutRequest request) {
        appendPut(request.getLease(), request.getPrevKv(), request.getIgnoreValue(), request.getIgnoreLease());
        writeBytes(request.getKey());
    }

    private void writeRange(RangeRequest request) {
        appendRange(
                        request.getRevision(),
                        request.getLimit(),
                        request.getKeysOnly(),
                        request.getCountOnly(),
                        request.getSerializable())
                .minModRevision(request.getMinModRevision())
                .maxModRevision(request.getMaxModRevision())
                .minCreateRevision(request.getMinCreateRevision())
                .maxCreateRevision(request.getMaxCreateRevision())
                .sortOrder(pick(ORDERS, request.getSortOrderValue(), SortOrder.NULL_VAL))
                .sortTarget(pick(TARGETS, request.getSortTargetValue(), SortTarget.NULL_VAL));
        writeBytes(request.getKey());
        writeBytes(request.getRangeEnd());
    }

    private void writeDelete(DeleteRangeRequest request) {
        appendDelete(request.getPrevKv());
        writeBytes(request.getKey());
        writeBytes(request.getRangeEnd());
    }

    private boolean writeTxn(TxnRequest request, int depth) {
        operationCount += request.getCompareCount() + request.getSuccessCount() + request.getFailureCount();
        if (depth > RequestFrame.TXN_DEPTH_MAX || operationCount > OPERATIONS_MAX) {
            return false;
        }
        appendTxn(request.getCompareCount(), request.getSuccessCount(), request.getFailureCount());
        for (int i = 0; i < request.getCompareCount(); i++) {
            writeCompare(request.getCompare(i));
        }
        boolean written = true;
        for (int i = 0; written && i < request.getSuccessCount(); i++) {
            written = writeOperation(request.getSuccess(i), depth);
        }
        for (int i = 0; written && i < request.getFailureCount(); i++) {
            written = writeOperation(request.getFailure(i), depth);
        }
        return written;
    }

    private boolean writeOperation(RequestOp operation, int depth) {
        switch (operation.getRequestCase()) {
            case REQUEST_RANGE -> writeRange(operation.getRequestRange());
            case REQUEST_PUT -> writePut(operation.getRequestPut());
            case REQUEST_DELETE_RANGE -> writeDelete(operation.getRequestDeleteRange());
            case REQUEST_TXN -> {
                return writeTxn(operation.getRequestTxn(), depth + 1);
            }
            case REQUEST_NOT_SET -> appendNoOperation();
        }
        return true;
    }

    private void writeCompare(Compare condition) {
        appendCompare(
                pick(COMPARE_TARGETS, condition.getTargetValue(), CompareTarget.NULL_VAL),
                pick(RESULTS, condition.getResultValue(), CompareResult.NULL_VAL),
                number(condition));
        writeBytes(condition.getKey());
        writeBytes(condition.getRangeEnd());
        writeBytes(condition.getValue());
    }

    /** As in etcd, an operand that belongs to another target than the compare's counts as 0. */
    private static long number(Compare condition) {
        return switch (condition.getTarget()) {
            case VERSION -> condition.getVersion();
            case CREATE -> condition.getCreateRevision();
            case MOD -> condition.getModRevision();
            case LEASE -> condition.getLease();
            case VALUE, UNRECOGNIZED -> 0;
        };
    }

    private static <T> T pick(T[] values, int number, T unknown) {
        return number >= 0 && number < values.length ? values[number] : unknown;
    }

    private void writeBytes(ByteString bytes) {
        int length = bytes.size();
        int end = limit + LENGTH_LENGTH + length;
        if (end > LongBuffer.HEAP_LENGTH_MAX && buffer == reused) {
            buffer = new ExpandableDirectByteBuffer(end + FIRST_LENGTH);
            buffer.putBytes(0, reused, 0, limit);
        }
        buffer.checkLimit(end);
        buffer.putInt(limit, length, LITTLE_ENDIAN);
        if (buffer == reused) {
            bytes.copyTo(reused.byteArray(), limit + LENGTH_LENGTH);
        } else {
            bytes.copyTo(buffer.byteBuffer().slice(limit + LENGTH_LENGTH, length));
        }
        limit = end;
    }
}
