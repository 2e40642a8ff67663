package io.stele.transport.server.connection;

import static io.stele.transport.socket.FrameDescriptor.FRAME_LENGTH_MIN;
import static io.stele.transport.socket.FrameDescriptor.HANDSHAKE_FRAME_LENGTH_MAX;
import static io.stele.transport.socket.FrameDescriptor.LENGTH_LENGTH;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.DuplexChannel;
import io.stele.protocol.RequestFrame;
import io.stele.protocol.TimelineMark;
import io.stele.protocol.TraceParent;
import io.stele.protocol.TracedFrame;
import io.stele.protocol.codec.ClientHelloDecoder;
import io.stele.protocol.codec.GoodbyeReason;
import io.stele.protocol.codec.PingRequestDecoder;
import io.stele.protocol.codec.ProbeRequestDecoder;
import io.stele.protocol.codec.SetCredentialsDecoder;
import io.stele.protocol.codec.SetTimeoutDecoder;
import io.stele.transport.server.IoReader;
import io.stele.transport.server.SharedBytes;
import io.stele.transport.server.limit.ClientBudget;
import io.stele.transport.server.port.Caller;
import io.stele.transport.server.port.ChannelCaller;
import io.stele.transport.server.port.ListenPoint;
import io.stele.transport.socket.FrameDescriptor;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.collections.IntArrayQueue;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The server's side of one native connection: preface, handshake, requests and Goodbye.
 *
 * <p>Complete frames are copied from the socket's read buffer straight to the ingress ring. Only a frame that arrives
 * in pieces is collected, in a {@link PartialFrame}.
 *
 * <p>The network thread owns all state here, except {@link Egress}, which the node thread owns.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failed write or close is reported as a channel event
final class ClientConnection extends ChannelInboundHandlerAdapter
        implements ChannelFutureListener, Recipient, IoReader.Client {
    private enum State {
        /** Detecting the protocol from the first bytes. */
        SNIFFING,
        /** The preface has arrived; waiting for ClientHello. */
        HANDSHAKE,
        OPEN,
        /** Goodbye was written. Input is discarded until the client closes. */
        CLOSING,
        CLOSED
    }

    /** How long the client may take to close after a Goodbye. Closing at once could lose the Goodbye. */
    private static final long LINGER_NS = TimeUnit.SECONDS.toNanos(1);

    private static final long LINGER_CLOSING_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final String CLIENT_TOO_OLD =
            "the client is older than release 0.9.0; upgrade the Java client, stelectl or stele to 0.9.0 or newer";

    /** Reading stops when this many ping replies are unsent because the client does not read. */
    static final int UNSENT_PONGS_MAX = 64;

    final NetworkLoop loop;
    final Channel channel;
    final Egress egress;
    final ReaderOutput readerOutput = new ReaderOutput(this);
    private final NettyClientLink link;
    private final ListenPoint point;
    private final ClientLinkContext context;
    private final PartialFrame partial;
    private final ProtocolSniffer sniffer;
    private final LongRequestGate gate;
    private final CallerDeadline deadline = new CallerDeadline();
    private final UnsafeBuffer view = new UnsafeBuffer(0, 0);

    /** The lengths of the buffers that the socket has not taken yet. */
    final IntArrayQueue writtenLengths = new IntArrayQueue();

    private int unsentPongs;

    private State state = State.SNIFFING;

    private long id;
    private Caller caller = Caller.ANONYMOUS;

    /** The sender of the last request in the node's queue. */
    private Caller queuedCaller;

    /** What the client was last told; null if it has not asked. */
    private TimelineMark timeline;

    private int clientFrameLengthMax;
    private long requestCount;
    private boolean isPaused;
    private boolean isRegistered;
    private long startedNs;
    private long frameStartedNs;
    private long lastReadNs;
    private long lastWriteNs;
    private long closeDeadlineNs = Long.MAX_VALUE;
    /** Maintained by the {@link NetworkLoop}: the index in its connection list, and whether a flush is due. */
    int loopIndex = -1;

    boolean isTouched;

    ClientConnection(NettyClientLink link, NetworkLoop loop, ListenPoint point, Channel channel) {
        this.link = link;
        this.loop = loop;
        this.point = point;
        this.channel = channel;
        this.context = link.context();
        this.egress = new Egress(this, channel.alloc());
        partial = new PartialFrame(channel.alloc(), loop.partialBudget.open(channel, this::resume));
        sniffer = new ProtocolSniffer(this, link, point);
        gate = new LongRequestGate(this, link);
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
    public ClientBudget.Holder holder() {
        return ClientBudget.holderOf(channel);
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
        return clientFrameLengthMax;
    }

    @Override
    public void channelActive(ChannelHandlerContext handlerContext) {
        startedNs = System.nanoTime();
        lastReadNs = startedNs;
        lastWriteNs = startedNs;
        loop.add(this);
        caller = ChannelCaller.of(channel, point.isPeerPort());
        sniffer.admit();
    }

    @Override
    public void channelInactive(ChannelHandlerContext handlerContext) {
        state = State.CLOSED;
        partial.release();
        loop.remove(this);
        unregister();
    }

    /** Removes the connection from the table and notifies the node. */
    private void unregister() {
        if (isRegistered) {
            isRegistered = false;
            link.table().remove(this);
            loop.disconnected(id);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext handlerContext, Throwable cause) {
        channel.close();
        if (cause instanceof Error) { // not the client's doing, such as a class that cannot be loaded
            handlerContext.fireExceptionCaught(cause); // Netty logs it
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext handlerContext, Object message) {
        ByteBuf received = DirectBuffers.offHeap((ByteBuf) message, channel.alloc());
        lastReadNs = loop.nowNs();
        if (partial.isEmpty()) {
            decode(received);
            keep(received);
        } else if (partial.append(
                received, state == State.OPEN ? context.frameLengthMax() : HANDSHAKE_FRAME_LENGTH_MAX)) {
            decodeCollected();
        } else {
            overloaded();
        }
        if (!isPaused && state == State.OPEN && partial.requestTurn()) {
            pause();
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext handlerContext) {
        loop.announce();
    }

    // ---- reading

    private void keep(ByteBuf received) {
        if (!received.isReadable() || state == State.CLOSED) {
            received.release();
            return;
        }
        frameStartedNs = lastReadNs;
        if (!partial.keep(received)) {
            overloaded();
        }
    }

    private void overloaded() {
        partial.release();
        goodbye(GoodbyeReason.OVERLOADED, "the memory limit for partly received requests is reached");
    }

    private void decodeCollected() {
        ByteBuf bytes = partial.take();
        int start = bytes.readerIndex();
        decode(bytes);
        boolean hasAdvanced = bytes.readerIndex() != start;
        if (hasAdvanced) {
            frameStartedNs = lastReadNs;
        }
        partial.putBack(bytes, hasAdvanced);
    }

    /** Consumes all complete frames, or handshake steps, in the buffer. */
    private void decode(ByteBuf in) {
        boolean progress = true;
        while (progress && in.isReadable()) {
            progress = switch (state) {
                case SNIFFING -> sniffer.sniff(in);
                case HANDSHAKE -> handshake(in);
                case OPEN -> request(in);
                case CLOSING, CLOSED -> discard(in);
            };
        }
    }

    private static boolean discard(ByteBuf in) {
        in.skipBytes(in.readableBytes());
        return false;
    }

    void onPreface() {
        state = State.HANDSHAKE;
    }

    /** Leaves the channel to another protocol. */
    void leave() {
        state = State.CLOSED;
        partial.release();
        loop.remove(this);
        channel.pipeline().remove(this);
    }

    /** The payload length of the frame that starts here: 0 if it is incomplete, -1 if it was refused. */
    private int completeFrame(ByteBuf in, int lengthMax) {
        if (in.readableBytes() < LENGTH_LENGTH) {
            return 0;
        }
        int length = in.getIntLE(in.readerIndex());
        if (length < FRAME_LENGTH_MIN || length > lengthMax) {
            goodbye(
                    GoodbyeReason.BAD_LENGTH,
                    "frame length " + length + " is not in " + FRAME_LENGTH_MIN + " .. " + lengthMax
                            + (state == State.OPEN ? "; see --max-request-bytes" : ""));
            return -1;
        }
        if (in.readableBytes() < LENGTH_LENGTH + length) {
            return 0;
        }
        view.wrap(in.memoryAddress() + in.readerIndex() + LENGTH_LENGTH, length);
        return length;
    }

    private boolean handshake(ByteBuf in) {
        int length = completeFrame(in, HANDSHAKE_FRAME_LENGTH_MAX);
        if (length <= 0) {
            return length < 0;
        }
        ClientHelloDecoder hello = loop.handshakes().hello(view, length);
        if (hello == null) {
            goodbye(GoodbyeReason.UNKNOWN_MESSAGE, "the first message must be a ClientHello");
            return true;
        }
        if (hello.wireVersion() < FrameDescriptor.SCHEMA_VERSION_MIN) {
            goodbye(GoodbyeReason.UNSUPPORTED_VERSION, CLIENT_TOO_OLD);
            return true;
        }
        clientFrameLengthMax = (int) Math.min(hello.frameLengthMax(), FrameDescriptor.FRAME_LENGTH_CEILING);
        deadline.onHello(lastReadNs);
        hello.skipClientName();
        if (!useToken(Handshakes.token(hello))) {
            return true;
        }
        if (link.table().add(this) == 0) { // the evicted connection is still closing
            goodbye(GoodbyeReason.TOO_MANY_CONNECTIONS, link.ports.limit(point).refusal());
            return true;
        }
        if (!link.ingress().offer(Ingress.CONNECTED, id)) {
            link.table().remove(this);
            pause();
            loop.block(this);
            return false;
        }
        timeline = loop.handshakes().asksForTimeline(view) ? link.timeline() : null;
        in.skipBytes(LENGTH_LENGTH + length);
        state = State.OPEN;
        isRegistered = true;
        loop.enqueued();
        channel.writeAndFlush(loop.handshakes().serverHello(channel.alloc(), timeline));
        return true;
    }

    private boolean request(ByteBuf in) {
        if (gate.skipsRefused(in)) {
            return true;
        }
        if (gate.awaitsCheck(in, caller)) {
            return false;
        }
        int length = completeFrame(in, context.frameLengthMax());
        if (length <= 0) {
            return length < 0;
        }
        if (replacesSetting(length)) {
            in.skipBytes(LENGTH_LENGTH + length);
            return true;
        }
        GoodbyeReason refusal = RequestFrame.refusal(view, 0, length);
        boolean hasContext = refusal != null;
        if (hasContext && !TracedFrame.isValid(view, length)) {
            goodbye(refusal, RequestFrame.refusalText(view, 0, length));
            return true;
        }
        if (RequestFrame.templateId(view, 0) == PingRequestDecoder.TEMPLATE_ID) {
            if (unsentPongs == UNSENT_PONGS_MAX) {
                pause();
                return false;
            }
            replyDirectly(loop.handshakes().pong(channel.alloc(), view));
        } else if (requestCount - egress.replyCount() >= context.inFlightMax || isProbeWithoutRoom()) {
            pause();
            return false;
        } else if (!offer(length, hasContext)) {
            pause();
            loop.block(this);
            return false;
        } else if (RequestFrame.isAnswered(view, 0)) {
            requestCount++;
        }
        in.skipBytes(LENGTH_LENGTH + length);
        gate.onRequestRead();
        return true;
    }

    boolean canReplyDirectly() {
        return unsentPongs < UNSENT_PONGS_MAX;
    }

    /** Sends a reply that does not involve the node. */
    void replyDirectly(ByteBuf frame) {
        unsentPongs++;
        channel.writeAndFlush(frame).addListener(sent -> {
            unsentPongs--;
            resume();
        });
    }

    private boolean offer(int frameLength, boolean hasContext) {
        int length = hasContext ? frameLength - TracedFrame.CONTEXT_LENGTH : frameLength;
        TraceParent trace = hasContext && context.isTracing ? TracedFrame.parent(view, frameLength) : null;
        Caller sender = caller.withTrace(trace);
        long timeoutNs = deadline.leftNs(lastReadNs);
        return (!point.isPeerPort() && loop.offerToReader(this, sender, lastReadNs, timeoutNs, view, 0, length))
                || (!link.ingress().holdsBack(sender, view, 0)
                        && enqueue(sender, lastReadNs, timeoutNs, deadline.spentNs(timeoutNs), view, length));
    }

    /** Only the I/O thread answers probes. If the client's replies are backed up, the probe waits here. */
    private boolean isProbeWithoutRoom() {
        return RequestFrame.templateId(view, 0) == ProbeRequestDecoder.TEMPLATE_ID
                && !readerOutput.hasCapacity()
                && !readerOutput.isEmpty();
    }

    @Override
    public boolean passToNode(Caller sender, long receivedNs, long timeoutNs, DirectBuffer frame, int length) {
        return enqueue(sender, receivedNs, timeoutNs, 0, frame, length);
    }

    @SuppressWarnings("ReferenceEquality") // a new token or trace makes a new instance
    private boolean enqueue(
            Caller sender, long receivedNs, long timeoutNs, long spentNs, DirectBuffer frame, int length) {
        if (state != State.OPEN) {
            return true; // the client is gone
        }
        Caller newCaller = sender == queuedCaller ? null : sender;
        if (!link.ingress()
                .offerRequest(id, newCaller, receivedNs, timeoutNs, spentNs, frame, length, Ingress.NO_TAIL)) {
            loop.onIngressFull();
            return false;
        }
        queuedCaller = sender;
        loop.enqueued();
        return true;
    }

    /** Returns false if the frame is no setting of the connection. */
    private boolean replacesSetting(int length) {
        switch (RequestFrame.templateId(view, 0)) {
            case SetCredentialsDecoder.TEMPLATE_ID -> replaceToken(length);
            case SetTimeoutDecoder.TEMPLATE_ID -> replaceTimeout(length);
            default -> {
                return false;
            }
        }
        return true;
    }

    private void replaceTimeout(int length) {
        SetTimeoutDecoder setting = loop.handshakes().newTimeout(view, length);
        if (setting == null) {
            goodbye(GoodbyeReason.MALFORMED, "SetTimeout is malformed");
        } else {
            deadline.onSetting(setting, lastReadNs);
        }
    }

    private void replaceToken(int length) {
        String token = loop.handshakes().newToken(view, length);
        if (token == null) {
            goodbye(
                    GoodbyeReason.MALFORMED,
                    "SetCredentials is malformed or longer than " + HANDSHAKE_FRAME_LENGTH_MAX + " bytes");
        } else {
            useToken(token);
        }
    }

    private boolean useToken(String token) {
        int growth = token.length() - caller.token().length();
        if (growth < 0) {
            holder().release(-growth);
        } else if (!holder().tryHold(growth)) {
            goodbye(GoodbyeReason.OVERLOADED, "the limit of --max-client-bytes is reached for this address");
            return false;
        }
        caller = caller.withToken(token);
        return true;
    }

    // ---- pausing

    void pause() {
        if (!isPaused) {
            isPaused = true;
            deadline.onPause();
            channel.config().setAutoRead(false);
        }
    }

    @Override
    public void resume() {
        if (!isPaused || state == State.CLOSED || partial.awaitsTurn()) {
            return;
        }
        isPaused = false;
        frameStartedNs = loop.nowNs();
        if (!partial.isEmpty()) {
            decodeCollected();
        }
        if (!isPaused && state != State.CLOSED) {
            channel.config().setAutoRead(true);
        }
        loop.announce();
    }

    /**
     * The node has finished writes since the last sweep. A client whose ping waits in the socket would take the member
     * for hung, and send all its requests again through another one. That repeats no work if this member has seen
     * only the request that waits.
     */
    void reportBusy() {
        if (state == State.OPEN
                && deadline.hadPaused()
                && (requestCount > egress.replyCount() || partial.hasSeveralFrames())
                && !isWriting()
                && unsentPongs == 0) {
            replyDirectly(loop.handshakes().busy(channel.alloc()));
        }
    }

    // ---- writing

    /** {@link NetworkLoop} flushes after the batch. */
    @Override
    public void write(ByteBuf buffer, SharedBytes tail) {
        beforeWrite();
        writtenLengths.addInt(buffer.readableBytes());
        ChannelFuture written = channel.write(buffer);
        (tail == null ? written : SharedWrite.start(this, tail)).addListener(this);
        loop.touched(this);
    }

    @Override
    public boolean canReply(long correlationId, int length) {
        return state == State.OPEN && length <= clientFrameLengthMax && readerOutput.hasCapacity();
    }

    @Override
    public void reply(DirectBuffer frame, int length) {
        requestCount--;
        beforeWrite();
        loop.touched(this);
        try {
            readerOutput.append(frame, length);
        } catch (RuntimeException | Error e) {
            channel.close(); // otherwise the client would wait for the lost reply
            throw e;
        }
    }

    void onReaderOutputTaken() {
        lastWriteNs = loop.nowNs();
        if (isPaused && channel.isActive()) {
            loop.touched(this);
            loop.wake();
        }
    }

    /** The stall timeout starts when there is something to send. */
    private void beforeWrite() {
        if (!isWriting()) {
            lastWriteNs = loop.nowNs();
        }
        if (timeline != null) {
            tellTimeline(link.timeline());
        }
    }

    /** A member that stops serving keeps what it has told, because its earlier replies may still follow. */
    @SuppressWarnings("ReferenceEquality") // the node reports only changes
    private void tellTimeline(TimelineMark current) {
        if (current != timeline && !current.isPending() && state == State.OPEN) {
            timeline = current;
            channel.write(loop.handshakes().serverHello(channel.alloc(), current));
        }
    }

    private boolean isWriting() {
        return !writtenLengths.isEmpty() || !readerOutput.isEmpty();
    }

    /** A write has completed or failed. Writes complete in order. */
    @Override
    public void operationComplete(ChannelFuture future) {
        int length = writtenLengths.pollInt() + Egress.BUFFER_COST;
        lastWriteNs = loop.nowNs();
        loop.flushed(egress, length);
    }

    /** Announces a shutdown. A client with other endpoints moves away, and still gets its pending replies. */
    void announceEnd(String text) {
        if (state == State.OPEN) {
            channel.writeAndFlush(loop.handshakes().goodbye(channel.alloc(), GoodbyeReason.CLOSING, text));
        } else {
            goodbye(GoodbyeReason.CLOSING, text);
        }
    }

    @Override
    public void goodbye(GoodbyeReason reason, String text) {
        if (state == State.SNIFFING && !point.protocols().isEmpty()) {
            // A gRPC client would report a Goodbye as an internal error. On a plain close, it connects again.
            end(reason, text, Unpooled.EMPTY_BUFFER);
        } else if (state != State.CLOSING && state != State.CLOSED) {
            endNative(reason, text);
        }
    }

    void endNative(GoodbyeReason reason, String text) {
        end(reason, text, loop.handshakes().goodbye(channel.alloc(), reason, text));
    }

    void end(GoodbyeReason reason, String text, ByteBuf lastBytes) {
        state = State.CLOSING;
        readerOutput.flush();
        link.goodbye(reason, channel, text);
        partial.release();
        channel.config().setAutoRead(true);
        closeDeadlineNs = loop.nowNs() + context.writeStallTimeoutNs;
        channel.writeAndFlush(lastBytes).addListener(future -> {
            closeDeadlineNs = loop.nowNs() + (reason == GoodbyeReason.CLOSING ? LINGER_CLOSING_NS : LINGER_NS);
            ((DuplexChannel) channel).shutdownOutput();
        });
        unregister();
    }

    // ---- deadlines

    void sweep(long nowNs) {
        deadline.onSweep(isPaused);
        switch (state) {
            case SNIFFING, HANDSHAKE -> {
                if (sniffer.refusal() != null && nowNs - startedNs > context.refusalWaitNs) {
                    goodbye(GoodbyeReason.TOO_MANY_CONNECTIONS, sniffer.refusal());
                } else if (nowNs - startedNs > context.handshakeTimeoutNs) {
                    goodbye(GoodbyeReason.HANDSHAKE_TIMEOUT, "timed out waiting for the first request");
                }
            }
            case OPEN -> sweepOpen(nowNs);
            case CLOSING -> {
                if (nowNs > closeDeadlineNs) {
                    channel.close();
                }
            }
            case CLOSED -> {}
        }
    }

    private void sweepOpen(long nowNs) {
        if (isWriting() && nowNs - lastWriteNs > context.stallNs(link.replies.isQueueShort())) {
            // The socket is full, so a Goodbye could not be sent.
            link.goodbye(GoodbyeReason.SLOW_READER, channel, "the client stopped reading its responses");
            channel.close();
        } else if (!partial.isEmpty() && !isPaused && nowNs - frameStartedNs > context.frameTimeoutNs) {
            goodbye(GoodbyeReason.FRAME_TIMEOUT, "timed out waiting for the rest of a request");
        } else if (nowNs - Math.max(lastReadNs, lastWriteNs) > ClientLinkContext.IDLE_TIMEOUT_NS
                && requestCount == egress.replyCount()) {
            goodbye(GoodbyeReason.IDLE, "the connection was idle for too long");
        }
    }
}
