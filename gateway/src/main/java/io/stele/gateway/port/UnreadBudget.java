package io.stele.gateway.port;

import io.netty.channel.Channel;
import io.netty.util.concurrent.Future;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Memory for answers that are whole and that their callers have not taken yet, of all connections of one thread.
 * Belongs to it. Long lists are on a budget of their own.
 *
 * <p>What can be asked for again waits while there is no room for it: for a connection that leaves much unread, and
 * beyond the budget for all but those that have been seen to read and leave nothing. Nobody waits for ever, since
 * connections that take nothing for {@link #STILL_SWEEPS_MAX} seconds are closed then. What cannot be asked for again
 * is always sent, and beyond {@link #CLOSE_FACTOR} budgets the connection that leaves most unread is closed.
 */
public final class UnreadBudget {
    /** So many connections may leave as much unread as one may before others have to wait. */
    static final int CONNECTIONS_MIN = 8;
    /** Those that read wait beyond so many budgets. */
    static final int READERS_FACTOR = 2;

    static final int CLOSE_FACTOR = 3;
    static final int STILL_SWEEPS_MAX = 10;
    /** For those that take nothing of a long list, whether or not others wait: less than that budget waits for them. */
    static final int STILL_LIST_SWEEPS_MAX = 15;

    private static final long SWEEP_INTERVAL_SECONDS = 1;

    private final long bytesMax;
    private final LinkedHashSet<UnreadResponses> connections = new LinkedHashSet<>();
    /** Those for which something waits; who was served last is last. */
    private final LinkedHashSet<UnreadResponses> waiting = new LinkedHashSet<>();

    private long bytes;
    private Future<?> sweeping;

    public UnreadBudget(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** What a connection of this thread has not taken, until it is closed. */
    public UnreadResponses open(Channel channel) {
        UnreadResponses answers = new UnreadResponses(this, channel);
        connections.add(answers);
        var unused = channel.closeFuture().addListener(closed -> answers.end());
        return answers;
    }

    long bytes() {
        return bytes;
    }

    /** Whether a connection that leaves so much unread may be sent more. */
    boolean hasCapacity(long held, boolean isReader) {
        boolean isFirst = held == 0 && isReader;
        return isFirst ? bytes < READERS_FACTOR * bytesMax : bytes < bytesMax && held < bytesMax / CONNECTIONS_MIN;
    }

    void grown(long length) {
        bytes += length;
        if (bytes > CLOSE_FACTOR * bytesMax) {
            UnreadResponses most = null;
            for (UnreadResponses connection : connections) {
                most = most == null || connection.held() > most.held() ? connection : most;
            }
            most.close();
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

    /** Something waits for this connection. */
    void await(UnreadResponses connection) {
        waiting.add(connection);
        sweepLater(connection);
    }

    void awaitNoMore(UnreadResponses connection) {
        waiting.remove(connection);
    }

    void left(UnreadResponses connection) {
        connections.remove(connection);
        waiting.remove(connection);
    }

    /** Looks after this connection, and the others. */
    void sweepLater(UnreadResponses connection) {
        if (sweeping == null || sweeping.isDone()) {
            sweeping = connection
                    .eventLoop()
                    .scheduleWithFixedDelay(
                            this::sweep, SWEEP_INTERVAL_SECONDS, SWEEP_INTERVAL_SECONDS, TimeUnit.SECONDS);
        }
    }

    /** Closes those that stand still, if there is need. */
    void sweep() {
        boolean isNeeded = false;
        for (UnreadResponses connection : List.copyOf(connections)) {
            int still = connection.stillSweeps();
            boolean isInTheWay = bytes >= bytesMax && !waiting.isEmpty();
            if ((still >= STILL_SWEEPS_MAX && isInTheWay)
                    || (still >= STILL_LIST_SWEEPS_MAX && connection.isTakingList())) {
                connection.close();
            }
            isNeeded |= connection.isWaiting() || connection.isTakingList();
        }
        if (!isNeeded) {
            sweeping.cancel(false);
        }
    }
}
