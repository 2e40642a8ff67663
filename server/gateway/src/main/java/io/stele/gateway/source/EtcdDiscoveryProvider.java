package io.stele.gateway.source;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.stele.gateway.etcdserverpb.KVGrpc;
import io.stele.gateway.etcdserverpb.PutRequest;
import io.stele.gateway.etcdserverpb.RangeRequest;
import io.stele.protocol.ApiError;
import io.stele.protocol.ErrorTexts;
import io.stele.transport.discovery.DiscoveryStore;
import io.stele.transport.discovery.DiscoveryStoreException;
import io.stele.transport.discovery.DiscoveryStoreProvider;
import io.stele.transport.source.KeySourceException;
import io.stele.transport.tls.TlsSettings;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Opens any server with etcd's v3 API as a discovery service. */
public final class EtcdDiscoveryProvider implements DiscoveryStoreProvider {
    @Override
    public DiscoveryStore open(String endpoint, String user, TlsSettings tls, long timeoutNs) {
        EtcdConnection connection;
        try {
            connection = EtcdConnection.open(endpoint, user, tls);
        } catch (KeySourceException e) {
            throw new DiscoveryStoreException(e.getMessage(), false, e);
        }
        try {
            connection.authenticate(timeoutNs);
        } catch (StatusRuntimeException e) {
            if (ErrorTexts.etcdError(e.getStatus().getDescription()) != ApiError.AUTH_NOT_ENABLED) {
                connection.close();
                throw failure(e);
            }
        }
        return new Store(connection, timeoutNs);
    }

    private static DiscoveryStoreException failure(StatusRuntimeException e) {
        Status status = e.getStatus();
        Throwable cause = e;
        while (cause.getCause() != null) {
            cause = cause.getCause();
        }
        boolean isRefusal = status.getCode() == Status.Code.PERMISSION_DENIED
                || ErrorTexts.etcdError(status.getDescription()) == ApiError.AUTH_FAILED
                || ErrorTexts.etcdError(status.getDescription()) == ApiError.USER_NAME_EMPTY;
        String reason = status.getCode() == Status.Code.DEADLINE_EXCEEDED ? "timed out" : "" + cause.getMessage();
        return new DiscoveryStoreException(reason.lines().findFirst().orElse(""), isRefusal, e);
    }

    private record Store(EtcdConnection connection, long timeoutNs) implements DiscoveryStore {
        @Override
        public String get(String key) {
            List<Entry> found = range(RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)));
            return found.isEmpty() ? null : found.get(0).value();
        }

        @Override
        public List<Entry> oldest(String prefix, int countMax) {
            byte[] end = ByteString.copyFromUtf8(prefix).toByteArray();
            end[end.length - 1]++; // no byte of UTF-8 is 0xFF
            return range(RangeRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8(prefix))
                    .setRangeEnd(ByteString.copyFrom(end))
                    .setSortTarget(RangeRequest.SortTarget.CREATE)
                    .setSortOrder(RangeRequest.SortOrder.ASCEND)
                    .setLimit(countMax));
        }

        private List<Entry> range(RangeRequest.Builder request) {
            return call(kv -> kv.range(request.build())).getKvsList().stream()
                    .map(pair -> new Entry(
                            pair.getKey().toStringUtf8(), pair.getValue().toStringUtf8()))
                    .toList();
        }

        @Override
        public void put(String key, String value) {
            call(kv -> kv.put(PutRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8(key))
                    .setValue(ByteString.copyFromUtf8(value))
                    .build()));
        }

        private <T> T call(Function<KVGrpc.KVBlockingStub, T> request) {
            try {
                return connection.callWithLogin(channel -> request.apply(
                        KVGrpc.newBlockingStub(channel).withDeadlineAfter(timeoutNs, TimeUnit.NANOSECONDS)));
            } catch (StatusRuntimeException e) {
                throw failure(e);
            }
        }

        @Override
        public void close() {
            connection.close();
        }
    }
}
