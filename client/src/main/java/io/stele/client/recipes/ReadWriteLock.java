package io.stele.client.recipes;

import io.stele.client.Bytes;
import java.util.concurrent.CompletableFuture;

/**
 * A fair lock between sessions for one writer or many readers. A reader waits for earlier writers, and a writer for all
 * earlier requests. Cancel a future to stop waiting. Like {@link Mutex}, it does not exclude threads that share a
 * session, so a session never waits for its own locks.
 */
public final class ReadWriteLock {
    private final LeaseSession session;
    private final Bytes readKey;
    private final Bytes writeKey;
    private final WaitQueue otherWriters;
    private final WaitQueue allOthers;

    /** Creates this session's handle on the named lock. */
    public ReadWriteLock(LeaseSession session, String name) {
        this.session = session;
        Bytes prefix = Bytes.of(name + "/");
        readKey = WaitQueue.keyOf(prefix.plus("read/"), session.leaseId());
        writeKey = WaitQueue.keyOf(prefix.plus("write/"), session.leaseId());
        otherWriters = new WaitQueue(session.client(), prefix.plus("write/"), 1, writeKey);
        allOthers = new WaitQueue(session.client(), prefix, 1, readKey);
    }

    /**
     * Completes when the session may read. A session that holds the write lock gets the read lock at once, and can then
     * unlock the write lock without letting another writer in between.
     */
    public CompletableFuture<Mutex.Held> readLock() {
        return start(attempt -> {
            Share write = session.claims.shareIfHeld(writeKey);
            return write == null ? otherWriters.acquire(attempt, share(readKey)) : downgrade(attempt, write);
        });
    }

    /**
     * Completes when the session may write. If the session holds the read lock and another writer is already waiting
     * for that, each would wait for the other, so this fails with {@link RecipeException.Reason#LOCKED}.
     */
    public CompletableFuture<Mutex.Held> writeLock() {
        return start(attempt -> {
            Share write = share(writeKey);
            return attempt.own(write)
                    .thenCompose(this::refuseDeadlock)
                    .thenCompose(none -> allOthers.awaitTurn(attempt, write.claim))
                    .thenApply(turn -> write);
        });
    }

    private CompletableFuture<Mutex.Held> start(Acquisition.Steps<Share> steps) {
        Acquisition.Steps<Mutex.Held> held = attempt -> steps.apply(attempt).thenApply(Mutex.Held::of);
        return Acquisition.of(session.client(), Acquisition.NO_RETRY, held)
                .during(session)
                .start();
    }

    private Share share(Bytes key) {
        return session.claims.share(session.client(), key, Bytes.EMPTY);
    }

    /** A writer that is queued ahead of the new read key does not wait for it. Then the write key serves the reader. */
    private CompletableFuture<Share> downgrade(Attempt attempt, Share write) {
        var unused = attempt.own(write);
        Share read = share(readKey);
        return attempt.own(read).thenCompose(otherWriters::ahead).thenCompose(writers -> {
            Share kept = writers.keys().isEmpty() ? read : write;
            var unusedRelease = (kept == read ? write : read).release();
            return otherWriters.awaitTurn(attempt, kept.claim).thenApply(turn -> kept);
        });
    }

    private CompletableFuture<Void> refuseDeadlock(Claim write) {
        if (!session.claims.isHeld(readKey)) {
            return CompletableFuture.completedFuture(null);
        }
        return otherWriters.ahead(write).thenAccept(writers -> {
            if (!writers.keys().isEmpty() && session.claims.isHeld(readKey)) {
                throw new RecipeException(
                        RecipeException.Reason.LOCKED,
                        "another writer waits for this session's read lock; unlock that first");
            }
        });
    }
}
