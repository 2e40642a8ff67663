package io.stele.transport.server.connection;

import io.netty.channel.EventLoop;
import io.stele.protocol.codec.GoodbyeReason;
import io.stele.transport.server.IoReader;
import io.stele.transport.server.SharedBytes;
import io.stele.transport.server.limit.MemoryAccount;
import io.stele.transport.server.limit.PartialBudget;
import io.stele.transport.server.port.Caller;
import io.stele.transport.socket.RunFlag;
import java.lang.invoke.VarHandle;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.DirectBuffer;
import org.agrona.collections.LongArrayList;

/**
 * One network thread of the server: its connections, their reply queue, and the connections that wait for the ingress
 * ring.
 *
 * <p>As a task it drains the reply queue and gives the {@link IoReader} a turn. The node schedules that task at most
 * once until it has run.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failed write or close is reported as a channel event
final class NetworkLoop implements Runnable {
    private static final int REPLY_QUEUE_CAPACITY = 8 * 1024;
    private static final long SWEEP_INTERVAL_MAX_NS = TimeUnit.MILLISECONDS.toNanos(250);

    /**
     * The node gives the thread at most this many long shared bytes at a time, so that it also gets to read its
     * sockets.
     */
    private static final int PACED_BYTES_MAX = 1024 * 1024;

    /** Shorter shared bytes are not paced, because deferring them would cost as much as writing them. */
    private static final int PACED_LENGTH_MIN = 16 * 1024;

    private final NettyClientLink link;
    private final EventLoop eventLoop;
    private final Runnable nodeWakeup;
    private final ReplyQueue replyQueue = new ReplyQueue(REPLY_QUEUE_CAPACITY);
    private final Handshakes handshakes;
    private final boolean isForeign;
    final PartialBudget partialBudget;
    private final long sweepIntervalNs;
    private final Runnable announceTask = this::announceNow;
    private final Runnable laterTurnTask = this::runLaterTurn;
    private final RunFlag scheduled = new RunFlag();
    /** Set by the side that found a queue full. The other side wakes it when there is capacity. */
    private final AtomicBoolean isIngressBlocked = new AtomicBoolean();

    /** The {@link Ingress#retryCount} before the blocked connections last tried again. */
    private volatile long retriedCount;

    private final AtomicBoolean isReplyQueueBlocked = new AtomicBoolean();
    /** Written by the network thread. */
    private final AtomicLong flushedBytes = new AtomicLong();

    /** Totals of {@link #pacedLength}: given by the node's thread, drained, and offered to the sockets. */
    private long pacedBytesGiven;

    private long pacedBytesDrained;
    private volatile long pacedBytesWritten;

    private final ArrayList<ClientConnection> connections = new ArrayList<>();
    private final Set<LocalConnection> locals = new LinkedHashSet<>();
    private final ArrayList<ClientConnection> touched = new ArrayList<>();

    /** Each connection once, although a reply or a Busy frame also makes it try again. */
    private final Set<Recipient> blocked = new LinkedHashSet<>();

    private final LongArrayList disconnected = new LongArrayList();
    private IoReader reader = IoReader.NONE;

    /** The unsent bytes of all {@link ReaderOutput}s of this thread. */
    long readerBytes;

    private int readCount;
    private boolean isTurnDue;
    private boolean isLaterTurnDue;
    private boolean hasEnqueued;
    private boolean isAnnounceDue;
    private boolean isSweeping;
    private long sweptWriteCount;

    /** {@code isForeign}: the loop belongs to an in-process client, not to the link or the node. */
    NetworkLoop(NettyClientLink link, EventLoop eventLoop, boolean isForeign) {
        ClientLinkContext context = link.context();
        this.isForeign = isForeign;
        nodeWakeup = isForeign ? context.localWakeup : link.nodeWakeup();
        this.link = link;
        this.eventLoop = eventLoop;
        this.handshakes = new Handshakes(context);
        // Peers with TLS have a budget of their own, which clients cannot fill.
        long foreignBytes = context.memory.shareBytes();
        MemoryAccount foreign = new MemoryAccount(foreignBytes / PartialBudget.SHARES_MIN, foreignBytes, () -> false);
        partialBudget = isForeign ? new PartialBudget(foreign, context.frameLengthMax()) : link.partialBudget();
        long shortestNs =
                Math.min(Math.min(context.handshakeTimeoutNs, context.frameTimeoutNs), context.writeStallTimeoutNs);
        this.sweepIntervalNs =
                Math.max(TimeUnit.MILLISECONDS.toNanos(5), Math.min(SWEEP_INTERVAL_MAX_NS, shortestNs / 4));
    }

    boolean isForeign() {
        return isForeign;
    }

    EventLoop eventLoop() {
        return eventLoop;
    }

    ReplyQueue replyQueue() {
        return replyQueue;
    }

    Handshakes handshakes() {
        return handshakes;
    }

    long nowNs() {
        return System.nanoTime();
    }

    // ---- called by the node's thread

    void wake() {
        if (scheduled.request()) {
            try {
                eventLoop.execute(this);
            } catch (RejectedExecutionException e) {
                if (!isForeign) { // a foreign loop may have been stopped by its owner
                    throw e;
                }
            }
        }
    }

    static int pacedLength(SharedBytes bytes) {
        return bytes == null || bytes.length() < PACED_LENGTH_MIN ? 0 : bytes.length();
    }

    void onShared(SharedBytes bytes) {
        pacedBytesGiven += pacedLength(bytes);
    }

    /** Whether the thread has enough long shared bytes to write. It wakes the node when it has written them. */
    boolean isPacing() {
        return pacedBytesGiven - pacedBytesWritten >= PACED_BYTES_MAX;
    }

    long flushedBytes() {
        return flushedBytes.get();
    }

    /** Asks for a wake-up of the node once the reply queue was drained. */
    void blockReplyQueue() {
        isReplyQueueBlocked.set(true);
    }

    /** Lets blocked connections retry after the node has drained the ring, unless nothing has changed for them. */
    void unblockIngress(long retryCount) {
        if (isIngressBlocked.get() && retriedCount != retryCount) {
            wake();
        }
    }

    // ---- called by the network thread

    @Override
    public void run() {
        scheduled.begin();
        isTurnDue = false;
        boolean wasIngressBlocked = isIngressBlocked.get() && isIngressBlocked.getAndSet(false);
        if (wasIngressBlocked) {
            retriedCount = link.ingress().retryCount();
        }
        boolean isDrained = false;
        try {
            replyQueue.drain();
            runReader();
            isDrained = true;
        } finally {
            if (!isDrained) { // one failing connection must not block the others' replies
                isIngressBlocked.compareAndSet(false, wasIngressBlocked);
                wake();
            }
        }
        for (int i = 0; i < touched.size(); i++) {
            ClientConnection connection = touched.get(i);
            connection.isTouched = false;
            connection.readerOutput.flush();
            connection.resume();
        }
        touched.clear();
        endPacingLater();
        if (isReplyQueueBlocked.get() && isReplyQueueBlocked.getAndSet(false)) {
            nodeWakeup.run();
        }
        if (wasIngressBlocked) {
            retryIngress();
        }
        announce();
    }

    /** See {@link IoReader#offer}. */
    boolean offerToReader(
            IoReader.Client client,
            Caller caller,
            long receivedNs,
            long timeoutNs,
            DirectBuffer frame,
            int offset,
            int length) {
        if (reader == IoReader.NONE && link.readers() != null) {
            reader = link.readers().open(this::wake, nodeWakeup);
        }
        if (!reader.offer(client, caller, receivedNs, timeoutNs, frame, offset, length)) {
            return false;
        }
        readCount++;
        if (!isTurnDue) {
            isTurnDue = true;
            wake();
        }
        return true;
    }

    /** The requests that the reader has taken since the last call. */
    int takeReadCount() {
        int count = readCount;
        readCount = 0;
        return count;
    }

    /** A reader that has used up its time goes on in a scheduled task, after the loop has read its sockets. */
    private void runReader() {
        if (!isLaterTurnDue && reader.doWork() && !eventLoop.isShuttingDown()) {
            isLaterTurnDue = true;
            eventLoop.schedule(laterTurnTask, 0, TimeUnit.NANOSECONDS);
        }
    }

    private void runLaterTurn() {
        isLaterTurnDue = false;
        run();
    }

    /** A scheduled task runs after the pending flushes, and after the loop has read its sockets. */
    private void endPacingLater() {
        long drained = replyQueue.drainedPacedBytes();
        if (drained != pacedBytesDrained && !eventLoop.isShuttingDown()) {
            pacedBytesDrained = drained;
            eventLoop.schedule(() -> endPacing(drained), 0, TimeUnit.NANOSECONDS);
        }
    }

    private void endPacing(long written) {
        pacedBytesWritten = written;
        nodeWakeup.run();
    }

    private void retryIngress() {
        while (!disconnected.isEmpty()) {
            if (!link.ingress().offer(Ingress.DISCONNECTED, disconnected.getLong(0))) {
                isIngressBlocked.set(true);
                hasEnqueued = true; // the node may have drained the ring meanwhile, so wake it again
                announce();
                return;
            }
            hasEnqueued = true;
            disconnected.removeAt(0);
        }
        // Each connection retries once. If the ring is still full, it queues itself again.
        for (int i = blocked.size(); i > 0; i--) {
            Recipient oldest = blocked.iterator().next();
            blocked.remove(oldest);
            oldest.resume();
        }
        announce();
    }

    void touched(ClientConnection connection) {
        if (!connection.isTouched) {
            connection.isTouched = true;
            touched.add(connection);
        }
    }

    /** The socket has taken this many bytes. Wakes the node if it waits for capacity. */
    void flushed(Egress egress, int length) {
        egress.flushed(length);
        flushedBytes.lazySet(flushedBytes.get() + length);
        // The node sets its flag and then checks the capacity. This side frees capacity and then checks the flag. The
        // fence keeps that order, so that no wake-up is lost.
        VarHandle.fullFence();
        if (egress.takeRefused() || link.replies.takeSharedLimitReached()) {
            nodeWakeup.run();
        }
    }

    /** Likewise for shared bytes, which it releases. They count for their connection, but not for the link. */
    void flushed(Egress egress, SharedBytes bytes) {
        egress.flushed(bytes.length());
        bytes.release();
        flushed(egress, 0);
    }

    void enqueued() {
        hasEnqueued = true;
    }

    /** Wakes the node if events were queued for it. */
    void announce() {
        if (hasEnqueued) {
            hasEnqueued = false;
            nodeWakeup.run();
        }
    }

    /** Like {@link #announce}, but once per turn of the event loop, so that the node gets the requests as a batch. */
    void announceLater() {
        if (hasEnqueued && !isAnnounceDue && !eventLoop.isShutdown()) {
            isAnnounceDue = true;
            eventLoop.execute(announceTask);
        }
    }

    private void announceNow() {
        isAnnounceDue = false;
        announce();
    }

    void block(Recipient connection) {
        blocked.add(connection);
        onIngressFull();
    }

    /** Has this task run again once the node has drained the ring. */
    void onIngressFull() {
        isIngressBlocked.set(true);
        // The node may have drained the ring before the flag was set, so wake it again.
        hasEnqueued = true;
    }

    void disconnected(long connectionId) {
        if (disconnected.isEmpty() && link.ingress().offer(Ingress.DISCONNECTED, connectionId)) {
            hasEnqueued = true;
        } else {
            disconnected.addLong(connectionId);
            isIngressBlocked.set(true);
            hasEnqueued = true;
        }
        announce();
    }

    void add(ClientConnection connection) {
        connection.loopIndex = connections.size();
        connections.add(connection);
        if (!isSweeping) {
            isSweeping = true;
            eventLoop.schedule(this::sweep, sweepIntervalNs, TimeUnit.NANOSECONDS);
        }
    }

    void remove(ClientConnection connection) {
        int index = connection.loopIndex;
        if (index < 0) {
            return;
        }
        connection.loopIndex = -1;
        ClientConnection last = connections.remove(connections.size() - 1);
        if (last != connection) {
            connections.set(index, last);
            last.loopIndex = index;
        }
    }

    void addLocal(LocalConnection connection) {
        locals.add(connection);
    }

    void removeLocal(LocalConnection connection) {
        locals.remove(connection);
    }

    void sweepAll() {
        long nowNs = System.nanoTime();
        long writeCount = link.answeredWriteCount();
        for (int i = connections.size() - 1; i >= 0; i--) {
            if (i < connections.size()) {
                ClientConnection connection = connections.get(i);
                connection.sweep(nowNs);
                if (writeCount != sweptWriteCount) {
                    connection.reportBusy();
                }
            }
        }
        sweptWriteCount = writeCount;
    }

    private void sweep() {
        sweepAll();
        isSweeping = !connections.isEmpty();
        if (isSweeping) {
            eventLoop.schedule(this::sweep, sweepIntervalNs, TimeUnit.NANOSECONDS);
        }
    }

    /** Announces the shutdown to all clients, which are still served. */
    void announceEnd(String text) {
        for (int i = connections.size() - 1; i >= 0; i--) {
            if (i < connections.size()) {
                connections.get(i).announceEnd(text);
            }
        }
    }

    /** Closes all connections with a Goodbye, after their queued replies. */
    void closeAll(String text) {
        run();
        for (LocalConnection connection : List.copyOf(locals)) {
            connection.goodbye(GoodbyeReason.CLOSING, text);
        }
        if (isForeign && connections.isEmpty()) {
            return;
        }
        eventLoop.scheduleWithFixedDelay(this::sweepAll, 20, 20, TimeUnit.MILLISECONDS);
        for (int i = connections.size() - 1; i >= 0; i--) {
            if (i < connections.size()) {
                connections.get(i).goodbye(GoodbyeReason.CLOSING, text);
            }
        }
    }
}
