package io.stele.client;

import io.stele.client.internal.kv.Namespace;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Flow;
import java.util.function.Consumer;

/** Access to the whole key space or to a namespace of it. Recipes accept either. */
public interface ClientView {
    /** Returns the gets, puts, deletes and transactions on this view's keys, as futures. */
    KvClient kv();

    /** Returns the calls that grant, renew and revoke leases, which all views of a client share. */
    LeaseClient lease();

    /** Like {@link #watch(Bytes, WatchOptions, WatchListener)}, for a UTF-8 key. */
    default Watch watch(String key, WatchOptions options, WatchListener listener) {
        return watch(Bytes.of(key), options, listener);
    }

    /** Starts a watch and returns at once. Wait for {@link Watch#created} before writes that it must see. */
    Watch watch(Bytes key, WatchOptions options, WatchListener listener);

    /** Like {@link #watch(Bytes, WatchOptions, Consumer, Consumer)}, for a UTF-8 key. */
    default Watch watch(String key, WatchOptions options, Consumer<WatchEvents> onEvents, Consumer<WatchEnd> onEnd) {
        return watch(Bytes.of(key), options, onEvents, onEnd);
    }

    /** Starts a watch whose {@link WatchListener#onEvents} and {@link WatchListener#onEnd} are these functions. */
    default Watch watch(Bytes key, WatchOptions options, Consumer<WatchEvents> onEvents, Consumer<WatchEnd> onEnd) {
        Objects.requireNonNull(onEvents, "onEvents");
        Objects.requireNonNull(onEnd, "onEnd");
        return watch(key, options, new WatchListener() {
            @Override
            public void onEvents(WatchEvents events) {
                onEvents.accept(events);
            }

            @Override
            public void onEnd(WatchEnd end) {
                onEnd.accept(end);
            }
        });
    }

    /** Like {@link #watchPublisher(Bytes, WatchOptions)}, for a UTF-8 key. */
    default Flow.Publisher<WatchEvent> watchPublisher(String key, WatchOptions options) {
        return watchPublisher(Bytes.of(key), options);
    }

    /**
     * Returns a publisher that starts a new watch for each subscriber, and closes it when the subscription is canceled.
     * The watch is created in the background, so give it a start revision if it must see a certain write.
     *
     * <p>Events that a subscriber has not requested wait like those of a {@link BufferWatch}. Subscribers are called on
     * background threads, and one that blocks delays no other.
     *
     * <p>The stream never completes. When the watch ends, {@code onError} follows the last event of a revision, with a
     * {@link SteleException}. Its status is {@code OUT_OF_RANGE} after a compaction or a restore, {@code CANCELLED} if
     * the client was closed, and otherwise that of the server's refusal.
     */
    default Flow.Publisher<WatchEvent> watchPublisher(Bytes key, WatchOptions options) {
        return WatchSubscription.publisher(this, key, options);
    }

    /** Like {@link #namespace(Bytes)}, for a UTF-8 prefix. */
    default ClientView namespace(String prefix) {
        return namespace(Bytes.of(prefix));
    }

    /** Returns a view that adds the prefix to keys in requests and strips it from results. Leases are shared. */
    default ClientView namespace(Bytes prefix) {
        return prefix.isEmpty() ? this : new NamespacedView(this, new Namespace(prefix));
    }

    /** Returns a new client for this view's keys that makes no garbage, for one thread. It needs no closing. */
    default BufferClient newBufferClient() {
        return lease().owner().newBufferClient(new Namespace(kv().prefix()));
    }

    /** Label indexes. */
    default IndexClient index() {
        return kv().index();
    }

    /** Returns blocking forms of the key-value, lease and index calls. */
    default BlockingClient blocking() {
        return new BlockingClient(this);
    }

    /**
     * Returns how often the client has found the cluster restored, recovered or replaced. Revisions and fencing tokens
     * that were obtained under different counts cannot be compared.
     */
    default long restoreCount() {
        return lease().owner().restoreCount();
    }

    /** Returns the client's {@link ClientContext#requestTimeout}. */
    default Duration requestTimeout() {
        return lease().owner().requestTimeout();
    }

    /** Returns whether the client was closed, or is closing. */
    default boolean isClosed() {
        return lease().owner().isClosed();
    }
}
