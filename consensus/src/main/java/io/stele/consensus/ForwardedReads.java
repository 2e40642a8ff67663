package io.stele.consensus;

import java.util.Arrays;

/**
 * A follower's linearizable reads that are waiting for a read index from the leader.
 *
 * <p>The reads of one duty cycle share an <em>attempt</em>. Attempt IDs ascend from a start that differs at each boot
 * and are never reused, so a delayed reply, even from before a restart, cannot confirm the wrong read. A reply also
 * confirms earlier attempts, because its index was taken after they began.
 */
final class ForwardedReads {
    private final int countMax;
    private final long firstAttempt;
    private long lastAttempt;
    private long[] requestIds = new long[16];
    private long[] attempts = new long[16];
    private long lastAttemptTicks;
    private boolean repeats;
    private int count;
    private int begun; // [0, begun) have an attempt, [begun, count) do not yet

    ForwardedReads(int countMax, long firstAttempt) {
        this.countMax = countMax;
        this.firstAttempt = firstAttempt;
        this.lastAttempt = firstAttempt;
    }

    boolean add(long requestId) {
        if (count == countMax) {
            return false;
        }
        if (count == requestIds.length) {
            int capacity = Math.min(countMax, 2 * count);
            requestIds = Arrays.copyOf(requestIds, capacity);
            attempts = Arrays.copyOf(attempts, capacity);
        }
        requestIds[count++] = requestId;
        return true;
    }

    boolean wantsAttempt() {
        return begun < count || (repeats && count > 0);
    }

    /** Begins an attempt for all reads that wait without one; returns its id. */
    long begin(long nowTicks) {
        lastAttempt++;
        lastAttemptTicks = nowTicks;
        repeats = false;
        for (; begun < count; begun++) {
            attempts[begun] = lastAttempt;
        }
        return lastAttempt;
    }

    /** How many of the oldest reads a reply to this attempt confirms. */
    int confirmedBy(long attempt) {
        if (attempt <= firstAttempt || attempt > lastAttempt) {
            return 0; // not ours
        }
        int confirmed = 0;
        while (confirmed < begun && attempts[confirmed] <= attempt) {
            confirmed++;
        }
        return confirmed;
    }

    /** Asks for another attempt if the last one is that old and unanswered. A late reply to it still counts. */
    void repeatIfBegunBy(long tick) {
        repeats = begun > 0 && lastAttemptTicks <= tick;
    }

    int count() {
        return count;
    }

    long requestId(int place) {
        return requestIds[place];
    }

    void removeOldest(int removed) {
        System.arraycopy(requestIds, removed, requestIds, 0, count - removed);
        System.arraycopy(attempts, removed, attempts, 0, count - removed);

        count -= removed;
        begun = Math.max(0, begun - removed);
    }
}
