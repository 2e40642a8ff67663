package io.stele.transport.server.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stele.protocol.HeapBuffer;
import io.stele.protocol.Requests;
import io.stele.protocol.TimelineMark;
import io.stele.protocol.codec.MessageHeaderEncoder;
import io.stele.protocol.codec.PutReplyEncoder;
import io.stele.transport.dial.Dialer;
import io.stele.transport.dial.DialerContext;
import io.stele.transport.dial.ServerConnection;
import io.stele.transport.dial.ServerHandler;
import io.stele.transport.dial.ServerIdentity;
import io.stele.transport.server.ClientHandler;
import io.stele.transport.server.ClientLink;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A client learns of each timeline that its member serves before it gets a reply from it. */
@Timeout(60)
class TimelineMarkTest implements ServerHandler, ClientHandler {
    private static final String REPLY = "a reply";

    private final BlockingQueue<Object> received = new LinkedBlockingQueue<>();
    private volatile ServerConnection connection;
    private long requesterId;

    @Test
    void shouldTellEachTimelineOnceAndBeforeItsReplies() throws Exception {
        ClientLinkContext context = new ClientLinkContext()
                .address(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .handshakeTimeoutNs(TimeUnit.MINUTES.toNanos(1));
        try (NettyClientLink link = new NettyClientLink(context);
                Dialer dialer = new Dialer(new DialerContext().connectTimeoutNs(TimeUnit.MINUTES.toNanos(1)))) {
            dialer.open("127.0.0.1", link.ports()[0], null, this);
            assertEquals(TimelineMark.PENDING, received.take());

            for (int i = 1; i <= 3; i++) {
                TimelineMark timeline = new TimelineMark(7, i, -i, false);
                link.reportTimeline(timeline);
                exchange(link);
                assertEquals(timeline, received.take());
                assertEquals(REPLY, received.take());
                exchange(link);
                assertEquals(REPLY, received.take());

                link.reportTimeline(TimelineMark.PENDING);
                exchange(link);
                assertEquals(REPLY, received.take());
            }
        }
    }

    private void exchange(ClientLink link) {
        HeapBuffer buffer = new HeapBuffer();
        connection.send(buffer, 0, Requests.put(buffer, 0, 0, "key", new byte[1]), 1);
        for (requesterId = 0; requesterId == 0; link.poll(this, 1)) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }
        PutReplyEncoder reply = new PutReplyEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder());
        reply.correlationId(1).flags().clear();
        link.send(requesterId, buffer, 0, reply.limit());
        link.flush();
    }

    @Override
    public void onConnected(ServerConnection value, ServerIdentity server) {
        connection = value;
        received.add(server.timeline());
    }

    @Override
    public void onConnected(long connectionId) {}

    @Override
    public void onRequest(long connectionId, DirectBuffer frame, int offset, int length) {
        requesterId = connectionId;
    }

    @Override
    public void onDisconnected(long connectionId) {
        throw new AssertionError("the connection has ended");
    }

    @Override
    public void onTimeline(ServerIdentity server) {
        received.add(server.timeline());
    }

    @Override
    public void onSent(long correlationId) {}

    @Override
    public void onReply(DirectBuffer buffer, int offset, int length) {
        received.add(REPLY);
    }

    @Override
    public void onUnsent(long correlationId) {}

    @Override
    public void onClosed(String text) {
        received.add(text);
    }
}
