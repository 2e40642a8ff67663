package io.stele.transport.server.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.stele.protocol.Requests;
import io.stele.protocol.SendResult;
import io.stele.transport.server.IoReader;
import io.stele.transport.server.LocalHandler;
import io.stele.transport.server.limit.HeldWriters;
import io.stele.transport.server.port.Caller;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * An I/O thread passes the misses of all its clients to the node in one order. So a held writer's read-only transaction
 * must not be refused there.
 */
@Timeout(60)
class HeldWritersTest {
    private final NettyClientLink link = new NettyClientLink(
            new ClientLinkContext().address(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)));
    private final EventLoopGroup threads = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final CompletableFuture<Boolean> isPassed = new CompletableFuture<>();
    private final ExpandableArrayBuffer txn = new ExpandableArrayBuffer();
    private final int txnLength = Requests.txn(txn, 0, 0, 0, 0);

    private final class MissingReader implements IoReader {
        @Override
        public boolean offer(
                Client client,
                Caller caller,
                long receivedNs,
                long timeoutNs,
                DirectBuffer frame,
                int offset,
                int length) {
            isPassed.complete(client.passToNode(caller, receivedNs, timeoutNs, frame, length));
            return true;
        }

        @Override
        public boolean doWork() {
            return false;
        }
    }

    private static final class NoReplies implements LocalHandler {
        @Override
        public void onReply(DirectBuffer buffer, int offset, int length) {
            throw new AssertionError("the node does not reply");
        }

        @Override
        public void onClosed(String reason) {}
    }

    @BeforeEach
    void holdAllWriters() {
        link.readOnIoThreads((wakeReader, wakeNode) -> new MissingReader());
        link.holdBack(HeldWriters.ALL);
    }

    @AfterEach
    void close() {
        threads.shutdownGracefully(0, 0, TimeUnit.SECONDS).awaitUninterruptibly();
        link.close();
    }

    @Test
    void shouldPassTheMissOfANativeClientToTheNode() throws Exception {
        SocketPeer peer = new SocketPeer(link.ports()[0]);
        peer.write(SocketPeer.hello(1 << 20));
        assertNotNull(peer.receive());

        peer.send(txn, 0, txnLength);

        assertTrue(isPassed.get());
        peer.cut();
    }

    @Test
    void shouldPassTheMissOfAGatewayClientToTheNode() throws Exception {
        EventLoop thread = threads.next();

        int result = thread.submit(
                        () -> link.connect(thread, new NoReplies()).send(Caller.ANONYMOUS, txn, 0, txnLength, () -> {}))
                .get();

        assertEquals(SendResult.QUEUED, result);
        assertTrue(isPassed.get());
    }
}
