package io.stele.client.etcd;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Executor;

/**
 * Keeps pipelined requests in order where that decides their results. Stele applies a connection's writes in the order
 * of arrival, but etcd runs concurrent calls in any order.
 *
 * <p>Two requests conflict if one may write what the other reads or writes. A request starts exactly when no earlier
 * one that conflicts with it is left. It waits for one such request at a time, so memory is linear in their number.
 */
final class RequestOrder {
    private final Executor later;
    private final Uses reads = new Uses();
    private final Uses writes = new Uses();
    private long ticketCount;

    /** A request's place in the order. */
    static final class Ticket {
        private final long number;
        private final List<Footprint.Span> spans;
        private final Runnable start;
        private final Set<Ticket> waiters = new LinkedHashSet<>();
        private Ticket awaited;
        private boolean isRemoved;

        private Ticket(long number, List<Footprint.Span> spans, Runnable start) {
            this.number = number;
            this.spans = spans;
            this.start = start;
        }

        /** False without spans, as for the grant of a lease whose ID the server chooses. */
        boolean isRead() {
            return !spans.isEmpty() && spans.stream().noneMatch(Footprint.Span::isWrite);
        }
    }

    /** Waiters start on the executor, so that those whose timeouts end together are removed before any is sent. */
    RequestOrder(Executor later) {
        this.later = later;
    }

    /** Call {@link #advance} next. */
    Ticket add(Footprint footprint, Runnable start) {
        Ticket ticket = new Ticket(ticketCount++, footprint.spans, start);
        for (Footprint.Span span : ticket.spans) {
            (span.isWrite() ? writes : reads).add(span, ticket);
        }
        return ticket;
    }

    /** Starts the request, or has it wait for the latest one that conflicts with it. */
    void advance(Ticket ticket) {
        if (ticket.isRemoved) {
            return;
        }
        Ticket latest = null;
        for (Footprint.Span span : ticket.spans) {
            latest = laterOf(latest, writes.latestBefore(span, ticket));
            latest = span.isWrite() ? laterOf(latest, reads.latestBefore(span, ticket)) : latest;
        }
        ticket.awaited = latest;
        if (latest == null) {
            ticket.start.run();
        } else {
            latest.waiters.add(ticket);
        }
    }

    /** The request has ended, whether or not it had started. */
    void remove(Ticket ticket) {
        ticket.isRemoved = true;
        for (Footprint.Span span : ticket.spans) {
            (span.isWrite() ? writes : reads).remove(span, ticket);
        }
        if (ticket.awaited != null) {
            ticket.awaited.waiters.remove(ticket);
        }
        for (Ticket waiter : ticket.waiters) {
            later.execute(() -> advance(waiter));
        }
        ticket.waiters.clear();
    }

    private static Ticket laterOf(Ticket one, Ticket other) {
        return one == null || (other != null && other.number > one.number) ? other : one;
    }

    /** The pending requests by what they read, or by what they write. */
    private static final class Uses {
        private static final Comparator<Ticket> BY_NUMBER = Comparator.comparingLong(ticket -> ticket.number);

        private final TreeMap<byte[], TreeSet<Ticket>> keys = new TreeMap<>(Arrays::compareUnsigned);
        private final TreeMap<Ticket, List<Footprint.Span>> ranges = new TreeMap<>(BY_NUMBER);

        void add(Footprint.Span span, Ticket ticket) {
            if (span.end() == null) {
                keys.computeIfAbsent(span.key(), key -> new TreeSet<>(BY_NUMBER))
                        .add(ticket);
            } else {
                ranges.computeIfAbsent(ticket, key -> new ArrayList<>()).add(span);
            }
        }

        void remove(Footprint.Span span, Ticket ticket) {
            if (span.end() == null) {
                keys.computeIfPresent(
                        span.key(), (key, users) -> users.remove(ticket) && users.isEmpty() ? null : users);
            } else {
                ranges.remove(ticket);
            }
        }

        Ticket latestBefore(Footprint.Span span, Ticket ticket) {
            Ticket latest = null;
            if (span.end() == null) {
                TreeSet<Ticket> users = keys.get(span.key());
                latest = users == null ? null : users.lower(ticket);
            } else {
                for (TreeSet<Ticket> users : keys.subMap(span.key(), span.end()).values()) {
                    latest = laterOf(latest, users.lower(ticket));
                }
            }
            for (var earlier = ranges.lowerEntry(ticket);
                    earlier != null;
                    earlier = ranges.lowerEntry(earlier.getKey())) {
                for (Footprint.Span range : earlier.getValue()) {
                    if (range.overlaps(span)) {
                        return laterOf(latest, earlier.getKey());
                    }
                }
            }
            return latest;
        }
    }
}
