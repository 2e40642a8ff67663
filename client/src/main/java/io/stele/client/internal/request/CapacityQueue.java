package io.stele.client.internal.request;

import io.stele.client.SteleException.Reason;
import io.stele.client.internal.dial.Connector;
import io.stele.client.internal.request.ClientMemory.Account;
import io.stele.client.internal.request.Request.Receiver;
import io.stele.client.internal.request.Request.Trait;
import io.stele.client.internal.settings.ClientSettings;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.agrona.collections.LongArrayQueue;
import org.jspecify.annotations.Nullable;

/**
 * The requests that cannot be sent yet, in order of arrival. Their bytes count against the {@link ClientMemory}, unless
 * their thread is blocked, which would hold that memory anyway.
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
public final class CapacityQueue {
    private final Dispatcher dispatcher;
    private final ClientMemory budget;
    private final ClientSettings settings;
    private final Connector connector;
    private final ArrayDeque<Request> arrivals = new ArrayDeque<>();

    /** Requests that count as in flight, such as retries. They go first. */
    private final ArrayDeque<Request> admitted = new ArrayDeque<>();

    private final Map<Account, Map<Receiver, Request>> held = new LinkedHashMap<>();

    /** The requests whose threads are blocked, and what each thread waits on. */
    private final Map<Request, CountDownLatch> blocked = new HashMap<>();

    /** The tasks of {@link #whenFree}, and when each was added. */
    private final ArrayDeque<Runnable> waiters = new ArrayDeque<>();

    private final LongArrayQueue waitersSinceNs = new LongArrayQueue();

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

    /** The requests and the waiters. */
    private volatile int size;

    CapacityQueue(Dispatcher dispatcher, ClientMemory budget, ClientSettings settings, Connector connector) {
        this.dispatcher = dispatcher;
        this.budget = budget;
        this.settings = settings;
        this.connector = connector;
        progressNs = settings.scheduler.nanoTime();
    }

    boolean isEmpty() {
        return size == 0;
    }

    public int requestCount() {
        synchronized (budget) {
            return size - waiters.size();
        }
    }

    boolean hasAdmitted() {
        synchronized (budget) {
            return !admitted.isEmpty();
        }
    }

    /** Whether the test holds for the deadline of any request that is not held. */
    boolean anyRequest(Predicate<Request> test) {
        synchronized (budget) {
            return Stream.concat(admitted.stream(), arrivals.stream()).anyMatch(test);
        }
    }

    /** The limit that a new request would meet; null if there is none. A closed client fails a request at once. */
    public @Nullable Reason shortage() {
        synchronized (budget) {
            return dispatcher.isClosed ? null : budget.shortage(arrivals.size() + waiters.size(), arrivalBytes);
        }
    }

    // ---- entering

    /** Sends, queues or refuses the request of a future. The calling thread may block until the request has left. */
    void admit(Request request, Call<?> call) {
        boolean hasPass;
        boolean isAdmitted;
        synchronized (budget) {
            CallingThreads.Caller caller = dispatcher.callers.current();
            call.startedBy(caller, caller.takeIsBlockingCall());
            request.charge.reset(budget.futures);
            hasPass = !request.is(Trait.PRIORITY) && caller.tryUsePass();
            if (!hasPass && !request.is(Trait.PRIORITY) && !call.isAwaited() && isBehind(caller)) {
                request.mark(Trait.BEHIND);
            }
            isAdmitted = !request.is(Trait.BEHIND) && tryAdmit(request);
        }
        if (isAdmitted) {
            dispatch(request);
        } else {
            enqueue(request, call, hasPass);
        }
    }

    /** Sends or queues a request for which there was no {@link #shortage} when its encoding began. Never blocks. */
    public void admitClaimed(Request request, Account account) {
        boolean isAdmitted;
        synchronized (budget) {
            request.charge.reset(account);
            isAdmitted = tryAdmit(request);
            if (!isAdmitted) {
                addArrival(request, null);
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
        read.deadline.onProgress(settings.scheduler.nanoTime());
        synchronized (budget) {
            budget.withdraw(read);
            addArrival(read, null);
            hasMixedTimeouts = true;
        }
        onAdded();
    }

    /** Queues a request that counts as in flight, or that needs no capacity. */
    void addAdmitted(Request request) {
        synchronized (budget) {
            add(admitted, request, request.is(Trait.PRIORITY));
        }
        onAdded();
    }

    /** Runs the task once the earlier arrivals have left and there is capacity, or the client is closed. */
    public void whenFree(Runnable task) {
        synchronized (budget) {
            waiters.add(task);
            waitersSinceNs.addLong(settings.scheduler.nanoTime());
            resize(1);
        }
        onAdded();
    }

    /** Whether the thread adds to a backlog of callbacks. An executor's thread may be the one that has to run them. */
    private boolean isBehind(CallingThreads.Caller caller) {
        return settings.callbackExecutor == null
                && caller.resultCount.get() > 0
                && (budget.futures.isBacklogged(heldFutures().size()) || budget.futures.isAtLimit())
                && dispatcher.mayBlock();
    }

    private boolean mustHold(Request request) {
        boolean mayWait = request.mayWaitForConsumer()
                || (request.is(Trait.BEHIND) && !request.receiver().isAwaited());
        return mayWait
                && !dispatcher.isClosed
                && Objects.requireNonNull(request.charge.account()).isFull();
    }

    private boolean tryAdmit(Request request) {
        boolean isNext = request.is(Trait.PRIORITY)
                || (!isDispatching && !mustHold(request) && (isEmpty() || (waiters.isEmpty() && next() == null)));
        return dispatcher.isClosed || (isNext && budget.tryAcquire(request));
    }

    private void dispatch(Request request) {
        if (!dispatcher.dispatch(request)) {
            addAdmitted(request);
        }
    }

    /** Within the limits, a request waits only for a connection, for earlier replies or for its consumer. */
    private void enqueue(Request request, Call<?> call, boolean hasPass) {
        boolean mayBlock = !hasPass && !settings.failFast && dispatcher.mayBlock();
        if (!mayBlock || budget.futures.isFull()) {
            request.body.shrink();
        }
        CountDownLatch left;
        Reason refusal;
        synchronized (budget) {
            Reason shortage = hasPass ? null : request.is(Trait.BEHIND) ? Reason.TOO_MANY_RESULTS : shortage();
            Reason full = request.is(Trait.PRIORITY) || budget.mayQueue() ? null : Reason.BACKLOG_FULL;
            left = mayBlock && (shortage != null || full != null) ? new CountDownLatch(1) : null;
            refusal = settings.failFast && shortage != null ? shortage : left == null ? full : null;
            if (refusal == null) {
                addArrival(request, left);
            }
        }
        if (refusal != null) {
            dispatcher.refuse(request, refusal);
            return;
        }
        onAdded();
        if (left != null) {
            await(call, left);
        }
    }

    /** The latch is null unless the calling thread is about to block. */
    private void addArrival(Request request, @Nullable CountDownLatch left) {
        if (left == null) {
            budget.chargeQueued(request.body.footprint());
        } else {
            blocked.put(request, left);
        }
        add(arrivals, request, request.is(Trait.PRIORITY));
    }

    private void add(ArrayDeque<Request> requests, Request request, boolean isFirst) {
        hasMixedTimeouts = (hasMixedTimeouts && !isEmpty()) || request.deadline.isOwn();
        if (isFirst) {
            requests.addFirst(request);
        } else {
            requests.addLast(request);
        }
        arrivalBytes += requests == arrivals ? request.body.length() : 0;
        resize(1);
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // under the lock
    private void resize(int change) {
        size += change;
    }

    private void onAdded() {
        wake(); // the last reply may have arrived meanwhile
        dispatcher.watchDeadlines();
    }

    /**
     * The callbacks may need a lock that this thread has, so it waits for them for one timeout at most. An interrupt
     * ends the wait, and the request stays queued.
     */
    private void await(Call<?> call, CountDownLatch left) {
        boolean wasInterrupted = Thread.interrupted(); // an earlier interrupt must not switch back pressure off
        try {
            if (!left.await(settings.requestTimeoutNs, TimeUnit.NANOSECONDS)) {
                call.markAwaited();
                left.await();
            }
        } catch (InterruptedException e) {
            call.markAwaited();
            wasInterrupted = true;
        }
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** A thread waits for this future, so its request passes a full account. */
    void onAwaited(Call<?> call) {
        if (!isEmpty()) {
            synchronized (budget) {
                Map<Receiver, Request> requests = heldFutures();
                if (requests.containsKey(call)) {
                    Request request = requests.remove(call);
                    request.deadline.onProgress(settings.scheduler.nanoTime());
                    add(arrivals, request, false);
                    resize(-1);
                }
            }
            wake();
        }
    }

    private Map<Receiver, Request> heldFutures() {
        return held.getOrDefault(budget.futures, Map.of());
    }

    // ---- leaving

    /** An application's request has succeeded. */
    void onProgress() {
        if (!isEmpty() && !hasProgressed) {
            hasProgressed = true;
        }
    }

    /** Lets a network thread {@link #drain} the queue. */
    public void wake() {
        if (!isEmpty() && !isDrainDue.get() && isDrainDue.compareAndSet(false, true)) {
            connector.execute(dueDrain);
        }
    }

    private void runDueDrain() {
        isDrainDue.set(false);
        drain();
    }

    /** Sends as many requests as there is capacity for, and fails the overdue ones. One thread does it at a time. */
    void drain() {
        if (isEmpty() || drainsAsked.getAndIncrement() != 0) {
            return;
        }
        try {
            for (int asked = 1; asked != 0; asked = drainsAsked.addAndGet(-asked)) {
                long nowNs = settings.scheduler.nanoTime();
                while (serveNext(nowNs)) {
                    // each call serves one request or waiter
                }
            }
        } catch (RuntimeException | Error e) {
            drainsAsked.set(0); // a later call has to reach the other requests, if only to fail them
            throw e;
        }
    }

    private boolean serveNext(long nowNs) {
        Runnable waiter;
        Request request = null;
        Reason refusal = null;
        CountDownLatch left = null;
        synchronized (budget) {
            isDispatching = false;
            Collection<Request> requests = next();
            waiter = pollWaiterAheadOf(requests);
            if (waiter == null) {
                if (requests == null) {
                    return false;
                }
                request = requests instanceof ArrayDeque<Request> deque
                        ? deque.peek()
                        : requests.iterator().next();
                refusal = refusal(requests, request, nowNs);
                if (requests != admitted) {
                    if (refusal == null && !budget.tryAcquire(request)) {
                        return false;
                    }
                    request.deadline.onAdmitted(nowNs);
                }
                requests.remove(request);
                left = onRemoved(requests, request);
                isDispatching = true;
            }
        }
        if (waiter != null) {
            waiter.run();
            return true;
        }
        return serve(Objects.requireNonNull(request), refusal, left);
    }

    /** Returns false if no connection takes the request. Its thread goes on only then, and so cannot overtake it. */
    private boolean serve(Request request, @Nullable Reason refusal, @Nullable CountDownLatch left) {
        boolean isServed = true;
        if (refusal != null) {
            dispatcher.expire(request, refusal);
        } else if (!dispatcher.dispatch(request)) {
            isServed = false;
            synchronized (budget) {
                add(admitted, request, true);
                isDispatching = false;
            }
            dispatcher.watchDeadlines();
        }
        if (left != null) {
            left.countDown();
        }
        return isServed;
    }

    /** Null unless it is a waiter's turn, instead of that of the {@link #next} request. */
    private @Nullable Runnable pollWaiterAheadOf(@Nullable Collection<Request> next) {
        if (waiters.isEmpty()) {
            return null;
        }
        boolean isFirst = next == null
                || ((next == arrivals || !dispatcher.isConnected())
                        && (arrivals.isEmpty() || arrivals.peek().deadline.startNs() - waitersSinceNs.peekLong() > 0));
        if (!isFirst || !(dispatcher.isClosed || budget.shortage(0, 0) == null)) {
            return null;
        }
        waitersSinceNs.pollLong();
        resize(-1);
        return waiters.remove();
    }

    /** Where the next request is; null if all wait for their consumers. */
    private @Nullable Collection<Request> next() {
        if (!admitted.isEmpty()) {
            return admitted;
        }
        if (!arrivals.isEmpty() && arrivals.peek().is(Trait.PRIORITY)) {
            return arrivals;
        }
        if (!held.isEmpty()) {
            held.values().removeIf(Map::isEmpty);
            for (Map.Entry<Account, Map<Receiver, Request>> entry : held.entrySet()) {
                if (dispatcher.isClosed || !entry.getKey().isFull()) {
                    return entry.getValue().values();
                }
            }
        }
        while (!arrivals.isEmpty() && mustHold(arrivals.peek())) {
            hold(arrivals.remove());
        }
        return arrivals.isEmpty() ? null : arrivals;
    }

    /** The request's thread may be the consumer, so it goes on unless it is the cause of the backlog. */
    private void hold(Request request) {
        held.computeIfAbsent(request.charge.account(), full -> new LinkedHashMap<>())
                .put(request.receiver(), request);
        arrivalBytes -= request.body.length();
        if (blocked.containsKey(request) && !request.is(Trait.BEHIND) && budget.mayQueue()) {
            budget.chargeQueued(request.body.footprint());
            blocked.remove(request).countDown();
        }
    }

    /** Returns the latch of a blocked thread, or null. */
    private @Nullable CountDownLatch onRemoved(Collection<Request> requests, Request request) {
        resize(-1);
        arrivalBytes -= requests == arrivals ? request.body.length() : 0;
        CountDownLatch left = blocked.remove(request);
        if (left == null && requests != admitted) {
            budget.chargeQueued(-request.body.footprint());
        }
        return left;
    }

    /**
     * What a request that is over has waited for; null for any other. The client's timeout does not run for a new
     * request while those ahead of it succeed, as if the caller had waited for a semaphore. Nor does it run while the
     * request is held: the consumer would not see the failure any sooner than a result.
     */
    private @Nullable Reason refusal(Collection<Request> requests, Request request, long nowNs) {
        if (hasProgressed) {
            hasProgressed = false;
            progressNs = nowNs;
        }
        boolean isHeld = requests != admitted && requests != arrivals;
        if (requests != admitted && !request.is(Trait.PRIORITY)) {
            boolean isPaused = isHeld
                    && (dispatcher.isConnected()
                            || Objects.requireNonNull(request.charge.account()).isFull());
            request.deadline.onProgress(isPaused ? nowNs : progressNs);
        }
        if (!dispatcher.isClosed && !request.isOver(nowNs)) {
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
            held.values().forEach(requests -> expire(requests.values(), nowNs, failures));
        }
        failures.forEach(Runnable::run);
    }

    /** Without mixed timeouts, the first live request ends the search, except among retries, which have any age. */
    private void expire(Collection<Request> requests, long nowNs, List<Runnable> failures) {
        for (Iterator<Request> all = requests.iterator(); all.hasNext(); ) {
            Request request = all.next();
            Reason refusal = refusal(requests, request, nowNs);
            if (refusal != null) {
                all.remove();
                CountDownLatch left = onRemoved(requests, request);
                failures.add(() -> serve(request, refusal, left));
            } else if (!hasMixedTimeouts && requests != admitted) {
                return;
            }
        }
    }
}
