package io.stele.transport.server.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.stele.protocol.ReplySplitter;
import io.stele.protocol.Requests;
import io.stele.protocol.SendResult;
import io.stele.protocol.codec.MessageHeaderEncoder;
import io.stele.protocol.codec.PingReplyEncoder;
import io.stele.transport.server.LocalHandler;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** In-process connections to a link. */
@Timeout(60)
class LocalConnectionTest {
    private static final int CONNECTIONS_MAX = 2;

    private static final LocalHandler SILENT = new Handler(length -> {}, reason -> {});

    private final NettyClientLink link = new NettyClientLink(new ClientLinkContext()
            .address(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .connectionsMax(CONNECTIONS_MAX));
    private final EventLoopGroup threads = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final EventLoop thread = threads.next();
    private final ClientLinkContract.Recorder node = new ClientLinkContract.Recorder();

    private record Handler(IntConsumer onLength, Consumer<String> onReason) implements LocalHandler {
        @Override
        public void onReply(DirectBuffer buffer, int offset, int length) {
            onLength.accept(length);
        }

        @Override
        public void onClosed(String reason) {
            onReason.accept(reason);
        }
    }

    @AfterEach
    void close() {
        threads.shutdownGracefully(0, 0, TimeUnit.SECONDS).awaitUninterruptibly();
        link.close();
    }

    /** Returns the ID of a new connection. */
    private long connect(NettyClientLink to, LocalHandler handler) throws Exception {
        thread.submit(() -> to.connect(thread, handler)).get();
        return awaitConnection(to);
    }

    private long awaitConnection(NettyClientLink to) {
        while (node.connected.isEmpty()) {
            to.poll(node, 10);
        }
        return node.connected.remove(0);
    }

    @Test
    void shouldCloseAConnectionWhoseHandlerThrows() throws Exception {
        CompletableFuture<String> closed = new CompletableFuture<>();
        CopyOnWriteArrayList<Integer> lengths = new CopyOnWriteArrayList<>();
        IntConsumer failing = length -> {
            lengths.add(length);
            throw new IllegalStateException("I do not understand");
        };
        long id = connect(link, new Handler(failing, closed::complete));

        ExpandableArrayBuffer reply = new ExpandableArrayBuffer();
        link.send(id, reply, 0, pong(reply));
        link.send(id, reply, 0, pong(reply));
        link.flush();
        assertTrue(closed.get(30, TimeUnit.SECONDS).contains("I do not understand"));
        while (node.disconnected.isEmpty()) {
            link.poll(node, 10);
        }
        assertEquals(List.of(id), node.disconnected);
        assertEquals(1, lengths.size(), "nothing is delivered behind what was not taken");
    }

    /** A buffer that was handed to the network thread must not be handed over again. */
    @Test
    void shouldRecoverFromAFailedReplyAllocation() throws Exception {
        AtomicBoolean isFull = new AtomicBoolean();
        ByteBufAllocator allocator = new AbstractByteBufAllocator(true) {
            @Override
            protected ByteBuf newHeapBuffer(int initialCapacity, int maxCapacity) {
                return UnpooledByteBufAllocator.DEFAULT.heapBuffer(initialCapacity, maxCapacity);
            }

            @Override
            protected ByteBuf newDirectBuffer(int initialCapacity, int maxCapacity) {
                if (isFull.get()) {
                    throw new OutOfMemoryError("as asked for");
                }
                return UnpooledByteBufAllocator.DEFAULT.directBuffer(initialCapacity, maxCapacity);
            }

            @Override
            public boolean isDirectBufferPooled() {
                return false;
            }
        };
        BlockingQueue<String> received = new LinkedBlockingQueue<>();
        ClientLinkContext context =
                new ClientLinkContext().address(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        context.localAllocator = allocator;
        try (NettyClientLink small = new NettyClientLink(context)) {
            long id = connect(small, new Handler(length -> received.add("reply"), received::add));
            UnsafeBuffer reply = new UnsafeBuffer(new byte[100_000]); // two of these do not fit one buffer
            pong(reply);
            small.send(id, reply, 0, reply.capacity());
            isFull.set(true);
            assertThrows(OutOfMemoryError.class, () -> small.send(id, reply, 0, reply.capacity()));
            isFull.set(false);
            small.flush();
            assertEquals("reply", received.take());
            small.send(id, reply, 0, reply.capacity());
            small.flush();
            assertEquals("reply", received.take());
        }
    }

    @Test
    void shouldNotTakeTheSlotsOfSockets() throws Exception {
        Callable<LocalConnection> connecting = () -> link.connect(thread, SILENT);
        LocalConnection first = thread.submit(connecting).get();
        assertNotNull(thread.submit(connecting).get());
        assertNull(thread.submit(connecting).get(), "there are bounds within the process, too");
        ClientLinkContract.Recorder recorder = new ClientLinkContract.Recorder();
        SocketPeer peer = new SocketPeer(link.ports()[0]);
        assertNotNull(peer.handshake());
        while (recorder.connected.size() <= CONNECTIONS_MAX) {
            link.poll(recorder, 10);
        }
        ExpandableArrayBuffer reply = new ExpandableArrayBuffer();
        int length = Requests.txnReply(reply, 0, 7, 0);
        assertEquals(SendResult.QUEUED, link.send(recorder.connected.get(CONNECTIONS_MAX), reply, 0, length));
        link.flush();
        assertEquals(7, ReplySplitter.correlationId(new UnsafeBuffer(peer.receive()), 0));
        peer.cut();
        thread.submit(first::close).get();
        assertNotNull(thread.submit(connecting).get(), "the place is free again");
    }

    private static int pong(MutableDirectBuffer reply) {
        PingReplyEncoder encoder = new PingReplyEncoder().wrapAndApplyHeader(reply, 0, new MessageHeaderEncoder());
        encoder.correlationId(0).revision(0).raftTerm(0).flags().clear();
        return encoder.limit();
    }

    /** Each short reply has its own buffer, which takes more memory than its content. */
    @Test
    void shouldCountTheBufferOverheadOfUnreadReplies() throws Exception {
        LocalConnection silent =
                thread.submit(() -> link.connect(thread, SILENT)).get();
        thread.submit(silent::pause).get();
        long id = awaitConnection(link);
        ExpandableArrayBuffer reply = new ExpandableArrayBuffer();
        int length = pong(reply);
        int accepted = 0;
        while (link.send(id, reply, 0, length) == SendResult.QUEUED) {
            accepted++;
            link.flush();
            if (accepted % 1000 == 0) {
                thread.submit(() -> {}).get(); // waits for the deliveries in progress
            }
        }
        assertTrue(accepted > 1000 && accepted * 512L < 5 * 1024 * 1024, accepted + " buffers for one connection");
        thread.submit(silent::close).get();
    }

    @Test
    void shouldDeliverOtherRepliesAfterOneHandlerThrows() throws Exception {
        CompletableFuture<Integer> received = new CompletableFuture<>();
        LocalHandler failing = new Handler(
                length -> {
                    throw new IllegalStateException("I do not understand");
                },
                reason -> {});
        LocalHandler patient = new Handler(received::complete, reason -> {});
        ExpandableArrayBuffer reply = new ExpandableArrayBuffer();
        int length = pong(reply);
        for (LocalHandler handler : new LocalHandler[] {failing, patient}) {
            link.send(connect(link, handler), reply, 0, length);
        }
        link.flush();
        assertEquals(length, received.get(30, TimeUnit.SECONDS));
    }
}
