package io.stele.gateway.port;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import io.stele.transport.Limit;
import io.stele.transport.LimitLog;
import io.stele.transport.client.MemoryAccount;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Limits the memory of partly received requests, over one thread's connections. Not thread-safe. Each thread paces its
 * connections by its part of the member's budget, but closes one only if the member as a whole is far beyond it.
 *
 * <p>Within the budget, all connections are read. Beyond it, only the oldest few holders are read, and connections that
 * hold nothing: a request that arrives in one read is not delayed. No connection waits forever, because one that is
 * read but makes no progress is closed. Beyond {@link #CLOSE_FACTOR} budgets, a connection that grows is shut down
 * gracefully. Its open calls may still add much, so beyond {@link #ABORT_FACTOR} budgets it is closed immediately.
 *
 * <p>Unauthenticated connections may hold half of the budget together. Beyond that the oldest of them are closed.
 */
public final class PartialBudget {
    /** Leaves space for the connections that are still read when the budget is used up. */
    static final int CLOSE_FACTOR = 2;
    /** High enough for one client's hundred concurrent requests of the maximum length. */
    static final int ABORT_FACTOR = 5;
    /** Connections that are read beyond the budget. More than one, so that a stalled client does not block all. */
    static final int READ_MAX = 16;
    /** A client that sends less than this in {@link #STALL_NS} is stalled, so trickling bytes does not help. */
    static final long PROGRESS_BYTES = 16 * 1024;

    static final long STALL_NS = TimeUnit.SECONDS.toNanos(30);
    private static final long SWEEP_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

    private final MemoryAccount account;
    private final LimitLog limits;
    private final long memberBytesMax;
    private final long bytesMax;
    private final int readMax;
    private final LongSupplier clockNs;
    /** The connections that hold memory, oldest first. */
    private final LinkedHashSet<PartialRequests> holders = new LinkedHashSet<>();

    /** The bytes of each holder that was unauthenticated when it last grew, oldest first. */
    private final LinkedHashMap<PartialRequests, Long> unauthenticated = new LinkedHashMap<>();

    private long unauthenticatedBytes;
    private long bytes;
    private Future<?> sweeping;

    /** {@code requestBytesMax}: the longest request; {@code clockNs}: a monotonic clock. */
    public PartialBudget(
            MemoryAccount account,
            long memberBytesMax,
            int threadCount,
            long requestBytesMax,
            LimitLog limits,
            LongSupplier clockNs) {
        this.account = account;
        this.limits = limits;
        this.memberBytesMax = Math.max(memberBytesMax, requestBytesMax);
        bytesMax = Math.max(memberBytesMax / threadCount, requestBytesMax);
        readMax = (int) Math.max(1, Math.min(READ_MAX, bytesMax / requestBytesMax));
        this.clockNs = clockNs;
    }

    /** Opens a connection's account, which ends when the channel closes. */
    public PartialRequests open(Channel channel) {
        PartialRequests requests = new PartialRequests(this, channel);
        var unused = channel.closeFuture().addListener(closed -> requests.end());
        return requests;
    }

    long nowNs() {
        return clockNs.getAsLong();
    }

    long bytes() {
        return bytes;
    }

    void grown(PartialRequests requests, long length) {
        boolean wasFull = bytes > bytesMax;
        bytes += length;
        account.add(length);
        if (holders.add(requests)) {
            sweepLater(requests.eventLoop());
        }
        countUnauthenticated(requests);
        while (unauthenticatedBytes > bytesMax / 2) {
            PartialRequests oldest = unauthenticated.keySet().iterator().next();
            unauthenticatedBytes -= unauthenticated.remove(oldest);
            if (oldest.isUnauthenticated()) {
                oldest.close();
            }
        }
        if (bytes > bytesMax && (account.bytes() > ABORT_FACTOR * memberBytesMax || account.isOverdrawn())) {
            limits.onReached(Limit.MEMORY);
            requests.close();
        } else if (bytes > bytesMax && account.bytes() > CLOSE_FACTOR * memberBytesMax) {
            requests.goAway();
        }
        if (bytes > bytesMax) {
            if (wasFull && !mayBeRead(requests)) {
                requests.pause();
            } else if (!wasFull) {
                admit();
            }
        }
    }

    void shrunk(PartialRequests requests, long length) {
        boolean wasFull = bytes > bytesMax;
        bytes -= length;
        account.add(-length);
        assert bytes >= 0;
        countUnauthenticated(requests);
        boolean hasLeft = requests.held() == 0 && holders.remove(requests);
        if (hasLeft) {
            requests.unpause();
        }
        if (wasFull && (hasLeft || bytes <= bytesMax)) {
            admit();
        }
    }

    private void countUnauthenticated(PartialRequests requests) {
        long held = requests.isUnauthenticated() ? requests.held() : 0;
        Long before = held == 0 ? unauthenticated.remove(requests) : unauthenticated.put(requests, held);
        unauthenticatedBytes += held - (before == null ? 0 : before);
    }

    private boolean mayBeRead(PartialRequests requests) {
        int number = 0;
        for (PartialRequests holder : holders) {
            if (holder == requests) {
                return true;
            }
            if (++number == readMax) {
                return false;
            }
        }
        return true;
    }

    /** Resumes the connections that may be read now, and pauses the others. */
    private void admit() {
        int number = 0;
        for (PartialRequests holder : holders) {
            if (bytes <= bytesMax || number < readMax) {
                holder.unpause();
            } else {
                holder.pause();
            }
            number++;
        }
    }

    private void sweepLater(EventLoop eventLoop) {
        if (sweeping == null || sweeping.isDone()) {
            sweeping = eventLoop.scheduleWithFixedDelay(
                    this::sweep, SWEEP_INTERVAL_NS, SWEEP_INTERVAL_NS, TimeUnit.NANOSECONDS);
        }
    }

    /** Closes stalled connections. */
    void sweep() {
        long now = nowNs();
        List<PartialRequests> stalled = new ArrayList<>();
        for (PartialRequests holder : holders) {
            if (holder.isStalled(now)) {
                stalled.add(holder);
            }
        }
        stalled.forEach(PartialRequests::close);
        if (holders.isEmpty()) {
            sweeping.cancel(false);
        }
    }
}
