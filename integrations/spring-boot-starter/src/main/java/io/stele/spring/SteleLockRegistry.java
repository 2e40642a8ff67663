package io.stele.spring;

import io.stele.client.ClientView;
import io.stele.client.recipes.DistributedLock;
import io.stele.client.recipes.Mutex;
import java.time.Duration;
import java.util.ConcurrentModificationException;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import org.springframework.integration.support.locks.LockRegistry;

/**
 * Spring Integration's {@link LockRegistry} on {@link DistributedLock}. The locks are fair and reentrant, are renewed
 * while held, and work again after an outage. The registry remembers only the locks that are in use.
 */
public final class SteleLockRegistry implements LockRegistry {
    /** {@code users} counts the holds and the waiting threads. */
    private record Shared(DistributedLock lock, int users) {}

    private interface Attempt<E extends Exception> {
        boolean on(DistributedLock lock) throws E;
    }

    private final ClientView client;
    private final String prefix;
    private final Duration ttl;
    private final Map<String, Shared> inUse = new ConcurrentHashMap<>();

    /** The TTL, in whole seconds, is how long the locks of a dead process stay held. */
    public SteleLockRegistry(ClientView client, String prefix, Duration ttl) {
        this.client = client;
        this.prefix = prefix;
        this.ttl = ttl;
        var unused = new DistributedLock(client, prefix, ttl); // rejects a bad TTL at startup
    }

    /** Returns the lock named by the key's {@code toString}. Slashes are escaped, so these locks do not nest. */
    @Override
    public SteleLock obtain(Object lockKey) {
        String key = Objects.requireNonNull(lockKey, "the lock key is null").toString();
        return new SteleLock(prefix + key.replace("%", "%25").replace("/", "%2F"));
    }

    /** A lock of the registry. All objects for one key are the same lock. */
    public final class SteleLock implements Lock {
        private final String name;

        private SteleLock(String name) {
            this.name = name;
        }

        @Override
        @SuppressWarnings("LockNotBeforeTry") // the caller unlocks
        public void lock() {
            acquire(lock -> {
                lock.lock();
                return true;
            });
        }

        @Override
        public void lockInterruptibly() throws InterruptedException {
            acquire(lock -> {
                lock.lockInterruptibly();
                return true;
            });
        }

        @Override
        public boolean tryLock() {
            return acquire(DistributedLock::tryLock);
        }

        @Override
        public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
            return acquire(lock -> lock.tryLock(time, unit));
        }

        /**
         * Like Spring's registries, throws {@link ConcurrentModificationException} if the lock had been lost, by its
         * lease or its key. A {@code LockRegistryLeaderInitiator} locks and unlocks at each heartbeat, and then steps
         * down.
         */
        @Override
        public void unlock() {
            DistributedLock lock = current();
            var unused = lock.held(); // throws unless this thread holds the lock
            boolean wasHeld;
            try {
                wasHeld = lock.release();
            } finally {
                leave();
            }
            if (!wasHeld) {
                throw new ConcurrentModificationException(
                        "the lease or key of the lock " + name + " was lost; another process may have held the lock");
            }
        }

        /** Returns the fencing token and the transaction condition. Only the holding thread may call this. */
        public Mutex.Held held() {
            return current().held();
        }

        /** Not supported. */
        @Override
        public Condition newCondition() {
            throw new UnsupportedOperationException("a distributed lock has no conditions");
        }

        private DistributedLock current() {
            Shared shared = inUse.get(name);
            if (shared == null) {
                throw new IllegalMonitorStateException("this thread does not hold the lock " + name);
            }
            return shared.lock;
        }

        private <E extends Exception> boolean acquire(Attempt<E> attempt) throws E {
            Shared shared = inUse.compute(
                    name,
                    (key, old) -> old == null
                            ? new Shared(new DistributedLock(client, name, ttl), 1)
                            : new Shared(old.lock, old.users + 1));
            boolean isAcquired = false;
            try {
                isAcquired = attempt.on(shared.lock);
                return isAcquired;
            } finally {
                if (!isAcquired) {
                    leave();
                }
            }
        }

        private void leave() {
            inUse.computeIfPresent(name, (key, old) -> old.users == 1 ? null : new Shared(old.lock, old.users - 1));
        }
    }
}
