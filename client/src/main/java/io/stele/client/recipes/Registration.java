package io.stele.client.recipes;

import io.stele.client.Bytes;
import io.stele.client.ClientView;
import io.stele.client.WatchOptions;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the key {@code SERVICE/INSTANCE} in the store for as long as this process runs. It writes the key again, on a
 * new lease if necessary, after an expiry, an outage, a restore, or a change by another client. A key that has
 * outlasted an outage moves to the new lease without being deleted. See {@link Discovery}.
 */
public final class Registration implements AutoCloseable {
    /** Limits the writes of two processes that claim the same key. */
    private static final long REWRITE_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final System.Logger LOG = System.getLogger(Registration.class.getName());

    private final ClientView client;
    private final Bytes key;
    private final ClaimLoop loop;
    private Bytes value;

    /** Completes when {@link #value} has been written. */
    private CompletableFuture<Void> written = new CompletableFuture<>();

    /** Completes when the key must be written again. */
    private CompletableFuture<Void> outdated = CompletableFuture.completedFuture(null);

    /** The claim on the key; null while the key may be missing. */
    private volatile @Nullable Claim holder;

    private Registration(ClientView client, Bytes key, Bytes value, Duration ttl) {
        this.client = client;
        this.key = key;
        this.value = Objects.requireNonNull(value);
        long seconds = LeaseSession.seconds(ttl);
        loop = new ClaimLoop(
                client,
                "the registration " + key,
                () -> request(seconds),
                ClaimLoop.Handover.OVERWRITE,
                this::maintain);
        var unused = loop.finished().thenRun(this::failPending);
    }

    /**
     * Registers an instance in the background and returns at once, even if the cluster is unreachable.
     *
     * @param instance unique within the service
     * @param value typically the instance's address
     * @param ttl whole seconds; the key of a dead process disappears after this time
     */
    public static Registration start(ClientView client, String service, String instance, Bytes value, Duration ttl) {
        if (instance.isEmpty() || instance.contains("/")) {
            throw new IllegalArgumentException("the instance name \"" + instance + "\" is empty or contains a slash");
        }
        Registration registration = new Registration(client, Bytes.of(service + "/" + instance), value, ttl);
        registration.loop.start();
        return registration;
    }

    /** Completes when the latest value has been written for the first time. Fails if closed before that. */
    public synchronized CompletableFuture<@Nullable Void> registered() {
        return written.copy();
    }

    /** Whether the key is believed to exist now. */
    public boolean isRegistered() {
        Claim claim = holder;
        return claim != null && claim.isValid();
    }

    /** Replaces the value. Completes when it, or a later one, has been written. */
    public synchronized CompletableFuture<@Nullable Void> update(Bytes newValue) {
        value = Objects.requireNonNull(newValue);
        CompletableFuture<Void> earlier = written;
        written = new CompletableFuture<>();
        var unused = written.handle(
                (done, failure) -> failure == null ? earlier.complete(null) : earlier.completeExceptionally(failure));
        Internals.scheduler(client).complete(outdated, null);
        if (loop.finished().isDone()) {
            failPending();
        }
        return written.copy();
    }

    /** Removes the key. Waits up to three seconds for that. */
    @Override
    public void close() {
        loop.stop();
        loop.awaitFinished();
    }

    /** Like {@link #close}, without waiting. The result completes when it has tried to remove the key. */
    CompletableFuture<Void> stop() {
        loop.stop();
        return loop.finished();
    }

    private synchronized void failPending() {
        Internals.scheduler(client)
                .fail(
                        written,
                        client.isClosed()
                                ? Failures.clientClosed()
                                : new IllegalStateException("the registration " + key + " is closed"));
    }

    /** The key replaces that of an earlier process with the same name. */
    private synchronized ClaimRequest request(long ttl) {
        return ClaimRequest.replacing(client, ttl, key, value);
    }

    private CompletableFuture<?> maintain(Claim claim, CompletableFuture<String> end) {
        write(claim, end, true);
        return end.thenRun(() -> {
            synchronized (this) {
                holder = null;
                Internals.scheduler(client).complete(outdated, null);
            }
        });
    }

    private void write(Claim claim, CompletableFuture<String> end, boolean isNew) {
        Bytes wanted;
        CompletableFuture<Void> done;
        CompletableFuture<Void> again = new CompletableFuture<>();
        synchronized (this) {
            if (end.isDone()) {
                return;
            }
            wanted = value;
            done = written;
            outdated = again;
        }
        CompletableFuture<Long> put = isNew && wanted.equals(claim.value())
                ? CompletableFuture.completedFuture(claim.modRevision())
                : claim.update(wanted);
        var unused = put.thenCompose(revision -> {
                    synchronized (this) {
                        holder = end.isDone() ? holder : claim;
                    }
                    Internals.scheduler(client).complete(done, null);
                    awaitChange(revision + 1, again);
                    return again;
                })
                .whenCompleteAsync(
                        (due, failure) -> {
                            if (failure == null) {
                                write(claim, end, false);
                            } else if (Failures.isUnavailable(failure)) { // the lease may still be alive
                                Internals.scheduler(client).after(REWRITE_PAUSE_NS, () -> write(claim, end, false));
                            } else {
                                end.complete(Failures.message(failure));
                            }
                        },
                        Internals.scheduler(client));
    }

    private void awaitChange(long revision, CompletableFuture<Void> again) {
        CompletableFuture<Boolean> changed =
                KeyEvents.first(client, key, WatchOptions.DEFAULT.withStartRevision(revision));
        var unusedEnd = again.whenComplete((due, failure) -> changed.cancel(false));
        var unused = changed.whenComplete((seen, failure) -> {
            if (failure != null) {
                again.completeExceptionally(failure);
                return;
            }
            synchronized (this) {
                holder = again.isDone() ? holder : null;
            }
            LOG.log(System.Logger.Level.INFO, "the registered key {0} may have changed; writing it again", key);
            Internals.scheduler(client).after(REWRITE_PAUSE_NS, () -> again.complete(null));
        });
    }
}
