package io.stele.transport.server.connection;

import io.netty.buffer.ByteBuf;
import io.stele.protocol.RequestFrame;
import io.stele.protocol.SendResult;
import io.stele.protocol.codec.GoodbyeReason;
import io.stele.transport.server.IoReader;
import io.stele.transport.server.LocalHandler;
import io.stele.transport.server.ReplyPace;
import io.stele.transport.server.SharedBytes;
import io.stele.transport.server.limit.ClientBudget;
import io.stele.transport.server.port.Caller;
import java.util.ArrayDeque;
import java.util.concurrent.ConcurrentHashMap;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * An in-process connection to the node. The node treats it like a socket, with the same limits and the same back
 * pressure for unread replies.
 *
 * <p>One network thread owns it, except for {@link Egress}, which the node thread owns. The handler may pause, unpause
 * or close the connection while it gets a reply. Such a call only sets a flag, and the delivery loop that is already
 * running acts on it.
 */
public final class LocalConnection implements Recipient, IoReader.Client {
    /** Longer replies arrive in several frames. */
    private static final int FRAME_LENGTH_MAX = 1024 * 1024;

    private final NettyClientLink link;
    private final NetworkLoop loop;
    private final LocalHandler handler;
    private final Egress egress;
    private final UnsafeBuffer view = new UnsafeBuffer(0, 0);
    /** Buffers of replies that the handler has yet to get, because delivery is paused or the handler is running. */
    private final ArrayDeque<ByteBuf> received = new ArrayDeque<>(1);

    private final ArrayDeque<Tail> tails = new ArrayDeque<>(1);

    /** The flow control of each paced reply by correlation ID, until its last frame. The node thread reads it. */
    private final ConcurrentHashMap<Long, ReplyPace> paces = new ConcurrentHashMap<>();

    private volatile ClientBudget.Holder holder = ClientBudget.UNCHARGED;
    private long id;
    private Caller lastCaller = Caller.ANONYMOUS;
    private boolean isPaused;
    private boolean isDelivering;
    private boolean isClosed;
    private Runnable whenWritable;

    /** The shared bytes that complete the last frame of the buffer {@code after}. */
    private record Tail(ByteBuf after, SharedBytes bytes) {}

    LocalConnection(NettyClientLink link, NetworkLoop loop, LocalHandler handler) {
        this.link = link;
        this.loop = loop;
        this.handler = handler;
        egress = new Egress(this, link.context().localAllocator);
    }

    /** Names the client that pays for this connection's watches. Call it before the first send. */
    public void chargeTo(ClientBudget.Holder value) {
        holder = value;
    }

    @Override
    public ClientBudget.Holder holder() {
        return holder;
    }

    /**
     * Sends one request frame to the node. {@code BACK_PRESSURED}: nothing was sent; {@code whenWritable} is called
     * once when it may be tried again.
     */
    public int send(Caller caller, DirectBuffer request, int offset, int length, Runnable whenWritable) {
        return send(caller, request, offset, length, Ingress.NO_TAIL, whenWritable);
    }

    /**
     * Likewise for a frame whose last field has its length in {@code request} and its content in {@code tail}. Neither
     * buffer is used after the call.
     */
    public int send(
            Caller caller, DirectBuffer request, int offset, int length, DirectBuffer tail, Runnable whenWritable) {
        return send(caller, 0, 0, request, offset, length, tail, whenWritable);
    }

    /** Likewise for a caller that has waited {@code spentNs}, and waits {@code timeoutNs} more; 0 without a limit. */
    public int send(
            Caller caller,
            long timeoutNs,
            long spentNs,
            DirectBuffer request,
            int offset,
            int length,
            DirectBuffer tail,
            Runnable whenWritable) {
        if (isClosed) {
            return SendResult.CLOSED;
        }
        assert RequestFrame.isValid(request, offset, length + tail.capacity()) : "not a request";
        long nowNs = loop.nowNs();
        boolean isTaken =
                tail.capacity() == 0 && loop.offerToReader(this, caller, nowNs, timeoutNs, request, offset, length);
        if (!isTaken
                && (holdsBack(caller, request, offset)
                        || !enqueue(caller, nowNs, timeoutNs, spentNs, request, offset, length, tail))) {
            if (this.whenWritable == null) {
                loop.block(this);
                loop.announce();
            }
            this.whenWritable = whenWritable;
            return SendResult.BACK_PRESSURED;
        }
        return SendResult.QUEUED;
    }

    /** Whether the node would not take the request now even if its queue had room. */
    public boolean holdsBack(Caller caller, DirectBuffer request, int offset) {
        return link.ingress().holdsBack(caller, request, offset);
    }

    private boolean enqueue(
            Caller caller,
            long nowNs,
            long timeoutNs,
            long spentNs,
            DirectBuffer request,
            int offset,
            int length,
            DirectBuffer tail) {
        DirectBuffer frame = offset == 0 ? request : new UnsafeBuffer(request, offset, length);
        Caller newCaller = caller.equals(lastCaller) ? null : caller;
        if (!link.ingress().offerRequest(id, newCaller, nowNs, timeoutNs, spentNs, frame, length, tail)) {
            loop.onIngressFull();
            return false;
        }
        lastCaller = caller;
        loop.enqueued();
        return true;
    }

    @Override
    public boolean passToNode(Caller caller, long receivedNs, long timeoutNs, DirectBuffer frame, int length) {
        return isClosed || enqueue(caller, receivedNs, timeoutNs, 0, frame, 0, length, Ingress.NO_TAIL);
    }

    /** A reply that must fit a client's flow-control credit is left to the node, because only the node can split it. */
    @Override
    public boolean canReply(long correlationId, int length) {
        ReplyPace pace = paces.isEmpty() ? null : paces.get(correlationId);
        return !isClosed && !isPaused && (pace == null || pace.frameLength() == ReplyPace.ANY_LENGTH);
    }

    @Override
    public void reply(DirectBuffer frame, int length) {
        handler.onReply(frame, 0, length);
    }

    /** Wakes the node to handle the sent requests. The wake-up waits until this thread has read all ready sockets. */
    public void flush() {
        loop.announceLater();
    }

    /**
     * Puts a request's reply under flow control. Call it before the send, and call {@link #unpace} if the send fails.
     */
    public void pace(long correlationId, ReplyPace pace) {
        paces.put(correlationId, pace);
    }

    /** Call it when the reply's last frame has arrived. */
    public void unpace(long correlationId) {
        paces.remove(correlationId);
    }

    /** Lets the node send this many more bytes of a paced reply. */
    public void allow(ReplyPace pace, long bytes) {
        pace.allow(bytes);
        link.context().localWakeup.run();
    }

    /** Tells the node to end a paced reply, also one that it has not begun yet. */
    public void cancel(ReplyPace pace) {
        pace.cancel();
        link.context().localWakeup.run();
    }

    ReplyPace paceOf(long correlationId) {
        return paces.get(correlationId);
    }

    /**
     * Stops the delivery of replies, which applies back pressure to the node. The buffer of the last delivered reply
     * stays charged to this connection meanwhile.
     */
    public void pause() {
        isPaused = true;
    }

    /** Ends a {@link #pause}. Replies may be delivered during the call. */
    public void unpause() {
        isPaused = false;
        deliver();
    }

    /** Closes the connection without a further call of the handler. */
    public void close() {
        if (!isClosed) {
            isClosed = true;
            link.table().remove(this);
            loop.removeLocal(this);
            loop.disconnected(id);
            if (!isDelivering) {
                discard();
            }
        }
    }

    /** Whether undelivered replies of this connection hold memory that the node needs for other clients. */
    public boolean blocksOthers() {
        return (!tails.isEmpty() && link.sharedPool().isExhausted())
                || (!received.isEmpty() && link.replies.isLongReplyWaiting());
    }

    public boolean isClosed() {
        return isClosed;
    }

    @Override
    public void write(ByteBuf buffer, SharedBytes tail) {
        received.add(buffer);
        if (tail != null) {
            tails.add(new Tail(buffer, tail));
        }
        if (isClosed) {
            if (!isDelivering) {
                discard();
            }
        } else {
            deliver();
        }
    }

    private void deliver() {
        if (isDelivering) {
            return;
        }
        isDelivering = true;
        try {
            deliverAll();
        } catch (RuntimeException | Error e) {
            // Later replies must not hide the lost one, so close the connection, which fails the pending requests.
            isDelivering = false;
            if (isClosed) {
                discard();
            } else {
                close();
                handler.onClosed("cannot process a response: " + e);
            }
            throw e;
        }
        isDelivering = false;
        if (isClosed) {
            discard();
        }
    }

    private void deliverAll() {
        while (!isPaused && !isClosed && !received.isEmpty()) {
            ByteBuf buffer = received.peek();
            if (buffer.isReadable()) {
                int frameLength = buffer.readIntLE();
                int length = Math.min(frameLength, buffer.readableBytes());
                view.wrap(buffer.memoryAddress() + buffer.readerIndex(), length);
                buffer.skipBytes(length);
                if (length == frameLength) {
                    handler.onReply(view, 0, length);
                } else {
                    handler.onReply(view, 0, length, tails.peek().bytes);
                }
            } else {
                received.poll();
                flushed(buffer);
            }
        }
    }

    @SuppressWarnings("ReferenceEquality") // buffers are equal by content
    private void flushed(ByteBuf buffer) {
        if (!tails.isEmpty() && tails.peek().after == buffer) {
            loop.flushed(egress, tails.poll().bytes);
        }
        int length = buffer.writerIndex() + Egress.BUFFER_COST;
        buffer.release();
        loop.flushed(egress, length);
    }

    private void discard() {
        while (!received.isEmpty()) {
            flushed(received.poll());
        }
    }

    @Override
    public void resume() {
        Runnable waiting = whenWritable;
        whenWritable = null;
        if (waiting != null && !isClosed) {
            waiting.run();
        }
    }

    @Override
    public void goodbye(GoodbyeReason reason, String text) {
        if (!isClosed) {
            close();
            handler.onClosed(text);
        }
    }

    @Override
    public long id() {
        return id;
    }

    @Override
    public void id(long value) {
        id = value;
    }

    @Override
    public NetworkLoop loop() {
        return loop;
    }

    @Override
    public Egress egress() {
        return egress;
    }

    @Override
    public int clientFrameLengthMax() {
        return FRAME_LENGTH_MAX;
    }
}
