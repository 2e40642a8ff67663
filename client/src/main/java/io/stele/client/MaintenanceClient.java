package io.stele.client;

import io.stele.client.internal.codec.ReplyReader;
import io.stele.client.internal.request.Call;
import io.stele.client.internal.request.CallOptions;
import io.stele.client.internal.request.ClientCore;
import io.stele.client.internal.request.Request;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.codec.AlarmAction;
import io.stele.protocol.codec.DowngradeAction;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Status, alarms, snapshots and leadership transfer. To address a specific member, connect to its endpoint only. */
public final class MaintenanceClient {

    private final SteleClient owner;
    private final ClientCore client;
    private final CallOptions callOptions;

    MaintenanceClient(SteleClient owner) {
        this(owner, CallOptions.DEFAULT);
    }

    private MaintenanceClient(SteleClient owner, CallOptions callOptions) {
        this.owner = owner;
        client = owner.core;
        this.callOptions = callOptions;
    }

    /** Returns a client whose calls have this timeout. See {@link KvClient#withTimeout}. */
    public MaintenanceClient withTimeout(Duration timeout) {
        return new MaintenanceClient(owner, callOptions.withTimeout(timeout));
    }

    /** Returns the status of the connected member. */
    public CompletableFuture<StatusResult> status() {
        return client.start(Call.of(client, client.writer().status(), false, ReplyReader::status), callOptions);
    }

    /** Returns the release and feature levels of the connected member. */
    public CompletableFuture<VersionResult> version() {
        return client.start(Call.of(client, client.writer().status(), false, ReplyReader::version), callOptions);
    }

    /**
     * Returns the data of the connected member's status page, as one JSON object. Its fields are for display, and may
     * change between releases. With authentication enabled, it requires the {@code root} role.
     */
    public CompletableFuture<String> diagnostics() {
        return client.start(
                Call.of(client, client.writer().diagnostics(), false, ReplyReader::diagnostics), callOptions);
    }

    /** Lists the active alarms of all members. */
    public CompletableFuture<AlarmResult> alarms() {
        return alarm(AlarmAction.LIST, 0, 0);
    }

    /** Disarms an alarm. The result contains the alarm if it was active. */
    public CompletableFuture<AlarmResult> disarm(Alarm alarm) {
        return alarm(AlarmAction.DISARM, alarm.memberId(), ReplyReader.numberOf(alarm.kind()));
    }

    private CompletableFuture<AlarmResult> alarm(AlarmAction action, long memberId, int kind) {
        byte[] request = client.writer().alarm(action, memberId, kind);
        return client.start(Call.of(client, request, action != AlarmAction.LIST, ReplyReader::alarms), callOptions);
    }

    /**
     * Sends etcd's downgrade request: 0 validates, 1 enables, 2 cancels. Stele does not support downgrades and rejects
     * 0 and 1. See {@link #version} for the feature level, which decides whether a rollback is possible.
     */
    public CompletableFuture<DowngradeResult> downgrade(int action, String targetVersion) {
        DowngradeAction known =
                action == (short) action ? DowngradeAction.get((short) action) : DowngradeAction.SBE_UNKNOWN;
        byte[] request = client.writer().downgrade(known, targetVersion);
        return client.start(
                Call.of(client, request, known != DowngradeAction.VALIDATE, ReplyReader::downgrade), callOptions);
    }

    /** Has no effect, because Stele reclaims space continuously. Exists for compatibility with etcd. */
    public CompletableFuture<Header> defragment() {
        return client.start(Call.of(client, client.writer().defragment(), false, ReplyReader::defragment), callOptions);
    }

    /** Returns a checksum of the connected member's history up to a revision; 0 means the current one. */
    public CompletableFuture<HashKvResult> hashKv(long revision) {
        return client.start(Call.of(client, client.writer().hashKv(revision), false, ReplyReader::hashKv), callOptions);
    }

    /** Streams a snapshot file of the connected member. The request is not retried after the first chunk. */
    public CompletableFuture<SnapshotResult> snapshot(SnapshotHandler handler) {
        ClientCore streams = owner.streams();
        Call<SnapshotResult> call = new Call<>(streams, client.writer().snapshot(), false) {
            private long length;

            @Override
            protected void chunk(ReplyReader reader, MessageSequence reply) {
                length += reader.snapshotPiece(reply, handler);
            }

            @Override
            public boolean restart() {
                return length == 0;
            }

            @Override
            protected SnapshotResult decode(ReplyReader reader, MessageSequence reply) {
                length += reader.snapshotPiece(reply, handler);
                return new SnapshotResult(reader.snapshotHeader(reply), length);
            }
        };
        call.request().mark(Request.Trait.STREAMED);
        return streams.start(call, callOptions);
    }

    /** Transfers leadership to another member. Outside cluster mode, the client must be connected to the leader. */
    public CompletableFuture<Header> moveLeader(long targetId) {
        return client.start(
                Call.of(client, client.writer().moveLeader(targetId), true, ReplyReader::moveLeader), callOptions);
    }
}
