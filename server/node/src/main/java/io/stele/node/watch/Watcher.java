package io.stele.node.watch;

import io.stele.machine.auth.Principal;
import io.stele.machine.index.Selection;

/** One watch: its range and its position. It has no queue: undelivered events stay in the event log or history. */
final class Watcher {
    /** The range end of a watch without an upper bound. */
    static final byte[] UNBOUNDED = new byte[0];

    final WatchSession session;
    final long watchId;
    final byte[] key;
    /** First key beyond; null: the one key. */
    final byte[] end;

    final WatchOptions options;

    /** Null unless it is a selector watch. Set before it joins a group. */
    Selection selection;
    /** The watch lasts while this principal may read its range. */
    Principal owner = Principal.ANONYMOUS;

    WatchQuota quota;

    /**
     * Every event at or after this position that matches is still to be delivered, unless its group has gone beyond.
     */
    long startMain;

    int startSub;

    /** The group that reads for it; null once it has ended. */
    WatcherGroup group;

    /** Where the group's index holds it. */
    WatcherList list;

    int slot;

    /** Its place among the group's members. */
    int memberSlot;

    /** A revision that it has received in part, without its end; 0 for none. */
    long openRevision;

    /** Used while frames are made: its events of one revision that are still to be written. */
    int pendingCount;

    /** When something was sent to it last. */
    long sentNs;

    /** When it was last checked for a progress notification. */
    long progressNs;

    Watcher(WatchSession session, long watchId, byte[] key, byte[] end, WatchOptions options) {
        this.session = session;
        this.watchId = watchId;
        this.key = key;
        this.end = end;
        this.options = options;
    }

    boolean wants(boolean isDeletion) {
        return isDeletion ? !options.noDelete() : !options.noPut();
    }
}
