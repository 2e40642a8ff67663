package io.stele.client.recipes;

import io.stele.client.Bytes;
import java.util.concurrent.CompletableFuture;

/**
 * A fair lock between sessions for one writer or many readers. A reader waits for earlier writers, and a writer for all
 * earlier requests. Cancel a future to stop waiting. Like {@link Mutex}, it does not exclude threads that share a
 * session.
 */
public final class ReadWriteLock {
    private final LeaseSession session;
    private final Bytes name;

    /** Creates this session's handle on the named lock. */
    public ReadWriteLock(LeaseSession session, String name) {
        this.session = session;
        this.name = Bytes.of(name + "/");
    }

    public CompletableFuture<Mutex.Held> readLock() {
        return lock(name.plus("read/"), name.plus("write/"));
    }

    public CompletableFuture<Mutex.Held> writeLock() {
        return lock(name.plus("write/"), name);
    }

    private CompletableFuture<Mutex.Held> lock(Bytes own, Bytes awaited) {
        WaitQueue queue = new WaitQueue(session.client(), awaited);
        Bytes key = own.plus(Long.toHexString(session.leaseId()));
        return queue.contend(
                session,
                key,
                Bytes.EMPTY,
                place -> queue.awaitTurn(place)
                        .thenApply(turn -> new Mutex.Held(key, place.revision(), session.client())));
    }
}
