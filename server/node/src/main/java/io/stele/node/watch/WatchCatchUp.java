package io.stele.node.watch;

import java.util.function.Consumer;

/**
 * Brings unsynced watchers up to the live group. Their groups are shared by all connections, and step in two orders:
 *
 * <ul>
 *   <li>The <em>sweep</em> takes the group that is furthest behind to the end of the history. It collects every group
 *       that it reaches, so any number of watchers cost one pass. Those that arrive behind it share the next one.
 *   <li>The groups also take <em>turns</em>, newest position first, so that none has to wait for a whole sweep.
 * </ul>
 *
 * <p>A watcher whose connection is full leaves its group, which goes on without it. It waits in {@link
 * StalledSessions}, and returns at its first undelivered event.
 */
final class WatchCatchUp {
    /** The sweep gets this many bytes for each byte of a turn, which may read a whole slice for one batch. */
    private static final int SWEEP_SHARE = 4;

    /** Watchers that move to the live group in one step, since each move updates an index. */
    private static final int MERGES_PER_STEP = 1024;

    /** The cost of moving one watcher or one group, in bytes of the cycle's budget. */
    private static final int MOVE_BYTES = 64;

    private final WatcherGroup live;
    private final Consumer<WatcherGroup> beforeStep;
    private final GroupSet reading;
    private final StalledSessions stalled;

    private Position sweepAt = Position.FIRST;

    /** The live group's revision when the sweep began. Only the group that the sweep follows takes it further. */
    private long sweepEnd;

    private boolean isFollowing;
    private long sweepCredit;
    private Position turnAt = Position.FIRST;

    /** Turns in a row in which a group had to wait for the disk or for the live group. */
    private int blockedTurnCount;

    private boolean isBlocked;
    private boolean hasServed;

    /** Whether a watcher was served during the current round through the stalled sessions. */
    private boolean hasServedInRound;

    private long sharedStepCount;

    /** {@code beforeStep} ends the watches of a group whose events are gone. */
    WatchCatchUp(WatcherGroup live, Consumer<WatcherGroup> beforeStep, long seed) {
        this.live = live;
        this.beforeStep = beforeStep;
        reading = new GroupSet(seed);
        stalled = new StalledSessions(seed);
    }

    /** Adds a new watcher that starts before the live group. */
    void join(Watcher watcher) {
        reading.place(watcher);
    }

    /** Adds a watcher whose connection has refused an event. */
    void stall(Watcher watcher) {
        stalled.groupsOf(watcher.session).place(watcher);
    }

    void remove(WatchSession session) {
        stalled.remove(session);
    }

    long sharedStepCount() {
        return sharedStepCount;
    }

    /** Reads about {@code bytesMax} of events for unsynced watchers. Returns 0 if none can be served now. */
    int doWork(Dispatcher dispatcher, int bytesMax, long nowNs) {
        hasServedInRound &= !stalled.isRoundOver();
        stalled.poll(dispatcher, reading);
        hasServed = false;
        boolean maySweep = true;
        for (long bytes = 0; bytes < bytesMax && blockedTurnCount < reading.count(); ) {
            if (maySweep && sweepCredit >= 0) {
                bytes += sweep(dispatcher, nowNs);
                maySweep = !isBlocked;
            } else {
                int cost = takeTurn(dispatcher, nowNs);
                sweepCredit += maySweep ? (long) SWEEP_SHARE * cost : 0;
                bytes += cost;
            }
        }
        hasServedInRound |= hasServed;
        boolean mayHaveWork = hasServedInRound || !stalled.isRoundOver() || blockedTurnCount < reading.count();
        if (hasServed || !mayHaveWork) {
            stalled.allowAttempt();
        }
        blockedTurnCount = blockedTurnCount < reading.count() ? blockedTurnCount : 0;
        return mayHaveWork ? 1 : 0; // a connection that drains wakes the node, and so does a reader thread
    }

    private int sweep(Dispatcher dispatcher, long nowNs) {
        WatcherGroup group = reading.atOrAfter(sweepAt);
        if (group == null || (!isFollowing && group.main >= sweepEnd)) {
            group = reading.atOrAfter(Position.FIRST);
            sweepEnd = live.main;
        }
        int cost = serve(group, dispatcher, nowNs);
        sweepAt = group.position();
        WatcherGroup next = reading.atOrAfter(sweepAt);
        isFollowing = next != null && next.isAt(group.main, group.sub);
        sweepCredit -= cost;
        return cost;
    }

    private int takeTurn(Dispatcher dispatcher, long nowNs) {
        WatcherGroup group = reading.beforeOrLast(turnAt);
        turnAt = group.position();
        int cost = serve(group, dispatcher, nowNs);
        blockedTurnCount += isBlocked ? 1 : 0;
        return cost;
    }

    /** Takes one step with a group, and returns its cost. */
    private int serve(WatcherGroup group, Dispatcher dispatcher, long nowNs) {
        reading.remove(group);
        isBlocked = false;
        if (group.onlySession() != null && !dispatcher.canServe(group.onlySession())) {
            blockedTurnCount = 0;
            // As a whole, because one connection may have a hundred thousand watchers.
            return MOVE_BYTES * (1 + stalled.groupsOf(group.onlySession()).add(group));
        }
        int cost = MOVE_BYTES;
        try {
            cost += advance(group, dispatcher, nowNs);
        } finally {
            cost += group.count() == 0 ? 0 : MOVE_BYTES * reading.add(group);
        }
        blockedTurnCount = isBlocked ? blockedTurnCount : 0;
        return cost;
    }

    /** Moves a group towards the next one. */
    private int advance(WatcherGroup group, Dispatcher dispatcher, long nowNs) {
        int watcherCount = group.count();
        beforeStep.accept(group);
        hasServed |= group.count() < watcherCount;
        dispatcher.closeOpen(group);
        if (group.count() == 0) {
            return 0;
        }
        WatcherGroup ahead = reading.atOrAfter(group.position());
        WatcherGroup goal = ahead != null && ahead.isBefore(live.main, live.sub) ? ahead : live;
        int cost = 0;
        if (group.isBefore(goal.main, goal.sub)) {
            sharedStepCount += group.onlySession() == null ? 1 : 0;
            cost = dispatcher.step(group, goal.main, goal.sub, nowNs);
            isBlocked = cost == 0;
            hasServed |= dispatcher.hasSent();
        } else {
            isBlocked = live.isBefore(group.main, group.sub); // a compaction has moved it beyond the live group
        }
        if (group.count() > 0 && group.isAt(live.main, live.sub)) {
            cost += MOVE_BYTES * group.mergeInto(live, MERGES_PER_STEP);
            hasServed = true;
        }
        return cost;
    }
}
