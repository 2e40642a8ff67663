package io.stele.node.write;

import io.stele.node.queue.Envelope;
import io.stele.node.queue.Stage;
import org.agrona.BitUtil;

/** The requests that wait for their log entries: a ring in log order, so the oldest is the next to be applied. */
final class PendingProposals {
    private final int mask;
    private final long[] logIndices;
    private final long[] terms;
    private final long[] proposedNs;
    private final Envelope[] requests;

    /** How long the apply has waited for the disk in all, and what that was when each proposal was committed. */
    private long diskWaitNs;

    private final long[] diskWaitAtCommitNs;
    private long commitLatencyNs;
    private double txnCost;
    private long progressNs;
    private long head;
    private long tail;

    /** The first proposals that are not known to be durable here, and not known to be committed. */
    private long firstUnsynced;

    private long firstUncommitted;

    /** @param capacity most proposals in flight; rounded up to a power of two */
    PendingProposals(int capacity) {
        int length = BitUtil.findNextPositivePowerOfTwo(capacity);
        mask = length - 1;
        logIndices = new long[length];
        terms = new long[length];
        proposedNs = new long[length];
        requests = new Envelope[length];
        diskWaitAtCommitNs = new long[length];
    }

    int count() {
        return (int) (tail - head);
    }

    /** The sum of the proposals' {@link Envelope#txnCost}. */
    double txnCost() {
        return txnCost;
    }

    boolean isFull() {
        return count() > mask;
    }

    void add(long logIndex, long term, Envelope request, long nowNs) {
        assert !isFull() : "the caller checks isFull before it proposes";
        assert !ends(logIndex) : "proposals come in log order";
        request.enter(Stage.FSYNC, nowNs);
        progressNs = head == tail ? nowNs : progressNs;
        int slot = slot(tail++);
        logIndices[slot] = logIndex;
        terms[slot] = term;
        proposedNs[slot] = nowNs;
        requests[slot] = request.keepHead();
        txnCost += request.txnCost();
    }

    void onDurable(long logIndex, long nowNs) {
        firstUnsynced = advance(Math.max(firstUnsynced, firstUncommitted), logIndex, Stage.REPLICATION, nowNs);
    }

    void onCommitted(long logIndex, long nowNs) {
        long before = Math.max(firstUncommitted, head);
        firstUncommitted = advance(before, logIndex, Stage.APPLY, nowNs);
        if (firstUncommitted > before) {
            commitLatencyNs = nowNs - proposedNs[slot(before)];
        }
    }

    /** How long the proposals that were committed last had waited for that. */
    long commitLatencyNs() {
        return commitLatencyNs;
    }

    /** All committed proposals have waited this long for the disk. */
    void onDiskWait(long durationNs) {
        diskWaitNs += durationNs;
    }

    /** Whether the oldest proposal is exactly this entry. */
    boolean isNext(long logIndex, long term) {
        return head != tail && logIndices[slot(head)] == logIndex && terms[slot(head)] == term;
    }

    /** Whether another entry has taken the oldest proposal's place in the log. */
    boolean isOvertaken(long logIndex, long term) {
        return begins(logIndex) && !isNext(logIndex, term);
    }

    /** Whether the oldest proposal has this index or a lower one. */
    boolean begins(long logIndex) {
        return head != tail && logIndices[slot(head)] <= logIndex;
    }

    /** Whether the newest proposal has this index or a higher one. */
    boolean ends(long logIndex) {
        return head != tail && logIndices[slot(tail - 1)] >= logIndex;
    }

    /** How long the oldest proposal has waited; 0 if there is none. */
    long oldestAgeNs(long nowNs) {
        return head == tail ? 0 : nowNs - proposedNs[slot(head)];
    }

    /** The proposal before the oldest was applied. */
    void onProgress(long nowNs) {
        progressNs = nowNs;
    }

    /** How long the oldest proposal has waited since it was made, and since the one before it was applied. */
    long stalledNs(long nowNs) {
        return Math.min(oldestAgeNs(nowNs), nowNs - progressNs);
    }

    Envelope removeOldest() {
        assert head != tail;
        return take(head++);
    }

    Envelope removeNewest() {
        assert head != tail;
        tail--;
        firstUnsynced = Math.min(firstUnsynced, tail);
        firstUncommitted = Math.min(firstUncommitted, tail);
        return take(tail);
    }

    private long advance(long from, long logIndex, Stage stage, long nowNs) {
        long position = Math.max(from, head);
        while (position < tail && logIndices[slot(position)] <= logIndex) {
            diskWaitAtCommitNs[slot(position)] = diskWaitNs;
            requests[slot(position++)].enter(stage, nowNs);
        }
        return position;
    }

    private Envelope take(long position) {
        Envelope request = requests[slot(position)];
        requests[slot(position)] = null;
        txnCost = head == tail ? 0 : txnCost - request.txnCost();
        if (request.stage() == Stage.APPLY) {
            request.reassign(Stage.DISK, diskWaitNs - diskWaitAtCommitNs[slot(position)]);
        }
        return request;
    }

    private int slot(long position) {
        return (int) position & mask;
    }
}
