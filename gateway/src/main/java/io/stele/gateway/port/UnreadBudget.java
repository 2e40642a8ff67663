package io.stele.gateway.port;

import io.netty.channel.Channel;
import io.netty.util.concurrent.Future;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Limits the memory of complete responses that clients have not read, over one thread's connections. Long lists have
 * their own budget. Not thread-safe.
 *
 * <p>A response to a repeatable request waits if its connection has much unread data. Beyond the budget, it also waits
 * unless the client has read all its earlier responses. No response waits forever, because connections that read
 * nothing for {@link #STALLED_SWEEPS_MAX} seconds are then closed. Other responses are always sent, and beyond
 * {@link #CLOSE_FACTOR} budgets the connection with the most unread data is closed.
 */
public final class UnreadBudget {
    /** One connection may hold the budget divided by this. */
    static final int CONNECTIONS_MIN = 8;
    /** Beyond this many budgets, even clients that read promptly must wait. */
    static final int READERS_FACTOR = 2;

    static final int CLOSE_FACTOR = 3;
    static final int STALLED_SWEEPS_MAX = 10;
    /** Applies to a long list even if nothing waits. Shorter than the time after which a list counts as stalled. */
    static final int STALLED_LIST_SWEEPS_MAX = 15;

    private static final long SWEEP_INTERVAL_SECONDS = 1;

    private final long bytesMax;
    private final LinkedHashSet<UnreadResponses> connections = new LinkedHashSet<>();
    /** Connections with waiting responses, least recently served first. */
    private final LinkedHashSet<UnreadResponses> waiting = new LinkedHashSet<>();

    private long bytes;
    private Future<?> sweeping;

    public UnreadBudget(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Opens a connection's account, which ends when the channel closes. */
    public UnreadResponses open(Channel channel) {
        UnreadResponses responses = new UnreadResponses(this, channel);
        connections.add(responses);
        var unused = channel.closeFuture().addListener(closed -> responses.end());
        return responses;
    }

    long bytes() {
        return bytes;
    }

    /** Whether a connection with {@code held} unread bytes may be sent another response. */
    boolean hasCapacity(long held, boolean isReader) {
        boolean isFirst = held == 0 && isReader;
        return isFirst ? bytes < READERS_FACTOR * bytesMax : bytes < bytesMax && held < bytesMax / CONNECTIONS_MIN;
    }

    void grown(long length) {
        bytes += length;
        if (bytes > CLOSE_FACTOR * bytesMax) {
            UnreadResponses largest = null;
            for (UnreadResponses connection : connections) {
                largest = largest == null || connection.held() > largest.held() ? connection : largest;
            }
            largest.close();
        }
    }

    void shrunk(long length) {
        bytes -= length;
        assert bytes >= 0;
        if (waiting.isEmpty()) {
            return;
        }
        for (UnreadResponses connection : List.copyOf(waiting)) {
            if (connection.resume()) {
                waiting.remove(connection);
                if (connection.isWaiting()) {
                    waiting.add(connection);
                }
            }
        }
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

    /** Closes stalled connections that block others or hold a long list. */
    void sweep() {
        boolean isNeeded = false;
        for (UnreadResponses connection : List.copyOf(connections)) {
            int stalled = connection.stalledSweeps();
            boolean blocksOthers = bytes >= bytesMax && !waiting.isEmpty();
            if ((stalled >= STALLED_SWEEPS_MAX && blocksOthers)
                    || (stalled >= STALLED_LIST_SWEEPS_MAX && connection.isReadingList())) {
                connection.close();
            }
            isNeeded |= connection.isWaiting() || connection.isReadingList();
        }
        if (!isNeeded) {
            sweeping.cancel(false);
        }
    }
}
