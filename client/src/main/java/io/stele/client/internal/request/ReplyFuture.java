package io.stele.client.internal.request;

import io.stele.client.internal.GuardedFuture;
import io.stele.client.internal.Signal;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinWorkerThread;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A future whose dependent stages do not run on the network thread that produces its outcome.
 *
 * <p>The network thread stores the outcome, and the {@link CallbackQueue} completes the future. If a thread is blocked
 * in {@code get} or {@code join} and no stage is attached, that thread completes it instead: blocking calls pay for no
 * extra thread switch, and return even while a callback is blocked or is itself the caller.
 */
public class ReplyFuture<T> extends CompletableFuture<T> implements CallbackQueue.Task {
    private static final VarHandle WAITER = handle("waiter", Thread.class);
    private static final VarHandle ACCOUNT = handle("account", ClientMemory.Account.class);

    private final BooleanSupplier inProducerThread;

    private final Callbacks callbacks;

    /** Whether the outcome comes only after a stream handler has had its turn in the queue. */
    private final boolean followsHandler;

    private long deadlineNs;
    private @Nullable T value;
    private @Nullable Throwable failure;

    /** The account that is charged for the outcome until the stages begin; or null. */
    private ClientMemory.@Nullable Account account;

    private long replyBytes;

    /** The thread that has started the request; null for one of the client's own. */
    private CallingThreads.@Nullable Caller caller;

    /** Whether this future may be in the callback queue. */
    private volatile boolean isQueued;

    /** Publishes {@link #value}, {@link #failure} and {@link #account}. */
    private volatile boolean hasOutcome;

    /** The blocked caller. When another thread takes it from here, it wakes and completes this future. */
    private volatile @Nullable Thread waiter;

    /** What the waiter blocks on, if it belongs to a fork-join pool. */
    private volatile @Nullable Signal<Void> signal;

    /** Whether the blocked caller is the callback that the queue waits for. */
    private volatile boolean waiterHasTurn;

    private volatile boolean isAwaited;

    public ReplyFuture(BooleanSupplier inProducerThread, Callbacks callbacks, boolean followsHandler) {
        this.inProducerThread = inProducerThread;
        this.callbacks = callbacks;
        this.followsHandler = followsHandler;
    }

    /** Stores the outcome without completing the future. Call it once. */
    public void settle(@Nullable T result, @Nullable Throwable cause, long requestDeadlineNs) {
        value = result;
        failure = cause;
        deadlineNs = requestDeadlineNs;
        hasOutcome = true;
    }

    void startedBy(CallingThreads.Caller thread, boolean isBlockingCall) {
        caller = thread;
        if (isBlockingCall) {
            isAwaited = true;
        }
    }

    /** Whether a thread waits for the outcome, or has said that it will. */
    public final boolean isAwaited() {
        return isAwaited;
    }

    final void markAwaited() {
        isAwaited = true;
        onWait();
    }

    /** A thread is about to wait for the outcome. */
    void onWait() {}

    /** Call before {@link #settle}. */
    void charge(ClientMemory.@Nullable Account payer, long bytes) {
        replyBytes = bytes;
        if (payer != null) {
            Objects.requireNonNull(caller).resultCount.incrementAndGet();
        }
        account = payer;
    }

    /** Whether the callbacks of all other results of the same thread have finished. */
    boolean isCallersOnlyResult() {
        return account != null && Objects.requireNonNull(caller).resultCount.get() == 1;
    }

    void onQueued() {
        isQueued = true;
    }

    @Override
    public long deadlineNs() {
        return deadlineNs;
    }

    boolean isAwaitedByCallback() {
        return waiterHasTurn;
    }

    @Override
    public boolean wakeWaiter() {
        Thread blocked = waiter;
        if (blocked == null || !WAITER.compareAndSet(this, blocked, (Thread) null)) {
            return false;
        }
        LockSupport.unpark(blocked);
        Signal<Void> woken = signal;
        if (woken != null) {
            woken.complete(null);
        }
        return true;
    }

    /** Completes the future on the calling thread if its outcome is known. */
    @Override
    public void run() {
        if (!hasOutcome) {
            return;
        }
        ClientMemory.Account payer = (ClientMemory.Account) ACCOUNT.getAndSet(this, (ClientMemory.Account) null);
        if (payer != null) { // first, because a stage may wait for a read that the account holds
            payer.consume(replyBytes);
        }
        if (failure == null) {
            complete(value);
        } else {
            completeExceptionally(failure);
        }

        if (payer != null) {
            Objects.requireNonNull(caller).resultCount.decrementAndGet();
        }
    }

    @Override
    public T join() {
        if (beginWait()) {
            boolean wasInterrupted = false;
            while (isBlocked()) {
                park(0);
                wasInterrupted |= Thread.interrupted();
            }
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
            endWait();
        }
        return super.join();
    }

    @Override
    public T get() throws InterruptedException, ExecutionException {
        if (beginWait()) {
            while (isBlocked() && !Thread.currentThread().isInterrupted()) {
                park(0);
            }
            endInterruptibleWait();
        }
        return super.get();
    }

    @Override
    public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
        long leftNs = unit.toNanos(timeout);
        if (beginWait()) {
            long endNs = System.nanoTime() + leftNs;
            while (isBlocked() && leftNs > 0 && !Thread.currentThread().isInterrupted()) {
                park(leftNs);
                leftNs = endNs - System.nanoTime();
            }
            endInterruptibleWait();
        }
        return super.get(leftNs, TimeUnit.NANOSECONDS);
    }

    /** Makes the calling thread the waiter. If false, it waits as for any other future. */
    private boolean beginWait() {
        if (isDone()) {
            return false;
        }
        if (inProducerThread.getAsBoolean()) {
            throw GuardedFuture.selfWait();
        }
        markAwaited();
        callbacks.queue().endBatch();
        boolean hasStages = getNumberOfDependents() > 0 || waiter != null;
        callbacks.queue().mayAwaitQueue(hasStages || followsHandler);
        if (hasStages) {
            return false;
        }
        waiterHasTurn = callbacks.queue().hasTurn();
        if (!WAITER.compareAndSet(this, (Thread) null, Thread.currentThread())) {
            callbacks.queue().mayAwaitQueue(true);
            return false;
        }
        if (hasOutcome && (waiterHasTurn || callbacks.mayRelease(this))) {
            wakeWaiter();
        }
        return true;
    }

    private boolean isBlocked() {
        return Thread.currentThread().equals(waiter) && !isDone();
    }

    private void endWait() {
        callbacks.queue().mayAwaitQueue(true);
        // If this thread is still the waiter, its wait has timed out, and the queue completes this future.
        if (!WAITER.compareAndSet(this, Thread.currentThread(), (Thread) null)) {
            if (isQueued && !isDone()) {
                callbacks.queue().remove(this); // behind a blocked callback, it would keep the result in memory
            }
            run();
        }
    }

    private void endInterruptibleWait() throws InterruptedException {
        endWait();
        if (!isDone() && Thread.interrupted()) {
            throw new InterruptedException();
        }
    }

    /** {@code ns}: 0 for no limit. */
    private void park(long ns) {
        if (Thread.currentThread() instanceof ForkJoinWorkerThread) {
            awaitSignal(ns == 0 ? Long.MAX_VALUE : ns);
        } else if (ns == 0) {
            LockSupport.park(this);
        } else {
            LockSupport.parkNanos(this, ns);
        }
    }

    /** A fork-join pool replaces a thread that waits for a future, but not one that parks. */
    private void awaitSignal(long ns) {
        Signal<Void> woken = new Signal<>();
        signal = woken;
        try {
            if (isBlocked()) {
                woken.get(ns, TimeUnit.NANOSECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (TimeoutException e) {
            // The caller compares the time with its own deadline.
        } catch (ExecutionException e) {
            throw new IllegalStateException("a signal never fails", e);
        }
    }

    // The waiter is no dependent stage, which would be garbage. So each way to complete this future wakes it.

    @Override
    public boolean complete(@Nullable T result) {
        return afterCompletion(super.complete(result));
    }

    @Override
    public boolean completeExceptionally(Throwable cause) {
        return afterCompletion(super.completeExceptionally(cause));
    }

    @Override
    public boolean cancel(boolean mayInterrupt) {
        return afterCompletion(super.cancel(mayInterrupt));
    }

    @Override
    public void obtrudeValue(T result) {
        super.obtrudeValue(result);
        wakeWaiter();
    }

    @Override
    public void obtrudeException(Throwable cause) {
        super.obtrudeException(cause);
        wakeWaiter();
    }

    @Override
    public CompletableFuture<T> completeAsync(Supplier<? extends T> supplier, Executor executor) {
        var unused = whenComplete((result, cause) -> wakeWaiter());
        return super.completeAsync(supplier, executor);
    }

    private boolean afterCompletion(boolean isCompleted) {
        wakeWaiter();
        return isCompleted;
    }

    private static VarHandle handle(String name, Class<?> type) {
        try {
            return MethodHandles.lookup().findVarHandle(ReplyFuture.class, name, type);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("ReplyFuture has no field " + name, e);
        }
    }
}
