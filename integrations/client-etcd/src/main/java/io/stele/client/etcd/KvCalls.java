package io.stele.client.etcd;

import io.grpc.MethodDescriptor;
import io.stele.gateway.etcdserverpb.CompactionRequest;
import io.stele.gateway.etcdserverpb.DeleteRangeResponse;
import io.stele.gateway.etcdserverpb.KVGrpc;
import io.stele.gateway.etcdserverpb.PutResponse;
import io.stele.gateway.etcdserverpb.RangeResponse;
import io.stele.gateway.etcdserverpb.ResponseOp;
import io.stele.gateway.etcdserverpb.TxnResponse;
import io.stele.protocol.ApiError;
import io.stele.protocol.MalformedMessageException;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.codec.CompactReplyEncoder;
import io.stele.protocol.codec.CompactRequestDecoder;
import io.stele.protocol.codec.DeleteRangeReplyEncoder;
import io.stele.protocol.codec.PutReplyEncoder;
import io.stele.protocol.codec.RangeReplyEncoder;
import io.stele.protocol.codec.TxnReplyEncoder;
import java.util.function.Consumer;

/** etcd's KV service. */
final class KvCalls {
    private KvCalls() {}

    static void put(Exchange exchange, MessageSequence frame) {
        RequestReader reader = new RequestReader(frame);
        send(
                exchange,
                reader,
                KVGrpc.getPutMethod(),
                reader.put(),
                response -> write(
                        exchange.link.replies, exchange.reply(new PutReplyEncoder(), response.getHeader()), response));
    }

    static void range(Exchange exchange, MessageSequence frame) {
        RequestReader reader = new RequestReader(frame);
        RangeRead read = new RangeRead(exchange, reader.range());
        start(exchange, reader, read::start);
    }

    static void delete(Exchange exchange, MessageSequence frame) {
        RequestReader reader = new RequestReader(frame);
        send(
                exchange,
                reader,
                KVGrpc.getDeleteRangeMethod(),
                reader.delete(),
                response -> write(
                        exchange.link.replies,
                        exchange.reply(new DeleteRangeReplyEncoder(), response.getHeader()),
                        response));
    }

    static void txn(Exchange exchange, MessageSequence frame) {
        RequestReader reader = new RequestReader(frame);
        send(
                exchange,
                reader,
                KVGrpc.getTxnMethod(),
                reader.txn(),
                response -> write(
                        exchange.link.replies, exchange.reply(new TxnReplyEncoder(), response.getHeader()), response));
    }

    static void compact(Exchange exchange, MessageSequence frame) {
        CompactRequestDecoder compact = frame.decode(new CompactRequestDecoder());
        CompactionRequest request = CompactionRequest.newBuilder()
                .setRevision(compact.revision())
                .setPhysical(compact.flags().physical())
                .build();
        exchange.call(
                KVGrpc.getCompactMethod(),
                request,
                response -> exchange.acknowledge(new CompactReplyEncoder(), response.getHeader()));
    }

    private static <Q, R> void send(
            Exchange exchange, RequestReader reader, MethodDescriptor<Q, R> method, Q request, Consumer<R> writer) {
        Caller caller = exchange.caller.withLeader(reader.needsLeader);
        Consumer<R> reply = writer.andThen(response -> exchange.finish());
        start(exchange, reader, () -> exchange.call(caller, method, request, reply, exchange::fail));
    }

    private static void start(Exchange exchange, RequestReader reader, Runnable call) {
        if (reader.hasInvalidSort) {
            exchange.fail(Failure.of(ApiError.INVALID_SORT_OPTION));
        } else {
            exchange.inOrder(reader.footprint, call);
        }
    }

    private static void write(ReplyWriter out, PutReplyEncoder reply, PutResponse response) {
        reply.flags().previous(response.hasPrevKv());
        if (response.hasPrevKv()) {
            out.pair(response.getPrevKv());
        }
    }

    private static void write(ReplyWriter out, RangeReplyEncoder reply, RangeResponse response) {
        reply.kvCount(response.getKvsCount()).count(response.getCount()).flags().more(response.getMore());
        response.getKvsList().forEach(out::pair);
    }

    private static void write(ReplyWriter out, DeleteRangeReplyEncoder reply, DeleteRangeResponse response) {
        reply.kvCount(response.getPrevKvsCount()).deleted(response.getDeleted());
        response.getPrevKvsList().forEach(out::pair);
    }

    private static void write(ReplyWriter out, TxnReplyEncoder reply, TxnResponse response) {
        reply.replyCount(response.getResponsesCount()).flags().succeeded(response.getSucceeded());
        for (ResponseOp part : response.getResponsesList()) {
            switch (part.getResponseCase()) {
                case RESPONSE_PUT -> {
                    PutResponse put = part.getResponsePut();
                    write(out, out.nested(new PutReplyEncoder(), put.getHeader()), put);
                }
                case RESPONSE_RANGE -> {
                    RangeResponse range = part.getResponseRange();
                    write(out, out.nested(new RangeReplyEncoder(), range.getHeader()), range);
                }
                case RESPONSE_DELETE_RANGE -> {
                    DeleteRangeResponse delete = part.getResponseDeleteRange();
                    write(out, out.nested(new DeleteRangeReplyEncoder(), delete.getHeader()), delete);
                }
                case RESPONSE_TXN -> {
                    TxnResponse txn = part.getResponseTxn();
                    write(out, out.nested(new TxnReplyEncoder(), txn.getHeader()), txn);
                }
                case RESPONSE_NOT_SET -> throw new MalformedMessageException("an empty response in a transaction");
            }
        }
    }
}
