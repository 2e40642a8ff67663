package io.stele.transport.dial;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.ssl.ReferenceCountedOpenSslEngine;
import io.netty.handler.ssl.SslHandler;
import io.netty.internal.tcnative.Buffer;
import io.netty.internal.tcnative.SSL;
import io.stele.transport.socket.ReusedBuffer;
import java.nio.ByteBuffer;
import javax.net.ssl.SSLException;

/**
 * Has BoringSSL encrypt and decrypt a connection's records after the handshake. An {@code SSLEngine} allocates a result
 * for each record, and {@code SslHandler} a promise; this allocates nothing.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failed write or close is reported as a channel event
final class NativeRecords extends ChannelDuplexHandler {
    private static final int PLAINTEXT_MAX = 16 * 1024;

    /** What TLS 1.2 lets a record add to its plaintext. It leaves space for an alert or a key update too. */
    private static final int EXPANSION_MAX = 2048;

    /** Owns the native state. It is only released: its own BIO is freed when this handler's replaces it. */
    private final ReferenceCountedOpenSslEngine engine;

    private final long ssl;
    private final long bio;
    private final ReusedBuffer encrypted = new ReusedBuffer();
    private final ReusedBuffer decrypted = new ReusedBuffer();
    private boolean isClosed;

    private NativeRecords(ReferenceCountedOpenSslEngine engine) {
        this.engine = engine;
        engine.retain();
        ssl = engine.sslPointer();
        bio = SSL.bioNewByteBuffer(ssl, EXPANSION_MAX);
    }

    /** Replaces the channel's handler, if that uses BoringSSL. Call it from a task, once the handshake has finished. */
    static void takeOver(Channel channel) {
        ChannelHandlerContext tls = channel.pipeline().context(SslHandler.class);
        if (tls != null && ((SslHandler) tls.handler()).engine() instanceof ReferenceCountedOpenSslEngine engine) {
            channel.flush();
            if (channel.isActive() && engine.sslPointer() != 0 && !engine.isOutboundDone() && !engine.isInboundDone()) {
                channel.pipeline().addAfter(tls.name(), null, new NativeRecords(engine));
                channel.pipeline().remove(tls.handler()); // passes on the bytes that it has not decrypted
            }
        }
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) throws SSLException {
        ByteBuf plain = contiguous(context, (ByteBuf) message);
        try {
            if (isClosed) {
                throw new SSLException("the TLS session is closed");
            }
            int length = plain.readableBytes();
            ByteBuf records = beginRecords(context, length + (length / PLAINTEXT_MAX + 1) * EXPANSION_MAX);
            while (plain.isReadable()) {
                int written = SSL.writeToSSL(
                        ssl, address(plain, plain.readerIndex()), Math.min(PLAINTEXT_MAX, plain.readableBytes()));
                if (written <= 0) {
                    endRecords(records).release();
                    throw failure();
                }
                plain.skipBytes(written);
            }
            context.write(endRecords(records), promise);
        } finally {
            plain.release();
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) throws SSLException {
        ByteBuf records = contiguous(context, (ByteBuf) message);
        int error;
        ByteBuf plain;
        try {
            if (isClosed || !records.isReadable()) {
                return;
            }
            // BoringSSL may hold the start of a record from the last read.
            plain = decrypted.take(context.alloc(), records.readableBytes() + PLAINTEXT_MAX + EXPANSION_MAX);
            error = decrypt(records, plain);
        } finally {
            records.release();
        }
        SSLException failure =
                error == SSL.SSL_ERROR_WANT_READ || error == SSL.SSL_ERROR_ZERO_RETURN ? null : failure();
        if (SSL.bioLengthNonApplication(bio) > 0) {
            context.writeAndFlush(endRecords(beginRecords(context, EXPANSION_MAX)));
        }
        context.fireChannelRead(plain);
        if (failure != null) {
            throw failure;
        }
        if (error == SSL.SSL_ERROR_ZERO_RETURN) {
            context.channel().close();
        }
    }

    /** Returns why BoringSSL has stopped, which is {@code WANT_READ} once it has taken all bytes. */
    private int decrypt(ByteBuf records, ByteBuf plain) {
        long start = address(plain, 0);
        SSL.bioSetByteBuffer(bio, address(records, records.readerIndex()), records.readableBytes(), false);
        try {
            while (true) {
                int read = SSL.readFromSSL(ssl, start + plain.writerIndex(), plain.writableBytes());
                if (read <= 0) {
                    return SSL.getError(ssl, read);
                }
                plain.writerIndex(plain.writerIndex() + read);
            }
        } finally {
            SSL.bioClearByteBuffer(bio);
        }
    }

    @Override
    public void close(ChannelHandlerContext context, ChannelPromise promise) {
        try {
            if (!isClosed && context.channel().isActive()) {
                isClosed = true;
                ByteBuf closeNotify = beginRecords(context, EXPANSION_MAX);
                SSL.shutdownSSL(ssl);
                SSL.clearError();
                context.writeAndFlush(endRecords(closeNotify));
            }
        } finally {
            context.close(promise);
        }
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        isClosed = true;
        encrypted.release();
        decrypted.release();
        engine.release();
    }

    private ByteBuf beginRecords(ChannelHandlerContext context, int capacity) {
        ByteBuf records = encrypted.take(context.alloc(), capacity);
        SSL.bioSetByteBuffer(bio, address(records, 0), records.capacity(), true);
        SSL.bioFlushByteBuffer(bio);
        return records;
    }

    private ByteBuf endRecords(ByteBuf records) {
        records.writerIndex(records.capacity() - SSL.bioLengthByteBuffer(bio));
        SSL.bioClearByteBuffer(bio);
        return records;
    }

    private SSLException failure() {
        isClosed = true;
        SSLException failure = new SSLException(SSL.getErrorString(SSL.getLastErrorNumber()));
        SSL.clearError();
        return failure;
    }

    private static ByteBuf contiguous(ChannelHandlerContext context, ByteBuf bytes) {
        if (bytes.isDirect() && bytes.isContiguous()) {
            return bytes;
        }
        try {
            return context.alloc().directBuffer(bytes.readableBytes()).writeBytes(bytes);
        } finally {
            bytes.release();
        }
    }

    private static long address(ByteBuf bytes, int index) {
        if (bytes.hasMemoryAddress()) {
            return bytes.memoryAddress() + index;
        }
        ByteBuffer view = bytes.internalNioBuffer(index, bytes.capacity() - index);
        return Buffer.address(view) + view.position();
    }
}
