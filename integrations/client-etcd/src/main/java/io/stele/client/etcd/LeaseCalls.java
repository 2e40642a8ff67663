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
import io.stele.gateway.etcdserverpb.RequestOp;
import io.stele.gateway.etcdserverpb.ResponseHeader;
import io.stele.gateway.etcdserverpb.TxnRequest;
import io.stele.gateway.mvccpb.KeyValue;
import io.stele.protocol.ApiError;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.codec.LeaseGrantReplyEncoder;
import io.stele.protocol.codec.LeaseGrantRequestDecoder;
import io.stele.protocol.codec.LeaseItemEncoder;
import io.stele.protocol.codec.LeaseKeepAliveReplyEncoder;
import io.stele.protocol.codec.LeaseKeepAliveRequestDecoder;
import io.stele.protocol.codec.LeaseLeasesReplyEncoder;
import io.stele.protocol.codec.LeaseRevokeReplyEncoder;
import io.stele.protocol.codec.LeaseRevokeRequestDecoder;
import io.stele.protocol.codec.LeaseTimeToLiveReplyEncoder;
import io.stele.protocol.codec.LeaseTimeToLiveRequestDecoder;
import java.util.function.LongConsumer;

/** etcd's Lease service. */
final class LeaseCalls {
    /** A nested transaction goes through the log. This one names no key, so it needs no permission. */
    private static final TxnRequest EMPTY_WRITE = TxnRequest.newBuilder()
            .addSuccess(RequestOp.newBuilder().setRequestTxn(TxnRequest.getDefaultInstance()))
            .build();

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
                    .ttl(Math.max(0, response.getTTL())); // etcd's proxy says -1 for a missing lease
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
                request.getID() == 0,
                revision -> exchange.call(LeaseGrpc.getLeaseTimeToLiveMethod(), request, response -> {
                    exchange.reply(new LeaseTimeToLiveReplyEncoder(), atLeast(revision, response.getHeader()))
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
                false,
                revision -> exchange.call(
                        LeaseGrpc.getLeaseLeasesMethod(), LeaseLeasesRequest.getDefaultInstance(), response -> {
                            exchange.reply(new LeaseLeasesReplyEncoder(), atLeast(revision, response.getHeader()))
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

    private static ResponseHeader atLeast(long revision, ResponseHeader header) {
        return header.toBuilder()
                .setRevision(Math.max(revision, header.getRevision()))
                .build();
    }

    /**
     * etcd's lease queries report the member's own revision, and the client would take a member that lags for a
     * restored cluster. A linearizable read makes the member catch up, even if it is denied. Its revision is passed on,
     * because a proxy may send the query to another member.
     *
     * @param needsRevision whether a user who may not read gets the revision from an empty write instead
     */
    private static void afterReadIndex(Exchange exchange, boolean needsRevision, LongConsumer query) {
        RangeRequest any = RangeRequest.newBuilder()
                .setKey(ByteString.copyFrom(new byte[1]))
                .setCountOnly(true)
                .build();
        exchange.call(
                exchange.caller.withLeader(true),
                KVGrpc.getRangeMethod(),
                any,
                response -> query.accept(response.getHeader().getRevision()),
                failure -> {
                    if (needsRevision && failure.is(ApiError.PERMISSION_DENIED)) {
                        exchange.call(
                                KVGrpc.getTxnMethod(),
                                EMPTY_WRITE,
                                response -> query.accept(response.getHeader().getRevision()));
                    } else if (failure.isDenial() && !needsRevision) {
                        query.accept(0);
                    } else {
                        exchange.fail(failure);
                    }
                });
    }
}
