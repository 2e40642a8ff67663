package io.stele.client;

import io.stele.client.ClientMemory.Account;
import io.stele.client.Request.Trait;
import io.stele.client.SteleException.Reason;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The one queue for capacity, in order of arrival. A blocked thread and a callback wait in it with their request.
 * {@link SteleClient#awaitCapacity} and a refused claim wait with a <em>ticket</em>.
 *
 * <pre>
 *   arrivals ──────────────────────────────► in flight ──► connection
 *       └──► held, while the consumer's ─────┘    └──► admitted, while no connection takes it
 *            account is full
 * </pre>
 *
 * <p>A read is held unless a thread waits for it. A write is held only together with its thread, so the writes of one
 * thread keep their order.
 *
 * <p>A network thread moves the queue, and then wakes the callers. So no caller polls, and none has to be scheduled for
 * the queue to move. The state is guarded by the {@link ClientMemory}'s lock, under which no application code runs.
 */
@SuppressWarnings("ReferenceEquality")
final class CapacityQueue {
    /** The place of a request, or a ticket. */
    static final class Place {
        /** Null for a ticket. */
        private final Request request;

        private final Runnable onTurn;

        /** The account that holds this place while it is full; null if none does. */
        private Account account;

        private int footprint;

        /** Opens when the request leaves the queue; null unless its thread is blocked. */
        private CountDownLatch left;

        /** Whether that thread stays blocked while the place is held. */
        private boolean isBehind;

        Place(Request request, Runnable onTurn, Account account) {
            this.request = request;
            this.onTurn = onTurn;
            this.account = account;
        }

        private Object key() {
            return request == null ? this : request.receiver();
        }

        private int length() {
            return request == null ? 0 : request.body.length();
        }

        private boolean hasPriority() {
            return request != null && request.is(Trait.PRIORITY);
        }
    }

    private final Dispatcher dispatcher;
    private final ClientMemory budget;
    private final ClientContext context;
    private final Connector connector;
    private final ArrayDeque<Place> arrivals = new ArrayDeque<>();

    /** Requests that count as in flight, such as retries. They go first. */
    private final ArrayDeque<Place> admitted = new ArrayDeque<>();

    /** The places that each account holds, in order. */
    private final Map<Account, Map<Object, Place>> held = new LinkedHashMap<>();

    private final AtomicInteger drainsAsked = new AtomicInteger();
    private final AtomicBoolean isDrainDue = new AtomicBoolean();
    private final Runnable dueDrain = this::runDueDrain;
    private long arrivalBytes;

    /** Whether a request is between the queue and its connection, so that a new one must not overtake it. */
    private boolean isDispatching;

    /** Whether a queued call may have its own timeout, so that the deadlines are not in the order of the queue. */
    private boolean hasMixedTimeouts;

    private long progressNs;
    private volatile boolean hasProgressed;
    private volatile int placeCount;
    private volatile int requestCount;

    CapacityQueue(Dispatcher dispatcher, ClientMemory budget, ClientContext context, Connector connector) {
        this.dispatcher = dispatcher;
        this.budget = budget;
        this.context = context;
        this.connector = connector;
        progressNs = context.scheduler.nanoTime();
    }

    boolean isEmpty() {
        return placeCount == 0;
    }

    int requestCount() {
        return requestCount;
    }

    /** Whether the test holds for the deadline of any request that is not held. */
    boolean anyRequest(Predicate<Deadline> test) {
        synchronized (budget) {
            return Stream.concat(admitted.stream(), arrivals.stream())
                    .anyMatch(place -> place.request != null && test.test(place.request.deadline));
        }
    }

    // ---- entering

    /** Sends, queues or refuses the request of a future. The calling thread may block until the request has left. */
    void admit(Request request, Call<?> call) {
        boolean hasPass;
        boolean isBehind;
        boolean isAdmitted;
        synchronized (budget) {
            CallingThreads.Caller caller = dispatcher.callers.ofThread(request.threadId());
            call.startedBy(caller, caller.takeIsBlockingCall());
            request.charge.reset(budget.futures);
            hasPass = !request.is(Trait.PRIORITY) && caller.tryUsePass();
            isBehind = !hasPass
                    && !request.is(Trait.PRIORITY)
                    && !call.isAwaited()
                    && isBehind(caller)
                    && dispatcher.mayBlock();
            isAdmitted = !isBehind && tryAdmit(request);
        }
        if (isAdmitted) {
            dispatch(request);
        } else {
            enqueue(request, hasPass, isBehind);
        }
    }

    /** Sends or queues a request for which there was no {@link #shortage} when its encoding began. Never blocks. */
    void admitClaimed(Request request, Account account) {
        boolean isAdmitted;
        synchronized (budget) {
            request.charge.reset(account);
            isAdmitted = tryAdmit(request);
            if (!isAdmitted) {
                addArrival(request, null, false);
            }
        }
        if (isAdmitted) {
            dispatch(request);
        } else {
            onAdded();
        }
    }

    /** Takes a read whose reply did not fit out of flight. It is sent again once its account is no longer full. */
    void repeat(Request read) {
        read.deadline.onProgress(context.scheduler.nanoTime());
        synchronized (budget) {
            budget.withdraw(read);
            addArrival(read, null, false);
            hasMixedTimeouts = true;
        }
        onAdded();
    }

    /** Whether the thread adds to a backlog of callbacks. An executor's thread may be the one that has to run them. */
    private boolean isBehind(CallingThreads.Caller caller) {
        return context.callbackExecutor == null
                && caller.resultCount.get() > 0
                && (budget.futures.isBacklogged(heldBy(budget.futures).size()) || budget.futures.isAtLimit());
    }

    /** The limit that a new request would meet; null if there is none. A closed client fails a request at once. */
    Reason shortage() {
        synchronized (budget) {
            return dispatcher.isClosed ? null : budget.shortage(arrivals.size(), arrivalBytes);
        }
    }

    private boolean tryAdmit(Request request) {
        boolean isNext = request.is(Trait.PRIORITY)
                || (!isDispatching
                        && !(request.mayWaitForConsumer()
                                && request.charge.account().isFull())
                        && next() == null);
        return dispatcher.isClosed || (isNext && budget.tryAcquire(request));
    }

    private void dispatch(Request request) {
        if (!dispatcher.dispatch(request)) {
            addAdmitted(request);
        }
    }

    /** Within the limits, a request waits only for a connection, for earlier replies or for its consumer. */
    private void enqueue(Request request, boolean hasPass, boolean isBehind) {
        boolean mayBlock = !hasPass && !context.failFast && dispatcher.mayBlock();
        if (!mayBlock || budget.futures.isFull()) {
            request.body.shrink();
        }
        CountDownLatch left;
        Reason refusal;
        synchronized (budget) {
            Reason shortage = hasPass ? null : isBehind ? Reason.TOO_MANY_RESULTS : shortage();
            Reason full = request.is(Trait.PRIORITY) || budget.mayQueue() ? null : Reason.BACKLOG_FULL;
            left = mayBlock && (shortage != null || full != null) ? new CountDownLatch(1) : null;
            refusal = context.failFast && shortage != null ? shortage : left == null ? full : null;
            if (refusal == null) {
                addArrival(request, left, isBehind);
            }
        }
        if (refusal != null) {
            dispatcher.refuse(request, refusal);
            return;
        }
        onAdded();
        if (left != null) {
            await(request.place, left);
        }
    }

    /** The request of a blocked thread is not charged: the thread would hold that memory anyway. */
    private void addArrival(Request request, CountDownLatch left, boolean isBehind) {
        Place place = request.place;
        place.account = isBehind || request.mayWaitForConsumer() ? request.charge.account() : null;
        place.left = left;
        place.isBehind = isBehind;
        if (left == null) {
            charge(place);
        }
        add(arrivals, place, place.hasPriority());
    }

    private void charge(Place place) {
        place.footprint = place.request.body.footprint();
        budget.chargeQueued(place.footprint);
    }

    /** Queues a request that counts as in flight, or that needs no capacity. */
    void addAdmitted(Request request) {
        synchronized (budget) {
            add(admitted, request.place, request.is(Trait.PRIORITY));
        }
        onAdded();
    }

    boolean hasAdmitted() {
        synchronized (budget) {
            return !admitted.isEmpty();
        }
    }

    void addTicket(Place ticket) {
        synchronized (budget) {
            add(arrivals, ticket, false);
        }
        onAdded();
    }

    private void add(ArrayDeque<Place> places, Place place, boolean isFirst) {
        if (place.request != null) {
            place.request.deadline.onDelayed();
        }
        hasMixedTimeouts = (hasMixedTimeouts && !isEmpty()) || place.request == null || place.request.deadline.isOwn();
        if (isFirst) {
            places.addFirst(place);
        } else {
            places.addLast(place);
        }
        count(places, place, 1);
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // under the lock
    private void count(Collection<Place> places, Place place, int change) {
        placeCount += change;
        requestCount += place.request == null ? 0 : change;
        arrivalBytes += places == arrivals ? (long) change * place.length() : 0;
    }

    private void onAdded() {
        wake(); // the last reply may have arrived meanwhile
        dispatcher.watchDeadlines();
    }

    /**
     * The callbacks may need a lock that this thread has, so it waits for them for one timeout at most. An interrupt
     * ends the wait, and the request stays queued.
     */
    private void await(Place place, CountDownLatch left) {
        boolean wasInterrupted = Thread.interrupted(); // an earlier interrupt must not switch back pressure off
        try {
            if (!left.await(context.requestTimeoutNs, TimeUnit.NANOSECONDS)) {
                release(place, left);
                left.await();
            }
        } catch (InterruptedException e) {
            release(place, left);
            wasInterrupted = true;
        }
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** A thread has begun to wait for this future, so its read passes a full account. */
    void onAwaited(Call<?> call) {
        if (!isEmpty()) {
            synchronized (budget) {
                Place place = heldBy(budget.futures).get(call);
                if (place != null) {
                    release(place, place.left);
                }
            }
            wake();
        }
    }

    /** The place no longer depends on its account, unless its request has left and was reused meanwhile. */
    private void release(Place place, CountDownLatch left) {
        synchronized (budget) {
            if (place.left == left && place.account != null) {
                Map<Object, Place> places = heldBy(place.account);
                if (places.containsKey(place.key())) {
                    places.remove(place.key());
                    count(places.values(), place, -1);
                    place.request.deadline.onProgress(context.scheduler.nanoTime());
                    add(arrivals, place, false);
                }
                place.account = null;
            }
        }
    }

    private Map<Object, Place> heldBy(Account account) {
        return held.getOrDefault(account, Map.of());
    }

    // ---- leaving

    /** An application's request has succeeded. */
    void onProgress() {
        if (!isEmpty() && !hasProgressed) {
            hasProgressed = true;
        }
    }

    /** Lets a network thread {@link #drain} the queue. */
    void wake() {
        if (!isEmpty() && !isDrainDue.get() && isDrainDue.compareAndSet(false, true)) {
            connector.execute(dueDrain);
        }
    }

    private void runDueDrain() {
        isDrainDue.set(false);
        drain();
    }

    /** Serves as many places as there is capacity for, and fails the overdue ones. One thread does it at a time. */
    void drain() {
        if (isEmpty() || drainsAsked.getAndIncrement() != 0) {
            return;
        }
        try {
            for (int asked = 1; asked != 0; asked = drainsAsked.addAndGet(-asked)) {
                long nowNs = context.scheduler.nanoTime();
                while (serveNext(nowNs)) {
                    // each call serves one place
                }
            }
        } catch (RuntimeException | Error e) {
            drainsAsked.set(0); // a later call has to reach the other places, if only to fail them
            throw e;
        }
    }

    private boolean serveNext(long nowNs) {
        Place place;
        Reason refusal;
        CountDownLatch left;
        synchronized (budget) {
            isDispatching = false;
            Collection<Place> places = next();
            if (places == null) {
                return false;
            }
            place = places instanceof ArrayDeque<Place> deque
                    ? deque.peek()
                    : places.iterator().next();
            refusal = refusal(places, place, nowNs);
            if (refusal == null && places != admitted && !tryAcquire(place)) {
                return false;
            }
            if (places != admitted && place.request != null) {
                place.request.deadline.onAdmitted(nowNs);
            }
            places.remove(place);
            left = onRemoved(places, place);
            isDispatching = true;
        }
        boolean isServed = true;
        if (place.request == null) {
            place.onTurn.run();
        } else if (refusal != null) {
            dispatcher.expire(place.request, refusal);
        } else if (!dispatcher.dispatch(place.request)) {
            isServed = false;
            synchronized (budget) {
                add(admitted, place, true);
                isDispatching = false;
            }
            dispatcher.watchDeadlines();
        }
        if (left != null) {
            left.countDown();
        }
        return isServed;
    }

    private boolean tryAcquire(Place place) {
        return place.request == null
                ? dispatcher.isClosed || budget.shortage(0, 0) == null
                : budget.tryAcquire(place.request);
    }

    /** Where the next place is; null if all places wait for their consumers. */
    private Collection<Place> next() {
        if (!admitted.isEmpty()) {
            return admitted;
        }
        if (!arrivals.isEmpty() && arrivals.peek().hasPriority()) {
            return arrivals;
        }
        if (!held.isEmpty()) {
            held.values().removeIf(Map::isEmpty);
            for (Map.Entry<Account, Map<Object, Place>> entry : held.entrySet()) {
                if (dispatcher.isClosed || !entry.getKey().isFull()) {
                    return entry.getValue().values();
                }
            }
        }
        for (Place first = arrivals.peek(); first != null; first = arrivals.peek()) {
            if (dispatcher.isClosed
                    || first.account == null
                    || !first.account.isFull()
                    || (first.request != null && first.request.receiver().isAwaited())) {
                return arrivals;
            }
            held.computeIfAbsent(first.account, full -> new LinkedHashMap<>()).put(first.key(), first);
            arrivalBytes -= arrivals.remove().length();
            if (first.left != null && !first.isBehind && budget.mayQueue()) { // its thread may be the consumer
                first.left.countDown();
                first.left = null;
                charge(first);
            }
        }
        return null;
    }

    /** Returns the latch of a blocked thread, or null. */
    private CountDownLatch onRemoved(Collection<Place> places, Place place) {
        count(places, place, -1);
        CountDownLatch left = place.left;
        budget.chargeQueued(-place.footprint);
        place.footprint = 0;
        place.left = null;
        return left;
    }

    /**
     * What a request that is over has waited for; null for any other place. The client's timeout does not run for a new
     * request while those ahead of it succeed, as if the caller had waited for a semaphore. Nor does it run while the
     * request is held: the consumer would not see the failure any sooner than a result.
     */
    private Reason refusal(Collection<Place> places, Place place, long nowNs) {
        if (place.request == null) {
            return null;
        }
        if (hasProgressed) {
            hasProgressed = false;
            progressNs = nowNs;
        }
        boolean isHeld = places != admitted && places != arrivals;
        if (places != admitted && !place.hasPriority()) {
            place.request.deadline.onProgress(isHeld ? nowNs : progressNs);
        }
        if (!dispatcher.isClosed && !place.request.isOver(nowNs)) {
            return null;
        }
        Reason shortage = isHeld ? Reason.TOO_MANY_RESULTS : budget.shortage(0, 0);
        return shortage == null ? Reason.TOO_MANY_IN_FLIGHT : shortage;
    }

    /** Fails the requests that are over, but that {@link #drain} does not reach. */
    void expire(long nowNs) {
        List<Runnable> failures = new ArrayList<>();
        synchronized (budget) {
            expire(admitted, nowNs, failures);
            expire(arrivals, nowNs, failures);
            held.values().forEach(places -> expire(places.values(), nowNs, failures));
        }
        failures.forEach(Runnable::run);
    }

    /** Without mixed timeouts, the first live request ends the search, except among retries, which have any age. */
    private void expire(Collection<Place> places, long nowNs, List<Runnable> failures) {
        for (Iterator<Place> all = places.iterator(); all.hasNext(); ) {
            Place place = all.next();
            Reason refusal = refusal(places, place, nowNs);
            if (refusal != null) {
                all.remove();
                CountDownLatch left = onRemoved(places, place);
                failures.add(() -> dispatcher.expire(place.request, refusal));
                if (left != null) {
                    failures.add(left::countDown);
                }
            } else if (!hasMixedTimeouts && places != admitted) {
                return;
            }
        }
    }
}
