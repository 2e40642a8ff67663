package io.stele.client.etcd;

import com.google.protobuf.ByteString;
import io.stele.gateway.etcdserverpb.KVGrpc;
import io.stele.gateway.etcdserverpb.LeaseGrantRequest;
import io.stele.gateway.etcdserverpb.LeaseGrpc;
import io.stele.gateway.etcdserverpb.LeaseKeepAliveRequest;
import io.stele.gateway.etcdserverpb.LeaseLeasesRequest;
import io.stele.gateway.etcdserverpb.LeaseRevokeRequest;
import io.stele.gateway.etcdserverpb.LeaseStatus;
import io.stele.gateway.etcdserverpb.LeaseTimeToLiveRequest;
import io.stele.gateway.etcdserverpb.RangeRequest;
import io.stele.gateway.mvccpb.KeyValue;
import io.stele.transport.MessageSequence;
import io.stele.transport.codec.LeaseGrantReplyEncoder;
import io.stele.transport.codec.LeaseGrantRequestDecoder;
import io.stele.transport.codec.LeaseItemEncoder;
import io.stele.transport.codec.LeaseKeepAliveReplyEncoder;
import io.stele.transport.codec.LeaseKeepAliveRequestDecoder;
import io.stele.transport.codec.LeaseLeasesReplyEncoder;
import io.stele.transport.codec.LeaseRevokeReplyEncoder;
import io.stele.transport.codec.LeaseRevokeRequestDecoder;
import io.stele.transport.codec.LeaseTimeToLiveReplyEncoder;
import io.stele.transport.codec.LeaseTimeToLiveRequestDecoder;

/** etcd's Lease service. */
final class LeaseCalls {
    private LeaseCalls() {}

    static void grant(Exchange exchange, MessageSequence frame) {
        LeaseGrantRequestDecoder grant = frame.decode(new LeaseGrantRequestDecoder());
        LeaseGrantRequest request = LeaseGrantRequest.newBuilder()
                .setID(grant.leaseId())
                .setTTL(grant.ttl())
                .build();
        exchange.inOrder(
                new Footprint().lease(request.getID(), true),
                () -> exchange.call(LeaseGrpc.getLeaseGrantMethod(), request, response -> {
                    exchange.reply(new LeaseGrantReplyEncoder(), response.getHeader())
                            .leaseId(response.getID())
                            .ttl(response.getTTL());
                    exchange.finish();
                }));
    }

    static void revoke(Exchange exchange, MessageSequence frame) {
        long leaseId = frame.decode(new LeaseRevokeRequestDecoder()).leaseId();
        exchange.inOrder(
                new Footprint().lease(leaseId, true),
                () -> exchange.call(
                        LeaseGrpc.getLeaseRevokeMethod(),
                        LeaseRevokeRequest.newBuilder().setID(leaseId).build(),
                        response -> exchange.acknowledge(new LeaseRevokeReplyEncoder(), response.getHeader())));
    }

    /** Each renewal has a stream of its own. On a shared one, it would wait for others, and carry an old token. */
    static void keepAlive(Exchange exchange, MessageSequence frame) {
        long leaseId = frame.decode(new LeaseKeepAliveRequestDecoder()).leaseId();
        LeaseKeepAliveRequest request =
                LeaseKeepAliveRequest.newBuilder().setID(leaseId).build();
        exchange.call(LeaseGrpc.getLeaseKeepAliveMethod(), request, response -> {
            exchange.reply(new LeaseKeepAliveReplyEncoder(), response.getHeader())
                    .leaseId(leaseId)
                    .ttl(response.getTTL());
            exchange.finish();
        });
    }

    static void timeToLive(Exchange exchange, MessageSequence frame) {
        LeaseTimeToLiveRequestDecoder query = frame.decode(new LeaseTimeToLiveRequestDecoder());
        LeaseTimeToLiveRequest request = LeaseTimeToLiveRequest.newBuilder()
                .setID(query.leaseId())
                .setKeys(query.flags().keys())
                .build();
        afterReadIndex(
                exchange,
                () -> exchange.call(LeaseGrpc.getLeaseTimeToLiveMethod(), request, response -> {
                    exchange.reply(new LeaseTimeToLiveReplyEncoder(), response.getHeader())
                            .kvCount(response.getKeysCount())
                            .leaseId(response.getID())
                            .ttl(response.getTTL())
                            .grantedTtl(response.getGrantedTTL());
                    response.getKeysList().stream()
                            .sorted(ByteString.unsignedLexicographicalComparator())
                            .map(key -> KeyValue.newBuilder().setKey(key).build())
                            .forEach(exchange.link.replies::pair);
                    exchange.finish();
                }));
    }

    static void list(Exchange exchange) {
        afterReadIndex(
                exchange,
                () -> exchange.call(
                        LeaseGrpc.getLeaseLeasesMethod(), LeaseLeasesRequest.getDefaultInstance(), response -> {
                            exchange.reply(new LeaseLeasesReplyEncoder(), response.getHeader())
                                    .leaseCount(response.getLeasesCount());
                            for (LeaseStatus lease : response.getLeasesList()) {
                                exchange.link
                                        .replies
                                        .part(new LeaseItemEncoder())
                                        .leaseId(lease.getID());
                            }
                            exchange.finish();
                        }));
    }

    /**
     * etcd's lease queries report the member's own revision, and the client would take a member that lags for a
     * restored cluster. A linearizable read makes the member catch up, which it does before it checks the permission.
     */
    private static void afterReadIndex(Exchange exchange, Runnable query) {
        RangeRequest any = RangeRequest.newBuilder()
                .setKey(ByteString.copyFrom(new byte[1]))
                .setCountOnly(true)
                .build();
        exchange.call(
                exchange.caller.withLeader(true), KVGrpc.getRangeMethod(), any, response -> query.run(), failure -> {
                    if (failure.isDenial()) {
                        query.run();
                    } else {
                        exchange.fail(failure);
                    }
                });
    }
}
