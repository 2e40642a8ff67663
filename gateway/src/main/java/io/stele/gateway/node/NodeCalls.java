package io.stele.gateway.node;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.netty.channel.EventLoop;
import io.stele.gateway.call.ResponseSink;
import io.stele.gateway.port.CallerGate;
import io.stele.gateway.port.PartialRequests;
import io.stele.transport.MessageSequence;
import io.stele.transport.client.Caller;
import io.stele.transport.client.LocalHandler;
import io.stele.transport.codec.Access;
import io.stele.transport.codec.StatusReplyDecoder;
import io.stele.transport.frontend.FrontEndContext;
import io.stele.transport.platform.DirectMemory;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/** One gateway thread's access to the node: a shared connection, a request writer and a reply reader. */
public final class NodeCalls {
    /** Budget for assembling long responses, over all threads. */
    private static final long ASSEMBLED_BYTES_MAX = DirectMemory.budget(128 * 1024 * 1024);

    /** Budget for requests that wait because the node's queue is full, over all threads. */
    private static final int WAITING_BYTES_MAX = (int) DirectMemory.budget(128 * 1024 * 1024);

    private final FrontEndContext context;
    private final EventLoop eventLoop;
    private final NodeConnection connection;
    private final AssemblyBudget budget;
    private final WaitingBudget waiting;
    private final RequestWriter writer = new RequestWriter();
    private final ReplyReader reader;

    /** {@code threadCount}: the number of threads that share the two budgets. */
    public NodeCalls(FrontEndContext context, EventLoop eventLoop, int threadCount) {
        this.context = context;
        this.eventLoop = eventLoop;
        budget = new AssemblyBudget(ASSEMBLED_BYTES_MAX / threadCount);
        waiting = new WaitingBudget(WAITING_BYTES_MAX / threadCount);
        connection = new NodeConnection(context.link(), eventLoop, waiting);
        reader = new ReplyReader(context.clusterId(), context.memberId());
    }

    /** A connection for one long call, so that it can be paused without delaying others. The caller closes it. */
    public NodeConnection openDedicatedConnection() {
        return new NodeConnection(context.link(), eventLoop, waiting);
    }

    /** A dedicated connection that also receives pushed messages, such as watch events. */
    public NodeConnection openDedicatedConnection(LocalHandler pushes) {
        return new NodeConnection(context.link(), eventLoop, waiting, pushes);
    }

    public boolean areClientPortsOpen() {
        return context.link().areClientPortsOpen();
    }

    public AssemblyBudget budget() {
        return budget;
    }

    /** The thread that owns this object. */
    public EventLoop eventLoop() {
        return eventLoop;
    }

    /** The connection that all short calls share. */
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

    /** Likewise for a request that ends with the bytes of {@code last}. They are copied before this returns. */
    public <R> void ask(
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
        });
        answer.onCancel(() -> connection.forget(correlationId, false));
        answer.releaseRequest();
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
