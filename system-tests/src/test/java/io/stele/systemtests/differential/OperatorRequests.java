package io.stele.systemtests.differential;

import com.google.protobuf.Message;
import io.stele.gateway.etcdserverpb.AlarmRequest;
import io.stele.gateway.etcdserverpb.AlarmType;
import io.stele.gateway.etcdserverpb.DefragmentRequest;
import io.stele.gateway.etcdserverpb.HashKVRequest;
import io.stele.gateway.etcdserverpb.HashRequest;
import io.stele.gateway.etcdserverpb.MemberAddRequest;
import io.stele.gateway.etcdserverpb.MemberListRequest;
import io.stele.gateway.etcdserverpb.MemberPromoteRequest;
import io.stele.gateway.etcdserverpb.MemberRemoveRequest;
import io.stele.gateway.etcdserverpb.MemberUpdateRequest;
import io.stele.gateway.etcdserverpb.MoveLeaderRequest;
import io.stele.gateway.etcdserverpb.StatusRequest;
import java.util.List;
import java.util.function.LongFunction;
import java.util.stream.Stream;

/** Maintenance and membership requests. None changes the voters: a single member would lose its quorum. */
final class OperatorRequests {
    private static final long UNKNOWN_MEMBER = 9;

    private OperatorRequests() {}

    /** One of each; {@code revision} is the one to hash. */
    static List<Message> all(long revision) {
        return List.of(
                StatusRequest.getDefaultInstance(),
                HashRequest.getDefaultInstance(),
                HashKVRequest.getDefaultInstance(),
                HashKVRequest.newBuilder().setRevision(revision).build(),
                DefragmentRequest.getDefaultInstance(),
                MoveLeaderRequest.newBuilder().setTargetID(UNKNOWN_MEMBER).build(),
                MemberListRequest.getDefaultInstance(),
                MemberAddRequest.getDefaultInstance(),
                MemberAddRequest.newBuilder().addPeerURLs("no URL").build(),
                MemberRemoveRequest.newBuilder().setID(UNKNOWN_MEMBER).build(),
                // Other proposals go between membership changes: Raft drops one while the previous is pending.
                AlarmRequest.getDefaultInstance(),
                MemberPromoteRequest.newBuilder().setID(UNKNOWN_MEMBER).build(),
                AlarmRequest.newBuilder()
                        .setAction(AlarmRequest.AlarmAction.DEACTIVATE)
                        .setAlarm(AlarmType.NOSPACE)
                        .build(),
                MemberUpdateRequest.newBuilder()
                        .setID(UNKNOWN_MEMBER)
                        .addPeerURLs("http://127.0.0.1:1")
                        .build());
    }

    /**
     * Adds and removes a learner, given two unused ports. Each step takes the learner's ID. There is no update: it
     * turns a learner of etcd 3.5 into a voter.
     */
    static List<LongFunction<Message>> learner(int[] ports) {
        MemberAddRequest add = MemberAddRequest.newBuilder()
                .addPeerURLs("http://127.0.0.1:" + ports[0])
                .setIsLearner(true)
                .build();
        List<LongFunction<Message>> changes = List.of(
                id -> add,
                id -> add.toBuilder()
                        .addPeerURLs("http://127.0.0.1:" + ports[1])
                        .build(),
                id -> MemberPromoteRequest.newBuilder().setID(id).build(),
                id -> MoveLeaderRequest.newBuilder().setTargetID(id).build(),
                id -> MemberRemoveRequest.newBuilder().setID(id).build());
        return changes.stream()
                .flatMap(change -> Stream.<LongFunction<Message>>of(change, id -> AlarmRequest.getDefaultInstance()))
                .toList();
    }
}
