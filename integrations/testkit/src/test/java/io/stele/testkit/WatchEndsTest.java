package io.stele.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.client.Bytes;
import io.stele.client.ClientView;
import io.stele.client.IndexDefinition;
import io.stele.client.SelectorChange;
import io.stele.client.SteleClient;
import io.stele.client.SteleException;
import io.stele.client.SteleException.Status;
import io.stele.client.Watch;
import io.stele.client.WatchEnd;
import io.stele.client.WatchEnd.Cause;
import io.stele.client.WatchEvent;
import io.stele.client.WatchEvents;
import io.stele.client.WatchOptions;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** A listener, a {@link Watch} and a subscriber learn of every end. A subscriber gets only what it has requested. */
@Timeout(120)
@ExtendWith(SteleExtension.class)
final class WatchEndsTest {
    private static final WatchOptions PREFIX = WatchOptions.DEFAULT.withPrefix();
    private static final Bytes LONG_VALUE = Bytes.of(new byte[512 * 1024]);

    /** Several times what the client holds for a subscriber. */
    private static final int LONG_VALUE_COUNT = 24;

    private static final class Recorder implements Flow.Subscriber<WatchEvent> {
        final BlockingQueue<WatchEvent> events = new LinkedBlockingQueue<>();
        final CompletableFuture<Throwable> failure = new CompletableFuture<>();
        final AtomicLong demand = new AtomicLong();
        volatile boolean hasExceededDemand;
        volatile Runnable afterEvent = () -> {};
        Flow.Subscription subscription;

        Recorder(ClientView view, String prefix, WatchOptions options) {
            view.watchPublisher(prefix, options).subscribe(this);
        }

        void request(long count) {
            demand.addAndGet(count);
            subscription.request(count);
        }

        Status status() {
            return assertInstanceOf(SteleException.class, failure.join()).status();
        }

        @Override
        public void onSubscribe(Flow.Subscription value) {
            subscription = value;
        }

        @Override
        public void onNext(WatchEvent event) {
            if (demand.decrementAndGet() < 0) {
                hasExceededDemand = true;
            }
            events.add(event);
            afterEvent.run();
        }

        @Override
        public void onError(Throwable cause) {
            failure.complete(cause);
        }

        @Override
        public void onComplete() {
            failure.completeExceptionally(new AssertionError("a watch never completes"));
        }
    }

    private static long put(ClientView view, String key, Bytes value) {
        return view.blocking().put(Bytes.of(key), value).header().revision();
    }

    private static WatchOptions fromNow(ClientView view) {
        return PREFIX.withStartRevision(view.blocking().get("any").header().revision() + 1);
    }

    private static WatchEnd endOf(
            ClientView view, WatchOptions options, Consumer<WatchEvents> onEvents, Consumer<Watch> action) {
        CompletableFuture<WatchEnd> told = new CompletableFuture<>();
        Watch watch = view.watch("k", options, onEvents, told::complete);
        action.accept(watch);
        assertEquals(told.join(), watch.ended().join());
        return told.join();
    }

    @Test
    void shouldTellTheListenerAndShowEveryEnd(SteleClient client) {
        ClientView view = client.namespace("ends/");
        Consumer<WatchEvents> ignore = events -> {};
        assertEquals(Cause.CANCELED, endOf(view, PREFIX, ignore, Watch::close).cause());
        assertEquals(
                Cause.REFUSED,
                endOf(view, PREFIX.withSelector("a=b"), ignore, watch -> {}).cause());

        Consumer<WatchEvents> fail = events -> {
            throw new IllegalStateException("a mistake");
        };
        WatchEnd thrown = endOf(view, fromNow(view), fail, watch -> put(view, "k", Bytes.EMPTY));
        assertTrue(thrown.text().contains("a mistake"), thrown.text());

        WatchEnd compacted = endOf(view, PREFIX, ignore, watch -> {
            watch.created().join();
            assertFalse(watch.ended().isDone());
            watch.pause();
            put(view, "k", Bytes.EMPTY);
            client.blocking().compact(put(view, "k", Bytes.EMPTY), true);
            watch.resume();
        });
        assertEquals(Cause.COMPACTED, compacted.cause());
        assertEquals(
                Cause.CLOSED,
                endOf(view, PREFIX, ignore, watch -> client.close()).cause());
    }

    @Test
    void shouldPublishEachEventOnceAndOnlyOnRequest(SteleClient client) throws InterruptedException {
        ClientView view = client.namespace("demand/");
        WatchOptions options = fromNow(view);
        Recorder slow = new Recorder(view, "", options);
        Recorder blocked = new Recorder(view, "", options);
        Recorder fast = new Recorder(view, "", options);
        CompletableFuture<Void> release = new CompletableFuture<>();
        blocked.afterEvent = release::join;
        blocked.request(Long.MAX_VALUE);
        fast.subscription.request(Long.MAX_VALUE); // the sum must not overflow
        fast.request(Long.MAX_VALUE);
        for (int i = 0; i < LONG_VALUE_COUNT; i++) {
            assertEquals(
                    put(view, "k" + i, LONG_VALUE), fast.events.take().pair().modRevision());
        }
        assertEquals(0, slow.events.size());

        release.complete(null);
        SplittableRandom random = new SplittableRandom(1);
        int requestedCount = 0;
        for (int i = 0; i < LONG_VALUE_COUNT; i++) {
            if (i == requestedCount) {
                int count = 1 + random.nextInt(3);
                requestedCount += count;
                slow.request(count);
            }
            assertEquals("k" + i, slow.events.take().pair().key().utf8());
            assertEquals("k" + i, blocked.events.take().pair().key().utf8());
        }
        assertFalse(slow.hasExceededDemand);
    }

    /** If the client held all events, the compaction would not reach the subscriber. */
    @Test
    void shouldLeaveEventsInTheHistoryAndFailIfTheyAreCompacted(SteleClient client) throws InterruptedException {
        WatchOptions options = fromNow(client);
        Recorder stalled = new Recorder(client, "stalled/", options);
        Recorder fast = new Recorder(client, "stalled/", options);
        fast.request(Long.MAX_VALUE);
        long revision = 0;
        for (int i = 0; i < LONG_VALUE_COUNT; i++) {
            revision = put(client, "stalled/" + i, LONG_VALUE);
            assertEquals(revision, fast.events.take().pair().modRevision());
        }
        client.blocking().compact(revision, true);

        stalled.request(Long.MAX_VALUE);
        assertEquals(Status.OUT_OF_RANGE, stalled.status());
        List<WatchEvent> held = List.copyOf(stalled.events);
        for (int i = 0; i < held.size(); i++) {
            assertEquals("stalled/" + i, held.get(i).pair().key().utf8());
        }
    }

    @Test
    void shouldPublishTheChangesOfASelection(SteleClient client) throws InterruptedException {
        client.blocking().createIndex(IndexDefinition.json("published", "selected/", ""));
        Recorder recorder = new Recorder(client, "selected/", fromNow(client).withSelector("app=web"));
        recorder.request(3);
        for (String app : List.of("web", "web", "db")) {
            client.blocking().put("selected/a", "{\"app\":\"" + app + "\"}");
        }
        assertEquals(SelectorChange.ENTERED, recorder.events.take().selectorChange());
        assertEquals(SelectorChange.MODIFIED, recorder.events.take().selectorChange());
        assertEquals(SelectorChange.LEFT, recorder.events.take().selectorChange());
    }

    @Test
    void shouldFailASubscriberThatBreaksTheRulesAndNotOneThatCancels(SteleClient client) throws InterruptedException {
        WatchOptions options = fromNow(client);
        Recorder zero = new Recorder(client, "rules/", options);
        zero.request(0);
        assertInstanceOf(IllegalArgumentException.class, zero.failure.join());

        Recorder throwing = new Recorder(client, "rules/", options);
        IllegalStateException mistake = new IllegalStateException("a mistake");
        throwing.afterEvent = () -> {
            throw mistake;
        };
        throwing.request(2);
        Recorder canceling = new Recorder(client, "rules/", options);
        canceling.afterEvent = canceling.subscription::cancel;
        canceling.request(2);
        put(client, "rules/a", Bytes.EMPTY);
        put(client, "rules/b", Bytes.EMPTY);

        assertSame(mistake, throwing.failure.join());
        assertEquals(1, throwing.events.size());
        assertEquals("rules/a", canceling.events.take().pair().key().utf8());
        client.close();
        assertEquals(0, canceling.events.size());
        assertFalse(canceling.failure.isDone());
    }

    @Test
    void shouldReportAnEndWithoutDemand(SteleClient client) {
        assertEquals(Status.FAILED_PRECONDITION, new Recorder(client, "idle/", PREFIX.withSelector("a=b")).status());
        Recorder idle = new Recorder(client, "idle/", PREFIX);
        client.close();
        assertEquals(Status.CANCELLED, idle.status());
        assertInstanceOf(IllegalStateException.class, new Recorder(client, "idle/", PREFIX).failure.join());
    }
}
