package io.stele.transport.dial;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInboundHandler;
import io.stele.protocol.SendResult;
import io.stele.transport.socket.ReusedBuffer;
import io.stele.transport.socket.RunFlag;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;

/** A connection on a Netty channel. Once it is open, any thread may send; see {@link SendQueue}. */
@SuppressWarnings("FutureReturnValueIgnored") // a failed write or close is reported as a channel event
final class ChannelConnection implements ServerConnection, Runnable {
    private static final int WRITE_CHUNKS_MAX = 4;

    final HandshakeProgress progress;

    private final Dialer dialer;
    private final Runnable guardedRun;
    private final ServerHandler handler;
    private final SendBatch batch;
    private final Runnable wakeUp = this::wake;
    private final ReusedBuffer sendBuffer = new ReusedBuffer();
    private final ReceiveBuffers receiveBuffers = new ReceiveBuffers();
    private final SendQueue queue;
    private final RunFlag scheduled = new RunFlag();
    private final ServerReader reader;
    private volatile Channel channel;
    /** The wait strategy of the channel's thread. Set before the channel. */
    private ReplyWait replyWait;

    /** The task that was passed to {@link #execute} last, or null. */
    private Dialer.Guarded last;

    private int dueCount;
    private boolean isOpen;
    private boolean isEnded;

    ChannelConnection(Dialer dialer, DialerContext context, ServerHandler handler) {
        this.dialer = dialer;
        this.handler = handler;
        batch = dialer.batch();
        progress = new HandshakeProgress(handler);
        guardedRun = dialer.new Guarded(this);
        queue = new SendQueue(context.ringCapacity);
        reader = new ServerReader(this, context, handler);
    }

    // ---- any thread

    @Override
    public int send(DirectBuffer request, int offset, int length, long correlationId) {
        return wakeIfQueued(queue.offer(request, offset, length, correlationId));
    }

    @Override
    public int send(DirectBuffer request, int offset, int length, long correlationId, long timeoutNs, long spentNs) {
        return wakeIfQueued(queue.offer(request, offset, length, correlationId, timeoutNs, spentNs));
    }

    private int wakeIfQueued(int result) {
        if (result == SendResult.QUEUED && scheduled.request()) {
            batch.wake(wakeUp);
        }
        return result;
    }

    @Override
    public int setCredentials(String token) {
        DirectBuffer message = ClientHandshake.setCredentials(token);
        return send(message, 0, message.capacity(), 0);
    }

    void wake() {
        executeGuarded(guardedRun);
    }

    @Override
    public void execute(Runnable task) {
        Dialer.Guarded guarded = last;
        if (guarded == null || !task.equals(guarded.task)) {
            guarded = dialer.new Guarded(task);
            last = guarded;
        }
        executeGuarded(guarded);
    }

    private void executeGuarded(Runnable task) {
        try {
            channel.eventLoop().execute(task);
        } catch (RejectedExecutionException e) {
            queue.close(); // the network threads have ended
        } catch (OutOfMemoryError e) {
            dialer.fail(e);
        }
    }

    @Override
    public void schedule(Runnable task, long delayNs) {
        try {
            channel.eventLoop().schedule(dialer.new Guarded(task), delayNs, TimeUnit.NANOSECONDS);
        } catch (OutOfMemoryError e) {
            abort();
        }
    }

    /** Only this connection depends on what was lost, so a new one cures it. */
    void abort() {
        try {
            channel.close();
        } catch (OutOfMemoryError e) {
            dialer.fail(e);
        }
    }

    /** The handler was cut short, and may have lost a reply or an event. */
    void onHandlerFailed(Error error) {
        dialer.fail(error);
    }

    @Override
    public boolean isWritable() {
        return channel.isWritable();
    }

    @Override
    public void close() {
        Channel current = channel;
        if (current != null) {
            batch.flush();
            current.close();
        }
    }

    // ---- network thread

    void attach(Channel value, ReplyWait wait) {
        replyWait = wait;
        channel = value;
        value.config().setRecvByteBufAllocator(receiveBuffers);
        handler.onDialling(() -> execute(this::giveUp));
    }

    /** Closes the socket itself, because TLS would first try to say goodbye. */
    private void giveUp() {
        if (!isOpen && channel.isOpen()) {
            reader.onGivenUp();
            channel.pipeline().firstContext().close();
        }
    }

    ChannelInboundHandler inbound() {
        return reader;
    }

    void open(ServerIdentity server) {
        isOpen = true;
        channel.pipeline().remove(progress);
        channel.eventLoop().execute(() -> NativeRecords.takeOver(channel));
        handler.onConnected(this, server);
        run();
    }

    /** Writes the queued frames while the socket is writable. */
    @Override
    public void run() {
        scheduled.begin();
        if (isEnded) {
            end("closed");
            return;
        }
        if (!isOpen) {
            return;
        }
        handler.onSending(System.nanoTime());
        int count = 0;
        try {
            // Frames that are queued meanwhile wait for the next run, so a busy caller cannot keep the thread from
            // reading.
            for (int left = queue.chunkCount(); left > 0 && channel.isWritable(); left -= WRITE_CHUNKS_MAX) {
                count += write(Math.min(left, WRITE_CHUNKS_MAX));
            }
        } catch (OutOfMemoryError e) { // the requests are retried on a new connection, or fail with this cause
            channel.pipeline().fireExceptionCaught(e);
        }
        dueCount += count;
        replyWait.onSent(count);
    }

    /** Returns the number of requests that begin in what it has written. */
    private int write(int chunkCount) {
        ByteBuf out = sendBuffer.take(channel.alloc(), chunkCount * SendQueue.CHUNK_LENGTH);
        int count = 0;
        for (int left = chunkCount; left > 0; left--) {
            SendQueue.Chunk chunk = queue.poll();
            out.writeBytes(chunk.bytes.byteArray(), 0, chunk.length);
            for (int i = 0; i < chunk.requestIds.size(); i++) {
                handler.onSent(chunk.requestIds.getLong(i));
            }
            count += chunk.requestIds.size();
            queue.recycle(chunk);
        }
        channel.writeAndFlush(out, channel.voidPromise());
        return count;
    }

    /** The last frame of a reply has arrived. */
    void onAnswered() {
        if (dueCount > 0) {
            dueCount--;
            replyWait.onEnded(1);
        }
    }

    /** The connection could not be made. */
    void failed(String text) {
        if (channel == null || channel.eventLoop().inEventLoop()) {
            end(text);
        } else {
            channel.eventLoop().execute(() -> end(text));
        }
    }

    /** Stops accepting requests, and returns the unsent ones to the handler. */
    void end(String text) {
        boolean first = !isEnded;
        queue.close();
        isEnded = true;
        sendBuffer.release();
        receiveBuffers.release();
        if (dueCount > 0) {
            replyWait.onEnded(dueCount);
            dueCount = 0;
        }
        for (var chunk = queue.poll(); chunk != null; chunk = queue.poll()) {
            chunk.requestIds.forEachOrderedLong(handler::onUnsent);
        }
        if (first) {
            handler.onClosed(text);
        }
    }
}
