package io.stele.client.recipes;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Calls one recipe's listeners in order and one at a time, on a background thread, so they may block. */
final class Notifications {
    private static final System.Logger LOG = System.getLogger(Notifications.class.getName());

    private final Executor executor;
    private final String subject;
    private CompletableFuture<Void> last = CompletableFuture.completedFuture(null);
    private volatile @Nullable Thread caller;

    Notifications(Executor executor, String subject) {
        this.executor = executor;
        this.subject = subject;
    }

    /** The result completes when the listener has returned or thrown. */
    synchronized CompletableFuture<Void> send(Runnable call) {
        last = last.thenRunAsync(() -> run(call), executor);
        return last;
    }

    boolean inListener() {
        return Thread.currentThread().equals(caller);
    }

    private void run(Runnable call) {
        caller = Thread.currentThread();
        try {
            call.run();
        } catch (Exception | Error e) { // a listener in Kotlin can throw a checked exception
            LOG.log(System.Logger.Level.ERROR, "the listener of " + subject + " threw", e);
        } finally {
            caller = null;
        }
    }
}
