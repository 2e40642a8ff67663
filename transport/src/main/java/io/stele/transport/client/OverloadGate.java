package io.stele.transport.client;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Lets a network thread refuse a write that the node would refuse as late, before it has decoded and queued the write.
 * The node states its backlog in each cycle of an overload, and still decides on every write that passes.
 */
public final class OverloadGate {
    /** What becomes of a write. */
    public enum Verdict {
        UNCONCERNED,
        /** It passes, and the caller of {@link #admit} has to call {@link #onWaitEnded}. */
        COUNTED,
        REFUSED
    }

    private record Backlog(long timeoutNsMin, long timeoutNsMax, long neededNs, long costNs, long seenCount) {}

    /** Null without an overload. */
    private volatile Backlog backlog;

    private volatile boolean hasRefused;
    private final AtomicLong begunCount = new AtomicLong();
    private final AtomicLong endedCount = new AtomicLong();

    /** The requests that had left for the node at the end of its last cycle. Later ones may still be in its queue. */
    private long seenCount;

    /**
     * Restricts the callers whose timeouts lie in this range. The next write needs {@code neededNs}, and
     * {@code costNs} more for each request that is on its way to the node. Node thread.
     */
    public void restrict(long timeoutNsMin, long timeoutNsMax, long neededNs, long costNs) {
        backlog = new Backlog(timeoutNsMin, timeoutNsMax, neededNs, costNs, seenCount);
        seenCount = endedCount.get();
    }

    /** Lets every write pass. Node thread. */
    public void open() {
        if (backlog != null) {
            backlog = null;
        }
        seenCount = endedCount.get();
    }

    /** Whether a write was refused since the last call. Node thread. */
    public boolean pollRefused() {
        boolean result = hasRefused;
        if (result) {
            hasRefused = false;
        }
        return result;
    }

    /** Whether {@link #admit} may concern anyone. Any thread. */
    public boolean isRestricted() {
        return backlog != null;
    }

    /** Decides on a write whose caller has this timeout, and this much of it left. Any thread. */
    public Verdict admit(long timeoutNs, long remainingNs) {
        Backlog current = backlog;
        if (current == null || timeoutNs <= current.timeoutNsMin || timeoutNs > current.timeoutNsMax) {
            return Verdict.UNCONCERNED;
        }
        if (current.neededNs + (begunCount.get() - current.seenCount) * current.costNs >= remainingNs) {
            hasRefused = true;
            return Verdict.REFUSED;
        }
        onWaitBegan();
        return Verdict.COUNTED;
    }

    /** A request waits where the node cannot see it, and so is ahead of a new write. Any thread. */
    public void onWaitBegan() {
        begunCount.incrementAndGet();
    }

    /** Such a request has left for the node, or has ended. It counts until the node has polled it. Any thread. */
    public void onWaitEnded() {
        endedCount.incrementAndGet();
    }
}
