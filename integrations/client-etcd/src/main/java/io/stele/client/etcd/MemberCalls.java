package io.stele.client.etcd;

import io.stele.gateway.etcdserverpb.ClusterGrpc;
import io.stele.gateway.etcdserverpb.KVGrpc;
import io.stele.gateway.etcdserverpb.MaintenanceGrpc;
import io.stele.gateway.etcdserverpb.Member;
import io.stele.gateway.etcdserverpb.MemberAddRequest;
import io.stele.gateway.etcdserverpb.MemberListRequest;
import io.stele.gateway.etcdserverpb.MemberPromoteRequest;
import io.stele.gateway.etcdserverpb.MemberRemoveRequest;
import io.stele.gateway.etcdserverpb.MemberUpdateRequest;
import io.stele.gateway.etcdserverpb.ResponseHeader;
import io.stele.gateway.etcdserverpb.StatusRequest;
import io.stele.gateway.etcdserverpb.TxnRequest;
import io.stele.gateway.etcdserverpb.WatchCreateRequest;
import io.stele.gateway.etcdserverpb.WatchGrpc;
import io.stele.gateway.etcdserverpb.WatchRequest;
import io.stele.protocol.ApiError;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.codec.ErrorCode;
import io.stele.protocol.codec.MemberChangeRequestDecoder;
import io.stele.protocol.codec.MemberItemEncoder;
import io.stele.protocol.codec.MemberListReplyEncoder;
import io.stele.protocol.codec.MemberListRequestDecoder;
import io.stele.protocol.codec.MemberOperation;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** etcd's Cluster service, and the calls that show who the connected member is and whether it responds. */
final class MemberCalls {
    private MemberCalls() {}

    /**
     * Gets a response header without a token, which a server of another cluster must not see. Newer releases deny the
     * status then. An empty transaction names no key, and so needs no permission.
     */
    static void identify(
            Exchange exchange, BiConsumer<ResponseHeader, EtcdVersion> onKnown, Consumer<Failure> onFailure) {
        exchange.call(
                Caller.ANONYMOUS,
                MaintenanceGrpc.getStatusMethod(),
                StatusRequest.getDefaultInstance(),
                status -> {
                    exchange.onCurrentHeader(status.getHeader());
                    onKnown.accept(status.getHeader(), new EtcdVersion(status.getVersion()));
                },
                failure -> {
                    if (!failure.isDenial()) {
                        onFailure.accept(failure);
                        return;
                    }
                    Consumer<ResponseHeader> onHeader = header -> onKnown.accept(header, new EtcdVersion(""));
                    exchange.call(
                            Caller.ANONYMOUS,
                            KVGrpc.getTxnMethod(),
                            TxnRequest.getDefaultInstance(),
                            response -> onHeader.accept(response.getHeader()),
                            refusal -> identifyByWatch(exchange, onHeader, () -> onFailure.accept(refusal)));
                });
    }

    /** A member denies a watch in a response that has a header. etcd's proxy leaves that header empty. */
    private static void identifyByWatch(Exchange exchange, Consumer<ResponseHeader> onHeader, Runnable onFailure) {
        WatchRequest any = WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.getDefaultInstance())
                .build();
        exchange.stream(
                Caller.ANONYMOUS,
                WatchGrpc.getWatchMethod(),
                any,
                response -> {
                    if (response.getHeader().getClusterId() == 0) {
                        onFailure.run();
                    } else {
                        onHeader.accept(response.getHeader());
                    }
                },
                onFailure,
                failure -> onFailure.run());
    }

    /**
     * Asks for the status, because etcd's proxy answers a health check itself, and keeps watches open without a leader.
     * A denial is an answer too. etcd closes a connection that sends HTTP/2 pings as often as needed here.
     */
    static void ping(Exchange exchange, boolean needsLeader, Runnable onAnswer) {
        exchange.call(
                Caller.ANONYMOUS,
                MaintenanceGrpc.getStatusMethod(),
                StatusRequest.getDefaultInstance(),
                status -> {
                    exchange.onCurrentHeader(status.getHeader());
                    if (needsLeader && status.getLeader() == 0) {
                        exchange.fail(Failure.of(ApiError.NO_LEADER));
                    } else {
                        onAnswer.run();
                    }
                },
                failure -> {
                    if (failure.code() == ErrorCode.UNAVAILABLE) {
                        exchange.fail(failure);
                    } else {
                        onAnswer.run();
                    }
                });
    }

    static void list(Exchange exchange, MessageSequence frame) {
        boolean isLinearizable = frame.decode(new MemberListRequestDecoder()).linearizable() != 0;
        exchange.call(
                exchange.caller.withLeader(isLinearizable),
                ClusterGrpc.getMemberListMethod(),
                MemberListRequest.newBuilder().setLinearizable(isLinearizable).build(),
                list -> findLeader(
                        exchange, leaderId -> reply(exchange, list.getHeader(), list.getMembersList(), 0, leaderId)),
                // A learner cannot name the leader's address, and UNAVAILABLE makes the client try another endpoint.
                failure -> exchange.fail(
                        failure.is(ApiError.NOT_FOR_LEARNER) && !isLinearizable
                                ? new Failure(ErrorCode.UNAVAILABLE, failure.text(), true)
                                : failure));
    }

    private static void findLeader(Exchange exchange, LongConsumer onLeader) {
        exchange.call(
                exchange.caller,
                MaintenanceGrpc.getStatusMethod(),
                StatusRequest.getDefaultInstance(),
                status -> onLeader.accept(status.getLeader()),
                failure -> {
                    if (failure.isDenial()) {
                        testLeader(exchange, onLeader);
                    } else {
                        exchange.fail(failure);
                    }
                });
    }

    /** Some releases show the status only to root. A member that has a leader then stands in for it. */
    private static void testLeader(Exchange exchange, LongConsumer onLeader) {
        exchange.call(
                exchange.caller.withLeader(true),
                ClusterGrpc.getMemberListMethod(),
                MemberListRequest.getDefaultInstance(),
                list -> onLeader.accept(list.getHeader().getMemberId()),
                failure -> {
                    if (failure.is(ApiError.NO_LEADER)) {
                        onLeader.accept(0);
                    } else {
                        exchange.fail(failure);
                    }
                });
    }

    static void change(Exchange exchange, MessageSequence frame) {
        MemberChangeRequestDecoder change = frame.decode(new MemberChangeRequestDecoder());
        long id = change.memberId();
        change.skipName();
        List<String> urls = List.of(change.peerUrls().split(",", -1));
        switch (change.operation()) {
            case ADD, ADD_LEARNER ->
                exchange.call(
                        ClusterGrpc.getMemberAddMethod(),
                        MemberAddRequest.newBuilder()
                                .addAllPeerURLs(urls)
                                .setIsLearner(change.operation() == MemberOperation.ADD_LEARNER)
                                .build(),
                        done -> reply(
                                exchange,
                                done.getHeader(),
                                done.getMembersList(),
                                done.getMember().getID(),
                                0));
            case PROMOTE ->
                exchange.call(
                        ClusterGrpc.getMemberPromoteMethod(),
                        MemberPromoteRequest.newBuilder().setID(id).build(),
                        done -> reply(exchange, done.getHeader(), done.getMembersList(), id, 0));
            case REMOVE ->
                exchange.call(
                        ClusterGrpc.getMemberRemoveMethod(),
                        MemberRemoveRequest.newBuilder().setID(id).build(),
                        done -> reply(exchange, done.getHeader(), done.getMembersList(), id, 0));
            case UPDATE ->
                exchange.call(
                        ClusterGrpc.getMemberUpdateMethod(),
                        MemberUpdateRequest.newBuilder()
                                .setID(id)
                                .addAllPeerURLs(urls)
                                .build(),
                        done -> reply(exchange, done.getHeader(), done.getMembersList(), id, 0));
            case ADD_REPLICA, DEMOTE -> exchange.fail(Failure.unsupported("stele: etcd has no read replicas"));
            case ADD_AUTO_PROMOTED, REPLACE, PUBLISH, PUBLISH_STANDBY, SBE_UNKNOWN, NULL_VAL ->
                exchange.fail(Failure.unsupported(
                        "stele: etcd can only add, promote, update or remove a member, one step at a time"));
        }
    }

    private static void reply(
            Exchange exchange, ResponseHeader header, List<Member> members, long changedId, long leaderId) {
        ReplyWriter out = exchange.link.replies;
        exchange.reply(new MemberListReplyEncoder(), header)
                .memberCount(members.size())
                .memberId(changedId)
                .leaderId(leaderId);
        for (Member member : members) {
            out.part(new MemberItemEncoder()).memberId(member.getID()).learner((short) (member.getIsLearner() ? 1 : 0));
            out.text(member.getName())
                    .text(String.join(",", member.getPeerURLsList()))
                    .text(String.join(",", member.getClientURLsList()));
        }
        exchange.finish();
    }
}
