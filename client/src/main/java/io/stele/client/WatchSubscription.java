package io.stele.client;

import io.stele.client.internal.kv.Namespace;
import io.stele.client.internal.request.CallbackQueue;
import io.stele.client.internal.watch.EventBuffer;
import java.util.Objects;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Polls a {@link BufferWatch} for one subscriber, as far as its demand allows. The watch's {@link EventBuffer} bounds
 * the memory, and leaves further events in the server's history.
 *
 * <p>Any thread may signal that there is work. One thread at a time does it: first the one that subscribes, and then
 * background threads. So the subscriber's calls never overlap or nest, and one that blocks delays nothing else.
 */
final class WatchSubscription implements Flow.Subscription {
    private final SteleClient client;
    private final boolean hasSelector;
    private final AtomicLong demand = new AtomicLong();

    /** The signals that have not been handled. The thread that raises it from 0 starts the work. */
    private final AtomicLong signalCount = new AtomicLong(1);

    /** Whether the watch has something to poll. */
    private volatile boolean isReady;

    private volatile boolean isCanceled;

    /** Why the subscription must fail without delivering further events, or null. */
    private volatile @Nullable Throwable abort;

    // Used by the thread that does the work:
    /** Null after the end. */
    private Flow.@Nullable Subscriber<? super WatchEvent> subscriber;

    /** Null if it could not be started. */
    private @Nullable BufferWatch watch;

    /** One event is polled ahead of the demand, so that the end of the watch is found without any. */
    private @Nullable WatchEvent next;

    private WatchSubscription(SteleClient client, boolean hasSelector, Flow.Subscriber<? super WatchEvent> subscriber) {
        this.client = client;
        this.hasSelector = hasSelector;
        this.subscriber = Objects.requireNonNull(subscriber, "subscriber");
    }

    static Flow.Publisher<WatchEvent> publisher(ClientView view, Bytes key, WatchOptions options) {
        Objects.requireNonNull(key, "key");
        boolean hasSelector = options.fields.selector != null;
        Namespace namespace = new Namespace(view.kv().prefix());
        SteleClient client = view.lease().owner();
        return subscriber -> new WatchSubscription(client, hasSelector, subscriber).start(namespace, key, options);
    }

    @Override
    public void request(long count) {
        if (count <= 0) {
            abort = new IllegalArgumentException("non-positive subscription request: " + count);
        } else {
            demand.accumulateAndGet(count, (held, added) -> held + added < 0 ? Long.MAX_VALUE : held + added);
        }
        signal();
    }

    @Override
    public void cancel() {
        isCanceled = true;
        signal();
    }

    private void start(Namespace namespace, Bytes key, WatchOptions options) {
        EventBuffer buffer = new EventBuffer(
                this::onReadiness,
                client.core.dispatcher.budget.newAccount(this),
                new ConcurrentLinkedQueue<>(),
                client.core.arrays,
                options.fields.startRevision);
        try {
            watch = BufferWatch.open(client, namespace, key, options.withNonBlockingListener(), buffer);
        } catch (IllegalArgumentException | IllegalStateException e) {
            abort = e;
        }
        try {
            Objects.requireNonNull(subscriber).onSubscribe(this);
        } catch (RuntimeException | Error e) {
            abort = e;
        }
        client.core.scheduler().execute(this::work);
    }

    private void onReadiness(int change) {
        isReady = change > 0;
        if (change > 0) {
            signal();
        }
    }

    private void signal() {
        if (signalCount.getAndIncrement() == 0) {
            client.core.scheduler().execute(this::work);
        }
    }

    private void work() {
        for (long count = signalCount.get(); count > 0; count = signalCount.addAndGet(-count)) {
            try {
                deliver();
            } catch (RuntimeException | Error e) { // the watch has ended, or onNext has thrown
                end(e);
            }
        }
    }

    private void deliver() {
        while (subscriber != null) {
            if (isCanceled || abort != null) {
                end(abort);
            } else if (next == null && isReady) {
                Objects.requireNonNull(watch).poll(event -> next = event.view.copy(hasSelector), 1);
            } else if (next != null && demand.get() > 0) {
                WatchEvent event = next;
                next = null;
                demand.decrementAndGet();
                subscriber.onNext(event);
            } else {
                return;
            }
        }
    }

    private void end(@Nullable Throwable failure) {
        Flow.Subscriber<? super WatchEvent> last = Objects.requireNonNull(subscriber);
        subscriber = null;
        next = null;
        if (watch != null) {
            watch.close();
        }
        if (!isCanceled) {
            CallbackQueue.runLogged(() -> last.onError(failure));
        }
    }
}
