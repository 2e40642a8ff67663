package io.stele.transport.peer;

import java.util.Map;
import java.util.TreeMap;

/**
 * The ranges of a stream that its receiver has asked for again. A receiver repeats its NAK until the gap has closed, so
 * a range that was resent is queued again only after the echo of a later ping, when that copy has left the path.
 */
final class Retransmissions {
    /** This exceeds the number of gaps in a full window. The receiver repeats a NAK that is dropped at this limit. */
    static final int RANGES_MAX = 2048;

    private static final long WAITING = Long.MAX_VALUE;

    /** @param resentAt the count of bytes sent, this range's copy included */
    record Range(long from, long to, long resentAt) {}

    /** Disjoint, by their first position. */
    private final TreeMap<Long, Range> ranges = new TreeMap<>();

    private final TreeMap<Long, Range> waiting = new TreeMap<>();

    void onNak(long from, long to) {
        Map.Entry<Long, Range> before = ranges.floorEntry(from);
        long at = before == null ? from : Math.max(from, before.getValue().to);
        while (at < to && ranges.size() < RANGES_MAX) {
            Map.Entry<Long, Range> next = ranges.ceilingEntry(at);
            addWaiting(at, next == null ? to : Math.min(to, next.getKey()));
            at = next == null ? to : next.getValue().to;
        }
    }

    private void addWaiting(long from, long to) {
        if (from < to) {
            Range range = new Range(from, to, WAITING);
            ranges.put(from, range);
            waiting.put(from, range);
        }
    }

    boolean hasWaiting() {
        return !waiting.isEmpty();
    }

    boolean hasWaitingBefore(long position) {
        return !waiting.isEmpty() && waiting.firstKey() < position;
    }

    /** Removes the earliest waiting range, since the receiver cannot read beyond it. {@link #onResent} must follow. */
    Range take() {
        return waiting.pollFirstEntry().getValue();
    }

    /** Makes a taken range wait again, from this position to its end. */
    void putBack(Range taken, long position) {
        ranges.put(taken.from, new Range(taken.from, position, WAITING));
        addWaiting(position, taken.to);
    }

    /** The part of a taken range that was not put back has left, and the count of bytes sent is now {@code sent}. */
    void onResent(Range taken, long sent) {
        if (!waiting.containsKey(taken.from)) {
            ranges.put(taken.from, new Range(taken.from, ranges.get(taken.from).to, sent));
        }
    }

    void onEcho(long sentBefore) {
        if (!ranges.isEmpty()) {
            ranges.values().removeIf(range -> range.resentAt <= sentBefore);
        }
    }
}
