package io.stele.transport.peer;

import java.util.Map;
import java.util.TreeMap;

/**
 * The ranges of a stream that its receiver has asked for again. A receiver repeats its NAK until the gap has closed, so
 * a range that was resent is taken again only after the echo of a later ping, when that copy has left the path.
 */
final class Retransmissions {
    /** More than a full window has gaps. The receiver repeats a NAK that is dropped at this limit. */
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

    /** The earliest waiting range, which keeps the receiver from reading on. */
    Range first() {
        return waiting.firstEntry().getValue();
    }

    /** The {@link #first} range was resent up to a position, which brought the count of bytes sent to {@code sent}. */
    void onResent(long upTo, long sent) {
        Range range = waiting.pollFirstEntry().getValue();
        ranges.put(range.from, new Range(range.from, upTo, sent));
        addWaiting(upTo, range.to);
    }

    void onEcho(long sentBefore) {
        if (!ranges.isEmpty()) {
            ranges.values().removeIf(range -> range.resentAt <= sentBefore);
        }
    }
}
