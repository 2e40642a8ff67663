package io.stele.gateway.grpc;

import static io.netty.handler.codec.http2.Http2CodecUtil.DEFAULT_MAX_FRAME_SIZE;
import static io.netty.handler.codec.http2.Http2CodecUtil.FRAME_HEADER_LENGTH;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http2.Http2ConnectionEncoder;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2HeadersEncoder;
import io.netty.handler.codec.http2.Http2RemoteFlowController;
import io.netty.handler.codec.http2.Http2Stream;
import io.stele.gateway.wire.WireMessage;

/**
 * Writes short unary responses, each as headers, data and trailers, into one buffer per flush. Netty's encoder would
 * take six buffers and a dozen promises for a response. It also frames the parts of long responses, with one promise
 * for a part, where Netty would take several for each frame.
 *
 * <p>It sits below Netty's HTTP/2 handler and sends its buffer ahead of anything that handler writes. Frames thus leave
 * in the order in which they were encoded, which the shared HPACK table requires.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failed write closes the connection
final class ResponseBatch extends ChannelOutboundHandlerAdapter {
    private static final int MESSAGE_LENGTH_MAX = DEFAULT_MAX_FRAME_SIZE - MessageDecoder.PREFIX_LENGTH;

    /** Three frame headers, the message prefix and both header blocks without indexing. */
    private static final int OVERHEAD = 128;

    /** One TLS record. With the heap of a small container, Netty pools no buffer that is much longer. */
    private static final int CAPACITY = 16 * 1024;

    private static final int FIRST_CAPACITY = 1024;

    private final Http2ConnectionEncoder encoder;
    private final Http2HeadersEncoder hpack;
    private ChannelHandlerContext context;
    private ByteBuf batch;
    /** Whether a part was added since the last flush. That alone makes the channel unwritable. */
    private boolean hasPart;

    ResponseBatch(Http2ConnectionEncoder encoder) {
        this.encoder = encoder;
        hpack = (Http2HeadersEncoder) encoder.configuration().headersConfiguration();
    }

    @Override
    public void handlerAdded(ChannelHandlerContext added) {
        context = added;
    }

    /** Whether the request has ended, the response fits one frame, and flow control and the socket allow it. */
    boolean accepts(Http2Stream stream, int messageLength) {
        return messageLength <= MESSAGE_LENGTH_MAX
                && context.channel().isWritable()
                && hasCredit(stream, MessageDecoder.PREFIX_LENGTH + messageLength);
    }

    /** Likewise for a part of any length, if none of its stream's data waits in Netty. */
    boolean acceptsPart(Http2Stream stream, int length) {
        return (hasPart || context.channel().isWritable())
                && hasCredit(stream, length)
                && !stream.isResetSent()
                && !encoder.flowController().hasFlowControlled(stream);
    }

    private boolean hasCredit(Http2Stream stream, int length) {
        Http2RemoteFlowController flow = encoder.flowController();
        return stream.state() == Http2Stream.State.HALF_CLOSED_REMOTE
                && flow.windowSize(stream) >= length
                && flow.windowSize(encoder.connection().connectionStream()) >= length
                && !encoder.connection().goAwaySent();
    }

    /** Takes the part over. Its frames are sent even if the stream is reset meanwhile. */
    ChannelFuture addPart(Http2Stream stream, ByteBuf part) throws Http2Exception {
        try {
            int length = part.readableBytes();
            send();
            hasPart = true;
            ChannelPromise written = context.newPromise();
            encoder.flowController().incrementWindowSize(stream, -length);
            encoder.flowController().incrementWindowSize(encoder.connection().connectionStream(), -length);
            do {
                int frameLength = Math.min(part.readableBytes(), DEFAULT_MAX_FRAME_SIZE);
                batch = context.alloc().directBuffer(FRAME_HEADER_LENGTH);
                frameHeader(frameLength, Http2FrameTypes.DATA, 0, stream.id());
                send();
                ByteBuf data = part.readRetainedSlice(frameLength);
                context.write(data, part.isReadable() ? context.voidPromise() : written);
            } while (part.isReadable());
            return written;
        } finally {
            part.release();
        }
    }

    /** Takes the message over. The caller closes the stream and flushes. */
    void add(Http2Stream stream, Object message, int messageLength) throws Http2Exception {
        try {
            reserve(OVERHEAD + messageLength);
            int length = MessageDecoder.PREFIX_LENGTH + messageLength;
            encoder.flowController().incrementWindowSize(encoder.connection().connectionStream(), -length);
            headers(stream.id(), GrpcHeaders.RESPONSE, Http2Flags.END_HEADERS);
            frameHeader(length, Http2FrameTypes.DATA, 0, stream.id());
            batch.writeByte(0).writeInt(messageLength);
            WireMessage.copy(message, batch);
            headers(stream.id(), GrpcHeaders.OK_TRAILERS, Http2Flags.END_HEADERS | Http2Flags.END_STREAM);
        } catch (Http2Exception | RuntimeException | Error e) {
            discard(); // it may end in part of a frame; the caller closes the connection
            WireMessage.release(message);
            throw e;
        }
    }

    /** Each buffer is twice as long as the one before it, so an unsent buffer is never mostly empty. */
    private void reserve(int length) {
        int capacity = FIRST_CAPACITY;
        if (batch != null) {
            if (batch.writableBytes() >= length) {
                return;
            }
            capacity = Math.min(CAPACITY, 2 * batch.capacity());
            send();
        }
        batch = context.alloc().directBuffer(Math.max(capacity, length));
    }

    private void headers(int streamId, Http2Headers headers, int flags) throws Http2Exception {
        int start = batch.writerIndex();
        frameHeader(0, Http2FrameTypes.HEADERS, flags, streamId);
        hpack.encodeHeaders(streamId, headers, batch);
        batch.setMedium(start, batch.writerIndex() - start - FRAME_HEADER_LENGTH);
    }

    private void frameHeader(int length, byte type, int flags, int streamId) {
        batch.writeInt(length << Byte.SIZE | type).writeByte(flags).writeInt(streamId);
    }

    private void send() {
        if (batch != null) {
            ByteBuf full = batch;
            batch = null;
            context.write(full, context.voidPromise());
        }
    }

    private void discard() {
        if (batch != null) {
            batch.release();
            batch = null;
        }
    }

    @Override
    public void write(ChannelHandlerContext ignored, Object frame, ChannelPromise promise) {
        send();
        context.write(frame, promise);
    }

    @Override
    public void flush(ChannelHandlerContext ignored) {
        send();
        hasPart = false;
        context.flush();
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ignored) {
        discard();
    }
}
