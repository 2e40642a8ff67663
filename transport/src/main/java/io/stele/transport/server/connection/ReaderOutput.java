package io.stele.transport.server.connection;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.stele.transport.server.IoReader;
import io.stele.transport.server.limit.MemoryBudget;
import io.stele.transport.socket.FrameDescriptor;
import org.agrona.DirectBuffer;
import org.agrona.collections.IntArrayQueue;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The replies of the {@link IoReader} on their way to one socket. Those of one turn share a system call.
 *
 * <p>They may take little memory. The reads of a client that does not keep up go to the node, whose budget for unsent
 * replies then applies. The network thread owns all state.
 */
final class ReaderOutput implements ChannelFutureListener {
    /** The unsent bytes of all connections of a thread. */
    static final long THREAD_BYTES_MAX = MemoryBudget.THREAD_BYTES / 2;

    /** The unsent bytes of one connection. Half as many are offered to the socket before the turn ends. */
    private static final int CONNECTION_BYTES_MAX = 128 * 1024;

    /** One TLS record. With a small heap, Netty pools no longer buffer. */
    private static final int BUFFER_LENGTH_MAX = 16 * 1024;

    private final ClientConnection connection;
    private final UnsafeBuffer view = new UnsafeBuffer(0, 0);
    private final IntArrayQueue writtenCosts = new IntArrayQueue();
    private ByteBuf out;
    private int outCost;
    private int lastLength;
    private int unsentBytes;

    ReaderOutput(ClientConnection connection) {
        this.connection = connection;
    }

    boolean hasCapacity() {
        return unsentBytes < CONNECTION_BYTES_MAX && connection.loop.readerBytes < THREAD_BYTES_MAX;
    }

    boolean isEmpty() {
        return unsentBytes == 0;
    }

    void append(DirectBuffer frame, int length) {
        int framed = FrameDescriptor.LENGTH_LENGTH + length;
        if (out != null && out.writerIndex() + framed > BUFFER_LENGTH_MAX) {
            write();
        }
        if (out == null) {
            out = connection.channel.alloc().directBuffer(Math.max(framed, lastLength));
        }
        out.ensureWritable(framed).writeIntLE(length);
        view.wrap(out.memoryAddress() + out.writerIndex(), length);
        view.putBytes(0, frame, 0, length);
        out.writerIndex(out.writerIndex() + length);
        int cost = out.capacity() + Egress.BUFFER_COST;
        count(cost - outCost);
        outCost = cost;
        if (unsentBytes >= CONNECTION_BYTES_MAX / 2) {
            flush();
        }
    }

    /** Flushes the channel, also if there are no replies here. */
    void flush() {
        if (out != null) {
            write();
        }
        connection.channel.flush();
    }

    private void write() {
        ByteBuf full = out;
        out = null;
        lastLength = Math.min(BUFFER_LENGTH_MAX, full.writerIndex());
        writtenCosts.addInt(outCost);
        outCost = 0;
        connection.channel.write(full).addListener(this);
    }

    /** A write has completed or failed. Writes complete in order. */
    @Override
    public void operationComplete(ChannelFuture future) {
        count(-writtenCosts.pollInt());
        connection.onReaderOutputTaken();
    }

    private void count(int bytes) {
        unsentBytes += bytes;
        connection.loop.readerBytes += bytes;
    }
}
