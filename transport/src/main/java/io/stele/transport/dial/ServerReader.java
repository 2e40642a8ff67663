package io.stele.transport.dial;

import static io.stele.transport.socket.FrameDescriptor.FRAME_LENGTH_CEILING;
import static io.stele.transport.socket.FrameDescriptor.FRAME_LENGTH_MIN;
import static io.stele.transport.socket.FrameDescriptor.LENGTH_LENGTH;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.stele.protocol.HeapBuffer;
import io.stele.protocol.MalformedMessageException;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.ReplySplitter;
import io.stele.protocol.RequestFrame;
import io.stele.protocol.TimelineMark;
import io.stele.protocol.codec.BusyDecoder;
import io.stele.protocol.codec.GoodbyeDecoder;
import io.stele.protocol.codec.GoodbyeReason;
import io.stele.protocol.codec.MessageHeaderDecoder;
import io.stele.protocol.codec.ServerHelloDecoder;
import io.stele.transport.socket.FrameDescriptor;
import io.stele.transport.socket.NetworkThreads;
import io.stele.transport.tls.TlsFailures;
import java.io.IOException;
import javax.net.ssl.SSLException;

/** Reads a server's frames: the hello, then replies. It validates them as strictly as a server validates requests. */
@SuppressWarnings("FutureReturnValueIgnored") // a failed write or close is reported as a channel event
final class ServerReader extends ChannelInboundHandlerAdapter {
    /** A receive buffer that one large frame has grown beyond this is dropped afterwards. */
    private static final int RETAINED_LENGTH_MAX = 8 * 1024 * 1024;

    /** A server that trickles bytes gets this many handshake timeouts in all. */
    private static final int HANDSHAKE_STEPS_MAX = 6;

    private final ChannelConnection connection;
    private final DialerContext context;
    private final ServerHandler handler;
    private final HeapBuffer view = new HeapBuffer(new byte[0]);
    private final MessageSequence sequence = new MessageSequence();
    private final MessageHeaderDecoder headerDecoder = new MessageHeaderDecoder();
    private HeapBuffer received = new HeapBuffer();
    private int position;
    private int limit;
    private boolean isOpen;
    private boolean isTlsFailure;

    /** Whether an end before the hello suggests another kind of server, as it does if that just closes the socket. */
    private boolean isRejected = true;

    private boolean isGivenUp;
    private String ending = "the server closed the connection";

    ServerReader(ChannelConnection connection, DialerContext context, ServerHandler handler) {
        this.connection = connection;
        this.context = context;
        this.handler = handler;
    }

    @Override
    public void channelActive(ChannelHandlerContext channelContext) {
        channelContext.writeAndFlush(ClientHandshake.clientHello(
                channelContext.alloc(), DialerContext.FRAME_LENGTH_MAX, context.clientName, context.credentials.get()));
        long startNs = System.nanoTime();
        connection.schedule(() -> checkHandshake(channelContext, startNs), context.handshakeTimeoutNs);
    }

    /** A slow handshake goes on while it makes progress, because a new one would be no quicker. */
    private void checkHandshake(ChannelHandlerContext channelContext, long startNs) {
        if (isOpen || !channelContext.channel().isActive()) {
            return;
        }
        long nowNs = System.nanoTime();
        long leftNs = context.handshakeTimeoutNs - (nowNs - connection.progress.lastNs());
        if (leftNs > 0 && (nowNs - startNs) / HANDSHAKE_STEPS_MAX < context.handshakeTimeoutNs) {
            connection.schedule(() -> checkHandshake(channelContext, startNs), leftNs);
        } else {
            fail(channelContext, "no handshake in time: not a Stele server?", false);
        }
    }

    /** The client ends the handshake, which says nothing about the server. */
    void onGivenUp() {
        isGivenUp = true;
    }

    @Override
    public void channelInactive(ChannelHandlerContext channelContext) {
        try {
            end(channelContext);
        } catch (OutOfMemoryError e) {
            connection.onHandlerFailed(e);
        }
    }

    private void end(ChannelHandlerContext channelContext) {

        String text = NetworkThreads.describe(channelContext.channel().remoteAddress()) + ": " + ending;
        if (isTlsFailure) {
            handler.onTlsFailure(text);
        }
        if (isRejected && !isOpen && !isGivenUp) {
            handler.onProtocolRejected();
        }
        connection.end(text);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext channelContext, Throwable cause) {
        try {
            describe(channelContext, cause);
        } catch (OutOfMemoryError e) { // bytes may be lost, so the connection has to end
            isRejected = false;
            connection.abort();
        }
    }

    private void describe(ChannelHandlerContext channelContext, Throwable cause) {
        if (!isTlsFailure) {
            isTlsFailure = !isOpen && TlsFailures.isRejection(cause);
            fail(
                    channelContext,
                    (isTlsFailure ? "TLS handshake failed: " : "") + TlsFailures.describe(cause),
                    isDrop(cause));
        }
    }

    /** Whether the server has reset or closed the socket, or has refused the protocol that TLS offered. */
    private static boolean isDrop(Throwable failure) {
        Throwable root = failure;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        return root instanceof SSLException
                ? String.valueOf(root.getMessage()).contains("no_application_protocol")
                : root instanceof IOException && !TlsFailures.isRejection(failure);
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext channelContext) {
        if (channelContext.channel().isWritable()) {
            connection.wake(); // not at once, because this may be called within a write
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext channelContext, Object message) {
        ByteBuf in = (ByteBuf) message;
        try {
            int length = in.readableBytes();
            received.checkLimit(limit + length);
            if (in.isDirect() && in.isContiguous()) { // without Unsafe, readBytes would allocate a view
                in.internalNioBuffer(in.readerIndex(), length).get(received.byteArray(), limit, length);
            } else {
                in.readBytes(received.byteArray(), limit, length);
            }
            limit += length;
        } finally {
            in.release();
        }
        try {
            readFrames(channelContext);
        } catch (OutOfMemoryError e) {
            connection.onHandlerFailed(e);
            throw e;
        }
        if (position > 0) {
            HeapBuffer next = received.capacity() > RETAINED_LENGTH_MAX ? new HeapBuffer() : received;
            next.putBytes(0, received, position, limit - position);
            received = next;
            limit -= position;
            position = 0;
        }
    }

    private void readFrames(ChannelHandlerContext channelContext) {
        try {
            while (frame(channelContext)) {
                // each call handles one frame
            }
        } catch (MalformedMessageException e) {
            fail(channelContext, "protocol error: " + e.getMessage(), false);
        } finally {
            handler.onRepliesRead();
        }
    }

    private boolean frame(ChannelHandlerContext channelContext) {
        if (limit - position < LENGTH_LENGTH || !channelContext.channel().isActive()) {
            return false;
        }
        int length = FrameDescriptor.frameLength(received, position);
        if (length < FRAME_LENGTH_MIN || length > FRAME_LENGTH_CEILING) {
            fail(channelContext, "protocol error: " + (isOpen ? "frame length " + length : "not a Stele server"), true);
            return false;
        }
        if (limit - position < LENGTH_LENGTH + length) {
            return false;
        }
        view.wrap(received, position + LENGTH_LENGTH, length);
        position += LENGTH_LENGTH + length;
        sequence.wrap(view, 0, length);
        sequence.next();
        int templateId = RequestFrame.templateId(view, 0);
        if (templateId == GoodbyeDecoder.TEMPLATE_ID) {
            GoodbyeDecoder goodbye = new GoodbyeDecoder().wrapAndApplyHeader(view, 0, headerDecoder);
            String text = goodbye.text();
            GoodbyeReason reason = goodbye.reason();
            isRejected = false;
            isTlsFailure = !isOpen && reason == GoodbyeReason.TLS_REQUIRED;
            ending = isTlsFailure ? text : reason + ": " + text;
            if (isOpen && reason == GoodbyeReason.CLOSING && handler.onGoodbye(ending)) {
                return true;
            }
            channelContext.close();
            return false;
        }
        if (isOpen && templateId == BusyDecoder.TEMPLATE_ID) {
            handler.onBusy();
        } else if (isOpen && templateId != ServerHelloDecoder.TEMPLATE_ID) {
            while (sequence.next()) {
                // next() validates each message's lengths before the handler decodes it
            }
            if (!ReplySplitter.isPartial(view, 0)) {
                connection.onAnswered();
            }
            handler.onReply(view, 0, length);
        } else {
            hello(channelContext, templateId);
        }
        return true;
    }

    private void hello(ChannelHandlerContext channelContext, int templateId) {
        if (templateId != ServerHelloDecoder.TEMPLATE_ID) {
            throw new MalformedMessageException("message " + templateId + " instead of a hello");
        }
        ServerHelloDecoder hello = new ServerHelloDecoder().wrapAndApplyHeader(view, 0, headerDecoder);
        long clusterId = hello.clusterId();
        long memberId = hello.memberId();
        int frameLengthMax = (int) Math.min(hello.frameLengthMax(), FRAME_LENGTH_CEILING);
        if (hello.wireVersion() < FrameDescriptor.SCHEMA_VERSION_MIN) {
            fail(channelContext, FrameDescriptor.serverTooOld(hello.serverVersion()), false);
            return;
        }
        TimelineMark timeline = headerDecoder.blockLength() < ServerHelloDecoder.BLOCK_LENGTH + TimelineMark.LENGTH
                ? TimelineMark.UNKNOWN
                : TimelineMark.read(view, MessageHeaderDecoder.ENCODED_LENGTH + ServerHelloDecoder.BLOCK_LENGTH);
        ServerIdentity server = new ServerIdentity(clusterId, memberId, frameLengthMax, timeline);
        if (isOpen) {
            handler.onTimeline(server);
        } else {
            isOpen = true;
            connection.open(server);
        }
    }

    private void fail(ChannelHandlerContext channelContext, String text, boolean isRejection) {
        ending = text;
        isRejected = isRejection;
        channelContext.close();
    }
}
