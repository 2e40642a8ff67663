package io.stele.gateway.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.Status;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.stele.transport.MessageSequence;
import io.stele.transport.ReplySplitter;
import io.stele.transport.client.Caller;
import io.stele.transport.client.ClientHandler;
import io.stele.transport.client.ClientLinkContext;
import io.stele.transport.client.NettyClientLink;
import io.stele.transport.codec.ErrorCode;
import io.stele.transport.codec.ErrorReplyEncoder;
import io.stele.transport.codec.MessageHeaderEncoder;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Callers share a connection to the node, and some of their handlers throw. The test plays the node. */
@Timeout(60)
class NodeConnectionTest implements ClientHandler {
    private final NettyClientLink link = new NettyClientLink(
            new ClientLinkContext().address(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)));
    private final EventLoopGroup threads = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final EventLoop thread = threads.next();
    private final NodeConnection connection = new NodeConnection(link, thread, new WaitingBudget(1 << 20));
    private final List<String> results = new CopyOnWriteArrayList<>();
    /** The connection ID and correlation ID of each request. */
    private final List<long[]> requests = new ArrayList<>();

    @AfterEach
    void close() {
        threads.shutdownGracefully(0, 0, TimeUnit.SECONDS).awaitUninterruptibly();
        link.close();
    }

    private void call(String name, boolean fails) throws InterruptedException {
        ReplyHandler handler = new ReplyHandler() {
            @Override
            public void onReply(MessageSequence reply) {
                throw new AssertionError("the node only refuses");
            }

            @Override
            public void onFailure(Status status) {
                results.add(name + " " + status.getCode());
                if (fails) {
                    throw new IllegalStateException("I do not understand");
                }
            }
        };
        thread.submit(() -> connection.call(Caller.ANONYMOUS, new RequestWriter().status(), handler))
                .sync();
    }

    private void callAll() throws InterruptedException {
        for (int i = 0; i < 3; i++) {
            call("failing " + i, true);
            call("patient " + i, false);
        }
        while (requests.size() < 6) {
            link.poll(this, 10);
        }
    }

    private void awaitResults(int count) {
        while (results.size() < count) {
            link.poll(this, 10);
        }
    }

    @Test
    void shouldDeliverAllRepliesThoughSomeHandlersThrow() throws Exception {
        callAll();
        ExpandableArrayBuffer reply = new ExpandableArrayBuffer();
        for (long[] request : requests) {
            ErrorReplyEncoder error = new ErrorReplyEncoder().wrapAndApplyHeader(reply, 0, new MessageHeaderEncoder());
            error.correlationId(request[1]).revision(0).raftTerm(0).code(ErrorCode.NOT_FOUND);
            error.flags().clear();
            error.text("no");
            link.send(request[0], reply, 0, error.limit());
            link.flush();
        }
        awaitResults(9);
        assertEquals(
                3,
                results.stream()
                        .filter(line -> line.matches("patient . NOT_FOUND"))
                        .count(),
                results.toString());
        assertEquals(1, link.openCount(), "the connection is as good as before");
    }

    @Test
    void shouldFailAllRequestsWhenTheConnectionCloses() throws Exception {
        callAll();
        link.close(requests.get(0)[0], 1, "over");
        awaitResults(6);
        assertEquals(
                3,
                results.stream()
                        .filter(line -> line.matches("patient . UNAVAILABLE"))
                        .count(),
                results.toString());
    }

    // ---- the node

    @Override
    public void onConnected(long connectionId) {
        // only requests matter
    }

    @Override
    public void onRequest(long connectionId, DirectBuffer buffer, int offset, int length) {
        requests.add(new long[] {connectionId, ReplySplitter.correlationId(buffer, offset)});
    }

    @Override
    public void onDisconnected(long connectionId) {
        // only requests matter
    }
}
