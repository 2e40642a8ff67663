package io.stele.client.recipes;

import io.stele.client.ClientView;
import io.stele.client.internal.Scheduler;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A fair, reentrant {@link Lock} that excludes both other processes and other threads, whether or not they share this
 * object or its session. It competes with a {@link Mutex} or an {@code etcdctl lock} of the same name.
 *
 * <p>The lock is lost when its lease expires or its key is deleted, possibly while the holder is paused and cannot
 * notice. Guard writes with the fencing token or the condition from {@link #held}.
 *
 * <p>Acquiring waits through an outage. It throws {@link RecipeException} if the session has expired, and {@link
 * io.stele.client.SteleException} if the cluster refuses a request or the client is closed. The {@code tryLock} methods
 * return in time even if the cluster does not answer: see {@link Mutex#tryLock(Duration)}.
 */
public final class DistributedLock implements Lock {
    private final String name;
    private final Scheduler scheduler;
    private final Function<Duration, CompletableFuture<Optional<Mutex.Held>>> acquirer;

    /** Held for as long as the distributed lock, and guards the fields below. */
    private final ReentrantLock local = new ReentrantLock(true);

    private Mutex.@Nullable Held hold;

    private interface Wait<E extends Exception> {
        void on(CompletableFuture<?> attempt) throws E;
    }

    /** A lock on an existing session. It cannot be acquired once that session has ended. */
    public DistributedLock(LeaseSession session, String name) {
        this.name = name;
        scheduler = Internals.scheduler(session.client());
        acquirer = new Mutex(session, name)::tryLock;
    }

    /**
     * A lock that takes a new lease for each acquisition, so it survives outages and restores. {@link #lock} waits
     * until the cluster is back. The TTL is in whole seconds.
     */
    public DistributedLock(ClientView client, String name, Duration ttl) {
        this.name = name;
        DistributedSemaphore semaphore = new DistributedSemaphore(client, name, 1, ttl);
        scheduler = Internals.scheduler(client);
        acquirer = semaphore::tryHold;
    }

    @Override
    @SuppressWarnings("LockNotBeforeTry") // acquire unlocks on failure
    public void lock() {
        local.lock();
        acquire(Acquisition.FOREVER, scheduler::awaitUninterruptibly);
    }

    @Override
    public void lockInterruptibly() throws InterruptedException {
        local.lockInterruptibly();
        acquire(Acquisition.FOREVER, scheduler::await);
    }

    @Override
    public boolean tryLock() {
        return local.tryLock() && acquire(Duration.ZERO, scheduler::awaitUninterruptibly);
    }

    @Override
    public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
        long startNs = scheduler.nanoTime();
        return local.tryLock(time, unit)
                && acquire(
                        Duration.ofNanos(Math.max(0, unit.toNanos(time))).minusNanos(scheduler.nanoTime() - startNs),
                        scheduler::await);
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
        var unused = release(false);
    }

    /** Like {@link #unlock}, but returns false if the lock had been lost, so that another process may have held it. */
    public boolean release() {
        return release(true);
    }

    private boolean release(boolean isResultNeeded) {
        requireOwner();
        try {
            boolean wasValid = Objects.requireNonNull(hold).isValid();
            if (local.getHoldCount() > 1) {
                return wasValid;
            }
            // A deletion whose reply is lost cannot tell any more whether the key was there. This read can.
            CompletableFuture<Boolean> seen =
                    isResultNeeded && wasValid ? hold.claim().exists() : CompletableFuture.completedFuture(false);
            CompletableFuture<Boolean> released =
                    hold.release().thenCompose(deleted -> deleted ? CompletableFuture.completedFuture(true) : seen);
            if (wasValid) {
                scheduler.awaitUninterruptibly(released);
            }
            return wasValid && resultOf(released);
        } finally {
            local.unlock();
        }
    }

    /** Returns the current acquisition with its fencing token. Only the holding thread may call this. */
    public Mutex.Held held() {
        requireOwner();
        return Objects.requireNonNull(hold);
    }

    /** See {@link Mutex.Held#isValid}. Only the holding thread may call this. */
    public boolean isValid() {
        requireOwner();
        return Objects.requireNonNull(hold).isValid();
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
        CompletableFuture<Optional<Mutex.Held>> attempt = CompletableFuture.completedFuture(Optional.empty());
        try {
            attempt = acquirer.apply(timeout);
            wait.on(attempt);
            hold = resultOf(attempt).orElse(null);
            return hold != null;
        } finally {
            if (hold == null) {
                local.unlock();
                attempt.cancel(false);
                var unused = attempt.thenAccept(late -> late.ifPresent(DistributedLock::discard));
            }
        }
    }

    private static void discard(Mutex.Held unwanted) {
        var unused = unwanted.unlock();
    }

    private static <T> T resultOf(CompletableFuture<T> done) {
        try {
            return done.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }
}
