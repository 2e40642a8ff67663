package io.stele.gateway.service;

import io.grpc.Status;
import io.stele.gateway.call.ResponseSink;
import io.stele.gateway.node.NodeCalls;
import io.stele.gateway.node.PacedReply;
import io.stele.gateway.node.ReplyHandler;
import io.stele.gateway.node.ReplyReader;
import io.stele.gateway.node.RequestWriter;
import io.stele.gateway.wire.LongResponse;
import io.stele.gateway.wire.WireMessage;
import io.stele.protocol.Limit;
import io.stele.protocol.MessageSequence;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;

/**
 * One call whose single response may be of any length. A reply of one frame is translated whole. A longer one is
 * announced with its lengths, and becomes one message that is sent in parts as the client reads it.
 */
final class UnaryCall implements ReplyHandler {
    private static final Status TOO_LONG = Status.RESOURCE_EXHAUSTED.withDescription("stele: "
            + Limit.GRPC_MESSAGE.description() + "; a write was applied; to read, set a limit or use RangeStream");

    private final NodeCalls node;
    private final ResponseSink<WireMessage> sink;
    private final GapFiller output;
    private final BiFunction<ReplyReader, MessageSequence, WireMessage> whole;
    private final PacedReply reply;
    private LongResponse response;

    /** {@code whole} translates a reply of one frame. */
    UnaryCall(
            NodeCalls node,
            ResponseSink<WireMessage> sink,
            BiFunction<ReplyReader, MessageSequence, WireMessage> whole) {
        this.node = node;
        this.sink = sink;
        output = new GapFiller(sink);
        this.whole = whole;
        reply = new PacedReply(node, sink, this);
        sink.onReady(reply::resume);
        sink.onCancel(() -> {
            reply.cancel();
            output.close();
        });
    }

    /** Sends a request that may write. Nothing of it is kept. */
    void send(RequestWriter request) {
        reply.send(PacedReply.Kind.MEASURED, request);
        sink.releaseRequest();
    }

    /** Sends a read, perhaps more than once. {@code isShort}: its reply has at most one item. */
    void read(boolean isShort, Supplier<RequestWriter> request) {
        reply.read(isShort ? PacedReply.Kind.SHORT : PacedReply.Kind.MEASURED, request);
    }

    @Override
    public void onPart(MessageSequence part) {
        if (response == null) {
            response = new LongResponse(reply.lengths(), node.reader().member());
            if (!sink.begin(response.length())) {
                node.limits().onReached(Limit.GRPC_MESSAGE);
                sink.abort(TOO_LONG);
                return;
            }
        }
        output.sendPart(response.translate(part, false), false);
    }

    @Override
    public void onReply(MessageSequence last) {
        if (response == null) {
            output.send(whole.apply(node.reader(), last), true);
        } else {
            output.sendPart(response.translate(last, true), true);
        }
    }

    @Override
    public boolean takesCutFrames() {
        return true;
    }

    @Override
    public void onValuePiece(DirectBuffer buffer, int offset, int length) {
        output.fill(buffer, offset, length);
    }

    @Override
    public boolean awaitsValues() {
        return output.isFilling();
    }

    @Override
    public long timeoutNs() {
        return sink.timeoutNs();
    }

    @Override
    public long spentNs() {
        return sink.spentNs();
    }

    @Override
    public void onFailure(Status status) {
        output.close();
        if (reply.isRepeatable()) {
            sink.failRepeatable(status);
        } else {
            sink.fail(status);
        }
    }
}
