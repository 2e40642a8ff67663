package io.stele.client.recipes;

import io.stele.client.Bytes;
import io.stele.client.ClientView;
import io.stele.client.internal.Signal;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A fair, reentrant {@link Lock} that excludes both other processes and other threads, whether or not they share this
 * object or its session. It competes with a {@link Mutex} or an {@code etcdctl lock} of the same name.
 *
 * <p>The lock is lost when the session's lease expires, possibly while the holder is paused and cannot notice. Guard
 * writes with the fencing token or the condition from {@link #held}.
 *
 * <p>Acquiring waits through an outage. It throws {@link RecipeException} if the session has expired, and {@link
 * io.stele.client.SteleException} if the cluster refuses a request or the client is closed. The {@code tryLock} methods
 * return in time even if the cluster does not answer: see {@link Mutex#tryLock(Duration)}.
 */
public final class DistributedLock implements Lock {
    private final String name;
    private final Function<Duration, CompletableFuture<Optional<Hold>>> acquirer;

    /** Held for as long as the distributed lock, and guards the fields below. */
    private final ReentrantLock local = new ReentrantLock(true);

    private Hold hold;

    private record Hold(Mutex.Held held, BooleanSupplier isValid, Supplier<CompletableFuture<Boolean>> release) {}

    private interface Wait<E extends Exception> {
        Optional<Hold> on(CompletableFuture<Optional<Hold>> attempt) throws E;
    }

    /** A lock on an existing session. It cannot be acquired once that session has ended. */
    public DistributedLock(LeaseSession session, String name) {
        this.name = name;
        acquirer = timeout -> tryOn(session, name, timeout);
    }

    /**
     * A lock that takes a new lease for each acquisition, so it survives outages and restores. {@link #lock} waits
     * until the cluster is back. The TTL is in whole seconds.
     */
    public DistributedLock(ClientView client, String name, Duration ttl) {
        this.name = name;
        DistributedSemaphore semaphore = new DistributedSemaphore(client, name, 1, ttl);
        acquirer = timeout -> holding(
                semaphore.tryAcquire(timeout),
                permit -> new Hold(permit.held(), permit::isValid, permit::releaseIfHeld));
    }

    @Override
    @SuppressWarnings("LockNotBeforeTry") // acquire unlocks on failure
    public void lock() {
        local.lock();
        acquire(TimedWait.FOREVER, DistributedLock::join);
    }

    @Override
    public void lockInterruptibly() throws InterruptedException {
        local.lockInterruptibly();
        acquire(TimedWait.FOREVER, DistributedLock::get);
    }

    @Override
    public boolean tryLock() {
        return local.tryLock() && acquire(Duration.ZERO, DistributedLock::join);
    }

    @Override
    public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
        long startNs = System.nanoTime();
        return local.tryLock(time, unit)
                && acquire(
                        Duration.ofNanos(Math.max(0, unit.toNanos(time))).minusNanos(System.nanoTime() - startNs),
                        DistributedLock::get);
    }

    /** Waits up to the timeout. See {@link Mutex#tryLock(Duration)}. */
    public boolean tryLock(Duration timeout) throws InterruptedException {
        return tryLock(TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS);
    }

    /**
     * Releases the lock. If the cluster cannot be reached this throws after the request timeout, and the release is
     * retried in the background. A lock that is known to be lost is released without waiting.
     */
    @Override
    public void unlock() {
        var unused = release();
    }

    /** Like {@link #unlock}, but returns false if the lock had been lost, so that another process may have held it. */
    public boolean release() {
        requireOwner();
        try {
            boolean wasValid = hold.isValid.getAsBoolean();
            if (local.getHoldCount() > 1) {
                return wasValid;
            }
            CompletableFuture<Boolean> released = hold.release.get();
            return wasValid && join(released);
        } finally {
            local.unlock();
        }
    }

    /** Returns the current acquisition with its fencing token. Only the holding thread may call this. */
    public Mutex.Held held() {
        requireOwner();
        return hold.held;
    }

    /** Whether the acquisition's lease is believed to be alive. Only the holding thread may call this. */
    public boolean isValid() {
        requireOwner();
        return hold.isValid.getAsBoolean();
    }

    /** Not supported. */
    @Override
    public Condition newCondition() {
        throw new UnsupportedOperationException("a distributed lock has no conditions");
    }

    private void requireOwner() {
        if (!local.isHeldByCurrentThread()) {
            throw new IllegalMonitorStateException("this thread does not hold the lock " + name);
        }
    }

    private <E extends Exception> boolean acquire(Duration timeout, Wait<E> wait) throws E {
        if (local.getHoldCount() > 1) {
            return true;
        }
        hold = null;
        CompletableFuture<Optional<Hold>> attempt = CompletableFuture.completedFuture(Optional.empty());
        try {
            attempt = acquirer.apply(timeout);
            hold = wait.on(attempt).orElse(null);
            return hold != null;
        } finally {
            if (hold == null) {
                local.unlock();
                attempt.cancel(false);
                var unused = attempt.thenAccept(late -> late.ifPresent(DistributedLock::discard));
            }
        }
    }

    /** Maps an attempt's result. Cancelling the mapped future cancels the attempt, or releases what it acquired. */
    private static <T> CompletableFuture<Optional<Hold>> holding(
            CompletableFuture<Optional<T>> attempt, Function<T, Hold> toHold) {
        CompletableFuture<Optional<Hold>> result = new CompletableFuture<>();
        var unusedEnd = result.whenComplete((acquired, failure) -> attempt.cancel(false));
        var unused = attempt.whenComplete((acquired, failure) -> {
            if (failure != null) {
                result.completeExceptionally(failure);
            } else if (!result.complete(acquired.map(toHold))) {
                acquired.map(toHold).ifPresent(DistributedLock::discard);
            }
        });
        return result;
    }

    private static void discard(Hold unwanted) {
        var unused = unwanted.release.get();
    }

    /** Each acquisition has its own key, so a delayed release can never delete a later one's. */
    private static CompletableFuture<Optional<Hold>> tryOn(LeaseSession session, String name, Duration timeout) {
        Mutex mutex = new Mutex(session, Bytes.of(name), "-" + UUID.randomUUID());
        return holding(mutex.tryLock(timeout), held -> new Hold(held, session::isLive, () -> delete(session, held)));
    }

    private static CompletableFuture<Boolean> delete(LeaseSession session, Mutex.Held held) {
        ClientView client = session.client();
        return new Cleanup<>(
                        client,
                        () -> client.kv().delete(held.key()).thenApply(result -> result.deleted() > 0),
                        failure -> session.isLive())
                .first;
    }

    private static <T> T join(CompletableFuture<T> future) {
        try {
            return Signal.of(future).join();
        } catch (CompletionException e) {
            throw unwrapped(e);
        }
    }

    private static <T> T get(CompletableFuture<T> future) throws InterruptedException {
        try {
            return Signal.of(future).get();
        } catch (ExecutionException e) {
            throw unwrapped(e);
        }
    }

    private static RuntimeException unwrapped(Exception wrapper) {
        return wrapper.getCause() instanceof RuntimeException cause
                ? cause
                : new CompletionException(wrapper.getCause());
    }
}
