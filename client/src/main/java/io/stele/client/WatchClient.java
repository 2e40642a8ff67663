package io.stele.client;

import io.stele.client.internal.watch.Watches;
import java.util.concurrent.CompletableFuture;

/**
 * Creates watches. Their listeners share a thread, separate from those of other requests. The watches of a light client
 * travel on its connection for requests. With heavy traffic or a listener that is far behind, they move to their own.
 *
 * <p>After a connection failure, watches resume on another member without losing or repeating events.
 */
public final class WatchClient implements AutoCloseable {
    private final Watches watches;

    WatchClient(Watches watches) {
        this.watches = watches;
    }

    /** Watches one key, from the moment the server creates the watch. */
    public Watch watch(String key, WatchListener listener) {
        return watch(Bytes.of(key), WatchOptions.DEFAULT, listener);
    }

    /** Like {@link #watch(Bytes, WatchOptions, WatchListener)}, for a UTF-8 key. */
    public Watch watch(String key, WatchOptions options, WatchListener listener) {
        return watch(Bytes.of(key), options, listener);
    }

    /** Starts a watch and returns at once. Wait for {@link Watch#created} before writes that it must see. */
    public Watch watch(Bytes key, WatchOptions options, WatchListener listener) {
        return new Watch(watches.watch(key, options.fields, listener));
    }

    /** Requests a progress notification for this client's watches. Fails on a timeout or a lost connection. */
    public CompletableFuture<WatchProgress> requestProgress() {
        return watches.requestProgress();
    }

    /** Ends all watches. Waits up to three seconds for their listeners, unless a listener calls it. */
    @Override
    public void close() {
        watches.close();
    }
}
