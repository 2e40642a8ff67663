package io.stele.gateway.service;

import io.grpc.Status;
import io.stele.gateway.call.Method;
import io.stele.gateway.call.Requests;
import io.stele.gateway.call.ResponseSink;
import io.stele.gateway.etcdserverpb.LeaseGrantRequest;
import io.stele.gateway.etcdserverpb.LeaseGrantResponse;
import io.stele.gateway.etcdserverpb.LeaseGrpc;
import io.stele.gateway.etcdserverpb.LeaseKeepAliveRequest;
import io.stele.gateway.etcdserverpb.LeaseKeepAliveResponse;
import io.stele.gateway.etcdserverpb.LeaseLeasesRequest;
import io.stele.gateway.etcdserverpb.LeaseRevokeRequest;
import io.stele.gateway.etcdserverpb.LeaseRevokeResponse;
import io.stele.gateway.etcdserverpb.LeaseTimeToLiveRequest;
import io.stele.gateway.node.LeaseReader;
import io.stele.gateway.node.NodeCalls;
import io.stele.gateway.node.ReplyHandler;
import io.stele.gateway.wire.WireMarshaller;
import io.stele.gateway.wire.WireMessage;
import io.stele.protocol.MessageSequence;
import java.util.List;
import java.util.function.Supplier;

/** etcd's Lease service. */
public final class LeaseService {
    /** Unanswered keep-alives of one stream: as many as a connection to the node may have in flight. */
    private static final int RENEWALS_MAX = 1_000;

    private final Supplier<NodeCalls> calls;

    public LeaseService(Supplier<NodeCalls> calls) {
        this.calls = calls;
    }

    public List<Method<?, ?>> methods() {
        return List.of(
                Method.of(LeaseGrpc.getLeaseGrantMethod(), this::grant),
                Method.of(LeaseGrpc.getLeaseRevokeMethod(), this::revoke),
                Method.streaming(LeaseGrpc.getLeaseKeepAliveMethod(), KeepAlives::new),
                Method.of(WireMarshaller.of(LeaseGrpc.getLeaseTimeToLiveMethod()), this::timeToLive),
                Method.of(WireMarshaller.of(LeaseGrpc.getLeaseLeasesMethod()), this::leases));
    }

    private void grant(LeaseGrantRequest request, ResponseSink<LeaseGrantResponse> sink) {
        NodeCalls node = calls.get();
        node.ask(node.writer().leaseGrant(request.getID(), request.getTTL()), sink, LeaseReader::grant);
    }

    private void revoke(LeaseRevokeRequest request, ResponseSink<LeaseRevokeResponse> sink) {
        NodeCalls node = calls.get();
        node.ask(node.writer().leaseRevoke(request.getID()), sink, LeaseReader::revoke);
    }

    private void timeToLive(LeaseTimeToLiveRequest request, ResponseSink<WireMessage> sink) {
        NodeCalls node = calls.get();
        new UnaryCall(node, sink, (reader, reply) -> WireMessage.of(LeaseReader.timeToLive(reader, reply)))
                .read(!request.getKeys(), () -> node.writer().leaseTimeToLive(request.getID(), request.getKeys()));
    }

    private void leases(LeaseLeasesRequest request, ResponseSink<WireMessage> sink) {
        NodeCalls node = calls.get();
        new UnaryCall(node, sink, (reader, reply) -> WireMessage.of(LeaseReader.leases(reader, reply)))
                .read(false, () -> node.writer().leases());
    }

    /** One keep-alive stream. Each request gets a response, in the order of the node's replies. */
    private final class KeepAlives implements Requests<LeaseKeepAliveRequest> {
        private final ResponseSink<LeaseKeepAliveResponse> sink;
        private int openCount;
        private boolean hasEnded;

        KeepAlives(ResponseSink<LeaseKeepAliveResponse> sink) {
            this.sink = sink;
        }

        @Override
        public void onRequest(LeaseKeepAliveRequest request) {
            NodeCalls node = calls.get();
            openCount++;
            node.connection().call(sink.caller(), node.writer().leaseKeepAlive(request.getID()), new ReplyHandler() {
                @Override
                public void onReply(MessageSequence reply) {
                    openCount--;
                    sink.send(LeaseReader.keepAlive(node.reader(), reply));
                    endWhenDone();
                }

                @Override
                public void onFailure(Status status) {
                    sink.fail(status);
                }
            });
        }

        @Override
        public boolean takesMore(boolean isCallerReady) {
            return isCallerReady && openCount < RENEWALS_MAX;
        }

        @Override
        public void onEnd() {
            hasEnded = true;
            endWhenDone();
        }

        private void endWhenDone() {
            if (hasEnded && openCount == 0) {
                sink.end();
            }
        }
    }
}
