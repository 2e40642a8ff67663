package io.stele.gateway.port;

import io.netty.channel.Channel;
import io.stele.protocol.Limit;
import io.stele.protocol.LimitLog;
import io.stele.protocol.ReaderTimeouts;
import io.stele.transport.server.limit.MemoryAccount;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Limits the memory of responses that clients have not read, over all connections and threads. Its lock also guards the
 * accounts of the connections. Callbacks run as later tasks of their connections' threads.
 *
 * <p>Within the account's share, responses are read ahead of their clients. Beyond it, each gets what its client has
 * credit for, and only when the account is full do they wait, in order of arrival. Connections that read nothing are
 * then closed: see {@link ReaderTimeouts}. Short responses and those to writes are always sent. Far beyond the limit,
 * the connection with the most unread data is closed.
 */
public final class UnreadBudget {
    /** One connection may read ahead by the share divided by this. */
    static final int CONNECTIONS_MIN = 8;

    /** Responses that cannot wait may exceed the account's limit by this many shares. */
    static final int EXCESS_SHARES = 2;

    static final long BLOCKING_SWEEPS = TimeUnit.NANOSECONDS.toSeconds(ReaderTimeouts.BLOCKING_NS);
    static final long STALLED_SWEEPS = TimeUnit.NANOSECONDS.toSeconds(ReaderTimeouts.STALLED_NS);

    /** A frame gets the free memory divided by this, so that as many clients could stop reading at once. */
    private static final int READERS = 5_000;

    private static final long SWEEP_INTERVAL_SECONDS = 1;

    private final MemoryAccount account;
    private final long bytesMax;
    private final LimitLog limits;
    private final LinkedHashSet<UnreadResponses> connections = new LinkedHashSet<>();

    /** The frames that wait for memory, oldest first, and what to run when they have it. */
    private final LinkedHashMap<UnreadResponses.Reservation, Runnable> waiting = new LinkedHashMap<>();

    private Future<?> sweeping;

    /** {@code bytesMax}: the share, or the longest value if that is more. */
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
        var unused = channel.closeFuture().addListener(closed -> responses.leave());
        return responses;
    }

    long bytes() {
        return account.bytes();
    }

    int fairLength() {
        return (int) Math.max(0, (account.limitBytes() - bytes()) / READERS);
    }

    // ---- called under the lock

    /** For a connection with {@code held} unread bytes. */
    boolean allowsReadAhead(long held) {
        return bytes() < bytesMax && held < bytesMax / CONNECTIONS_MIN && waiting.isEmpty();
    }

    /** Charges bytes for which there was capacity. */
    void reserved(long length) {
        account.add(length);
    }

    /** Charges bytes that are sent in any case. */
    void grown(long length) {
        if (account.add(length) > account.limitBytes() + EXCESS_SHARES * bytesMax
                || (bytes() > bytesMax && account.isOverdrawn())) {
            UnreadResponses largest = Collections.max(connections, Comparator.comparingLong(UnreadResponses::held));
            largest.leave();
            largest.later(() -> close(largest, Limit.MEMORY));
        }
    }

    void shrunk(long length) {
        account.add(-length);
        while (!waiting.isEmpty() && !account.isFull()) {
            UnreadResponses.Reservation oldest = waiting.keySet().iterator().next();
            oldest.take();
            oldest.connection().later(waiting.remove(oldest));
        }
    }

    /** Returns false if the frame has to wait. */
    boolean takeOrAwait(UnreadResponses.Reservation frame, Runnable then) {
        if (waiting.isEmpty() && !account.isFull()) {
            frame.take();
            return true;
        }
        waiting.put(frame, then);
        sweepLater(frame.connection());
        return false;
    }

    void stopWaiting(UnreadResponses.Reservation frame) {
        if (!waiting.isEmpty()) {
            waiting.remove(frame);
        }
    }

    void left(UnreadResponses connection) {
        connections.remove(connection);
        waiting.keySet().removeIf(frame -> frame.connection() == connection);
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
    synchronized void sweep() {
        shrunk(0); // another use may have returned a part of the reserve
        if (waiting.isEmpty() && connections.stream().noneMatch(UnreadResponses::isReadingRevision)) {
            sweeping.cancel(false);
        }
        for (UnreadResponses connection : connections) {
            if (connection.holdsAny()) {
                connection.later(() -> closeIfStalled(connection));
            }
        }
    }

    private void closeIfStalled(UnreadResponses connection) {
        int stalled;
        boolean blocksOthers;
        synchronized (this) {
            stalled = connection.stalledSweeps();
            blocksOthers = !waiting.isEmpty();
        }
        if (stalled >= (blocksOthers ? BLOCKING_SWEEPS : STALLED_SWEEPS)) {
            close(connection, blocksOthers ? Limit.BLOCKING_READER : Limit.STALLED_READER);
        }
    }

    /** On the connection's thread. */
    void close(UnreadResponses connection, Limit limit) {
        limits.onReached(limit, connection.describe());
        connection.close();
    }
}
