package io.stele.node.read;

import io.stele.node.diagnostics.HitStats;
import io.stele.node.queue.PrefixTable;
import io.stele.protocol.view.BytesView;
import io.stele.protocol.view.RequestHead;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

/**
 * Counts one I/O thread's hits. The thread adds to one of two tallies, and the node exchanges them and reads the other,
 * so the node's work depends on the number of callers and not on that of their reads.
 *
 * <p>No count is dropped. A read for which the tally has no room is not answered here, but by the node.
 */
public final class HitCounter {
    /** As many as a view has permits. A tally can outlast several views. */
    static final int CALLERS_MAX = ViewPublisher.PERMITS_MAX;

    private static final class Tally {
        final HitStats stats;
        final IdentityHashMap<ReadPermit, CallerHits> byPermit = new IdentityHashMap<>();

        /** Those in use come first, in the order of their first reads. The others are kept for reuse. */
        final List<CallerHits> callers = new ArrayList<>();

        Tally(HitStats stats) {
            this.stats = stats;
        }

        CallerHits of(ReadPermit permit) {
            CallerHits hits = byPermit.get(permit);
            if (hits == null) {
                if (byPermit.size() == callers.size()) {
                    callers.add(new CallerHits());
                }
                hits = callers.get(byPermit.size());
                hits.reset(permit);
                byPermit.put(permit, hits);
            }
            return hits;
        }
    }

    private final LongPredicate isGateway;
    private final Runnable wakeNode;
    private final RequestHead head = new RequestHead();
    private final BytesView key = new BytesView();

    /** Guards {@link #current} and {@link #prefixes}. */
    private final ReentrantLock lock = new ReentrantLock();

    private Tally current;

    /** Null until the first hit. */
    private PrefixTable prefixes;

    /** The node thread's. It is empty between two collections. */
    private Tally spare;

    private volatile boolean isHalfFull;

    /** {@code isGateway} tests a connection's ID, on the I/O thread. */
    public HitCounter(Supplier<HitStats> newStats, LongPredicate isGateway, Runnable wakeNode) {
        this.isGateway = isGateway;
        this.wakeNode = wakeNode;
        current = new Tally(newStats.get());
        spare = new Tally(newStats.get());
    }

    /** Counts a read whose reply is about to be sent. Returns false, and counts nothing, if there is no room. */
    boolean count(HeldRead read) {
        boolean isNative = !isGateway.test(read.client.id());
        boolean hasKey = head.wrap(read.frame, 0, read.length) && head.nextField(key);
        assert hasKey : "a hit has a key";
        boolean wakes;
        lock.lock();
        try {
            if (current.byPermit.size() == CALLERS_MAX || !current.stats.record(read, isNative)) {
                return false;
            }
            current.of(read.permit).add(read);
            if (prefixes == null) {
                prefixes = new PrefixTable();
            }
            prefixes.addHit(key.buffer(), key.offset(), key.length(), read.length + read.replyLength, read.executionNs);
            wakes = !isHalfFull && (current.stats.isHalfFull() || current.byPermit.size() > CALLERS_MAX / 2);
            if (wakes) {
                isHalfFull = true;
            }
        } finally {
            lock.unlock();
        }
        if (wakes) {
            wakeNode.run();
        }
        return true;
    }

    // For the node thread

    /** Whether the node should collect before its next tick. */
    public boolean isHalfFull() {
        return isHalfFull;
    }

    /**
     * Passes what was counted since the last time; {@code takeStats} must empty its argument. Unless the node {@code
     * mayWait}, it skips a thread that is counting a read, because that thread may have lost its core.
     */
    public void collect(boolean mayWait, Consumer<HitStats> takeStats, Consumer<CallerHits> onCaller) {
        if (!acquire(mayWait)) {
            return;
        }
        Tally taken = current;
        current = spare;
        isHalfFull = false;
        lock.unlock();

        spare = taken;
        int callerCount = taken.byPermit.size();
        if (callerCount > 0) {
            taken.byPermit.clear();
        }
        takeStats.accept(taken.stats);
        for (int i = 0; i < callerCount; i++) {
            CallerHits hits = taken.callers.get(i);
            onCaller.accept(hits);
            hits.reset(null); // an idle thread must not keep a user's permissions in memory
        }
    }

    /** Likewise for the usage by prefix. Returns false if it has skipped the thread. */
    public boolean collectPrefixes(boolean mayWait, Consumer<PrefixTable> take) {
        if (!acquire(mayWait)) {
            return false;
        }
        try {
            if (prefixes != null) {
                take.accept(prefixes);
            }
            return true;
        } finally {
            lock.unlock();
        }
    }

    @SuppressWarnings("LockNotBeforeTry") // the caller unlocks
    private boolean acquire(boolean mayWait) {
        if (mayWait) {
            lock.lock();
        }
        return mayWait || lock.tryLock();
    }
}
