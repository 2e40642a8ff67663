package io.stele.node.watch;

import io.stele.transport.server.limit.ClientBudget;
import java.util.ArrayList;
import java.util.List;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.collections.MutableInteger;

/** The watches of one connection. */
final class WatchSession {
    final long connectionId;
    final ClientBudget.Holder holder;

    /** Its connection has closed. The watchers that are still to be dropped get no events. */
    boolean isClosed;

    /** The matches of the current batch: this list without previous values, the next with them. */
    final MatchList plain = new MatchList();

    final MatchList withPrevious = new MatchList();

    /** Its groups that wait for capacity, and its place in {@link StalledSessions}. Null unless it is there. */
    GroupSet stalled;

    int stalledSlot;
    long releasedInAttempt;

    /** Why its last frame was not sent: shared events were refused, or there was no memory for them. */
    boolean awaitsPacing;

    boolean awaitsMemory;

    /** The highest start revision of any of its watches, including ended ones. */
    private long startRevisionMax;

    private final Long2ObjectHashMap<Watcher> watchers = new Long2ObjectHashMap<>();
    private final MutableInteger unsyncedSessionCount;
    private int unsyncedCount;
    private long nextId;

    /** {@code unsyncedSessionCount} counts the hub's sessions that have unsynced watchers. */
    WatchSession(long connectionId, ClientBudget.Holder holder, MutableInteger unsyncedSessionCount) {
        this.connectionId = connectionId;
        this.holder = holder;
        this.unsyncedSessionCount = unsyncedSessionCount;
    }

    Watcher find(long watchId) {
        return watchers.get(watchId);
    }

    void add(Watcher watcher) {
        watchers.put(watcher.watchId, watcher);
        startRevisionMax = Math.max(startRevisionMax, watcher.startMain);
    }

    void remove(Watcher watcher) {
        watchers.remove(watcher.watchId);
    }

    /** Whether one of its watches begins only after this revision. */
    boolean startsAfter(long revision) {
        if (startRevisionMax > revision) {
            startRevisionMax = 0;
            for (Watcher watcher : watchers.values()) {
                startRevisionMax = Math.max(startRevisionMax, watcher.startMain);
            }
        }
        return startRevisionMax > revision;
    }

    /** A copy of the list of watchers. */
    List<Watcher> all() {
        return new ArrayList<>(watchers.values());
    }

    /** The smallest number that was never given out here and is free. */
    long freeId() {
        while (watchers.containsKey(nextId)) {
            nextId++;
        }
        return nextId++;
    }

    boolean hasUnsynced() {
        return unsyncedCount > 0;
    }

    /** Counts watchers that have joined a group other than the live one, or with a negative number have left it. */
    void addUnsynced(int count) {
        unsyncedSessionCount.addAndGet(Integer.signum(unsyncedCount + count) - Integer.signum(unsyncedCount));
        unsyncedCount += count;
    }
}
