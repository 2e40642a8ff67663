package io.stele.gateway.service;

import io.grpc.Status;
import io.stele.gateway.call.Method;
import io.stele.gateway.call.ResponseSink;
import io.stele.gateway.etcdserverpb.AlarmRequest;
import io.stele.gateway.etcdserverpb.AlarmResponse;
import io.stele.gateway.etcdserverpb.AlarmType;
import io.stele.gateway.etcdserverpb.DefragmentRequest;
import io.stele.gateway.etcdserverpb.DefragmentResponse;
import io.stele.gateway.etcdserverpb.DowngradeRequest;
import io.stele.gateway.etcdserverpb.DowngradeResponse;
import io.stele.gateway.etcdserverpb.HashKVRequest;
import io.stele.gateway.etcdserverpb.HashKVResponse;
import io.stele.gateway.etcdserverpb.HashRequest;
import io.stele.gateway.etcdserverpb.HashResponse;
import io.stele.gateway.etcdserverpb.MaintenanceGrpc;
import io.stele.gateway.etcdserverpb.MoveLeaderRequest;
import io.stele.gateway.etcdserverpb.MoveLeaderResponse;
import io.stele.gateway.etcdserverpb.SnapshotRequest;
import io.stele.gateway.etcdserverpb.SnapshotResponse;
import io.stele.gateway.etcdserverpb.StatusRequest;
import io.stele.gateway.etcdserverpb.StatusResponse;
import io.stele.gateway.node.MaintenanceReader;
import io.stele.gateway.node.NodeCalls;
import io.stele.gateway.node.StatusReader;
import io.stele.gateway.node.Statuses;
import io.stele.protocol.ApiError;
import io.stele.protocol.codec.AlarmAction;
import io.stele.protocol.codec.DowngradeAction;
import io.stele.transport.frontend.FrontEndContext;
import java.util.List;
import java.util.function.Supplier;

/** etcd's Maintenance service. */
public final class MaintenanceService {
    private final Supplier<NodeCalls> calls;
    private final String version;

    public MaintenanceService(Supplier<NodeCalls> calls, FrontEndContext context) {
        this.calls = calls;
        version = context.serverVersion();
    }

    public List<Method<?, ?>> methods() {
        return List.of(
                Method.of(MaintenanceGrpc.getStatusMethod(), this::status),
                Method.of(MaintenanceGrpc.getAlarmMethod(), this::alarm),
                Method.of(MaintenanceGrpc.getDefragmentMethod(), this::defragment),
                Method.of(MaintenanceGrpc.getHashMethod(), this::hash),
                Method.of(MaintenanceGrpc.getHashKVMethod(), this::hashKv),
                Method.of(MaintenanceGrpc.getSnapshotMethod(), this::snapshot),
                Method.of(MaintenanceGrpc.getMoveLeaderMethod(), this::moveLeader),
                Method.of(MaintenanceGrpc.getDowngradeMethod(), this::downgrade));
    }

    private void status(StatusRequest request, ResponseSink<StatusResponse> sink) {
        NodeCalls node = calls.get();
        node.ask(node.writer().status(), sink, (reader, reply) -> StatusReader.read(reader, reply, version));
    }

    private void alarm(AlarmRequest request, ResponseSink<AlarmResponse> sink) {
        if (request.getAction() == AlarmRequest.AlarmAction.UNRECOGNIZED
                || request.getAlarm() == AlarmType.UNRECOGNIZED) {
            sink.fail(Statuses.of(ApiError.UNIMPLEMENTED));
            return;
        }
        NodeCalls node = calls.get();
        node.ask(
                node.writer()
                        .alarm(
                                AlarmAction.get((short) request.getActionValue()),
                                request.getMemberID(),
                                request.getAlarmValue()),
                sink,
                MaintenanceReader::alarms);
    }

    /** Returns at once, because space is reclaimed in the background. */
    private void defragment(DefragmentRequest request, ResponseSink<DefragmentResponse> sink) {
        NodeCalls node = calls.get();
        node.ask(node.writer().defragment(), sink, MaintenanceReader::defragment);
    }

    /** Hashes all retained versions at the current revision. The result does not depend on the page layout. */
    private void hash(HashRequest request, ResponseSink<HashResponse> sink) {
        NodeCalls node = calls.get();
        node.ask(node.writer().hashKv(0), sink, MaintenanceReader::hash);
    }

    private void hashKv(HashKVRequest request, ResponseSink<HashKVResponse> sink) {
        NodeCalls node = calls.get();
        node.ask(node.writer().hashKv(request.getRevision()), sink, MaintenanceReader::hashKv);
    }

    private void snapshot(SnapshotRequest request, ResponseSink<SnapshotResponse> sink) {
        new SnapshotCall(calls.get(), sink, StatusReader.minor(version)).start();
    }

    private void moveLeader(MoveLeaderRequest request, ResponseSink<MoveLeaderResponse> sink) {
        NodeCalls node = calls.get();
        node.ask(node.writer().moveLeader(request.getTargetID()), sink, MaintenanceReader::moveLeader);
    }

    /** The node refuses to validate or enable a downgrade. Cancel clears one that an earlier release recorded. */
    private void downgrade(DowngradeRequest request, ResponseSink<DowngradeResponse> sink) {
        if (request.getAction() == DowngradeRequest.DowngradeAction.UNRECOGNIZED) {
            sink.fail(Status.UNKNOWN.withDescription("etcdserver: unknown method"));
            return;
        }
        NodeCalls node = calls.get();
        node.ask(
                node.writer().downgrade(DowngradeAction.get((short) request.getActionValue()), request.getVersion()),
                sink,
                MaintenanceReader::downgrade);
    }
}
