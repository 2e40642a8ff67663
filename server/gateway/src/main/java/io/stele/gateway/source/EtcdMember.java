package io.stele.gateway.source;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.ClientCalls;
import io.stele.gateway.etcdserverpb.AlarmMember;
import io.stele.gateway.etcdserverpb.AlarmRequest;
import io.stele.gateway.etcdserverpb.AlarmRequest.AlarmAction;
import io.stele.gateway.etcdserverpb.AlarmType;
import io.stele.gateway.etcdserverpb.AuthGrpc;
import io.stele.gateway.etcdserverpb.AuthStatusRequest;
import io.stele.gateway.etcdserverpb.AuthStatusResponse;
import io.stele.gateway.etcdserverpb.ClusterGrpc;
import io.stele.gateway.etcdserverpb.KVGrpc;
import io.stele.gateway.etcdserverpb.LeaseGrpc;
import io.stele.gateway.etcdserverpb.LeaseLeasesRequest;
import io.stele.gateway.etcdserverpb.LeaseStatus;
import io.stele.gateway.etcdserverpb.LeaseTimeToLiveRequest;
import io.stele.gateway.etcdserverpb.LeaseTimeToLiveResponse;
import io.stele.gateway.etcdserverpb.MaintenanceGrpc;
import io.stele.gateway.etcdserverpb.MemberListRequest;
import io.stele.gateway.etcdserverpb.RangeRequest;
import io.stele.gateway.etcdserverpb.SnapshotRequest;
import io.stele.gateway.etcdserverpb.SnapshotResponse;
import io.stele.gateway.etcdserverpb.StatusRequest;
import io.stele.gateway.etcdserverpb.StatusResponse;
import io.stele.gateway.etcdserverpb.WatchCreateRequest;
import io.stele.gateway.etcdserverpb.WatchGrpc;
import io.stele.gateway.etcdserverpb.WatchRequest;
import io.stele.gateway.etcdserverpb.WatchResponse;
import io.stele.protocol.ApiError;
import io.stele.protocol.ErrorTexts;
import io.stele.transport.source.KeySourceException;
import io.stele.transport.source.SourceKey;
import io.stele.transport.source.SourceMember;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** The calls with which a cluster follows etcd 3.5 or later. */
final class EtcdMember implements SourceMember {
    /**
     * The take-over raises the CORRUPT alarm of a member that does not exist, so that no real alarm is lifted. "Stele".
     */
    private static final long ALARM_MEMBER_ID = 0x53_74_65_6C_65L;

    private static final long TIMEOUT_SECONDS = 7;
    private static final int LEASES_IN_FLIGHT_MAX = 256;
    private static final ByteString ALL = ByteString.copyFrom(new byte[1]);

    /** Decoded, the events of a deletion take several times their length. */
    private static final int RESPONSE_LENGTH_MAX =
            (int) Math.min(Integer.MAX_VALUE, Runtime.getRuntime().maxMemory() / 16);

    private final String endpoint;
    private final EtcdConnection connection;
    private boolean hasLoggedIn;
    private BlockingClientCall<WatchRequest, WatchResponse> watch;
    private long clusterId;
    private long nextRevision;
    private boolean isFragmented;

    EtcdMember(String endpoint, EtcdConnection connection) {
        this.endpoint = endpoint;
        this.connection = connection;
    }

    @Override
    public Identity identity() throws IOException {
        StatusResponse status =
                attempt(() -> call(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance()));
        return new Identity(status.getHeader().getMemberId(), status.getVersion());
    }

    @Override
    public long revision() throws IOException {
        return attempt(() -> read(0));
    }

    private long read(long revision) {
        RangeRequest request = RangeRequest.newBuilder()
                .setKey(ALL)
                .setCountOnly(true)
                .setRevision(revision)
                .build();
        var header = call(KVGrpc.getRangeMethod(), request).getHeader();
        clusterId = header.getClusterId();
        return header.getRevision();
    }

    @Override
    public long clusterId() {
        return clusterId;
    }

    @Override
    public Auth auth() throws IOException {
        AuthStatusResponse status =
                attempt(() -> call(AuthGrpc.getAuthStatusMethod(), AuthStatusRequest.getDefaultInstance()));
        return new Auth(status.getAuthRevision(), status.getEnabled());
    }

    /** Only the cancellation of a watch names the revision. */
    @Override
    public long compactRevision(long known) throws IOException {
        return attempt(() -> {
            try {
                read(Math.max(1, known));
                return known;
            } catch (StatusRuntimeException e) {
                if (ErrorTexts.etcdError(e.getStatus().getDescription()) != ApiError.COMPACTED) {
                    throw e;
                }
            }
            var probe = openWatch(WatchCreateRequest.newBuilder().setKey(ALL).setStartRevision(1));
            try {
                WatchResponse response = probe.read(TIMEOUT_SECONDS, TimeUnit.SECONDS);
                while (response != null && !response.getCanceled()) {
                    response = probe.read(TIMEOUT_SECONDS, TimeUnit.SECONDS);
                }
                return response == null ? known : Math.max(known, response.getCompactRevision());
            } finally {
                probe.cancel("done", null);
            }
        });
    }

    @Override
    public List<SourceKey> keys(byte[] from, byte[] end, long revision, int limit) throws IOException {
        RangeRequest request = RangeRequest.newBuilder()
                .setKey(ByteString.copyFrom(from))
                .setRangeEnd(ByteString.copyFrom(end))
                .setRevision(revision)
                .setLimit(limit)
                .build();
        return attempt(() -> call(KVGrpc.getRangeMethod(), request, EtcdConnection.TIMEOUT_SECONDS))
                .getKvsList()
                .stream()
                .map(EtcdSource::key)
                .toList();
    }

    @Override
    public List<Long> leaseIds() throws IOException {
        return attempt(() -> call(LeaseGrpc.getLeaseLeasesMethod(), LeaseLeasesRequest.getDefaultInstance()))
                .getLeasesList()
                .stream()
                .map(LeaseStatus::getID)
                .toList();
    }

    @Override
    public Map<Long, Long> leaseTtls(List<Long> leaseIds) throws IOException {
        Map<Long, Long> ttls = new HashMap<>();
        for (List<Long> some : Lists.partition(leaseIds, LEASES_IN_FLIGHT_MAX)) {
            List<Future<LeaseTimeToLiveResponse>> lookups = new ArrayList<>();
            for (long leaseId : some) {
                lookups.add(ClientCalls.futureUnaryCall(
                        connection.channel().newCall(LeaseGrpc.getLeaseTimeToLiveMethod(), deadline(TIMEOUT_SECONDS)),
                        LeaseTimeToLiveRequest.newBuilder().setID(leaseId).build()));
            }
            for (Future<LeaseTimeToLiveResponse> lookup : lookups) {
                LeaseTimeToLiveResponse lease = attempt(lookup::get);
                if (lease.getGrantedTTL() > 0) {
                    ttls.put(lease.getID(), lease.getGrantedTTL());
                }
            }
        }
        return ttls;
    }

    @Override
    public void watch(long firstRevision) throws IOException {
        nextRevision = firstRevision;
        watch = attempt(() -> openWatch(WatchCreateRequest.newBuilder()
                .setKey(ALL)
                .setRangeEnd(ALL)
                .setStartRevision(firstRevision)
                .setFragment(isFragmented)));
    }

    private BlockingClientCall<WatchRequest, WatchResponse> openWatch(WatchCreateRequest.Builder create)
            throws InterruptedException, StatusException, TimeoutException {
        CallOptions options =
                isFragmented ? CallOptions.DEFAULT : CallOptions.DEFAULT.withMaxInboundMessageSize(RESPONSE_LENGTH_MAX);
        var call = ClientCalls.blockingBidiStreamingCall(connection.channel(), WatchGrpc.getWatchMethod(), options);
        call.write(WatchRequest.newBuilder().setCreateRequest(create).build(), TIMEOUT_SECONDS, TimeUnit.SECONDS);
        return call;
    }

    /**
     * Fragments are asked for only once a response has been too long: the time that etcd takes to cut one grows with
     * the square of its events.
     */
    @Override
    public Changes poll(long timeoutNs) throws IOException {
        WatchResponse response;
        try {
            response = watch.read(timeoutNs, TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            return null;
        } catch (StatusException | InterruptedException e) {
            if (isFragmented || Status.fromThrowable(e).getCode() != Status.Code.RESOURCE_EXHAUSTED) {
                throw explain(e);
            }
            isFragmented = true;
            watch(nextRevision);
            return null;
        }
        if (response == null || response.getCanceled()) {
            throw new IOException(endpoint + " has ended the watch"
                    + (response == null || response.getCancelReason().isEmpty()
                            ? ""
                            : ": " + response.getCancelReason()));
        }
        if (response.getEventsCount() > 0) {
            nextRevision =
                    response.getEvents(response.getEventsCount() - 1).getKv().getModRevision() + 1;
        }
        return new Changes(
                Lists.transform(response.getEventsList(), event -> EtcdSource.key(event.getKv())),
                response.getFragment());
    }

    @Override
    public void saveSnapshot(Path file) throws IOException {
        try (OutputStream out = Files.newOutputStream(file)) {
            var parts = ClientCalls.blockingV2ServerStreamingCall(
                    connection.channel(),
                    MaintenanceGrpc.getSnapshotMethod(),
                    CallOptions.DEFAULT,
                    SnapshotRequest.getDefaultInstance());
            Callable<SnapshotResponse> next = () -> parts.read(EtcdConnection.TIMEOUT_SECONDS, TimeUnit.SECONDS);
            for (SnapshotResponse part = attempt(next); part != null; part = attempt(next)) {
                part.getBlob().writeTo(out);
            }
        }
    }

    @Override
    public List<Member> members() throws IOException {
        MemberListRequest request =
                MemberListRequest.newBuilder().setLinearizable(true).build();
        return attempt(() -> call(ClusterGrpc.getMemberListMethod(), request)).getMembersList().stream()
                .map(member -> new Member(
                        member.getID(),
                        member.getName(),
                        member.getIsLearner(),
                        List.copyOf(member.getClientURLsList()),
                        List.copyOf(member.getPeerURLsList())))
                .toList();
    }

    @Override
    public void makeReadOnly(boolean isRaised) throws IOException {
        alarms(isRaised ? AlarmAction.ACTIVATE : AlarmAction.DEACTIVATE);
    }

    @Override
    public boolean isReadOnly() throws IOException {
        List<AlarmMember> alarms = alarms(AlarmAction.GET);
        if (alarms.stream().anyMatch(alarm -> alarm.getMemberID() != ALARM_MEMBER_ID)) {
            throw new KeySourceException(
                    "etcd has a CORRUPT alarm of its own, so its data is in doubt; repair it first");
        }
        return !alarms.isEmpty();
    }

    private List<AlarmMember> alarms(AlarmAction action) throws IOException {
        AlarmRequest request = AlarmRequest.newBuilder()
                .setAction(action)
                .setMemberID(ALARM_MEMBER_ID)
                .setAlarm(AlarmType.CORRUPT)
                .build();
        return attempt(() -> call(MaintenanceGrpc.getAlarmMethod(), request)).getAlarmsList();
    }

    private <Q, R> R call(MethodDescriptor<Q, R> method, Q request) {
        return call(method, request, TIMEOUT_SECONDS);
    }

    private <Q, R> R call(MethodDescriptor<Q, R> method, Q request, long timeoutSeconds) {
        if (!hasLoggedIn) {
            logIn();
        }
        return connection.callWithLogin(
                channel -> ClientCalls.blockingUnaryCall(channel, method, deadline(timeoutSeconds), request));
    }

    /** Authentication may be turned on and off while a cluster follows. */
    private void logIn() {
        try {
            connection.authenticate(TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS));
        } catch (StatusRuntimeException e) {
            if (ErrorTexts.etcdError(e.getStatus().getDescription()) != ApiError.AUTH_NOT_ENABLED) {
                throw e;
            }
        }
        hasLoggedIn = true;
    }

    private static CallOptions deadline(long seconds) {
        return CallOptions.DEFAULT.withDeadlineAfter(seconds, TimeUnit.SECONDS);
    }

    private <T> T attempt(Callable<T> work) throws IOException {
        try {
            return work.call();
        } catch (StatusException
                | StatusRuntimeException
                | ExecutionException
                | TimeoutException
                | InterruptedException e) {
            throw explain(e);
        } catch (RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    /** Throws if another attempt cannot help. */
    private IOException explain(Exception cause) {
        if (cause instanceof InterruptedException) {
            Thread.currentThread().interrupt();
            return new InterruptedIOException("interrupted");
        }
        Status failure = cause instanceof TimeoutException ? Status.DEADLINE_EXCEEDED : Status.fromThrowable(cause);
        String message = EtcdSource.describe(endpoint, failure);
        return switch (failure.getCode()) {
            case UNIMPLEMENTED -> throw new KeySourceException(endpoint + " is not a member of etcd 3.5 or later");
            case PERMISSION_DENIED -> throw new KeySourceException(message + "; the user needs the role root");
            case INVALID_ARGUMENT -> {
                if (!connection.isOutOfDate(failure)) {
                    throw new KeySourceException(message);
                }
                yield new IOException(message, cause);
            }
            default -> new IOException(message, cause);
        };
    }

    @Override
    public void close() {
        connection.close();
    }
}
