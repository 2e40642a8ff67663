package io.stele.server.node.watch;

import java.util.ArrayList;
import java.util.function.Consumer;

/**
 * Serves the sessions that have unsynced watchers in turn: one step for each group of each session with capacity, until
 * the cycle's budget is spent. A session whose client has stopped reading is skipped.
 */
final class WatchCatchUp {
    /** Sessions polled for capacity in one round; the next round continues with the next ones. */
    private static final int SESSIONS_PER_ROUND = 64;

    /** Watchers that move to another group in one step, since each move updates an index. */
    private static final int MERGES_PER_STEP = 1024;

    /** The cost of moving one watcher, in bytes of the cycle's budget. */
    private static final int WATCHER_BYTES = 64;

    private final ArrayList<WatchSession> sessions = new ArrayList<>();
    private final WatcherGroup live;
    private final Consumer<WatcherGroup> beforeStep;
    private int next;
    private boolean hasServed;

    /** Sessions polled since one was last served. */
    private int polledWithoutCapacity;

    /** {@code beforeStep} ends the watches of a group whose events are gone. */
    WatchCatchUp(WatcherGroup live, Consumer<WatcherGroup> beforeStep) {
        this.live = live;
        this.beforeStep = beforeStep;
    }

    /** Adds an unsynced watcher. */
    void join(Watcher watcher) {
        WatchSession session = watcher.session;
        session.join(watcher);
        if (!session.isCatchingUp) {
            session.isCatchingUp = true;
            sessions.add(session);
        }
    }

    void remove(WatchSession session) {
        if (session.isCatchingUp) {
            session.isCatchingUp = false;
            sessions.remove(session);
        }
    }

    int sessionCount() {
        return sessions.size();
    }

    WatchSession session(int i) {
        return sessions.get(i);
    }

    /** Reads about {@code bytesMax} of events for unsynced watchers; returns how many, or 0 if none can be served. */
    int doWork(Dispatcher dispatcher, int bytesMax, long nowNs) {
        hasServed = false;
        int bytes = 0;
        int remaining = Math.min(sessions.size(), SESSIONS_PER_ROUND);
        for (; remaining > 0 && bytes < bytesMax; remaining--) {
            polledWithoutCapacity++;
            next = next + 1 >= sessions.size() ? 0 : next + 1;
            WatchSession session = sessions.get(next);
            for (int i = session.groups.size() - 1; i >= 0 && dispatcher.canServe(session); i--) {
                bytes += serve(session, session.groups.get(i), dispatcher, nowNs);
            }
            if (session.groups.isEmpty()) {
                session.isCatchingUp = false;
                sessions.remove(next);
                next--;
            }
        }
        if (hasServed) {
            polledWithoutCapacity = 0;
            return bytes;
        }
        // A later session may have capacity, so poll all of them before the node may sleep.
        boolean mayOthers = polledWithoutCapacity < sessions.size();
        polledWithoutCapacity = mayOthers ? polledWithoutCapacity : 0;
        return mayOthers ? 1 : 0;
    }

    private int serve(WatchSession session, WatcherGroup group, Dispatcher dispatcher, long nowNs) {
        beforeStep.accept(group);
        dispatcher.closeOpen(group);
        if (group.count() == 0) {
            session.groups.remove(group);
            return 0;
        }
        WatcherGroup ahead = session.next(group);
        WatcherGroup goal = ahead != null && ahead.isBefore(live.main, live.sub) ? ahead : live;
        int bytes = 1;
        boolean isRefused = false; // if other replies fill the connection, it wakes the node once it drains
        if (group.isBefore(goal.main, goal.sub)) {
            bytes += dispatcher.step(group, goal.main, goal.sub, nowNs);
            isRefused = dispatcher.isRefused();
        }
        hasServed |= !isRefused;
        if (group.isAt(goal.main, goal.sub)) {
            bytes += WATCHER_BYTES * group.mergeInto(goal, MERGES_PER_STEP);
            if (group.count() == 0) {
                session.groups.remove(group);
            }
        }
        return bytes;
    }
}
