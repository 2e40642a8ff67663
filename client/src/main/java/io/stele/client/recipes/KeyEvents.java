package io.stele.client.recipes;

import io.stele.client.Bytes;
import io.stele.client.ClientView;
import io.stele.client.Watch;
import io.stele.client.WatchEnd;
import io.stele.client.WatchEvent;
import io.stele.client.WatchEvents;
import io.stele.client.WatchListener;
import io.stele.client.WatchOptions;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * Waits for a single event. The result is true after an event, and false after a compaction, which may have hidden one.
 * Completing or cancelling it closes the watch.
 */
final class KeyEvents {
    private KeyEvents() {}

    /** The key's first deletion from this revision on. */
    static CompletableFuture<Boolean> deletion(ClientView client, Bytes key, long revision) {
        return first(
                client, key, WatchOptions.DEFAULT.withStartRevision(revision).withoutPuts());
    }

    /** The first event that the options select. */
    static CompletableFuture<Boolean> first(ClientView client, Bytes key, WatchOptions options) {
        return first(client, key, options, event -> true);
    }

    static CompletableFuture<Boolean> first(
            ClientView client, Bytes key, WatchOptions options, Predicate<WatchEvent> isAwaited) {
        CompletableFuture<Boolean> happened = new CompletableFuture<>();
        WatchListener listener = new WatchListener() {
            @Override
            public void onEvents(WatchEvents events) {
                if (!happened.isDone() && events.events().stream().anyMatch(isAwaited)) {
                    client.scheduler().complete(happened, true); // stages may block, and this is the watch thread
                }
            }

            @Override
            public void onEnd(WatchEnd end) {
                if (end.cause() == WatchEnd.Cause.COMPACTED) {
                    client.scheduler().complete(happened, false);
                } else if (!happened.isDone()) {
                    client.scheduler().fail(happened, end.toException());
                }
            }
        };
        try {
            Watch watch = client.watch(key, options.withNonBlockingListener(), listener);
            var unused = happened.whenComplete((done, failure) -> watch.close());
        } catch (IllegalStateException e) {
            happened.completeExceptionally(client.isClosed() ? Failures.clientClosed() : e);
        }
        return happened;
    }

    /** Completes like the first of the waits. Its end cancels them all. */
    static CompletableFuture<?> any(List<? extends CompletableFuture<?>> waits) {
        CompletableFuture<?> first = CompletableFuture.anyOf(waits.toArray(CompletableFuture<?>[]::new));
        var unused = first.whenComplete((done, failure) -> waits.forEach(wait -> wait.cancel(false)));
        return first;
    }
}
