package io.stele.gateway.port;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import io.stele.protocol.Limit;
import io.stele.protocol.LimitLog;
import io.stele.transport.client.MemoryAccount;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Limits the memory of partly received requests. Each thread has one of these for its connections, and all go by the
 * member's one account. Not thread-safe.
 *
 * <p>Up to the account's share, all connections are read. Beyond it, only each thread's oldest few holders are read,
 * and connections that hold nothing: a request that arrives in one read is not delayed. No connection waits forever,
 * because one that is read but makes no progress is closed.
 *
 * <p>A connection that interleaves many requests cannot be made to wait for some of them. It may hold three times what
 * is still free, so that the largest holder is refused first. Beyond that, each request that grows is refused, which
 * lets the others finish.
 *
 * <p>A thread's unauthenticated connections may hold half a share together. Beyond that the oldest of them are closed.
 */
public final class PartialBudget {
    /** In a small container, the limit is this many shares: one client's dozens of concurrent long requests. */
    private static final int SHARES_MIN = 5;

    /** The limit has room for at least this many of the longest requests. */
    private static final int REQUESTS_MIN = 4;

    private static final int CONNECTION_MULTIPLE = 3;

    /** Connections that are read beyond the budget. More than one, so that a stalled client does not block all. */
    static final int READ_MAX = 16;
    /** A client that sends less than this in {@link #STALL_NS} is stalled, so trickling bytes does not help. */
    static final long PROGRESS_BYTES = 16 * 1024;

    static final long STALL_NS = TimeUnit.SECONDS.toNanos(30);
    private static final long SWEEP_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

    private final MemoryAccount account;
    private final LimitLog limits;
    private final long bytesMax;
    private final long waitingBytes;
    private final int readMax;
    private final LongSupplier clockNs;
    /** The connections that hold memory, oldest first. */
    private final LinkedHashSet<PartialRequests> holders = new LinkedHashSet<>();

    /** The bytes of each holder that was unauthenticated when it last grew, oldest first. */
    private final LinkedHashMap<PartialRequests, Long> unauthenticated = new LinkedHashMap<>();

    private long unauthenticatedBytes;
    private boolean isPausing;
    private Future<?> sweeping;

    /** {@code requestBytesMax}: the longest request; {@code clockNs}: a monotonic clock. */
    public PartialBudget(MemoryAccount account, long requestBytesMax, LimitLog limits, LongSupplier clockNs) {
        this.account = account;
        this.limits = limits;
        long accountBytes = Math.max(account.limitBytes(), SHARES_MIN * account.shareBytes());
        bytesMax = Math.max(accountBytes, REQUESTS_MIN * requestBytesMax);
        waitingBytes = Math.max(account.shareBytes(), requestBytesMax);
        readMax = (int) Math.min(READ_MAX, waitingBytes / requestBytesMax);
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
        return account.bytes();
    }

    /** Whether a connection that holds {@code held} may have more. Logs a refusal. */
    boolean admits(long held, long length) {
        return isWithinLimit(held + length <= CONNECTION_MULTIPLE * (bytesMax - account.bytes() - length));
    }

    /** Whether there is room for bytes that no request can be refused for. Logs it if not. */
    boolean hasRoomFor(long length) {
        return isWithinLimit(account.bytes() + length <= bytesMax);
    }

    private boolean isWithinLimit(boolean fits) {
        if (fits && !account.isOverdrawn()) {
            return true;
        }
        limits.onReached(Limit.MEMORY);
        return false;
    }

    void grown(PartialRequests requests, long length) {
        account.add(length);
        if (holders.add(requests)) {
            sweepLater(requests.eventLoop());
        }
        countUnauthenticated(requests);
        while (unauthenticatedBytes > account.shareBytes() / 2) {
            PartialRequests oldest = unauthenticated.keySet().iterator().next();
            unauthenticatedBytes -= unauthenticated.remove(oldest);
            if (oldest.isUnauthenticated()) {
                oldest.close();
            }
        }
        if (isPausing != isShort()) {
            admit();
        } else if (isPausing && !mayBeRead(requests)) {
            requests.pause();
        }
    }

    boolean isShort() {
        return account.bytes() > waitingBytes;
    }

    void shrunk(PartialRequests requests, long length) {
        account.add(-length);
        countUnauthenticated(requests);
        boolean hasLeft = requests.held() == 0 && holders.remove(requests);
        if (hasLeft) {
            requests.unpause();
        }
        if (isPausing && (hasLeft || !isShort())) {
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
        isPausing = isShort();
        int number = 0;
        for (PartialRequests holder : holders) {
            if (!isPausing || number < readMax) {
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

    /** Closes stalled connections, and notices what other threads have freed. */
    void sweep() {
        if (isPausing && !isShort()) {
            admit();
        }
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
