package io.stele.gateway.port;

import io.netty.channel.Channel;
import io.stele.transport.Limit;
import io.stele.transport.LimitLog;
import io.stele.transport.client.MemoryAccount;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Limits the memory of responses that clients have not read, over all connections and threads. Its lock also guards the
 * accounts of the connections, and no callback runs under it.
 *
 * <p>The next window of a long response, and the response to a read that can be repeated, wait while their connection
 * has much unread data or the budget is used up. A short read has a further allowance if its client has read all its
 * earlier responses. Nothing waits forever, because connections that read nothing for {@link #STALLED_SWEEPS_MAX}
 * seconds are then closed. Other responses are always sent, and beyond {@link #CLOSE_FACTOR} budgets the connection
 * with the most unread data is closed.
 */
public final class UnreadBudget {
    /** One connection may hold the budget divided by this. */
    static final int CONNECTIONS_MIN = 8;

    /** Beyond this many budgets, even clients that read promptly must wait. */
    static final int READERS_FACTOR = 2;

    static final int CLOSE_FACTOR = 3;
    static final int STALLED_SWEEPS_MAX = 10;

    /** Applies to a watch's long revision even if nothing waits. Shorter than the time after which that is stalled. */
    static final int STALLED_REVISION_SWEEPS_MAX = 15;

    private static final long SWEEP_INTERVAL_SECONDS = 1;

    private final MemoryAccount account;
    private final long bytesMax;
    private final LimitLog limits;
    private final LinkedHashSet<UnreadResponses> connections = new LinkedHashSet<>();

    /** Connections with waiting responses, least recently served first. */
    private final LinkedHashSet<UnreadResponses> waiting = new LinkedHashSet<>();

    private Future<?> sweeping;

    public UnreadBudget(MemoryAccount account, long bytesMax, LimitLog limits) {
        this.account = account;
        this.bytesMax = bytesMax;
        this.limits = limits;
    }

    /** Opens a connection's account, which ends when the channel closes. */
    public UnreadResponses open(Channel channel) {
        UnreadResponses responses = new UnreadResponses(this, channel);
        synchronized (this) {
            connections.add(responses);
        }
        var unused = channel.closeFuture().addListener(closed -> responses.end());
        return responses;
    }

    long bytes() {
        return account.bytes();
    }

    // ---- called under the lock; the caller runs the tasks that they return after releasing it

    /** Whether a connection with {@code held} unread bytes may be sent more. */
    boolean hasCapacity(long held, boolean isPromptReader) {
        return (held == 0 && isPromptReader)
                ? bytes() < READERS_FACTOR * bytesMax && !account.isOverdrawn()
                : bytes() < bytesMax && held < bytesMax / CONNECTIONS_MIN;
    }

    /** Charges bytes for which there was capacity. */
    void reserved(long length) {
        account.add(length);
    }

    /** Charges bytes that are sent in any case. */
    List<Runnable> grown(long length) {
        if (account.add(length) <= CLOSE_FACTOR * bytesMax && (bytes() <= bytesMax || !account.isOverdrawn())) {
            return List.of();
        }
        UnreadResponses largest = Collections.max(connections, Comparator.comparingLong(UnreadResponses::held));
        List<Runnable> tasks = new ArrayList<>(largest.leave());
        tasks.add(() -> limits.onReached(Limit.MEMORY));
        tasks.add(() -> largest.onOwnThread(largest::close));
        return tasks;
    }

    List<Runnable> shrunk(long length) {
        long left = account.add(-length);
        assert left >= 0;
        if (waiting.isEmpty()) {
            return List.of();
        }
        List<Runnable> tasks = new ArrayList<>();
        for (UnreadResponses connection : List.copyOf(waiting)) {
            if (connection.resume(tasks)) {
                waiting.remove(connection);
                if (connection.isWaiting()) {
                    waiting.add(connection);
                }
            }
        }
        return tasks;
    }

    /** Queues a connection that has a waiting response. */
    void await(UnreadResponses connection) {
        waiting.add(connection);
        sweepLater(connection);
    }

    void stopWaiting(UnreadResponses connection) {
        waiting.remove(connection);
    }

    void left(UnreadResponses connection) {
        connections.remove(connection);
        waiting.remove(connection);
    }

    /** Starts the periodic sweep of all connections, unless it is running. */
    void sweepLater(UnreadResponses connection) {
        if (sweeping == null || sweeping.isDone()) {
            sweeping = connection
                    .eventLoop()
                    .scheduleWithFixedDelay(
                            this::sweep, SWEEP_INTERVAL_SECONDS, SWEEP_INTERVAL_SECONDS, TimeUnit.SECONDS);
        }
    }

    /** Closes stalled connections that block others or hold a long revision. */
    void sweep() {
        List<UnreadResponses> holders;
        synchronized (this) {
            holders = connections.stream().filter(UnreadResponses::holdsAny).toList();
            if (waiting.isEmpty() && holders.stream().noneMatch(UnreadResponses::isReadingRevision)) {
                sweeping.cancel(false);
            }
        }
        holders.forEach(connection -> connection.onOwnThread(() -> closeIfStalled(connection)));
    }

    private void closeIfStalled(UnreadResponses connection) {
        boolean isToClose;
        synchronized (this) {
            int stalled = connection.stalledSweeps();
            boolean blocksOthers = bytes() >= bytesMax && !waiting.isEmpty();
            isToClose = (stalled >= STALLED_SWEEPS_MAX && blocksOthers)
                    || (stalled >= STALLED_REVISION_SWEEPS_MAX && connection.isReadingRevision());
        }
        if (isToClose) {
            closeBlocking(connection);
        }
    }

    /** On the connection's thread. */
    void closeBlocking(UnreadResponses connection) {
        limits.onReached(Limit.BLOCKING_READER);
        connection.close();
    }
}
