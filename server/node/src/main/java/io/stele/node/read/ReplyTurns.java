package io.stele.node.read;

import io.stele.node.queue.Account;
import java.util.ArrayDeque;
import java.util.IdentityHashMap;
import java.util.List;

/**
 * The order in which long replies get their slices. The accounts take turns, and so do the replies of each account. A
 * duty cycle visits a reply at most once.
 *
 * @param <T> the replies that share a turn
 */
final class ReplyTurns<T> {
    private static final class Line<T> {
        private final ArrayDeque<T> turns = new ArrayDeque<>(2);

        /** How many of them this cycle has yet to visit. */
        private int dueCount;
    }

    /** Replies without an account have the line of the key null. */
    private final IdentityHashMap<Account, Line<T>> lines = new IdentityHashMap<>();

    private final ArrayDeque<Line<T>> order = new ArrayDeque<>();
    private final ArrayDeque<Line<T>> due = new ArrayDeque<>();

    boolean isEmpty() {
        return order.isEmpty();
    }

    void add(Account account, T turn) {
        Line<T> line = lines.computeIfAbsent(account, absent -> new Line<>());
        if (line.turns.isEmpty()) {
            order.add(line);
        }
        line.turns.add(turn);
    }

    void remove(Account account, T turn) {
        Line<T> line = lines.get(account);
        line.turns.removeLastOccurrence(turn);
        if (line.turns.isEmpty()) {
            order.remove(lines.remove(account));
        }
    }

    /** Another account goes first in each cycle, because the time may suffice for only one slice. */
    void beginCycle() {
        due.clear();
        order.add(order.remove());
        for (Line<T> line : order) {
            line.dueCount = line.turns.size();
            due.add(line);
        }
    }

    /** The next turn of this cycle, which moves to the back of its account's; null after the last. */
    T next() {
        for (Line<T> line = due.poll(); line != null; line = due.poll()) {
            if (!line.turns.isEmpty()) {
                if (--line.dueCount > 0) {
                    due.add(line);
                }
                line.turns.add(line.turns.remove());
                return line.turns.getLast();
            }
        }
        return null;
    }

    /** Gives a turn that got no slice its place back. */
    void moveToFront(Account account, T turn) {
        ArrayDeque<T> turns = lines.get(account).turns;
        turns.removeLastOccurrence(turn);
        turns.addFirst(turn);
    }

    List<T> all() {
        return order.stream().flatMap(line -> line.turns.stream()).toList();
    }
}
