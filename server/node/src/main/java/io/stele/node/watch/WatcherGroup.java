package io.stele.node.watch;

import io.stele.storage.page.io.Fetch;
import java.util.ArrayList;

/**
 * A group of watchers with a shared cursor into the events. The live group holds all synced watchers. The groups of
 * unsynced watchers read older events until they reach the live group. No group moves back.
 *
 * <p>Each event is looked up in the group's watcher index, so its cost depends only on the watchers that match.
 */
final class WatcherGroup {
    private final boolean isLive;

    /** The set that has it under its current position; null if none does. */
    GroupSet set;

    private WatchSession onlySession;

    /** The next event to read. */
    long main;

    int sub;

    /** Watchers that have received only part of a revision. May still list some that have left the group. */
    final ArrayList<Watcher> open = new ArrayList<>();

    private int selectorCount;

    /** The disk reads that its next step waits for. */
    final Fetch historyFetch = new Fetch();

    final Fetch previousFetch = new Fetch();

    private final WatcherIndex index;
    private final ArrayList<Watcher> members = new ArrayList<>();

    WatcherGroup(boolean isLive, long main, int sub, long seed) {
        this.isLive = isLive;
        this.main = main;
        this.sub = sub;
        index = new WatcherIndex(seed);
    }

    void add(Watcher watcher) {
        index.add(watcher);
        onlySession = members.isEmpty() || onlySession == watcher.session ? watcher.session : null;
        watcher.session.addUnsynced(isLive ? 0 : 1);
        selectorCount += watcher.selection == null ? 0 : 1;
        watcher.group = this;
        watcher.memberSlot = members.size();
        members.add(watcher);
        if (watcher.openRevision != 0) {
            open.add(watcher);
        }
    }

    void remove(Watcher watcher) {
        assert watcher.group == this && members.get(watcher.memberSlot) == watcher;
        index.remove(watcher);
        watcher.session.addUnsynced(isLive ? 0 : -1);
        selectorCount -= watcher.selection == null ? 0 : 1;
        watcher.group = null;
        Watcher last = members.remove(members.size() - 1);
        if (last != watcher) {
            members.set(watcher.memberSlot, last);
            last.memberSlot = watcher.memberSlot;
        }
        if (members.isEmpty()) {
            onlySession = null;
            if (set != null) {
                set.remove(this);
            }
        }
    }

    boolean isLive() {
        return isLive;
    }

    /** The session of all its watchers; null if it has had those of several. */
    WatchSession onlySession() {
        return onlySession;
    }

    Position position() {
        return new Position(main, sub);
    }

    int count() {
        return members.size();
    }

    boolean hasSelectors() {
        return selectorCount > 0;
    }

    Watcher member(int i) {
        return members.get(i);
    }

    void match(byte[] key, int length, MatchHandler handler) {
        index.match(key, length, handler);
    }

    boolean isBefore(long otherMain, int otherSub) {
        return Position.isBefore(main, sub, otherMain, otherSub);
    }

    boolean isAt(long otherMain, int otherSub) {
        return main == otherMain && sub == otherSub;
    }

    void moveTo(long newMain, int newSub) {
        main = newMain;
        sub = newSub;
    }

    /** Moves at most {@code atMost} watchers to another group at the same position; returns how many. */
    int mergeInto(WatcherGroup other, int atMost) {
        assert other.isAt(main, sub);
        int count = Math.min(atMost, members.size());
        for (int i = 0; i < count; i++) {
            Watcher watcher = members.get(members.size() - 1);
            remove(watcher);
            other.add(watcher);
        }
        return count;
    }
}
