package io.stele.transport.dial;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInboundHandler;
import io.stele.transport.SendResult;
import io.stele.transport.socket.RunFlag;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.agrona.DirectBuffer;

/** A connection on a Netty channel. Once it is open, any thread may send; see {@link SendQueue}. */
@SuppressWarnings("FutureReturnValueIgnored") // a failed write or close is reported as a channel event
final class ChannelConnection implements ServerConnection, Runnable {
    private final ServerHandler handler;
    private final LongConsumer onSent;
    private final SendQueue queue;
    private final RunFlag scheduled = new RunFlag();
    private final ServerReader reader;
    private volatile Channel channel;
    /** The wait strategy of the channel's thread. Set before the channel. */
    private ReplyWait replyWait;

    private volatile int wireVersion;
    private boolean isOpen;
    private boolean isEnded;

    ChannelConnection(DialerContext context, ServerHandler handler) {
        this.handler = handler;
        onSent = handler::onSent;
        queue = new SendQueue(context.ringCapacity);
        reader = new ServerReader(this, context, handler);
    }

    // ---- any thread

    @Override
    public int send(DirectBuffer request, int offset, int length, long correlationId) {
        int result = queue.offer(channel.alloc(), request, offset, length, correlationId);
        if (result == SendResult.QUEUED) {
            wake();
        }
        return result;
    }

    @Override
    public int wireVersion() {
        return wireVersion;
    }

    @Override
    public int setCredentials(String token) {
        DirectBuffer message = ClientHandshake.setCredentials(token);
        return send(message, 0, message.capacity(), 0);
    }

    private void wake() {
        Channel current = channel;
        if (current != null && scheduled.request()) {
            try {
                current.eventLoop().execute(this);
            } catch (RejectedExecutionException e) {
                queue.close(); // the network threads have ended
            }
        }
    }

    @Override
    public void schedule(Runnable task, long delayNs) {
        channel.eventLoop().schedule(task, delayNs, TimeUnit.NANOSECONDS);
    }

    @Override
    public boolean isWritable() {
        return channel.isWritable();
    }

    @Override
    public void close() {
        Channel current = channel;
        if (current != null) {
            current.close();
        }
    }

    // ---- network thread

    void attach(Channel value, ReplyWait wait) {
        replyWait = wait;
        channel = value;
    }

    ChannelInboundHandler inbound() {
        return reader;
    }

    void open(ServerIdentity server, int agreedVersion) {
        wireVersion = agreedVersion;
        isOpen = true;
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
        int total = 0;
        handler.onSending(System.nanoTime());
        while (channel.isWritable()) {
            ByteBuf batch = queue.poll();
            if (batch == null) {
                break;
            }
            total += SendQueue.forEachRequest(batch, onSent);
            channel.write(batch, channel.voidPromise());
        }
        channel.flush();
        replyWait.onSent(total);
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
        for (ByteBuf batch = queue.poll(); batch != null; batch = queue.poll()) {
            try {
                SendQueue.forEachRequest(batch, handler::onUnsent);
            } finally {
                batch.release();
            }
        }
        if (first) {
            handler.onClosed(text);
        }
    }
}
