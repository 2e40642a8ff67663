package io.stele.node.queue;

import io.stele.transport.server.limit.MemoryAccount;
import java.util.IdentityHashMap;
import java.util.PriorityQueue;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Requests that wait for the node's time or for its log. Each account's requests leave in their order of arrival, and
 * the accounts take turns by cost, so that each gets the same part of the time (self-clocked fair queueing).
 */
public final class FairQueue {
    private static final class Line {
        private final Account account;
        private final RequestQueue<Envelope> requests;

        /** The virtual time at which its first request would be finished. */
        private long dueNs;

        Line(Account account, RequestQueue<Envelope> requests) {
            this.account = account;
            this.requests = requests;
        }
    }

    private final MemoryAccount memory;

    /** No line is empty. The member's own requests have the line of the key null. */
    private final IdentityHashMap<Account, Line> lines = new IdentityHashMap<>();

    private final PriorityQueue<Line> turns = new PriorityQueue<>((a, b) -> Long.signum(a.dueNs - b.dueNs));
    private long virtualNs;

    public FairQueue(MemoryAccount memory) {
        this.memory = memory;
    }

    public boolean isEmpty() {
        return turns.isEmpty();
    }

    /** Whether requests of the same account wait. */
    public boolean hasLineFor(Envelope request) {
        return lines.containsKey(request.account());
    }

    /** The request must have been retained. The owner keeps the bound on memory. */
    public void add(Envelope request) {
        Line line = lineFor(request);
        line.requests.add(request);
        if (line.requests.count() == 1) {
            schedule(line);
        }
    }

    private Line lineFor(Envelope request) {
        Line line = lines.get(request.account());
        if (line == null) {
            line = new Line(request.account(), RequestQueue.of(memory));
            lines.put(line.account, line);
            count(line, 1);
        }
        return line;
    }

    /** The request whose turn it is. The queue must not be empty. */
    public Envelope peek() {
        return turns.element().requests.peek();
    }

    /** Removes that request to serve it, which ends its account's turn. */
    public Envelope poll() {
        Line line = turns.remove();
        virtualNs = line.dueNs;
        Envelope request = line.requests.poll();
        if (line.requests.isEmpty()) {
            forget(line);
        } else {
            schedule(line);
        }
        return request;
    }

    /** Removes that request to refuse it. The next one of its account gets the turn. */
    public Envelope skip() {
        Line line = turns.element();
        Envelope request = line.requests.poll();
        if (line.requests.isEmpty()) {
            forget(turns.remove());
        }
        return request;
    }

    /** Undoes {@link #poll}. */
    public void addFirst(Envelope request) {
        Line line = lineFor(request);
        turns.remove(line);
        line.requests.addFirst(request);
        line.dueNs = virtualNs;
        turns.add(line);
    }

    private void schedule(Line line) {
        line.dueNs = virtualNs
                + (line.account == null
                        ? 0
                        : line.account.costNs(line.requests.peek().length()));
        turns.add(line);
    }

    /** Hands over the matching requests, and returns their number. {@code to} must not use this queue. */
    public int removeIf(Predicate<Envelope> isRemoved, Consumer<Envelope> to) {
        int count = 0;
        for (Line line : turns) {
            count += line.requests.removeIf(isRemoved, to);
        }
        dropEmptyLines();
        return count;
    }

    /** Likewise, but only up to the first request of each account that does not match. */
    public int removeOldestWhile(Predicate<Envelope> isRemoved, Consumer<Envelope> to) {
        int count = 0;
        for (Line line : turns) {
            for (; !line.requests.isEmpty() && isRemoved.test(line.requests.peek()); count++) {
                to.accept(line.requests.poll());
            }
        }
        dropEmptyLines();
        return count;
    }

    /** Removes the request that its client has cancelled; null if it is not here. */
    public Envelope remove(long connectionId, long correlationId) {
        for (Line line : turns) {
            Envelope found = line.requests.remove(connectionId, correlationId);
            if (found != null) {
                dropEmptyLines();
                return found;
            }
        }
        return null;
    }

    private void dropEmptyLines() {
        for (Line line : turns) {
            if (line.requests.isEmpty()) {
                forget(line);
            }
        }
        turns.removeIf(line -> line.requests.isEmpty());
    }

    private void forget(Line line) {
        lines.remove(line.account);
        count(line, -1);
    }

    private static void count(Line line, int change) {
        if (line.account != null) {
            line.account.countLine(change);
        }
    }
}
