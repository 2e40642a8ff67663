package io.stele.gateway.service;

import io.grpc.Status;
import io.netty.buffer.ByteBufAllocator;
import io.netty.util.concurrent.ScheduledFuture;
import io.stele.gateway.call.ResponseSink;
import io.stele.gateway.etcdserverpb.RangeRequest;
import io.stele.gateway.node.AssemblyBudget;
import io.stele.gateway.node.NodeCalls;
import io.stele.gateway.node.NodeConnection;
import io.stele.gateway.node.ReplyHandler;
import io.stele.gateway.node.RequestWriter;
import io.stele.gateway.wire.RangeWriter;
import io.stele.gateway.wire.WireMessage;
import io.stele.transport.MessageSequence;
import io.stele.transport.client.DirectMemory;
import io.stele.transport.codec.RangeReplyDecoder;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/**
 * One range, put together from what the node sends in slices.
 *
 * <p>What may be long has a connection of its own, so that it can be held back alone, and its memory is on a budget
 * until the caller has taken it. A single long value that there is no memory for is asked for again when there is.
 */
final class RangeCall implements ReplyHandler, AssemblyBudget.Assembly {
    /** Longer answers count against the budget until they have left. */
    private static final int SMALL_ANSWER_BYTES = 64 * 1024;
    /** A limit on pairs up to which a range is taken for short, until a second slice comes. */
    private static final long SHORT_RANGE_PAIRS = 100;

    /** Longer lists are refused: a response is assembled in full. */
    static final int LENGTH_MAX = (int) DirectMemory.budget(256 * 1024 * 1024);

    private static final Status TOO_LONG = Status.RESOURCE_EXHAUSTED.withDescription(
            "stele: range response exceeds " + (LENGTH_MAX >> 20) + " MiB; page with a limit or use RangeStream");

    /** After so long the others do not wait any more for an answer that its caller takes slowly. */
    static final long STALLED_SECONDS = 20;

    private final NodeCalls node;
    private final ResponseSink<WireMessage> answer;
    private final RangeWriter writer = new RangeWriter(ByteBufAllocator.DEFAULT);
    private final RangeReplyDecoder decoder = new RangeReplyDecoder();
    private RangeRequest request;
    private UnaryOperator<RequestWriter> write;
    private NodeConnection asked;
    private long correlationId;
    private NodeConnection dedicated;
    private AssemblyBudget.Share share;
    private ScheduledFuture<?> stalling;
    private int budgeted;

    RangeCall(NodeCalls node, ResponseSink<WireMessage> answer) {
        this.node = node;
        this.answer = answer;
    }

    void start(RangeRequest range) {
        start(range, out -> out.range(range));
    }

    /** For any request that is answered like a range. {@code range} tells how long the answer may be. */
    void start(RangeRequest range, UnaryOperator<RequestWriter> writeRequest) {
        write = writeRequest;
        request = range;
        boolean isShort = range.getRangeEnd().isEmpty()
                || range.getCountOnly()
                || (range.getLimit() > 0 && range.getLimit() <= SHORT_RANGE_PAIRS);
        ask(isShort);
        answer.onCancel(() -> {
            asked.forget(correlationId, true);
            writer.release();
            leave();
        });
    }

    private void ask(boolean isShort) {
        if (!isShort) {
            dedicated = node.openDedicatedConnection();
        }
        asked = isShort ? node.connection() : dedicated;
        correlationId = asked.call(answer.caller(), write.apply(node.writer()), this);
        if (dedicated != null && !answer.isOver()) {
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
        answer.reservation().closeUnlessRead();
    }

    @Override
    public void onRangePart(MessageSequence part) {
        if (dedicated == null && !request.getRangeEnd().isEmpty()) {
            // A few pairs, but long ones: it begins again where it can be held back.
            asked.forget(correlationId, true);
            ask(false);
            return;
        }
        decoder.wrap(part.buffer(), part.bodyOffset(), part.blockLength(), part.version());
        writer.pairs(part, decoder.kvCount());
        grown();
        if (writer.length() > LENGTH_MAX) {
            onFailure(TOO_LONG);
        }
    }

    private void grown() {
        if (share != null) {
            int more = writer.length() - budgeted;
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
        WireMessage message = writer.end(header, more, count);
        if (dedicated == null && !answer.reservation().suffices(message.length(), () -> ask(true))) {
            message.close();
            return;
        }
        if (dedicated == null || message.length() <= SMALL_ANSWER_BYTES) {
            answer.reply(message);
            leave();
            return;
        }
        answer.reservation().holdList();
        answer.send(message);
        answer.onReady(this::sent);
        answer.onCancel(this::leave);
        if (share != null) {
            stalling = node.eventLoop().schedule(share::stall, STALLED_SECONDS, TimeUnit.SECONDS);
            share.complete();
        }
        if (answer.isReady() || answer.isOver()) {
            sent();
        }
    }

    private void sent() {
        answer.end();
        leave();
    }

    /** Gives connection and budget back; once. */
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
        writer.release();
        answer.fail(status);
        leave();
    }
}
