package io.stele.gateway.service;

import io.grpc.Status;
import io.netty.buffer.ByteBufAllocator;
import io.netty.util.concurrent.ScheduledFuture;
import io.stele.gateway.call.ResponseSink;
import io.stele.gateway.etcdserverpb.RangeRequest;
import io.stele.gateway.etcdserverpb.ResponseHeader;
import io.stele.gateway.node.AssemblyBudget;
import io.stele.gateway.node.NodeCalls;
import io.stele.gateway.node.NodeConnection;
import io.stele.gateway.node.ReplyHandler;
import io.stele.gateway.node.RequestWriter;
import io.stele.gateway.wire.RangeWriter;
import io.stele.gateway.wire.WireMessage;
import io.stele.transport.MessageSequence;
import io.stele.transport.codec.RangeReplyDecoder;
import io.stele.transport.platform.DirectMemory;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/**
 * One unary range call, assembled from the slices that the node sends.
 *
 * <p>A range that may be long gets a dedicated connection, so that it can be paused alone, and its memory is charged to
 * a budget until the client has read it. A single long value that does not fit is requested again when it does.
 */
final class RangeCall implements ReplyHandler, AssemblyBudget.Assembly {
    /** Longer responses count against the budget until they have been sent. */
    private static final int SMALL_RESPONSE_BYTES = 64 * 1024;
    /** A range with a limit of at most this many pairs is treated as short, until a second slice arrives. */
    private static final long SHORT_RANGE_PAIRS = 100;

    /** Longer lists are refused: a response is assembled in full. */
    static final int LENGTH_MAX = (int) DirectMemory.budget(256 * 1024 * 1024);

    private static final Status TOO_LONG = Status.RESOURCE_EXHAUSTED.withDescription(
            "stele: range response exceeds " + (LENGTH_MAX >> 20) + " MiB; page with a limit or use RangeStream");

    /** After this time, other responses stop waiting for one that its client reads slowly. */
    static final long STALLED_SECONDS = 20;

    private final NodeCalls node;
    private final ResponseSink<WireMessage> sink;
    private final RangeWriter writer = new RangeWriter(ByteBufAllocator.DEFAULT);
    private final RangeReplyDecoder decoder = new RangeReplyDecoder();
    private RangeRequest request;
    private UnaryOperator<RequestWriter> write;
    private NodeConnection usedConnection;
    private long correlationId;
    private NodeConnection dedicated;
    private AssemblyBudget.Share share;
    private ScheduledFuture<?> stalling;
    private int budgeted;
    /** Null for a single range. */
    private Series series;

    /** Ranges that make up one response. */
    interface Series {
        /** Null after the last. */
        RangeRequest next();

        ResponseHeader rangeHeader();

        /** Takes ownership of a range's response. */
        void add(WireMessage range);

        /** The response so far. */
        WireMessage response();
    }

    RangeCall(NodeCalls node, ResponseSink<WireMessage> sink) {
        this.node = node;
        this.sink = sink;
    }

    void start(RangeRequest range) {
        start(range, out -> out.range(range));
    }

    /** Starts any request whose reply is a range. {@code range} is used to estimate the reply's length. */
    void start(RangeRequest range, UnaryOperator<RequestWriter> writeRequest) {
        write = writeRequest;
        request = range;
        boolean isShort = range.getRangeEnd().isEmpty()
                || range.getCountOnly()
                || (range.getLimit() > 0 && range.getLimit() <= SHORT_RANGE_PAIRS);
        begin(isShort);
    }

    /** Reads the ranges, of which there is at least one, one after the other. */
    void start(Series ranges) {
        series = ranges;
        request = ranges.next();
        write = out -> out.range(request);
        begin(false);
    }

    private void begin(boolean isShort) {
        ask(isShort);
        sink.onCancel(() -> {
            usedConnection.forget(correlationId, true);
            discard();
            leave();
        });
    }

    private void discard() {
        writer.release();
        if (series != null) {
            series.response().close();
        }
    }

    private int length() {
        return writer.length() + (series == null ? 0 : series.response().length());
    }

    private void ask(boolean isShort) {
        if (!isShort) {
            dedicated = node.openDedicatedConnection();
        }
        usedConnection = isShort ? node.connection() : dedicated;
        correlationId = usedConnection.call(sink.caller(), write.apply(node.writer()), this);
        if (dedicated != null && !sink.isOver()) {
            share = node.budget().begin(this);
        }
    }

    @Override
    public void pause() {
        if (dedicated != null) {
            dedicated.pause();
        }
    }

    @Override
    public void unpause() {
        if (dedicated != null) {
            dedicated.unpause();
        }
    }

    @Override
    public void giveUp() {
        sink.reservation().closeUnlessRead();
    }

    @Override
    public void onRangePart(MessageSequence part) {
        if (dedicated == null && !request.getRangeEnd().isEmpty()) {
            // Few pairs, but long ones: restart on a dedicated connection, which can be paused.
            usedConnection.forget(correlationId, true);
            ask(false);
            return;
        }
        decoder.wrap(part.buffer(), part.bodyOffset(), part.blockLength(), part.version());
        writer.pairs(part, decoder.kvCount());
        grown();
        if (length() > LENGTH_MAX) {
            onFailure(TOO_LONG);
        }
    }

    private void grown() {
        if (share != null) {
            int more = length() - budgeted;
            budgeted += more;
            share.grow(more);
        }
    }

    @Override
    public void onReply(MessageSequence reply) {
        decoder.wrap(reply.buffer(), reply.bodyOffset(), reply.blockLength(), reply.version());
        boolean more = decoder.flags().more();
        long count = decoder.count();
        var header = node.reader().header(decoder.revision(), decoder.raftTerm());
        writer.pairs(reply, decoder.kvCount());
        grown();
        if (series == null) {
            respond(writer.end(header, more, count));
            return;
        }
        series.add(writer.end(series.rangeHeader(), more, count));
        request = series.next();
        if (request == null) {
            respond(series.response());
        } else if (length() > LENGTH_MAX) {
            onFailure(TOO_LONG);
        } else {
            correlationId = dedicated.call(sink.caller(), write.apply(node.writer()), this);
        }
    }

    private void respond(WireMessage message) {
        if (dedicated == null && !sink.reservation().suffices(message.length(), () -> ask(true))) {
            message.close();
            return;
        }
        if (dedicated == null || message.length() <= SMALL_RESPONSE_BYTES) {
            sink.reply(message);
            leave();
            return;
        }
        sink.reservation().holdList();
        sink.send(message);
        sink.onReady(this::sent);
        sink.onCancel(this::leave);
        if (share != null) {
            stalling = node.eventLoop().schedule(share::stall, STALLED_SECONDS, TimeUnit.SECONDS);
            share.complete();
        }
        if (sink.isReady() || sink.isOver()) {
            sent();
        }
    }

    private void sent() {
        sink.end();
        leave();
    }

    /** Releases the connection and the budget share, once. */
    private void leave() {
        if (dedicated != null) {
            NodeConnection left = dedicated;
            dedicated = null;
            if (share != null) {
                share.end();
            }
            if (stalling != null) {
                stalling.cancel(false);
            }
            left.close();
        }
    }

    @Override
    public void onFailure(Status status) {
        discard();
        sink.fail(status);
        leave();
    }
}
