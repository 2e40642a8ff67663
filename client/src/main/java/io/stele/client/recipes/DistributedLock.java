package io.stele.client.recipes;

import io.stele.client.Bytes;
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

/**
 * A fair, reentrant {@link Lock} that excludes both other processes and other threads, whether or not they share this
 * object or its session. It competes with a {@link Mutex} or an {@code etcdctl lock} of the same name.
 *
 * <p>The lock is lost when the session's lease expires, possibly while the holder is paused and cannot notice. Guard
 * writes with the fencing token or the condition from {@link #held}.
 *
 * <p>Acquiring throws {@link RecipeException} if the session has expired, and {@link io.stele.client.SteleException} if
 * a request fails.
 */
public final class DistributedLock implements Lock {
    private static final Duration FOREVER = Duration.ofNanos(Long.MAX_VALUE);
    private static final long RELEASE_RETRY_MS = 1000;

    private final LeaseSession session;
    private final Bytes name;

    /** Held for as long as the distributed lock, and guards the fields below. */
    private final ReentrantLock local = new ReentrantLock(true);

    private Mutex mutex;
    private Mutex.Held held;

    private interface Wait<E extends Exception> {
        Optional<Mutex.Held> on(CompletableFuture<Optional<Mutex.Held>> attempt) throws E;
    }

    public DistributedLock(LeaseSession session, String name) {
        this.session = session;
        this.name = Bytes.of(name);
    }

    @Override
    @SuppressWarnings("LockNotBeforeTry") // acquire unlocks on failure
    public void lock() {
        local.lock();
        acquire(FOREVER, DistributedLock::join);
    }

    @Override
    public void lockInterruptibly() throws InterruptedException {
        local.lockInterruptibly();
        acquire(FOREVER, DistributedLock::get);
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
                        Duration.ofNanos(unit.toNanos(time)).minusNanos(System.nanoTime() - startNs),
                        DistributedLock::get);
    }

    /** Waits up to the timeout for other holders. See {@link Mutex#tryLock(Duration)}. */
    public boolean tryLock(Duration timeout) throws InterruptedException {
        return tryLock(TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS);
    }

    /**
     * Releases the lock. If the cluster cannot be reached this throws, and the release is retried in the background
     * until it succeeds or the session ends.
     */
    @Override
    public void unlock() {
        requireOwner();
        try {
            if (local.getHoldCount() == 1) {
                join(release(mutex));
            }
        } finally {
            local.unlock();
        }
    }

    /** Returns the current acquisition with its fencing token. Only the holding thread may call this. */
    public Mutex.Held held() {
        requireOwner();
        return held;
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

    /** Each acquisition has its own key, so a delayed release can never delete a later one's. */
    private <E extends Exception> boolean acquire(Duration timeout, Wait<E> wait) throws E {
        if (local.getHoldCount() > 1) {
            return true;
        }
        held = null;
        mutex = new Mutex(session, name, "-" + UUID.randomUUID());
        boolean isAnswered = false;
        try {
            held = wait.on(mutex.tryLock(timeout)).orElse(null);
            isAnswered = true;
            return held != null;
        } finally {
            Mutex attempted = mutex;
            if (held == null) {
                local.unlock();
            }
            if (!isAnswered) {
                var unused = release(attempted);
            }
        }
    }

    private CompletableFuture<Void> release(Mutex acquired) {
        return acquired.abandon().whenComplete((done, failure) -> {
            if (failure != null && session.isLive()) {
                CompletableFuture.delayedExecutor(RELEASE_RETRY_MS, TimeUnit.MILLISECONDS)
                        .execute(() -> {
                            var unused = release(acquired);
                        });
            }
        });
    }

    private static <T> T join(CompletableFuture<T> future) {
        try {
            return future.join();
        } catch (CompletionException e) {
            throw unwrapped(e);
        }
    }

    private static <T> T get(CompletableFuture<T> future) throws InterruptedException {
        try {
            return future.get();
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
