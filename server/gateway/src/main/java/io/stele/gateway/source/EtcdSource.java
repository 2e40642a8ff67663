package io.stele.gateway.source;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.stele.gateway.etcdserverpb.KVGrpc;
import io.stele.gateway.etcdserverpb.LeaseGrpc;
import io.stele.gateway.etcdserverpb.LeaseLeasesRequest;
import io.stele.gateway.etcdserverpb.LeaseStatus;
import io.stele.gateway.etcdserverpb.LeaseTimeToLiveRequest;
import io.stele.gateway.etcdserverpb.LeaseTimeToLiveResponse;
import io.stele.gateway.etcdserverpb.MaintenanceGrpc;
import io.stele.gateway.etcdserverpb.RangeRequest;
import io.stele.gateway.etcdserverpb.RangeResponse;
import io.stele.gateway.etcdserverpb.StatusRequest;
import io.stele.gateway.mvccpb.KeyValue;
import io.stele.protocol.ApiError;
import io.stele.protocol.ErrorTexts;
import io.stele.transport.source.KeySource;
import io.stele.transport.source.KeySourceException;
import io.stele.transport.source.SourceKey;
import io.stele.transport.tls.TlsFailures;
import io.stele.transport.tls.TlsSettings;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/** Reads a running etcd in key order, in pages that are sized to a few megabytes whatever the values' length. */
final class EtcdSource implements KeySource {
    private static final long PAGE_BYTES = 4L * 1024 * 1024;
    private static final int PAGE_KEYS_FIRST = 64;
    private static final int PAGE_KEYS_MAX = 10_000;
    private static final int LEASES_IN_FLIGHT_MAX = 64;
    private static final ByteString ALL = ByteString.copyFrom(new byte[1]);

    private final String endpoint;
    private final EtcdConnection connection;
    private String product;
    private long revision;
    private long keyCount;
    private ByteString from = ALL;
    private int pageKeys = PAGE_KEYS_FIRST;

    private EtcdSource(String endpoint, EtcdConnection connection) {
        this.endpoint = endpoint;
        this.connection = connection;
    }

    static EtcdSource open(String endpoint, String user, long wantedRevision, TlsSettings tls) {
        EtcdSource source = new EtcdSource(endpoint, EtcdConnection.open(endpoint, user, tls));
        try {
            source.connect(wantedRevision);
            return source;
        } catch (StatusRuntimeException e) {
            source.close();
            throw source.explain(e.getStatus());
        } catch (RuntimeException e) {
            source.close();
            throw e;
        }
    }

    private void connect(long wantedRevision) {
        connection.authenticate();
        product = product();
        RangeResponse count = range(RangeRequest.newBuilder()
                .setKey(ALL)
                .setRangeEnd(ALL)
                .setCountOnly(true)
                .setRevision(wantedRevision));
        revision = wantedRevision == 0 ? count.getHeader().getRevision() : wantedRevision;
        // Count at a fixed revision: a count at the newest one need not match the revision in its header.
        keyCount = range(RangeRequest.newBuilder()
                        .setKey(ALL)
                        .setRangeEnd(ALL)
                        .setCountOnly(true)
                        .setRevision(revision))
                .getCount();
    }

    /** etcd 3.5.28 to 3.5.31, and 3.6 before 3.6.12, tell their version only to root. */
    private String product() {
        try {
            return "etcd "
                    + connection
                            .callWithLogin(channel -> MaintenanceGrpc.newBlockingStub(channel)
                                    .withDeadlineAfter(EtcdConnection.TIMEOUT_SECONDS, TimeUnit.SECONDS)
                                    .status(StatusRequest.getDefaultInstance()))
                            .getVersion();
        } catch (StatusRuntimeException e) {
            if (ErrorTexts.etcdError(e.getStatus().getDescription()) != ApiError.PERMISSION_DENIED) {
                throw e;
            }
            return "etcd";
        }
    }

    private RangeResponse range(RangeRequest.Builder request) {
        return connection.callWithLogin(channel -> KVGrpc.newBlockingStub(channel)
                .withDeadlineAfter(EtcdConnection.TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .range(request.build()));
    }

    /** Turns a gRPC failure into a message for the operator. */
    private KeySourceException explain(Status failure) {
        if (ErrorTexts.etcdError(failure.getDescription()) == ApiError.COMPACTED) {
            return new KeySourceException("revision " + revision + " was compacted at " + endpoint
                    + " before it was copied: try again, with automatic compaction paused or less often");
        }
        return new KeySourceException(describe(endpoint, failure));
    }

    static String describe(String endpoint, Status failure) {
        String text = failure.getDescription() == null ? failure.getCode().toString() : failure.getDescription();
        if (TlsFailures.isRejection(failure.getCause())) {
            return "TLS handshake with " + endpoint + " failed: " + TlsFailures.describe(failure.getCause());
        }
        if (ErrorTexts.etcdError(text) == ApiError.USER_NAME_EMPTY) {
            return endpoint + " has authentication enabled: give --user, or --cert and --key";
        }
        return switch (failure.getCode()) {
            case UNAVAILABLE, DEADLINE_EXCEEDED -> "cannot reach etcd at " + endpoint + ": " + rootCause(failure, text);
            case UNAUTHENTICATED, PERMISSION_DENIED, INVALID_ARGUMENT, OUT_OF_RANGE, FAILED_PRECONDITION ->
                endpoint + " refused the request: " + text;
            default -> endpoint + " sent an unexpected response (check the port, and http or https): " + text;
        };
    }

    private static String rootCause(Status failure, String text) {
        Throwable cause = failure.getCause();
        while (cause != null && cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause == null || cause.getMessage() == null ? text : cause.getMessage();
    }

    @Override
    public String description() {
        return product + " at " + endpoint;
    }

    @Override
    public boolean isProtected() {
        try {
            return connection.isAuthEnabled();
        } catch (StatusRuntimeException e) {
            throw explain(e.getStatus());
        }
    }

    @Override
    public long revision() {
        return revision;
    }

    @Override
    public long keyCount() {
        return keyCount;
    }

    @Override
    public void leases(Leases leases) {
        List<LeaseStatus> all;
        try {
            all = connection
                    .callWithLogin(channel -> LeaseGrpc.newBlockingStub(channel)
                            .withDeadlineAfter(EtcdConnection.TIMEOUT_SECONDS, TimeUnit.SECONDS)
                            .leaseLeases(LeaseLeasesRequest.getDefaultInstance()))
                    .getLeasesList();
        } catch (StatusRuntimeException e) {
            throw explain(e.getStatus());
        }
        Queue<LeaseLookup> lookups = new ArrayDeque<>();
        for (LeaseStatus lease : all) {
            if (lookups.size() == LEASES_IN_FLIGHT_MAX) {
                report(lookups.remove(), leases);
            }
            lookups.add(startLookup(lease.getID()));
        }
        while (!lookups.isEmpty()) {
            report(lookups.remove(), leases);
        }
    }

    @Override
    public void lease(long leaseId, Leases leases) {
        report(startLookup(leaseId), leases);
    }

    /** One of several concurrent lease lookups. */
    private record LeaseLookup(LeaseTimeToLiveRequest request, ListenableFuture<LeaseTimeToLiveResponse> response) {}

    private LeaseLookup startLookup(long leaseId) {
        LeaseTimeToLiveRequest request =
                LeaseTimeToLiveRequest.newBuilder().setID(leaseId).build();
        return new LeaseLookup(
                request,
                LeaseGrpc.newFutureStub(connection.channel())
                        .withDeadlineAfter(EtcdConnection.TIMEOUT_SECONDS, TimeUnit.SECONDS)
                        .leaseTimeToLive(request));
    }

    private void report(LeaseLookup lookup, Leases leases) {
        LeaseTimeToLiveResponse lease;
        try {
            lease = awaitResponse(lookup);
        } catch (StatusRuntimeException e) {
            throw explain(e.getStatus());
        }
        if (lease.getTTL() > 0) {
            leases.onLease(lease.getID(), lease.getGrantedTTL(), lease.getTTL());
        }
    }

    private LeaseTimeToLiveResponse awaitResponse(LeaseLookup lookup) {
        try {
            return lookup.response.get();
        } catch (ExecutionException e) {
            Status failure = Status.fromThrowable(e);
            if (!connection.isOutOfDate(failure)) {
                throw failure.asRuntimeException();
            }
            return connection.callWithLogin(channel -> LeaseGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(EtcdConnection.TIMEOUT_SECONDS, TimeUnit.SECONDS)
                    .leaseTimeToLive(lookup.request));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new KeySourceException("interrupted");
        }
    }

    @Override
    public boolean next(Keys keys) {
        RangeResponse page;
        try {
            page = range(RangeRequest.newBuilder()
                    .setKey(from)
                    .setRangeEnd(ALL)
                    .setRevision(revision)
                    .setLimit(pageKeys));
        } catch (StatusRuntimeException e) {
            throw explain(e.getStatus());
        }
        page.getKvsList().forEach(pair -> keys.onKey(key(pair)));
        if (!page.getMore() || page.getKvsCount() == 0) {
            return false;
        }
        from = page.getKvs(page.getKvsCount() - 1).getKey().concat(ALL);
        long bytesPerKey = Math.max(1, page.getSerializedSize() / page.getKvsCount());
        pageKeys = (int) Math.max(1, Math.min(Math.min(PAGE_KEYS_MAX, 2L * pageKeys), PAGE_BYTES / bytesPerKey));
        return true;
    }

    static SourceKey key(KeyValue pair) {
        return new SourceKey(
                pair.getKey().asReadOnlyByteBuffer(),
                pair.getValue().asReadOnlyByteBuffer(),
                pair.getCreateRevision(),
                pair.getModRevision(),
                pair.getVersion(),
                pair.getLease());
    }

    @Override
    public void close() {
        connection.close();
    }
}
