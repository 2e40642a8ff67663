package io.stele.perf.target;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.stele.client.SteleException;
import io.stele.gateway.etcdserverpb.AuthGrpc;
import io.stele.gateway.etcdserverpb.AuthRoleListRequest;
import io.stele.gateway.etcdserverpb.AuthUserListRequest;
import io.stele.gateway.etcdserverpb.ClusterGrpc;
import io.stele.gateway.etcdserverpb.CompactionRequest;
import io.stele.gateway.etcdserverpb.DeleteRangeRequest;
import io.stele.gateway.etcdserverpb.KVGrpc;
import io.stele.gateway.etcdserverpb.LeaseGrantRequest;
import io.stele.gateway.etcdserverpb.LeaseGrantResponse;
import io.stele.gateway.etcdserverpb.LeaseGrpc;
import io.stele.gateway.etcdserverpb.LeaseLeasesRequest;
import io.stele.gateway.etcdserverpb.LeaseRevokeRequest;
import io.stele.gateway.etcdserverpb.MaintenanceGrpc;
import io.stele.gateway.etcdserverpb.MemberListRequest;
import io.stele.gateway.etcdserverpb.PutRequest;
import io.stele.gateway.etcdserverpb.RangeRequest;
import io.stele.gateway.etcdserverpb.RangeResponse;
import io.stele.gateway.etcdserverpb.StatusRequest;
import io.stele.gateway.etcdserverpb.StatusResponse;
import io.stele.perf.load.BenchException;
import io.stele.perf.load.GrpcAnswer;
import io.stele.perf.load.Phase;
import io.stele.perf.load.Store;
import io.stele.protocol.ApiError;
import io.stele.protocol.ErrorTexts;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** The calls around a load, over gRPC. They go to the next endpoint when one does not answer. */
public final class EtcdStore implements Store, AutoCloseable {
    /** A member that reports a new leader has answered, so that attempt does not count, up to this many times. */
    private static final int ELECTIONS_MAX = 10;

    private final List<String> endpoints;
    private final Function<String, ManagedChannel> connector;
    private final Map<String, ManagedChannel> channels = new ConcurrentHashMap<>();
    private final Duration timeout;
    private volatile int current;

    EtcdStore(List<String> endpoints, Function<String, ManagedChannel> connector) {
        this(endpoints, connector, Duration.ofNanos(Phase.TIMEOUT_NS));
    }

    public EtcdStore(List<String> endpoints, Function<String, ManagedChannel> connector, Duration timeout) {
        this.timeout = timeout;
        this.endpoints = endpoints;
        this.connector = connector;
    }

    @Override
    public Page page(String from, String to, long limit, long revision) {
        return read(from, to, RangeRequest.newBuilder().setLimit(limit).setRevision(revision));
    }

    @Override
    public List<String> keys(String from, String to, int limit) {
        return read(from, to, RangeRequest.newBuilder().setLimit(limit).setKeysOnly(true))
                .keys();
    }

    private Page read(String from, String to, RangeRequest.Builder request) {
        request.setKey(bytes(from)).setRangeEnd(bytes(to));
        RangeResponse page = call(KVGrpc.getRangeMethod(), request.build());
        var keys = page.getKvsList().stream().map(pair -> pair.getKey().toString(ISO_8859_1));
        return new Page(keys.toList(), page.getMore(), page.getHeader().getRevision());
    }

    @Override
    public Optional<String> value(String key) {
        return get(key).getKvsList().stream()
                .findFirst()
                .map(pair -> pair.getValue().toString(ISO_8859_1));
    }

    private RangeResponse get(String key) {
        return call(
                KVGrpc.getRangeMethod(),
                RangeRequest.newBuilder().setKey(bytes(key)).build());
    }

    @Override
    public void put(String key, String value) {
        call(
                KVGrpc.getPutMethod(),
                PutRequest.newBuilder()
                        .setKey(bytes(key))
                        .setValue(bytes(value))
                        .build());
    }

    @Override
    public void putIfEmpty(String key, String to, String value) {
        call(KVGrpc.getTxnMethod(), EtcdRequests.createUnlessAny(bytes(key), bytes(to), bytes(value), 0));
    }

    @Override
    public void delete(String from, String to) {
        call(
                KVGrpc.getDeleteRangeMethod(),
                DeleteRangeRequest.newBuilder()
                        .setKey(bytes(from))
                        .setRangeEnd(bytes(to))
                        .build());
    }

    @Override
    public CompletableFuture<Long> term(String key) {
        RangeRequest request = RangeRequest.newBuilder().setKey(bytes(key)).build();
        return start(current, KVGrpc.getRangeMethod(), request)
                .thenApply(range -> range.getHeader().getRaftTerm());
    }

    @Override
    public CompletableFuture<Long> grant(long lease, long ttlSeconds) {
        var request = LeaseGrantRequest.newBuilder().setID(lease).setTTL(ttlSeconds);
        return start(current, LeaseGrpc.getLeaseGrantMethod(), request.build()).thenApply(LeaseGrantResponse::getTTL);
    }

    @Override
    public CompletableFuture<?> revoke(long lease) {
        return unlessMissing(start(
                current,
                LeaseGrpc.getLeaseRevokeMethod(),
                LeaseRevokeRequest.newBuilder().setID(lease).build()));
    }

    /** Takes a failure of either protocol. */
    static <T> CompletableFuture<T> unlessMissing(CompletableFuture<T> revocation) {
        return revocation.exceptionallyCompose(
                failure -> isNotFound(failure) ? CompletableFuture.completedFuture(null) : revocation);
    }

    private static boolean isNotFound(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof SteleException refused) {
                return refused.status() == SteleException.Status.NOT_FOUND;
            }
        }
        Status status = Status.fromThrowable(failure);
        return ErrorTexts.etcdError(status.getDescription()) == ApiError.LEASE_NOT_FOUND;
    }

    @Override
    public List<Long> leases() {
        return call(LeaseGrpc.getLeaseLeasesMethod(), LeaseLeasesRequest.getDefaultInstance()).getLeasesList().stream()
                .map(lease -> lease.getID())
                .toList();
    }

    @Override
    public boolean isNew() {
        return revision() <= 1
                && leases().isEmpty()
                && call(AuthGrpc.getUserListMethod(), AuthUserListRequest.getDefaultInstance())
                                .getUsersCount()
                        == 0
                && call(AuthGrpc.getRoleListMethod(), AuthRoleListRequest.getDefaultInstance())
                                .getRolesCount()
                        == 0;
    }

    @Override
    public void compact(long revision) {
        call(
                KVGrpc.getCompactMethod(),
                CompactionRequest.newBuilder().setRevision(revision).build());
    }

    @Override
    public long revision() {
        return get("any").getHeader().getRevision();
    }

    public StatusResponse status() {
        return call(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance());
    }

    @Override
    public Space space() {
        StatusResponse status = status();
        return new Space(status.getDbSizeInUse(), status.getDbSize(), status.getDbSizeQuota());
    }

    @Override
    public List<String> members() {
        return call(ClusterGrpc.getMemberListMethod(), MemberListRequest.getDefaultInstance()).getMembersList().stream()
                .map(each -> Store.member(each.getID(), each.getName(), each.getClientURLsList(), each.getIsLearner()))
                .sorted()
                .toList();
    }

    public <Q, R> R call(MethodDescriptor<Q, R> method, Q request) {
        int first = current;
        int electionCount = 0;
        for (int attempt = 0; ; attempt++) {
            int endpoint = (first + attempt) % endpoints.size();
            try {
                R response = Store.await(start(endpoint, method, request));
                current = endpoint;
                return response;
            } catch (BenchException e) {
                Status status = Status.fromThrowable(e);
                Status.Code code = status.getCode();
                if (ErrorTexts.etcdError(status.getDescription()) == ApiError.LEADER_CHANGED) {
                    electionCount = Math.min(ELECTIONS_MAX, electionCount + 1);
                }
                if (attempt == endpoints.size() - 1 + electionCount
                        || (code != Status.Code.UNAVAILABLE && code != Status.Code.DEADLINE_EXCEEDED)) {
                    throw e;
                }
            }
        }
    }

    private <Q, R> CompletableFuture<R> start(int endpoint, MethodDescriptor<Q, R> method, Q request) {
        ManagedChannel channel = channels.computeIfAbsent(endpoints.get(endpoint), connector);
        channel.resetConnectBackoff(); // the member may have come back since the last call
        GrpcAnswer<R> answer = new GrpcAnswer<>();
        ClientCalls.asyncUnaryCall(
                channel.newCall(method, CallOptions.DEFAULT.withDeadlineAfter(timeout.toNanos(), TimeUnit.NANOSECONDS)),
                request,
                answer);
        return answer;
    }

    private static ByteString bytes(String text) {
        return ByteString.copyFrom(text, ISO_8859_1);
    }

    @Override
    public void close() {
        channels.values().forEach(ManagedChannel::shutdownNow);
    }
}
