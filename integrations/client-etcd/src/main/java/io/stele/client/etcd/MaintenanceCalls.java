package io.stele.client.etcd;

import com.google.protobuf.ByteString;
import io.stele.gateway.etcdserverpb.AlarmMember;
import io.stele.gateway.etcdserverpb.AlarmRequest;
import io.stele.gateway.etcdserverpb.DefragmentRequest;
import io.stele.gateway.etcdserverpb.DowngradeRequest;
import io.stele.gateway.etcdserverpb.HashKVRequest;
import io.stele.gateway.etcdserverpb.MaintenanceGrpc;
import io.stele.gateway.etcdserverpb.MoveLeaderRequest;
import io.stele.gateway.etcdserverpb.SnapshotRequest;
import io.stele.gateway.etcdserverpb.StatusRequest;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.codec.AlarmItemEncoder;
import io.stele.protocol.codec.AlarmReplyEncoder;
import io.stele.protocol.codec.AlarmRequestDecoder;
import io.stele.protocol.codec.DefragmentReplyEncoder;
import io.stele.protocol.codec.DowngradeReplyEncoder;
import io.stele.protocol.codec.DowngradeRequestDecoder;
import io.stele.protocol.codec.HashKvReplyEncoder;
import io.stele.protocol.codec.HashKvRequestDecoder;
import io.stele.protocol.codec.MoveLeaderReplyEncoder;
import io.stele.protocol.codec.MoveLeaderRequestDecoder;
import io.stele.protocol.codec.SnapshotReplyEncoder;
import io.stele.protocol.codec.StatusReplyEncoder;

/** etcd's Maintenance service. */
final class MaintenanceCalls {
    private MaintenanceCalls() {}

    /** etcd reports no key count, compact revision or feature level, so those stay 0. */
    static void status(Exchange exchange) {
        exchange.callMember(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance(), status -> {
            exchange.reply(new StatusReplyEncoder(), status.getHeader())
                    .leaderId(status.getLeader())
                    .raftIndex(status.getRaftIndex())
                    .raftAppliedIndex(status.getRaftAppliedIndex())
                    .dbLength(status.getDbSize())
                    .dbLengthInUse(status.getDbSizeInUse())
                    .dbQuota(status.getDbSizeQuota())
                    .flags()
                    .learner(status.getIsLearner());
            exchange.link
                    .replies
                    .text(status.getVersion())
                    .text(status.getStorageVersion())
                    .text(String.join("\n", status.getErrorsList()));
            exchange.finish();
        });
    }

    static void moveLeader(Exchange exchange, MessageSequence frame) {
        long targetId = frame.decode(new MoveLeaderRequestDecoder()).targetId();
        exchange.call(
                MaintenanceGrpc.getMoveLeaderMethod(),
                MoveLeaderRequest.newBuilder().setTargetID(targetId).build(),
                response -> exchange.acknowledge(new MoveLeaderReplyEncoder(), response.getHeader()));
    }

    static void alarm(Exchange exchange, MessageSequence frame) {
        AlarmRequestDecoder alarm = frame.decode(new AlarmRequestDecoder());
        AlarmRequest request = AlarmRequest.newBuilder()
                .setActionValue(alarm.actionRaw())
                .setMemberID(alarm.memberId())
                .setAlarmValue(alarm.alarm())
                .build();
        exchange.call(MaintenanceGrpc.getAlarmMethod(), request, response -> {
            exchange.reply(new AlarmReplyEncoder(), response.getHeader()).alarmCount(response.getAlarmsCount());
            for (AlarmMember raised : response.getAlarmsList()) {
                exchange.link
                        .replies
                        .part(new AlarmItemEncoder())
                        .memberId(raised.getMemberID())
                        .alarm((short) raised.getAlarmValue());
            }
            exchange.finish();
        });
    }

    /** Only the end of the stream shows that the file is complete, so the last piece is an empty one. */
    static void snapshot(Exchange exchange) {
        ReplyWriter out = exchange.link.replies;
        exchange.stream(
                exchange.caller,
                MaintenanceGrpc.getSnapshotMethod(),
                SnapshotRequest.getDefaultInstance(),
                piece -> {
                    exchange.reply(new SnapshotReplyEncoder(), piece.getHeader())
                            .remainingBytes(piece.getRemainingBytes());
                    out.bytes(piece.getBlob()).send(true);
                },
                () -> {
                    exchange.reply(new SnapshotReplyEncoder(), ReplyWriter.NO_HEADER);
                    out.bytes(ByteString.EMPTY);
                    exchange.finish();
                },
                exchange::fail);
    }

    static void defragment(Exchange exchange) {
        exchange.callMember(
                MaintenanceGrpc.getDefragmentMethod(),
                DefragmentRequest.getDefaultInstance(),
                response -> exchange.acknowledge(new DefragmentReplyEncoder(), response.getHeader()));
    }

    static void downgrade(Exchange exchange, MessageSequence frame) {
        DowngradeRequestDecoder downgrade = frame.decode(new DowngradeRequestDecoder());
        DowngradeRequest request = DowngradeRequest.newBuilder()
                .setActionValue(downgrade.actionRaw())
                .setVersion(downgrade.targetVersion())
                .build();
        exchange.call(MaintenanceGrpc.getDowngradeMethod(), request, response -> {
            exchange.reply(new DowngradeReplyEncoder(), response.getHeader());
            exchange.link.replies.text(response.getVersion());
            exchange.finish();
        });
    }

    static void hashKv(Exchange exchange, MessageSequence frame) {
        long revision = frame.decode(new HashKvRequestDecoder()).atRevision();
        HashKVRequest request = HashKVRequest.newBuilder().setRevision(revision).build();
        exchange.callMember(MaintenanceGrpc.getHashKVMethod(), request, response -> {
            exchange.reply(new HashKvReplyEncoder(), response.getHeader())
                    .hash(Integer.toUnsignedLong(response.getHash()))
                    .compactRevision(response.getCompactRevision())
                    .hashRevision(response.getHashRevision());
            exchange.finish();
        });
    }
}
