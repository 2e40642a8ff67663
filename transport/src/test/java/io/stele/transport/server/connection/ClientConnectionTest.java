package io.stele.transport.server.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import io.stele.protocol.codec.GoodbyeReason;
import io.stele.protocol.codec.MessageHeaderEncoder;
import io.stele.protocol.codec.PingRequestEncoder;
import io.stele.protocol.codec.ProbeRequestEncoder;
import io.stele.transport.server.IoReader;
import io.stele.transport.server.limit.ClientBudget;
import io.stele.transport.server.limit.ConnectionLimit;
import io.stele.transport.server.port.Caller;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** One connection on a socket that takes bytes only when flushed. The tests run its timeout checks themselves. */
class ClientConnectionTest {
    private static final long STALL_NS = TimeUnit.SECONDS.toNanos(30);

    private final List<GoodbyeReason> goodbyes = new CopyOnWriteArrayList<>();
    private final ClientLinkContext context = new ClientLinkContext()
            .goodbyes((reason, remote, text) -> goodbyes.add(reason))
            .address(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .writeStallTimeoutNs(STALL_NS);
    private final NettyClientLink link = new NettyClientLink(context);
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final ClientConnection connection = new ClientConnection(
            link, new NetworkLoop(link, channel.eventLoop(), false), context.listenPoints.get(0), channel);

    @BeforeEach
    void accept() {
        ConnectionLimit limit = new ConnectionLimit(1, 1, 1, new ClientBudget(1 << 20));
        limit.admit(limit.addListener(false), channel, evicted -> {});
    }

    @AfterEach
    void close() {
        channel.finishAndReleaseAll();
        link.close();
    }

    private ByteBuf bytes(byte[] bytes) {
        return channel.alloc().directBuffer(bytes.length).writeBytes(bytes);
    }

    @Test
    void shouldStartTheStallTimeoutWithTheFirstUnsentReply() {
        channel.pipeline().addLast(connection);
        connection.channelActive(channel.pipeline().lastContext());
        channel.writeInbound(bytes(SocketPeer.hello(1 << 20)));
        // As if the connection had been idle for the whole stall timeout just before its first reply is checked.
        long writtenNs = System.nanoTime();
        connection.write(bytes(new byte[100]), null);
        connection.sweep(writtenNs + STALL_NS);
        assertTrue(channel.isOpen(), "silence before a reply is not the reader's");
        connection.write(bytes(new byte[100]), null);
        connection.sweep(System.nanoTime() + STALL_NS + 1);
        assertFalse(channel.isOpen(), "it reads nothing");
        assertEquals(1, Collections.frequency(goodbyes, GoodbyeReason.SLOW_READER));
    }

    /** A socket that takes nothing until the test lets it. */
    private static final class FullSocket extends ChannelOutboundHandlerAdapter {
        private final ArrayDeque<ByteBuf> messages = new ArrayDeque<>();
        private final ArrayDeque<ChannelPromise> promises = new ArrayDeque<>();

        @Override
        public void write(ChannelHandlerContext handlerContext, Object message, ChannelPromise promise) {
            messages.add((ByteBuf) message);
            promises.add(promise);
        }

        int takeOne() {
            int length = messages.peek().readableBytes();
            messages.poll().release();
            promises.poll().setSuccess();
            return length;
        }
    }

    private FullSocket open() {
        FullSocket socket = new FullSocket();
        channel.pipeline().addFirst(socket).addLast(connection);
        connection.channelActive(channel.pipeline().lastContext());
        channel.writeInbound(bytes(SocketPeer.hello(1 << 20)));
        socket.takeOne();
        return socket;
    }

    @Test
    void shouldStopReadingPingsFromAClientThatReadsNoReplies() {
        FullSocket socket = open();
        UnsafeBuffer message = new UnsafeBuffer(new byte[64]);
        PingRequestEncoder ping = new PingRequestEncoder().wrapAndApplyHeader(message, 0, new MessageHeaderEncoder());
        ping.correlationId(7);
        byte[] frame = SocketPeer.framed(message, 0, ping.limit());
        int pings = 1000;
        for (int i = 0; i < pings; i++) {
            channel.writeInbound(bytes(frame));
        }
        assertEquals(ClientConnection.UNSENT_PONGS_MAX, socket.messages.size());
        assertFalse(channel.config().isAutoRead());
        int pongs = 0;
        for (; !socket.messages.isEmpty(); pongs++) {
            socket.takeOne();
        }
        assertEquals(pings, pongs, "all are answered once they are read");
        assertTrue(channel.config().isAutoRead());
    }

    /** Answers each request at once with a reply of 1,000 bytes. */
    private static final class EagerReader implements IoReader {
        private int replyCount;

        @Override
        public boolean offer(
                IoReader.Client client,
                Caller caller,
                long receivedNs,
                long timeoutNs,
                DirectBuffer frame,
                int offset,
                int length) {
            replyCount++;
            client.reply(new UnsafeBuffer(new byte[1000]), 1000);
            return true;
        }

        @Override
        public boolean doWork() {
            return false;
        }
    }

    private EagerReader sendProbes(int count) {
        EagerReader reader = new EagerReader();
        link.readOnIoThreads((wakeReader, wakeNode) -> reader);
        UnsafeBuffer message = new UnsafeBuffer(new byte[64]);
        int length = new ProbeRequestEncoder()
                .wrapAndApplyHeader(message, 0, new MessageHeaderEncoder())
                .limit();
        for (int i = 0; i < count; i++) {
            channel.writeInbound(bytes(SocketPeer.framed(message, 0, length)));
        }
        return reader;
    }

    @Test
    void shouldBoundTheReadersRepliesToAClientThatReadsNone() {
        FullSocket socket = open();
        EagerReader reader = sendProbes(3000);

        assertTrue(reader.replyCount < 200, reader.replyCount + " replies are unsent");
        assertFalse(channel.config().isAutoRead());
        assertFalse(connection.canReply(1, 100));
        while (!socket.messages.isEmpty()) {
            socket.takeOne();
            channel.runPendingTasks();
        }
        assertEquals(3000, reader.replyCount, "all are answered once they are read");
        assertEquals(0, connection.loop.readerBytes);
        assertTrue(channel.config().isAutoRead());
    }

    @Test
    void shouldCloseAClientThatLeavesTheReadersRepliesUnread() {
        FullSocket socket = open();
        sendProbes(1);

        connection.sweep(System.nanoTime() + STALL_NS + 1);

        assertEquals(1, Collections.frequency(goodbyes, GoodbyeReason.SLOW_READER));
        socket.takeOne();
    }

    @Test
    void shouldCloseAConnectionWhoseReplyFromTheReaderIsLost() {
        open();
        channel.config().setAllocator(new AbstractByteBufAllocator(true) {
            @Override
            protected ByteBuf newHeapBuffer(int initialCapacity, int maxCapacity) {
                throw new OutOfMemoryError("heap");
            }

            @Override
            protected ByteBuf newDirectBuffer(int initialCapacity, int maxCapacity) {
                throw new OutOfMemoryError("direct memory");
            }

            @Override
            public boolean isDirectBufferPooled() {
                return false;
            }
        });

        assertThrows(OutOfMemoryError.class, () -> connection.reply(new UnsafeBuffer(new byte[100]), 100));

        assertFalse(channel.isOpen(), "the client would wait for that reply");
    }

    @Test
    void shouldReportAnErrorOfTheJvmThatEndsTheConnection() {
        open();
        channel.pipeline().fireExceptionCaught(new NoClassDefFoundError("a decoder"));

        assertThrows(NoClassDefFoundError.class, channel::checkException);
        assertFalse(channel.isOpen());
    }

    @Test
    void shouldForgetCompletedWritesEvenIfTheQueueNeverEmpties() {
        FullSocket socket = open();
        connection.write(bytes(new byte[10]), null);
        for (int i = 0; i < 1000; i++) {
            connection.write(bytes(new byte[10]), null);
            socket.takeOne();
        }
        assertEquals(1, connection.writtenLengths.size());
        socket.takeOne();
    }
}
