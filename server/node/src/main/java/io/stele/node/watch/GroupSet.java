package io.stele.node.watch;

import java.util.Map;
import java.util.TreeMap;

/**
 * Groups of unsynced watchers, in the order of their positions. No group is empty, and two that meet become one. A
 * group is taken out while it moves.
 */
final class GroupSet {
    /** A watcher joins a group that is at most this many revisions behind it. */
    private static final int WAIT_REVISIONS_MAX = 1024;

    private final TreeMap<Position, WatcherGroup> groups = new TreeMap<>();
    private final long seed;

    GroupSet(long seed) {
        this.seed = seed;
    }

    int count() {
        return groups.size();
    }

    /** Puts a watcher into a group that has not passed its start position. */
    void place(Watcher watcher) {
        WatcherGroup behind = groupOf(groups.floorEntry(new Position(watcher.startMain, watcher.startSub)));
        if (behind != null && watcher.startMain - behind.main <= WAIT_REVISIONS_MAX) {
            behind.add(watcher);
        } else {
            WatcherGroup group = new WatcherGroup(false, watcher.startMain, watcher.startSub, seed);
            group.add(watcher);
            add(group);
        }
    }

    /** Returns how many watchers have changed their group, because another one was at the same position. */
    int add(WatcherGroup group) {
        Position position = group.position();
        WatcherGroup other = groups.get(position);
        WatcherGroup larger = other == null || other.count() < group.count() ? group : other;
        groups.put(position, larger);
        larger.set = this;
        if (other == null) {
            return 0;
        }
        WatcherGroup smaller = larger == group ? other : group;
        smaller.set = null;
        return smaller.mergeInto(larger, Integer.MAX_VALUE);
    }

    void remove(WatcherGroup group) {
        WatcherGroup removed = groups.remove(group.position());
        assert removed == group : "a group has moved within its set";
        group.set = null;
    }

    /** The first group at or after a position; null if there is none. */
    WatcherGroup atOrAfter(Position position) {
        return groupOf(groups.ceilingEntry(position));
    }

    /** The last group before a position, or else the last of all; null if the set is empty. */
    WatcherGroup beforeOrLast(Position position) {
        Map.Entry<Position, WatcherGroup> before = groups.lowerEntry(position);
        return groupOf(before == null ? groups.lastEntry() : before);
    }

    private static WatcherGroup groupOf(Map.Entry<Position, WatcherGroup> entry) {
        return entry == null ? null : entry.getValue();
    }
}
