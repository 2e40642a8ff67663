package io.stele.perf.target;

import com.google.protobuf.ByteString;
import io.stele.gateway.etcdserverpb.Compare;
import io.stele.gateway.etcdserverpb.PutRequest;
import io.stele.gateway.etcdserverpb.RequestOp;
import io.stele.gateway.etcdserverpb.TxnRequest;

/** The gRPC transactions that several clients send. */
public final class EtcdRequests {
    private EtcdRequests() {}

    /** A lease of 0 means none. */
    public static RequestOp.Builder put(ByteString key, ByteString value, long lease) {
        return RequestOp.newBuilder()
                .setRequestPut(
                        PutRequest.newBuilder().setKey(key).setValue(value).setLease(lease));
    }

    /** Does the write if the key has this mod revision, and otherwise reads the key. */
    public static TxnRequest.Builder guarded(ByteString key, long revision, RequestOp.Builder write) {
        TxnRequest.Builder txn = TxnRequest.newBuilder().addSuccess(write);
        txn.addCompareBuilder().setTarget(Compare.CompareTarget.MOD).setKey(key).setModRevision(revision);
        txn.addFailureBuilder().getRequestRangeBuilder().setKey(key);
        return txn;
    }

    /** Puts the key unless there is one in {@code [key, end)}. An empty end means the key alone. */
    static TxnRequest createUnlessAny(ByteString key, ByteString end, ByteString value, long lease) {
        TxnRequest.Builder txn = TxnRequest.newBuilder().addSuccess(put(key, value, lease));
        txn.addCompareBuilder()
                .setTarget(Compare.CompareTarget.CREATE)
                .setKey(key)
                .setRangeEnd(end)
                .setCreateRevision(0);
        return txn.build();
    }
}
