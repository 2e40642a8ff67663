package io.stele.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import io.grpc.ClientInterceptor;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.stele.gateway.etcdserverpb.CompactionRequest;
import io.stele.gateway.etcdserverpb.DeleteRangeRequest;
import io.stele.gateway.etcdserverpb.PutRequest;
import io.stele.gateway.etcdserverpb.RangeRequest;
import io.stele.gateway.etcdserverpb.RequestOp;
import io.stele.gateway.etcdserverpb.WatchCreateRequest;
import io.stele.gateway.etcdserverpb.WatchRequest;
import org.junit.jupiter.api.function.Executable;

/** Builds the gRPC requests that many tests send, and checks refusals. */
final class Rpc {
    private Rpc() {}

    static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }

    static PutRequest put(String key, String value) {
        return put(key, bytes(value));
    }

    static PutRequest put(String key, byte[] value) {
        return put(key, ByteString.copyFrom(value));
    }

    static PutRequest put(String key, ByteString value) {
        return PutRequest.newBuilder().setKey(bytes(key)).setValue(value).build();
    }

    static RequestOp putOp(PutRequest put) {
        return RequestOp.newBuilder().setRequestPut(put).build();
    }

    static RangeRequest get(String key) {
        return range(key, "").build();
    }

    static RangeRequest.Builder range(String key, String end) {
        return RangeRequest.newBuilder().setKey(bytes(key)).setRangeEnd(bytes(end));
    }

    static DeleteRangeRequest.Builder delete(String key, String end) {
        return DeleteRangeRequest.newBuilder().setKey(bytes(key)).setRangeEnd(bytes(end));
    }

    static CompactionRequest.Builder compaction(long revision) {
        return CompactionRequest.newBuilder().setRevision(revision);
    }

    static WatchCreateRequest.Builder watch(String key) {
        return WatchCreateRequest.newBuilder().setKey(bytes(key));
    }

    static WatchRequest create(WatchCreateRequest.Builder watch) {
        return WatchRequest.newBuilder().setCreateRequest(watch).build();
    }

    /** Adds a header to every call of a stub. */
    static ClientInterceptor attach(String name, String value) {
        return MetadataUtils.newAttachHeadersInterceptor(V3Calls.header(name, value));
    }

    static ClientInterceptor requireLeader() {
        return attach("hasleader", "true");
    }

    /** {@code expected} is the status code and its text, as in "NOT_FOUND: etcdserver: requested lease not found". */
    static void assertRefused(String expected, Executable call) {
        assertEquals(expected, assertThrows(StatusRuntimeException.class, call).getMessage());
    }
}
