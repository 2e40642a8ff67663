package io.stele.gateway.service;

import io.stele.gateway.call.Method;
import io.stele.gateway.call.ResponseSink;
import io.stele.gateway.etcdserverpb.ClusterGrpc;
import io.stele.gateway.etcdserverpb.Member;
import io.stele.gateway.etcdserverpb.MemberAddRequest;
import io.stele.gateway.etcdserverpb.MemberAddResponse;
import io.stele.gateway.etcdserverpb.MemberListRequest;
import io.stele.gateway.etcdserverpb.MemberListResponse;
import io.stele.gateway.etcdserverpb.MemberPromoteRequest;
import io.stele.gateway.etcdserverpb.MemberPromoteResponse;
import io.stele.gateway.etcdserverpb.MemberRemoveRequest;
import io.stele.gateway.etcdserverpb.MemberRemoveResponse;
import io.stele.gateway.etcdserverpb.MemberUpdateRequest;
import io.stele.gateway.etcdserverpb.MemberUpdateResponse;
import io.stele.gateway.etcdserverpb.ResponseHeader;
import io.stele.gateway.node.MemberReader;
import io.stele.gateway.node.NodeCalls;
import io.stele.protocol.codec.MemberOperation;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/** etcd's Cluster service. As in etcd, its response headers carry no revision. */
public final class ClusterService {
    private final Supplier<NodeCalls> calls;

    public ClusterService(Supplier<NodeCalls> calls) {
        this.calls = calls;
    }

    public List<Method<?, ?>> methods() {
        return List.of(
                Method.of(ClusterGrpc.getMemberListMethod(), this::list),
                Method.of(ClusterGrpc.getMemberAddMethod(), this::add),
                Method.of(ClusterGrpc.getMemberRemoveMethod(), this::remove),
                Method.of(ClusterGrpc.getMemberUpdateMethod(), this::update),
                Method.of(ClusterGrpc.getMemberPromoteMethod(), this::promote));
    }

    private void list(MemberListRequest request, ResponseSink<MemberListResponse> sink) {
        NodeCalls node = calls.get();
        LearnerGate.pass(
                node,
                sink,
                () -> node.ask(
                        node.writer().memberList(request.getLinearizable()),
                        sink,
                        (reader, reply) -> MemberReader.read(
                                reader,
                                reply,
                                (header, members, changed) -> MemberListResponse.newBuilder()
                                        .setHeader(header)
                                        .addAllMembers(members)
                                        .build())));
    }

    private void add(MemberAddRequest request, ResponseSink<MemberAddResponse> sink) {
        NodeCalls node = calls.get();
        MemberOperation change = request.getIsLearner() ? MemberOperation.ADD_LEARNER : MemberOperation.ADD;
        node.ask(
                node.writer().memberChange(change, 0, request.getPeerURLsList()),
                sink,
                (reader, reply) -> MemberReader.read(reader, reply, (header, members, changed) -> {
                    MemberAddResponse.Builder response =
                            MemberAddResponse.newBuilder().setHeader(header).addAllMembers(members);
                    members.stream().filter(member -> member.getID() == changed).forEach(response::setMember);
                    return response.build();
                }));
    }

    private void remove(MemberRemoveRequest request, ResponseSink<MemberRemoveResponse> sink) {
        change(
                MemberOperation.REMOVE,
                request.getID(),
                List.of(),
                sink,
                (header, members) -> MemberRemoveResponse.newBuilder()
                        .setHeader(header)
                        .addAllMembers(members)
                        .build());
    }

    private void update(MemberUpdateRequest request, ResponseSink<MemberUpdateResponse> sink) {
        change(
                MemberOperation.UPDATE,
                request.getID(),
                request.getPeerURLsList(),
                sink,
                (header, members) -> MemberUpdateResponse.newBuilder()
                        .setHeader(header)
                        .addAllMembers(members)
                        .build());
    }

    private void promote(MemberPromoteRequest request, ResponseSink<MemberPromoteResponse> sink) {
        change(
                MemberOperation.PROMOTE,
                request.getID(),
                List.of(),
                sink,
                (header, members) -> MemberPromoteResponse.newBuilder()
                        .setHeader(header)
                        .addAllMembers(members)
                        .build());
    }

    private <R> void change(
            MemberOperation change,
            long memberId,
            List<String> peerUrls,
            ResponseSink<R> sink,
            BiFunction<ResponseHeader, List<Member>, R> response) {
        NodeCalls node = calls.get();
        node.ask(
                node.writer().memberChange(change, memberId, peerUrls),
                sink,
                (reader, reply) -> MemberReader.read(
                        reader, reply, (header, members, changed) -> response.apply(header, members)));
    }
}
