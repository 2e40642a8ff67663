package io.stele.transport.server.connection;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.stream.ChunkedInput;
import io.netty.handler.stream.ChunkedWriteHandler;
import io.stele.transport.server.SharedBytes;

/**
 * Writes {@link SharedBytes} to one socket. With TLS they are encrypted piece by piece as the socket takes them, since
 * the ciphertext is a copy for each connection.
 */
final class SharedWrite implements ChunkedInput<ByteBuf> {
    private static final int CHUNK_LENGTH = 32 * 1024;

    private final SharedBytes bytes;
    private int offset;

    private SharedWrite(SharedBytes bytes) {
        this.bytes = bytes;
    }

    /** Releases the bytes when the write has completed or failed. */
    static ChannelFuture start(ClientConnection connection, SharedBytes bytes) {
        Channel channel = connection.channel;
        ChannelHandlerContext tls = channel.pipeline().context(SslHandler.class);
        if (tls != null && channel.pipeline().get(ChunkedWriteHandler.class) == null) {
            channel.pipeline().addAfter(tls.name(), null, new ChunkedWriteHandler());
        }
        return channel.write(tls == null ? bytes.slice(0, bytes.length()) : new SharedWrite(bytes))
                .addListener(written -> connection.loop.flushed(connection.egress, bytes));
    }

    @Override
    public ByteBuf readChunk(ByteBufAllocator allocator) {
        int length = Math.min(CHUNK_LENGTH, bytes.length() - offset);
        offset += length;
        return length == 0 ? null : bytes.slice(offset - length, length);
    }

    @Override
    @SuppressWarnings("deprecation") // the interface requires it
    public ByteBuf readChunk(ChannelHandlerContext context) {
        return readChunk(context.alloc());
    }

    @Override
    public boolean isEndOfInput() {
        return offset == bytes.length();
    }

    @Override
    public long length() {
        return bytes.length();
    }

    @Override
    public long progress() {
        return offset;
    }

    /** The write's listener releases the bytes. */
    @Override
    public void close() {}
}
