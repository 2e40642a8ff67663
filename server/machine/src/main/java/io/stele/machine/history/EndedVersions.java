package io.stele.machine.history;

import java.util.Arrays;

/**
 * The versions that one stretch of the sweep has found to be ended, each with the revision that ended it. They are
 * added in any order, and then read in revision order.
 *
 * <p>Sorting them at once would stop the node for many milliseconds. So they form a heap, and {@link #main} sorts only
 * as far as it reads: this is a heapsort that leaves the sorted versions at the array's end, the first one last.
 */
final class EndedVersions {
    /** Takes 4 MiB. */
    static final int COUNT_MAX = 256 * 1024;

    /** The children of an element share a cache line or two. */
    private static final int FAN = 4;

    /** For each version: its main revision; and its sub-revision above the distance of its end from {@link #base}. */
    private long[] words = new long[2 * FAN];

    private long base;
    private int count;
    private int heapCount;

    /** Forgets all versions. The next ones end at this revision or later. */
    void clear(long firstRevision) {
        base = firstRevision;
        count = 0;
        heapCount = 0;
    }

    int count() {
        return count;
    }

    /** Whether a version that this revision ends can be added, and a tombstone with it. */
    boolean hasRoom(long revision) {
        return count + 2 <= COUNT_MAX && revision - base <= Integer.MAX_VALUE;
    }

    void add(long main, int sub, long endedAt) {
        assert heapCount == count : "versions are added after the first one was read";
        if (2 * count == words.length) {
            words = Arrays.copyOf(words, 2 * words.length);
        }
        long rest = (long) sub << Integer.SIZE | (endedAt - base);
        int at = count++;
        heapCount++;
        for (int parent = (at - 1) / FAN; at > 0 && !precedes(parent, main, rest); parent = (at - 1) / FAN) {
            set(at, words[2 * parent], words[2 * parent + 1]);
            at = parent;
        }
        set(at, main, rest);
    }

    /** The main revision of the version that is at this position in revision order. */
    long main(int position) {
        while (count - heapCount <= position) {
            sortNext();
        }
        return words[2 * (count - 1 - position)];
    }

    /** Like {@link #endedAt}, for a position that {@link #main} has read. */
    int sub(int position) {
        return (int) (rest(position) >>> Integer.SIZE);
    }

    long endedAt(int position) {
        return base + (int) rest(position);
    }

    private long rest(int position) {
        assert position < count - heapCount : "position " + position + " is not sorted yet";
        return words[2 * (count - 1 - position) + 1];
    }

    private void sortNext() {
        int last = --heapCount;
        long main = words[2 * last];
        long rest = words[2 * last + 1];
        set(last, words[0], words[1]);
        int at = 0;
        for (int first = 1; first < last; first = FAN * at + 1) {
            int least = first;
            for (int child = first + 1, end = Math.min(first + FAN, last); child < end; child++) {
                least = precedes(child, words[2 * least], words[2 * least + 1]) ? child : least;
            }
            if (!precedes(least, main, rest)) {
                break;
            }
            set(at, words[2 * least], words[2 * least + 1]);
            at = least;
        }
        set(at, main, rest);
    }

    private boolean precedes(int element, long main, long rest) {
        long other = words[2 * element];
        return other == main ? words[2 * element + 1] < rest : other < main;
    }

    private void set(int element, long main, long rest) {
        words[2 * element] = main;
        words[2 * element + 1] = rest;
    }
}
