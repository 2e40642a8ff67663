package io.stele.gateway.node;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.netty.channel.EventLoop;
import io.stele.gateway.call.ResponseSink;
import io.stele.gateway.port.CallerGate;
import io.stele.gateway.port.PartialRequests;
import io.stele.protocol.LimitLog;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.codec.Access;
import io.stele.protocol.codec.StatusReplyDecoder;
import io.stele.transport.frontend.FrontEndContext;
import io.stele.transport.server.LocalHandler;
import io.stele.transport.server.limit.ClientBudget;
import io.stele.transport.server.limit.MemoryAccount;
import io.stele.transport.server.limit.MemoryBudget;
import io.stele.transport.server.port.Caller;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/** One gateway thread's access to the node: a shared connection, a request writer and a reply reader. */
public final class NodeCalls {

    private final FrontEndContext context;
    private final EventLoop eventLoop;
    private final NodeConnection connection;
    private final RevisionBudget revisions;
    private final LimitLog limits;
    private final MemoryAccount waiting;
    private final RequestWriter writer = new RequestWriter();
    private final ReplyReader reader;

    /** All threads share {@code revisions} and {@code limits}. */
    public NodeCalls(FrontEndContext context, EventLoop eventLoop, RevisionBudget revisions, LimitLog limits) {
        this.context = context;
        this.eventLoop = eventLoop;
        this.revisions = revisions;
        this.limits = limits;
        waiting = context.link().memory().account(MemoryBudget.Use.WAITING_REQUESTS);
        connection = new NodeConnection(context.link(), eventLoop, waiting, limits);
        reader = new ReplyReader(context.clusterId(), context.memberId(), context.link()::leaderId);
    }

    /** A connection for one watch stream, which receives its events and can be paused. The caller closes it. */
    public NodeConnection openDedicatedConnection(LocalHandler pushes, ClientBudget.Holder holder) {
        return new NodeConnection(context.link(), eventLoop, waiting, limits, pushes, holder);
    }

    public boolean areClientPortsOpen() {
        return context.link().areClientPortsOpen();
    }

    public boolean followsEtcd() {
        return context.followsEtcd().getAsBoolean();
    }

    public RevisionBudget revisions() {
        return revisions;
    }

    /** The longest revision that a watch can get. */
    public long revisionBytesMax() {
        return context.link().memory().revisionBytesMax();
    }

    public LimitLog limits() {
        return limits;
    }

    /** The thread that owns this object. */
    public EventLoop eventLoop() {
        return eventLoop;
    }

    /** The connection that all calls but watches share. */
    public NodeConnection connection() {
        return connection;
    }

    public RequestWriter writer() {
        return writer;
    }

    public ReplyReader reader() {
        return reader;
    }

    /** Sends the request, translates the node's reply and sends it to the client. */
    public <R> void ask(
            RequestWriter request, ResponseSink<R> answer, BiFunction<ReplyReader, MessageSequence, R> read) {
        ask(request, ByteString.EMPTY, answer, read);
    }

    /**
     * Likewise for a request that ends with the bytes of {@code last}. They are copied before this returns. Returns the
     * correlation ID.
     */
    public <R> long ask(
            RequestWriter request,
            ByteString last,
            ResponseSink<R> answer,
            BiFunction<ReplyReader, MessageSequence, R> read) {
        long correlationId = connection.call(answer.caller(), request, last, new ReplyHandler() {
            @Override
            public void onReply(MessageSequence reply) {
                answer.reply(read.apply(reader, reply));
            }

            @Override
            public void onFailure(Status status) {
                answer.fail(status);
            }

            @Override
            public long timeoutNs() {
                return answer.timeoutNs();
            }

            @Override
            public long spentNs() {
                return answer.spentNs();
            }
        });
        answer.onCancel(() -> connection.forget(correlationId, false));
        answer.releaseRequest();
        return correlationId;
    }

    /** The gate of a connection that is read through {@code reading}. */
    public CallerGate gate(PartialRequests reading) {
        return new CallerGate(reading, context.link()::requiresAuthentication, this::checkCaller);
    }

    private void checkCaller(Caller caller, Consumer<Status> then) {
        call(caller, writer.accessCheck(Access.USER), reply -> then.accept(Status.OK), then);
    }

    /** Asks for the member's status. The decoder is valid only during {@code onStatus}. */
    public void status(Consumer<StatusReplyDecoder> onStatus, Consumer<Status> onFailure) {
        call(Caller.PROBE, writer.status(), reply -> onStatus.accept(StatusReader.decoder(reply)), onFailure);
    }

    /** Sends a request whose reply is not itself the response to a client. */
    public void call(
            Caller caller, RequestWriter request, Consumer<MessageSequence> onReply, Consumer<Status> onFailure) {
        var unused = connection.call(caller, request, new ReplyHandler() {
            @Override
            public void onReply(MessageSequence reply) {
                onReply.accept(reply);
            }

            @Override
            public void onFailure(Status status) {
                onFailure.accept(status);
            }
        });
    }
}
