package io.stele.client;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The requests for which the connections have no capacity yet, in order. A network thread sends them as replies free
 * capacity, and then wakes their callers, so no caller polls and none has to be scheduled for the queue to move.
 *
 * <p>Requests that were admitted earlier go before new ones, and keep-alives lead each of the two queues. The timeout
 * of a new request does not run while requests ahead of it succeed, as if the caller had waited for a semaphore. A
 * timeout that was set for the call always runs.
 */
final class Backlog {
    static final String FULL = "the requests that wait for capacity take a quarter of the heap; see awaitCapacity";

    static final long BYTES_MAX = Runtime.getRuntime().maxMemory() / 4;

    /** A queued request. The latch {@code left} opens when the request leaves the queue. */
    private record Entry(Request request, int length, boolean isNew, CountDownLatch left) {}

    private final Dispatcher dispatcher;
    private final Scheduler scheduler;
    private final long timeoutNs;
    private final ArrayDeque<Entry> retries = new ArrayDeque<>();
    private final ArrayDeque<Entry> arrivals = new ArrayDeque<>();

    /** Includes the entry that is being dispatched, so that a new request cannot overtake it. */
    private final AtomicInteger count = new AtomicInteger();

    private final AtomicLong bytes = new AtomicLong();
    private final AtomicInteger drainsAsked = new AtomicInteger();
    private volatile boolean hasProgressed;
    private volatile long progressNs;

    /** Whether a queued call may have its own timeout, so that the deadlines are not in the order of the queue. */
    private boolean hasMixedTimeouts;

    Backlog(Dispatcher dispatcher, Scheduler scheduler, long timeoutNs) {
        this.scheduler = scheduler;
        progressNs = scheduler.nanoTime();
        this.dispatcher = dispatcher;
        this.timeoutNs = timeoutNs;
    }

    boolean isEmpty() {
        return count.get() == 0;
    }

    /** Whether admitted requests wait for a connection's socket. */
    synchronized boolean hasRetries() {
        return !retries.isEmpty();
    }

    int count() {
        return count.get();
    }

    /** Whether to refuse the requests of callers that cannot be blocked. */
    boolean isFull() {
        return bytes.get() > BYTES_MAX;
    }

    /** Queues a request. The result opens when the request has been sent or has failed. */
    synchronized CountDownLatch add(Request request) {
        boolean isNew = !request.isAdmitted && !request.isInternal;
        bytes.addAndGet(request.footprint());
        Entry entry = new Entry(
                request,
                request.footprint(),
                isNew && !request.hasPriority && !request.hasOwnTimeout(),
                new CountDownLatch(1));
        if (count.getAndIncrement() == 0) {
            hasMixedTimeouts = false;
        }
        hasMixedTimeouts |= request.hasOwnTimeout();
        if (request.hasPriority) {
            (isNew ? arrivals : retries).addFirst(entry);
        } else {
            (isNew ? arrivals : retries).addLast(entry);
        }
        return entry.left;
    }

    /** Blocks until the request has left the queue. An interrupt ends the wait, and the request stays queued. */
    static void await(CountDownLatch left) {
        boolean wasInterrupted = Thread.interrupted(); // an earlier interrupt must not switch back pressure off
        try {
            left.await();
        } catch (InterruptedException e) {
            wasInterrupted = true;
        }
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** An application's request has succeeded. */
    void onProgress() {
        if (!isEmpty() && !hasProgressed) {
            hasProgressed = true;
        }
    }

    /** Sends as many requests as there is capacity for, and fails the overdue ones. One thread does it at a time. */
    void drain() {
        if (isEmpty() || drainsAsked.getAndIncrement() != 0) {
            return;
        }
        int onServed = 1;
        do {
            long nowNs = scheduler.nanoTime();
            if (hasProgressed) {
                hasProgressed = false;
                progressNs = nowNs;
            }
            boolean hasCapacity = drain(retries, true, nowNs);
            drain(arrivals, hasCapacity, nowNs);
            onServed = drainsAsked.addAndGet(-onServed);
        } while (onServed != 0);
    }

    private boolean drain(ArrayDeque<Entry> queue, boolean hasCapacity, long nowNs) {
        for (Entry entry = poll(queue); entry != null; entry = poll(queue)) {
            if (isOver(entry, nowNs) || dispatcher.isClosed) {
                fail(entry.request);
            } else if (!hasCapacity || !dispatcher.dispatch(entry.request)) {
                putBack(queue, entry);
                return false;
            }
            onLeft(entry);
        }
        return hasCapacity;
    }

    /** Fails the overdue requests that {@link #drain} does not reach, behind one with a later deadline. */
    void expire(long nowNs) {
        List<Entry> overdue = new ArrayList<>();
        synchronized (this) {
            if (hasMixedTimeouts) {
                retries.removeIf(entry -> isOver(entry, nowNs) && overdue.add(entry));
                arrivals.removeIf(entry -> isOver(entry, nowNs) && overdue.add(entry));
            }
        }
        for (Entry entry : overdue) {
            fail(entry.request);
            onLeft(entry);
        }
    }

    private boolean isOver(Entry entry, long nowNs) {
        if (entry.isNew && progressNs + timeoutNs - entry.request.deadlineNs > 0) {
            entry.request.deadlineNs = progressNs + timeoutNs;
        }
        return entry.request.isOver(nowNs);
    }

    private void fail(Request request) {
        if (!dispatcher.isClosed && dispatcher.isConnected()) {
            dispatcher.refuse(request);
        } else {
            dispatcher.giveUp(request);
        }
    }

    private void onLeft(Entry entry) {
        bytes.addAndGet(-entry.length);
        count.decrementAndGet();
        entry.left.countDown();
    }

    private synchronized Entry poll(ArrayDeque<Entry> queue) {
        return queue.poll();
    }

    private synchronized void putBack(ArrayDeque<Entry> queue, Entry entry) {
        queue.addFirst(entry);
    }
}
