package io.stele.node.watch;

import java.util.Arrays;

/** A connection's match list: which of its watchers want which events of a batch, in event order. */
final class MatchList {
    private static final int FIRST_LENGTH = 8;
    private static final int KEPT_LENGTH = 1024;

    private int[] events = new int[FIRST_LENGTH];
    private Watcher[] watchers = new Watcher[FIRST_LENGTH];
    /** Event flags that apply to this watcher only. */
    private byte[] flags = new byte[FIRST_LENGTH];

    private int count;

    void add(int event, Watcher watcher, byte eventFlags) {
        if (count == events.length) {
            events = Arrays.copyOf(events, 2 * count);
            flags = Arrays.copyOf(flags, 2 * count);
            watchers = Arrays.copyOf(watchers, 2 * count);
        }
        events[count] = event;
        flags[count] = eventFlags;
        watchers[count++] = watcher;
    }

    int count() {
        return count;
    }

    int event(int i) {
        return events[i];
    }

    Watcher watcher(int i) {
        return watchers[i];
    }

    byte flags(int i) {
        return flags[i];
    }

    /** Where the matches end that have this one's event and flags. */
    int endOfEvent(int from) {
        int event = events[from];
        int i = from + 1;
        while (i < count && events[i] == event && flags[i] == flags[from]) {
            i++;
        }
        return i;
    }

    /** Whether two ranges of the list have the same watchers. */
    boolean isSame(int from, int to, int otherFrom, int otherTo) {
        return Arrays.equals(watchers, from, to, watchers, otherFrom, otherTo);
    }

    void clear() {
        if (events.length > KEPT_LENGTH) {
            events = new int[FIRST_LENGTH];
            flags = new byte[FIRST_LENGTH];
            watchers = new Watcher[FIRST_LENGTH];
        } else {
            Arrays.fill(watchers, 0, count, null);
        }
        count = 0;
    }
}
