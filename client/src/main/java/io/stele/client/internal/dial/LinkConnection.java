package io.stele.client.internal.dial;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.stele.client.internal.EventLoop;
import io.stele.client.internal.Initializer;
import io.stele.client.internal.Network;
import io.stele.client.internal.Scheduler;
import io.stele.protocol.HeapBuffer;
import io.stele.protocol.SendResult;
import io.stele.protocol.TraceParent;
import io.stele.protocol.codec.MessageHeaderDecoder;
import io.stele.transport.dial.ServerConnection;
import io.stele.transport.dial.ServerIdentity;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** Gives a {@link Network.Link} the behaviour that the handlers of sockets expect. */
public final class LinkConnection implements ServerConnection, Network.Receiver {
    private final EventLoop loop;
    private final Scheduler scheduler;
    private final ConnectionHandler handler;
    private final boolean isEtcd;
    private boolean isBatchOpen;
    private volatile Network.Link link;
    private volatile boolean isClosed;

    LinkConnection(EventLoop loop, Scheduler scheduler, ConnectionHandler handler, boolean isEtcd) {
        this.loop = loop;
        this.scheduler = scheduler;
        this.handler = handler;
        this.isEtcd = isEtcd;
    }

    public static boolean isEtcd(@Nullable ServerConnection connection) {
        return connection instanceof LinkConnection linked && linked.isEtcd;
    }

    /** Call on the connection's thread, when a request's reply is no longer awaited. */
    public void cancel(long correlationId) {
        link.cancel(correlationId);
    }

    /** Call on the connection's thread. */
    public boolean isHeld(long correlationId) {
        return link.isHeld(correlationId);
    }

    @Override
    @Initializer
    public void onOpen(Network.Link opened, Network.Server server) {
        link = opened;
        handler.onConnected(this, identityOf(server));
    }

    @Override
    public void onTimeline(Network.Server server) {
        handler.onTimeline(identityOf(server));
    }

    private static ServerIdentity identityOf(Network.Server server) {
        return new ServerIdentity(server.clusterId(), server.memberId(), server.frameLengthMax(), server.timeline());
    }

    @Override
    public void onReply(DirectBuffer buffer, int offset, int length) {
        handler.onReply(buffer, offset, length);
        if (!isEtcd) {
            handler.onRepliesRead();
        } else if (!isBatchOpen) { // the task runs after all that one read from the socket has brought
            isBatchOpen = true;
            loop.execute(this::endBatch);
        }
    }

    @Override
    public void onBusy() {
        handler.onBusy();
        handler.onRepliesRead();
    }

    @Override
    public void onReceiving(long correlationId) {
        handler.onReceiving(correlationId);
    }

    @Override
    public void onLowerRevision() {
        handler.verifyTimeline();
    }

    private void endBatch() {
        isBatchOpen = false;
        handler.onRepliesRead();
    }

    @Override
    public boolean onGoodbye(String text) {
        return handler.onGoodbye(text);
    }

    @Override
    public void onClosed(String text) {
        isClosed = true;
        handler.onClosed(text);
    }

    @Override
    public int send(DirectBuffer request, int offset, int length, long correlationId) {
        return send(request, offset, length, correlationId, 0, 0, null);
    }

    @Override
    public int send(
            DirectBuffer request,
            int offset,
            int length,
            long correlationId,
            long timeoutNs,
            long spentNs,
            @Nullable TraceParent parent) {
        if (isClosed) {
            return SendResult.CLOSED;
        }
        byte[] frame = new byte[length];
        request.getBytes(offset, frame);
        new HeapBuffer(frame).putLong(MessageHeaderDecoder.ENCODED_LENGTH, correlationId, LITTLE_ENDIAN);
        loop.execute(() -> write(frame, correlationId, parent));
        return SendResult.QUEUED;
    }

    private void write(byte[] frame, long correlationId, @Nullable TraceParent parent) {
        if (isClosed) {
            handler.onUnsent(correlationId);
            return;
        }
        handler.onSending(scheduler.nanoTime());
        handler.onSent(correlationId);
        if (parent == null) {
            link.send(frame);
        } else {
            link.send(frame, parent.toString());
        }
    }

    @Override
    public int setCredentials(String token) {
        loop.execute(() -> link.credentials(token));
        return isClosed ? SendResult.CLOSED : SendResult.QUEUED;
    }

    @Override
    public void schedule(Runnable task, long delayNs) {
        loop.schedule(task, delayNs);
    }

    @Override
    public boolean isWritable() {
        return !isClosed;
    }

    @Override
    public void close() {
        loop.execute(link::close);
    }
}
