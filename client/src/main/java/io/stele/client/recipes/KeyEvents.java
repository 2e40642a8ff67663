package io.stele.client.recipes;

import io.stele.client.Bytes;
import io.stele.client.ClientView;
import io.stele.client.GetOptions;
import io.stele.client.Watch;
import io.stele.client.WatchEnd;
import io.stele.client.WatchEvent;
import io.stele.client.WatchEvents;
import io.stele.client.WatchListener;
import io.stele.client.WatchOptions;
import io.stele.client.internal.Unblocked;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Waits for a single event. The result is true after an event, and false if the watch may have missed one: after a
 * compaction, or when the store changes while the watch has no member. Completing or cancelling it closes the watch.
 */
final class KeyEvents {
    private static final long POLL_NS = TimeUnit.SECONDS.toNanos(1);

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
        return watchUntil(happened, client, key, options, events -> {
            if (events.stream().anyMatch(isAwaited)) {
                Internals.scheduler(client).complete(happened, true); // stages may block, and this is the watch thread
            }
        });
    }

    private static CompletableFuture<Boolean> watchUntil(
            CompletableFuture<Boolean> happened,
            ClientView client,
            Bytes key,
            WatchOptions options,
            Consumer<List<WatchEvent>> onEvents) {
        CompletableFuture<Watch> started = new CompletableFuture<>();
        WatchListener listener = new WatchListener() {
            private AtomicBoolean isDisconnected = new AtomicBoolean();

            @Override
            public void onDisconnected() {
                AtomicBoolean outage = new AtomicBoolean(true);
                isDisconnected = outage;
                var unused = started.thenAccept(watch -> poll(happened, client, key, watch, outage));
            }

            @Override
            public void onReconnected() {
                isDisconnected.set(false);
            }

            @Override
            public void onEvents(WatchEvents events) {
                if (!happened.isDone()) {
                    onEvents.accept(events.events());
                }
            }

            @Override
            public void onEnd(WatchEnd end) {
                if (end.cause() == WatchEnd.Cause.COMPACTED) {
                    Internals.scheduler(client).complete(happened, false);
                } else if (!happened.isDone()) {
                    Internals.scheduler(client).fail(happened, end.toException());
                }
            }
        };
        try {
            Watch watch = client.watch(key, options.withNonBlockingListener(), listener);
            started.complete(watch);
            var unused = happened.whenComplete((done, cause) -> watch.close());
        } catch (IllegalStateException e) {
            happened.completeExceptionally(client.isClosed() ? Failures.clientClosed() : e);
        }
        return happened;
    }

    /** Reads can work while watches do not: etcd's proxy keeps all watches on one member, even if that hangs. */
    private static void poll(
            CompletableFuture<Boolean> happened,
            ClientView client,
            Bytes key,
            Watch watch,
            AtomicBoolean isDisconnected) {
        Internals.scheduler(client).after(POLL_NS, () -> {
            if (isDisconnected.get() && !happened.isDone()) {
                var unused = Unblocked.call(() -> client.kv().get(key, GetOptions.DEFAULT.withCountOnly()))
                        .whenComplete((found, failure) -> {
                            if (failure == null
                                    && isDisconnected.get()
                                    && found.header().revision() >= watch.nextRevision()) {
                                Internals.scheduler(client).complete(happened, false);
                            } else {
                                poll(happened, client, key, watch, isDisconnected);
                            }
                        });
            }
        });
    }

    /** Completes like the first of the waits. Its end cancels them all. */
    static CompletableFuture<?> any(List<? extends CompletableFuture<?>> waits) {
        CompletableFuture<?> first = CompletableFuture.anyOf(waits.toArray(CompletableFuture<?>[]::new));
        var unused = first.whenComplete((done, failure) -> waits.forEach(wait -> wait.cancel(false)));
        return first;
    }
}
