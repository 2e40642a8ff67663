package io.stele.client.internal;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;

/**
 * What the recipes need of a client beyond its API. A {@code ClientView}, a {@code Watch} or the like is passed as an
 * object, because their package depends on this one.
 */
public interface RecipeAccess {
    /** Set before the first client exists. */
    AtomicReference<RecipeAccess> INSTANCE = new AtomicReference<>();

    /** The client's clock, timers and background threads. */
    Scheduler scheduler(Object view);

    /**
     * For recipes that must delete their keys before the connections close. If the client is closed before {@code
     * finished} completes, it runs {@code stop} on a background thread, perhaps more than once, and serves requests for
     * up to two more seconds while it waits for {@code finished}.
     *
     * <p>The client may not wait for work that registers after the close has begun. So a recipe registers first, and
     * then acquires nothing if the client is closing.
     */
    void beforeClose(Object view, Runnable stop, CompletableFuture<?> finished);

    /**
     * Records the writes to the prefix that succeed from now on. After a restore, call it again.
     *
     * @param mayHaveLease whether revoking a lease may delete keys of the copy; runs on a network thread
     */
    OwnWrites trackWrites(Object view, Object prefix, LongPredicate mayHaveLease);

    /** Tells the client's recipe listeners of a recipe that runs until {@code ended} completes. */
    void report(Object view, Object condition, String name, BooleanSupplier holds, CompletableFuture<?> ended);

    /** Whether the caller is the thread that delivers the watch's events, and so must not wait for them. */
    boolean inListenerThread(Object watch);

    /**
     * Whether a progress request may report an old revision although the watch has caught up. That is so on etcd, which
     * does not answer every progress request, and whose older releases can answer before they send the events.
     */
    boolean mayUnderstateProgress(Object watch);
}
