package io.stele.server.node.watch;

import io.stele.storage.page.io.Fetch;
import java.util.ArrayList;

/**
 * A group of watchers with a shared cursor into the events. The live group holds all synced watchers. A connection with
 * unsynced watchers has groups of its own, which read older events at their own speed until they reach the live group.
 *
 * <p>Each event is looked up in the group's watcher index, so its cost depends only on the watchers that match.
 */
final class WatcherGroup {
    /** The session that owns this group; null for the live one. */
    final WatchSession session;

    /** The next event to read. */
    long main;

    int sub;

    /** Watchers that have received only part of a revision. May still list some that have left the group. */
    final ArrayList<Watcher> open = new ArrayList<>();

    /** Whether the group has advanced beyond the start positions stored in its watchers. */
    private boolean hasMoved;

    private int selectorCount;

    /** The disk reads that its next step waits for. */
    final Fetch historyFetch = new Fetch();

    final Fetch previousFetch = new Fetch();

    private final WatcherIndex index;
    private final ArrayList<Watcher> members = new ArrayList<>();

    WatcherGroup(WatchSession session, long main, int sub, long seed) {
        this.session = session;
        this.main = main;
        this.sub = sub;
        index = new WatcherIndex(seed);
    }

    void add(Watcher watcher) {
        index.add(watcher);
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
        selectorCount -= watcher.selection == null ? 0 : 1;
        watcher.group = null;
        Watcher last = members.remove(members.size() - 1);
        if (last != watcher) {
            members.set(watcher.memberSlot, last);
            last.memberSlot = watcher.memberSlot;
        }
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
        hasMoved = true;
    }

    /** Moves at most {@code atMost} watchers to another group at the same position; returns how many. */
    int mergeInto(WatcherGroup other, int atMost) {
        assert other.isAt(main, sub);
        int count = Math.min(atMost, members.size());
        for (int i = 0; i < count; i++) {
            Watcher watcher = members.get(members.size() - 1);
            note(watcher);
            remove(watcher);
            other.add(watcher);
        }
        return count;
    }

    /** Rewinds the group for a new watcher. Its members first record their positions, so they get no duplicates. */
    void goBackTo(long newMain, int newSub) {
        for (int i = 0; hasMoved && i < members.size(); i++) {
            note(members.get(i));
        }
        moveTo(newMain, newSub);
        hasMoved = false; // every watcher's start position is current
    }

    /** Stores the group's position in the watcher, unless the watcher starts later. */
    private void note(Watcher watcher) {
        if (Position.isBefore(watcher.startMain, watcher.startSub, main, sub)) {
            watcher.startMain = main;
            watcher.startSub = sub;
        }
    }
}
