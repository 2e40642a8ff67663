package io.stele.transport.client;

import static io.stele.transport.socket.FrameDescriptor.FRAME_LENGTH_MIN;
import static io.stele.transport.socket.FrameDescriptor.HANDSHAKE_FRAME_LENGTH_MAX;
import static io.stele.transport.socket.FrameDescriptor.LENGTH_LENGTH;
import static io.stele.transport.socket.FrameDescriptor.PREFACE_LENGTH;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.DuplexChannel;
import io.stele.protocol.RequestFrame;
import io.stele.protocol.TraceParent;
import io.stele.protocol.TracedFrame;
import io.stele.protocol.codec.ClientHelloDecoder;
import io.stele.protocol.codec.GoodbyeReason;
import io.stele.protocol.codec.PingRequestDecoder;
import io.stele.protocol.codec.ProbeRequestDecoder;
import io.stele.protocol.codec.SetCredentialsDecoder;
import io.stele.protocol.codec.SetTimeoutDecoder;
import io.stele.transport.socket.CallerTimeouts;
import io.stele.transport.socket.FrameDescriptor;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.collections.IntArrayQueue;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The server's side of one native connection: preface, handshake, requests and Goodbye.
 *
 * <p>Complete frames are copied from the socket's read buffer straight to the ingress ring. Only a frame that arrives
 * in pieces is collected, in a buffer that grows with the bytes received, never with the announced length.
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
    private static final int SNIFFED_LENGTH_MAX = 64;
    private static final String UNSUPPORTED_VERSION = "the client's version of the native protocol is not supported";
    private static final String CLIENT_TOO_OLD =
            "the client is older than release 0.9.0; upgrade the Java client, stelectl or stele to 0.9.0 or newer";

    /** Reading stops when this many ping replies are unsent because the client does not read. */
    static final int UNSENT_PONGS_MAX = 64;

    private static final int COLLECTED_LENGTH_MIN = 256;

    final NetworkLoop loop;
    final Channel channel;
    final Egress egress;
    final ReaderOutput readerOutput = new ReaderOutput(this);
    private final NettyClientLink link;
    private final ListenPoint point;
    private final ClientLinkContext context;
    private final PartialBudget.Holder partial;
    private final UnsafeBuffer view = new UnsafeBuffer(0, 0);

    /** The lengths of the buffers that the socket has not taken yet. */
    final IntArrayQueue writtenLengths = new IntArrayQueue();

    private int unsentPongs;

    private State state = State.SNIFFING;
    /** Why the connection is refused as soon as its first bytes tell the protocol; null if it is admitted. */
    private String refusal;

    private final Clearance clearance = new Clearance();
    /** Whether the node is checking the client's credentials, before a long request is buffered. */
    private boolean isChecking;
    /** Whether the long request that is arriving may be buffered. */
    private boolean isFrameCleared;
    /** The remaining bytes of a refused request, which are discarded. */
    private int skippedLength;

    private long id;
    private Caller caller = Caller.ANONYMOUS;

    /** The sender of the last request in the node's queue. */
    private Caller queuedCaller;

    /** From the last SetTimeout. */
    private long callerTimeoutNs;

    /**
     * The wait in the client, but no more than the time left. Another member or the network may have caused that wait,
     * and a request that had less than half of its timeout here says little about callers that have all of it.
     */
    private long callerSpentNs;

    /**
     * When the client sent the last SetTimeout, by this member's clock. Each states the time since the one before it,
     * so one that is read later than that has waited in the socket.
     */
    private long sentNs;

    /** Whether the connection was paused since the last sweep, and in the interval before. If not, it has no queue. */
    private boolean hasPaused;

    private boolean hadPaused;

    private int clientFrameLengthMax;
    private ByteBuf collected;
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
        partial = loop.partialBudget.open(channel, this::resume);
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
        AcceptedSocket slot = AcceptedSocket.of(channel);
        refusal = slot.refusal;
        if (refusal != null) {
            if (!maySpeakAnotherProtocol()) {
                goodbye(GoodbyeReason.TOO_MANY_CONNECTIONS, refusal);
            }
        } else if (point.use() != PortUse.METRICS
                && (point.isPeerPort()
                        || !link.requiresAuthentication()
                        || !ChannelCaller.certificates(channel).isEmpty())) {
            link.limit(point).onAuthenticated(slot);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext handlerContext) {
        state = State.CLOSED;
        releaseCollected();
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
    }

    @Override
    public void channelRead(ChannelHandlerContext handlerContext, Object message) {
        ByteBuf received = DirectBuffers.offHeap((ByteBuf) message, channel.alloc());
        lastReadNs = loop.nowNs();
        if (collected == null) {
            decode(received);
            keep(received);
        } else if (collect(received)) {
            decodeCollected();
        }
        awaitTurn();
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext handlerContext) {
        loop.announce();
    }

    // ---- reading

    private void decodeCollected() {
        ByteBuf bytes = collected;
        int start = bytes.readerIndex();
        collected = null;
        decode(bytes);
        if (bytes.readerIndex() != start) {
            frameStartedNs = lastReadNs;
            partial.endTurn();
        }
        if (bytes.isReadable()) {
            collected = bytes;
        } else {
            bytes.release();
            partial.release(partial.held());
        }
    }

    /** Consumes all complete frames, or handshake steps, in the buffer. */
    private void decode(ByteBuf in) {
        boolean progress = true;
        while (progress && in.isReadable()) {
            progress = switch (state) {
                case SNIFFING -> sniff(in);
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

    private boolean sniff(ByteBuf in) {
        if (!point.use().isNative()) {
            return sniffOtherProtocols(in, 0);
        }
        int length = Math.min(in.readableBytes(), PREFACE_LENGTH);
        for (int i = 0; i < length; i++) {
            if (in.getByte(in.readerIndex() + i) != FrameDescriptor.preface().getByte(i)) {
                return sniffOtherProtocols(in, i);
            }
        }
        if (length < PREFACE_LENGTH) {
            return false;
        }
        in.skipBytes(PREFACE_LENGTH);
        state = State.HANDSHAKE;
        if (refusal != null) {
            goodbye(GoodbyeReason.TOO_MANY_CONNECTIONS, refusal);
        }
        return true;
    }

    private boolean sniffOtherProtocols(ByteBuf in, int matched) {
        boolean more = false;
        int length = Math.min(in.readableBytes(), SNIFFED_LENGTH_MAX);
        view.wrap(in.memoryAddress() + in.readerIndex(), length);
        for (PortProtocol protocol : point.protocols()) {
            switch (protocol.sniff(view, length)) {
                case YES -> {
                    if (refusal != null) {
                        refuseOtherProtocol(in);
                        return true;
                    }
                    adopt(protocol, in);
                    return false;
                }
                case MORE -> more = true;
                case NO -> {}
            }
        }
        if (more && length < SNIFFED_LENGTH_MAX) {
            return false;
        }
        ByteBuf reply = point.isPeerPort() ? PeerPortRefusal.reply(in) : null;
        if (reply != null) {
            end(GoodbyeReason.BAD_PREFACE, PeerPortRefusal.TEXT, reply);
        } else if (matched == PREFACE_LENGTH - 2) {
            endNative(GoodbyeReason.UNSUPPORTED_VERSION, UNSUPPORTED_VERSION);
        } else if (view.getByte(0) == TlsHandshake.FIRST_BYTE) {
            endNative(
                    GoodbyeReason.BAD_PREFACE,
                    "the client started TLS on a plaintext port; it must use an http:// URL");
        } else {
            endNative(GoodbyeReason.BAD_PREFACE, "the client's protocol is not served on this port");
        }
        return true;
    }

    /** A gRPC client gets a plain close. After an HTTP/2 handshake, it would connect again without a backoff. */
    private void refuseOtherProtocol(ByteBuf in) {
        ByteBuf reply = HttpRefusal.beginsHttp1(in)
                ? HttpRefusal.reply(in, "503 Service Unavailable", refusal)
                : Unpooled.EMPTY_BUFFER;
        end(GoodbyeReason.TOO_MANY_CONNECTIONS, refusal, reply);
    }

    private void adopt(PortProtocol protocol, ByteBuf in) {
        ByteBuf received = in.retainedSlice();
        in.skipBytes(in.readableBytes());
        state = State.CLOSED;
        releaseCollected();
        loop.remove(this);

        channel.pipeline().remove(this);
        HeldReads held = channel.pipeline().get(HeldReads.class);
        if (held != null) {
            held.putBack(received);
        }
        try {
            protocol.adopt(channel, held == null ? received : Unpooled.EMPTY_BUFFER);
        } catch (RuntimeException | OutOfMemoryError e) { // such as no thread or descriptor left to start the gateway
            link.goodbye(GoodbyeReason.OVERLOADED, channel, "cannot serve the client's protocol: " + e);
            channel.close();
        }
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
        sentNs = lastReadNs;
        hello.skipClientName();
        if (!useToken(Handshakes.token(hello))) {
            return true;
        }
        if (link.table().add(this) == 0) { // the evicted connection is still closing
            goodbye(GoodbyeReason.TOO_MANY_CONNECTIONS, link.limit(point).refusal());
            return true;
        }
        if (!link.ingress().offer(Ingress.CONNECTED, id)) {
            link.table().remove(this);
            pause();
            loop.block(this);
            return false;
        }
        in.skipBytes(LENGTH_LENGTH + length);
        state = State.OPEN;
        isRegistered = true;
        loop.enqueued();
        channel.writeAndFlush(loop.handshakes().serverHello(channel.alloc()));
        return true;
    }

    private boolean request(ByteBuf in) {
        if (skippedLength > 0) {
            int skipped = Math.min(skippedLength, in.readableBytes());
            skippedLength -= skipped;
            in.skipBytes(skipped);
            return true;
        }
        if (awaitsCheck(in)) {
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
        isFrameCleared = false;
        return true;
    }

    /** Whether the frame that starts here is a long one of a client that the node has yet to authenticate. */
    private boolean awaitsCheck(ByteBuf in) {
        int length = in.readableBytes() < LENGTH_LENGTH ? 0 : in.getIntLE(in.readerIndex());
        if (length <= Clearance.UNCHECKED_LENGTH_MAX || length > context.frameLengthMax() || isFrameCleared) {
            return false;
        }
        if (!isChecking && (!link.requiresAuthentication() || clearance.covers(caller.token(), loop.nowNs()))) {
            isFrameCleared = true;
            return false;
        }
        int idOffset = LENGTH_LENGTH + FRAME_LENGTH_MIN;
        if (in.readableBytes() >= idOffset + Long.BYTES) {
            pause();
            if (!isChecking && unsentPongs < UNSENT_PONGS_MAX) {
                isChecking = true;
                long correlationId = in.getLongLE(in.readerIndex() + idOffset);
                new CallerCheck(link, channel, caller, correlationId, error -> onChecked(error, length)).start();
            }
        }
        return true;
    }

    private void onChecked(ByteBuf error, int length) {
        isChecking = false;
        if (error == null) {
            isFrameCleared = true;
            clearance.grant(caller.token(), loop.nowNs());
        } else {
            skippedLength = LENGTH_LENGTH + length;
            replyDirectly(error);
        }
        resume();
    }

    /** Sends a reply that does not involve the node. */
    private void replyDirectly(ByteBuf frame) {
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
        long waitedNs = waitInSocketNs(callerTimeoutNs / CallerTimeouts.STEPS);
        long timeoutNs = callerTimeoutNs == 0 ? 0 : Math.max(1, callerTimeoutNs - waitedNs);
        long spentNs = callerSpentNs + callerTimeoutNs - timeoutNs;
        return (!point.isPeerPort() && loop.offerToReader(this, sender, lastReadNs, timeoutNs, view, 0, length))
                || enqueue(sender, lastReadNs, timeoutNs, spentNs, view, length);
    }

    /** The wait of the frame that was just read, which the client sent at most this long after {@link #sentNs}. */
    private long waitInSocketNs(long laterNs) {
        return hasPaused || hadPaused ? Math.max(0, lastReadNs - sentNs - laterNs) : 0;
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
        if (link.ingress().holdsBack(sender, frame, 0)
                || !link.ingress()
                        .offerRequest(id, newCaller, receivedNs, timeoutNs, spentNs, frame, length, Ingress.NO_TAIL)) {
            loop.onIngressFull();
            return false;
        }
        queuedCaller = sender;
        loop.enqueuedRequest(frame, 0);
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
            callerTimeoutNs = TimeUnit.MILLISECONDS.toNanos(setting.timeoutMs());
            callerSpentNs = Math.min(callerTimeoutNs, TimeUnit.MILLISECONDS.toNanos(setting.spentMs()));
            sentNs = lastReadNs - waitInSocketNs(TimeUnit.MILLISECONDS.toNanos(setting.intervalMs()));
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

    // ---- incomplete frames

    /** Keeps the unconsumed bytes. A short rest is copied, so that it does not pin a large read buffer. */
    private void keep(ByteBuf received) {
        int length = received.readableBytes();
        if (length == 0 || state == State.CLOSED) {
            received.release();
            return;
        }
        frameStartedNs = lastReadNs;
        if (length >= received.capacity() / 2) {
            collected = received;
        } else {
            collected = channel.alloc().directBuffer(Math.max(COLLECTED_LENGTH_MIN, length));
            collected.writeBytes(received);
            received.release();
        }
        if (!partial.tryHold(collected.capacity())) {
            overloaded();
        }
    }

    private boolean collect(ByteBuf received) {
        int before = collected.capacity();
        int needed = collected.readableBytes() + received.readableBytes();
        if (received.readableBytes() > collected.writableBytes()) {
            ByteBuf larger = channel.alloc().directBuffer(Math.max(needed, Math.min(2 * before, growthMax())));
            larger.writeBytes(collected);
            collected.release();
            collected = larger;
        }
        collected.writeBytes(received);
        received.release();
        if (!partial.tryHold(collected.capacity())) {
            overloaded();
            return false;
        }
        return true;
    }

    private int growthMax() {
        return LENGTH_LENGTH + (state == State.OPEN ? context.frameLengthMax() : HANDSHAKE_FRAME_LENGTH_MAX);
    }

    private void overloaded() {
        releaseCollected();
        goodbye(GoodbyeReason.OVERLOADED, "the memory limit for partly received requests is reached");
    }

    /** While memory is short, stops reading a long frame until other connections have finished theirs. */
    private void awaitTurn() {
        if (collected == null
                || isPaused
                || state != State.OPEN
                || collected.readableBytes() < LENGTH_LENGTH
                || collected.getIntLE(collected.readerIndex()) <= Clearance.UNCHECKED_LENGTH_MAX) {
            return;
        }
        partial.requestTurn();
        if (partial.awaitsTurn()) {
            pause();
        }
    }

    private void releaseCollected() {
        partial.release(partial.held());
        if (collected != null) {
            collected.release();
            collected = null;
        }
    }

    // ---- pausing

    private void pause() {
        if (!isPaused) {
            isPaused = true;
            hasPaused = true;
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
        if (collected != null) {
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
        if (state == State.OPEN && hadPaused && hasSeveralRequests() && !isWriting() && unsentPongs == 0) {
            replyDirectly(loop.handshakes().busy(channel.alloc()));
        }
    }

    private boolean hasSeveralRequests() {
        int length = collected == null ? 0 : collected.readableBytes() - LENGTH_LENGTH;
        return requestCount > egress.replyCount()
                || (length > 0 && length > collected.getIntLE(collected.readerIndex()));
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
        if (maySpeakAnotherProtocol()) {
            end(reason, text, Unpooled.EMPTY_BUFFER);
        } else if (state != State.CLOSING && state != State.CLOSED) {
            endNative(reason, text);
        }
    }

    /** A gRPC client would report a Goodbye as an internal error. On a plain close, it connects again. */
    private boolean maySpeakAnotherProtocol() {
        return state == State.SNIFFING && !point.protocols().isEmpty();
    }

    private void endNative(GoodbyeReason reason, String text) {
        end(reason, text, loop.handshakes().goodbye(channel.alloc(), reason, text));
    }

    private void end(GoodbyeReason reason, String text, ByteBuf lastBytes) {
        state = State.CLOSING;
        readerOutput.flush();
        link.goodbye(reason, channel, text);
        releaseCollected();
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
        hadPaused = hasPaused;
        hasPaused = isPaused;
        switch (state) {
            case SNIFFING, HANDSHAKE -> {
                if (refusal != null && nowNs - startedNs > LINGER_NS) {
                    goodbye(GoodbyeReason.TOO_MANY_CONNECTIONS, refusal);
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
        if (isWriting() && nowNs - lastWriteNs > context.stallNs(link.isQueueShort())) {
            // The socket is full, so a Goodbye could not be sent.
            link.goodbye(GoodbyeReason.SLOW_READER, channel, "the client stopped reading its responses");
            channel.close();
        } else if (collected != null && !isPaused && nowNs - frameStartedNs > context.frameTimeoutNs) {
            goodbye(GoodbyeReason.FRAME_TIMEOUT, "timed out waiting for the rest of a request");
        } else if (context.idleTimeoutNs > 0
                && nowNs - Math.max(lastReadNs, lastWriteNs) > context.idleTimeoutNs
                && requestCount == egress.replyCount()) {
            goodbye(GoodbyeReason.IDLE, "the connection was idle for too long");
        }
    }
}
