package io.stele.client.recipes;

import io.stele.client.ClientView;
import io.stele.client.Scheduler;
import io.stele.client.Watch;
import java.util.concurrent.CompletableFuture;

/** The client's methods that are public only because the recipes are in another package. */
@SuppressWarnings("deprecation") // for applications
final class Internals {
    private Internals() {}

    static Scheduler scheduler(ClientView client) {
        return client.scheduler();
    }

    static void beforeClose(ClientView client, Runnable stop, CompletableFuture<?> finished) {
        client.beforeClose(stop, finished);
    }

    static boolean inListenerThread(Watch watch) {
        return watch.inListenerThread();
    }

    static boolean mayUnderstateProgress(Watch watch) {
        return watch.mayUnderstateProgress();
    }
}
