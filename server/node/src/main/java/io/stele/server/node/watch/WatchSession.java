package io.stele.server.node.watch;

import java.util.ArrayList;
import java.util.List;
import org.agrona.collections.Long2ObjectHashMap;

/** The watches of one connection. */
final class WatchSession {
    /** The maximum number of groups, and so of separate history positions, for one connection. */
    static final int GROUPS_MAX = 8;

    /** A watcher may join a group that is at most this many revisions behind it. */
    private static final int WAIT_REVISIONS_MAX = 1024;

    final long connectionId;

    /** The matches of the current batch: this list without previous values, the next with them. */
    final MatchList plain = new MatchList();

    final MatchList withPrevious = new MatchList();

    final ArrayList<WatcherGroup> groups = new ArrayList<>();

    /** Whether the hub's round of sessions that catch up includes it. */
    boolean isCatchingUp;

    /** Why its last frame was not sent: shared events were refused, or there was no memory for them. */
    boolean awaitsPacing;

    boolean awaitsMemory;

    /** The highest start revision of any of its watches, including ended ones. */
    private long startRevisionMax;

    private final Long2ObjectHashMap<Watcher> watchers = new Long2ObjectHashMap<>();
    private final long seed;
    private long nextId;

    WatchSession(long connectionId, long seed) {
        this.connectionId = connectionId;
        this.seed = seed;
    }

    Watcher find(long watchId) {
        return watchers.get(watchId);
    }

    int count() {
        return watchers.size();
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

    /** Assigns an unsynced watcher to a group. */
    void join(Watcher watcher) {
        WatcherGroup nearest = null;
        WatcherGroup furthestBack = null;
        for (int i = 0; i < groups.size(); i++) {
            WatcherGroup group = groups.get(i);
            boolean isReachedByGroup = !Position.isBefore(watcher.startMain, watcher.startSub, group.main, group.sub);
            if (isReachedByGroup && (nearest == null || nearest.isBefore(group.main, group.sub))) {
                nearest = group;
            }
            if (furthestBack == null || group.isBefore(furthestBack.main, furthestBack.sub)) {
                furthestBack = group;
            }
        }
        choose(watcher, nearest, furthestBack).add(watcher);
    }

    private WatcherGroup choose(Watcher watcher, WatcherGroup nearest, WatcherGroup furthestBack) {
        boolean isFull = groups.size() >= GROUPS_MAX;
        if (nearest != null && (isFull || watcher.startMain - nearest.main <= WAIT_REVISIONS_MAX)) {
            return nearest;
        }
        if (isFull) {
            furthestBack.goBackTo(watcher.startMain, watcher.startSub);
            return furthestBack;
        }
        WatcherGroup group = new WatcherGroup(this, watcher.startMain, watcher.startSub, seed);
        groups.add(group);
        return group;
    }

    /** The group after this one, with the fewest events between; null if there is none. */
    WatcherGroup next(WatcherGroup before) {
        WatcherGroup next = null;
        for (int i = 0; i < groups.size(); i++) {
            WatcherGroup group = groups.get(i);
            boolean isAfter = group != before && before.isBefore(group.main, group.sub);
            if (isAfter && (next == null || group.isBefore(next.main, next.sub))) {
                next = group;
            }
        }
        return next;
    }
}
