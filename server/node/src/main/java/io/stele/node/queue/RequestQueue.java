package io.stele.node.queue;

import io.stele.transport.server.limit.MemoryAccount;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;

/**
 * Requests that wait, in order of arrival, with a bound on their heap, expiry and cancellation. The owner decides what
 * they wait for, and answers those that leave. Several queues may share an account.
 *
 * @param <T> a request, or a record with one. It must have been retained, and stay open while it is here.
 */
public final class RequestQueue<T> {
    private final MemoryAccount account;
    private final Function<T, Envelope> requestOf;
    private final ToIntFunction<T> footprintOf;
    private final ArrayDeque<T> entries = new ArrayDeque<>();

    public RequestQueue(MemoryAccount account, Function<T, Envelope> requestOf) {
        this(account, requestOf, entry -> requestOf.apply(entry).footprint());
    }

    /** An entry's footprint must not change while it waits. */
    public RequestQueue(MemoryAccount account, Function<T, Envelope> requestOf, ToIntFunction<T> footprintOf) {
        this.account = account;
        this.requestOf = requestOf;
        this.footprintOf = footprintOf;
    }

    public static RequestQueue<Envelope> of(MemoryAccount account) {
        return new RequestQueue<>(account, Function.identity(), Envelope::footprint);
    }

    public boolean isEmpty() {
        return entries.isEmpty();
    }

    public int count() {
        return entries.size();
    }

    boolean isFull() {
        return account.isFull();
    }

    /** Returns false if the queue is full. */
    public boolean offer(T entry) {
        if (isFull()) {
            return false;
        }
        add(entry);
        return true;
    }

    /** For an owner that keeps the bound in another way, such as back pressure. */
    public void add(T entry) {
        entries.add(charged(entry));
    }

    /** Gives an entry that was polled its place back. */
    void addFirst(T entry) {
        entries.addFirst(charged(entry));
    }

    /** The oldest entry, or null. */
    public T peek() {
        return entries.peek();
    }

    /** Removes the oldest entry; null if there is none. */
    public T poll() {
        return entries.isEmpty() ? null : released(entries.poll());
    }

    /** Whether the oldest entry has passed its deadline. */
    public boolean hasExpired(long nowNs) {
        return !entries.isEmpty() && requestOf.apply(entries.peek()).isExpired(nowNs);
    }

    /** Removes the request that its client has cancelled; null if it is not here. */
    public T remove(long connectionId, long correlationId) {
        for (Iterator<T> each = entries.iterator(); each.hasNext(); ) {
            T entry = each.next();
            if (requestOf.apply(entry).is(connectionId, correlationId)) {
                each.remove();
                return released(entry);
            }
        }
        return null;
    }

    /** Hands over the matching entries in order, and returns their number. {@code to} must not use this queue. */
    public int removeIf(Predicate<T> isRemoved, Consumer<T> to) {
        int count = entries.size();
        for (int i = 0; i < count; i++) {
            if (isRemoved.test(entries.peek())) {
                to.accept(poll());
            } else {
                entries.add(entries.poll());
            }
        }
        return count - entries.size();
    }

    public void drain(Consumer<T> to) {
        while (!entries.isEmpty()) {
            to.accept(poll());
        }
    }

    private T charged(T entry) {
        assert requestOf.apply(entry).isRetained() : "a waiting request must be open, and own its bytes";
        account.add(footprintOf.applyAsInt(entry));
        return entry;
    }

    private T released(T entry) {
        assert requestOf.apply(entry).isOpen() : "a request was completed while it waited";
        account.add(-footprintOf.applyAsInt(entry));
        return entry;
    }
}
