package io.stele.client.recipes;

import io.stele.client.Bytes;
import io.stele.client.Op;
import java.util.concurrent.CompletableFuture;

/**
 * A fair lock for one writer or many readers. A reader waits for earlier writers, and a writer for all earlier
 * requests, also for those of its own session and thread. So the holder of one side passes its acquisition when it asks
 * for the other. Cancel a future to stop waiting.
 *
 * <p>A thread that has got one side from {@code join} or {@code get} would wait for itself if it then blocked for the
 * other without passing it, or for the write lock again. Unless that wait has a timeout, the call fails with {@link
 * RecipeException.Reason#LOCKED}. If another thread is going to unlock the first side, wait for the future's {@code
 * copy()}.
 */
public final class ReadWriteLock {
    private static final String DOWNGRADE =
            "this thread holds the write lock, and would wait for itself; to downgrade, call readLock(write)";
    private static final String UPGRADE =
            "this thread holds a read lock, and would wait for itself; to upgrade, call writeLock(read)";
    private static final String NOT_REENTRANT =
            "this thread holds the write lock, and would wait for itself; the lock is not reentrant";

    private final LeaseSession session;
    private final Bytes readPrefix;
    private final WaitQueue writers;
    private final WaitQueue all;

    /** Creates this session's handle on the named lock. */
    public ReadWriteLock(LeaseSession session, String name) {
        this.session = session;
        all = new WaitQueue(session.client(), Bytes.of(name + "/"));
        writers = new WaitQueue(session.client(), all.prefix().plus("write/"));
        readPrefix = all.prefix().plus("read/");
    }

    /** Completes when the caller may read. */
    public CompletableFuture<Mutex.Held> readLock() {
        return Mutex.startUnlessHolding(
                session,
                () -> holds(writers.prefix()) ? DOWNGRADE : null,
                attempt -> writers.acquire(attempt, claim(attempt, readPrefix)).thenApply(Mutex.Held::of));
    }

    /**
     * Gives the holder of the write lock a read lock too, without waiting. It can then unlock the write lock, and no
     * other writer comes in between. Fails with {@link RecipeException.Reason#NOT_HELD} if the write lock has ended.
     */
    public CompletableFuture<Mutex.Held> readLock(Mutex.Held write) {
        requireUnder(writers.prefix(), write);
        return start(attempt -> downgrade(attempt, write));
    }

    /** Completes when the caller may write. */
    public CompletableFuture<Mutex.Held> writeLock() {
        return Mutex.startUnlessHolding(
                session,
                () -> holds(writers.prefix()) ? NOT_REENTRANT : holds(readPrefix) ? UPGRADE : null,
                attempt ->
                        all.acquire(attempt, claim(attempt, writers.prefix())).thenApply(Mutex.Held::of));
    }

    /**
     * Gives the holder of a read lock the write lock too, once the other readers have left. If another writer is
     * already waiting, each would wait for the other, so this fails with {@link RecipeException.Reason#LOCKED}. It
     * fails with {@link RecipeException.Reason#NOT_HELD} if the read lock has ended.
     */
    public CompletableFuture<Mutex.Held> writeLock(Mutex.Held read) {
        requireUnder(all.prefix(), read);
        return start(attempt -> upgrade(attempt, read));
    }

    private void requireUnder(Bytes prefix, Mutex.Held held) {
        if (!held.client().equals(session.client()) || !held.key().startsWith(prefix)) {
            throw new IllegalArgumentException(held + " is not under " + prefix + " in this client or namespace");
        }
    }

    private CompletableFuture<Mutex.Held> start(Acquisition.Steps<Mutex.Held> steps) {
        return Mutex.startUnlessHolding(session, () -> null, steps);
    }

    private boolean holds(Bytes side) {
        return session.claims.hasReceived(side);
    }

    private Claim claim(Attempt attempt, Bytes prefix) {
        return session.claims.start(attempt, session.client(), prefix, Bytes.EMPTY);
    }

    /** A writer that is queued ahead of the new read key does not wait for it. Then the write key serves the reader. */
    private CompletableFuture<Mutex.Held> downgrade(Attempt attempt, Mutex.Held write) {
        Mutex.Held extended = write.extend();
        if (extended == null) {
            throw notHeld(write);
        }
        attempt.onUndo(extended::unlock);
        return placeBeside(attempt, extended, readPrefix)
                .thenCompose(read -> writers.ignoring(write.key()).ahead(read).thenApply(ahead -> {
                    boolean isOvertaken = !ahead.keys().isEmpty();
                    var unused = isOvertaken ? read.release() : extended.release();
                    return isOvertaken ? extended : Mutex.Held.of(read);
                }));
    }

    private CompletableFuture<Mutex.Held> upgrade(Attempt attempt, Mutex.Held read) {
        if (!read.isValid()) {
            throw notHeld(read);
        }
        return placeBeside(attempt, read, writers.prefix())
                .thenCompose(write -> writers.ahead(write).thenCompose(ahead -> {
                    if (!ahead.keys().isEmpty()) {
                        throw new RecipeException(
                                RecipeException.Reason.LOCKED,
                                "another writer waits for the caller's read lock; unlock that first");
                    }
                    return all.ignoring(read.key()).awaitTurn(attempt, write).thenApply(turn -> Mutex.Held.of(write));
                }));
    }

    /** Places a new key, and makes sure that the held one has outlasted its creation, so that no writer had a turn. */
    private CompletableFuture<Claim> placeBeside(Attempt attempt, Mutex.Held held, Bytes prefix) {
        return attempt.own(claim(attempt, prefix))
                .thenCompose(placed -> session.client()
                        .kv()
                        .txn()
                        .when(held.isStillHeld())
                        .then(Op.get(
                                held.key())) // etcd answers a transaction without a read from a member that may lag
                        .commit()
                        .thenApply(result -> {
                            if (!result.succeeded()) {
                                throw notHeld(held);
                            }
                            return placed;
                        }));
    }

    private static RecipeException notHeld(Mutex.Held held) {
        return new RecipeException(RecipeException.Reason.NOT_HELD, held + " was unlocked or lost");
    }
}
