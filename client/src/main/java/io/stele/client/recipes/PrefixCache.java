package io.stele.client.recipes;

import io.stele.client.Bytes;
import io.stele.client.ClientView;
import io.stele.client.Codec;
import io.stele.client.GetOptions;
import io.stele.client.KeyValue;
import io.stele.client.KvClient;
import io.stele.client.WatchEvent;
import io.stele.client.internal.WithdrawingFuture;
import io.stele.client.recipes.CacheContents.Version;
import java.lang.ref.WeakReference;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A local copy of all keys with a prefix, or of those that match a label selector. It lists them, follows them with a
 * watch, and lists them again if the revisions it needs were compacted or the cluster was restored.
 *
 * <p>Reads take no lock, copy nothing, and always show the store as it was at one revision, which decreases only after
 * a restore. They lag behind other clients' writes, without limit while {@link #isStale}.
 *
 * <p>They show the writes of the cache's own client that have succeeded. A read that comes before the event of such a
 * write waits for it. If the cache cannot get the write within the request timeout, or within a second while it is
 * stale, reads go on without it, and the cache is stale until it has it. {@link #peek} never waits, and nor does a read
 * on one of the client's network threads.
 */
public final class PrefixCache implements AutoCloseable {
    /** The cached keys as they were at one revision. Immutable. */
    public record Snapshot(long revision, NavigableMap<Bytes, KeyValue> pairs) {}

    private final ClientView client;
    private final CacheUpdater updater;

    /** The latest result of a read, which further reads of that version return instead of allocating. */
    private volatile WeakReference<Snapshot> latest = new WeakReference<>(null);

    private PrefixCache(
            ClientView client, String prefix, @Nullable Consumer<WatchEvent> listener, @Nullable String selector) {
        this.client = client;
        updater = new CacheUpdater(client, prefix, listener, selector);
    }

    /** Completes when the keys are loaded, or fails if they cannot be listed. */
    public static CompletableFuture<PrefixCache> open(ClientView client, String prefix) {
        return new PrefixCache(client, prefix, null, null).open();
    }

    /**
     * Also reports the initial keys and every later change, with the previous pair, in order and after the cache shows
     * them. After a compaction only the net differences are reported. The cache waits for the listener, unless a
     * read needs a write of its own client.
     */
    public static CompletableFuture<PrefixCache> open(ClientView client, String prefix, Consumer<WatchEvent> listener) {
        return new PrefixCache(client, prefix, Objects.requireNonNull(listener), null).open();
    }

    /**
     * Caches only the keys that match a label selector; see {@link GetOptions#withSelector}. If the index is dropped,
     * the cache logs a warning and stays at its revision until an index covers the prefix again.
     */
    public static CompletableFuture<PrefixCache> open(ClientView client, String prefix, String selector) {
        return new PrefixCache(client, prefix, null, Objects.requireNonNull(selector)).open();
    }

    /** Also reports changes. A key that stopped matching while a compaction overtook the cache is reported deleted. */
    public static CompletableFuture<PrefixCache> open(
            ClientView client, String prefix, String selector, Consumer<WatchEvent> listener) {
        return new PrefixCache(client, prefix, Objects.requireNonNull(listener), Objects.requireNonNull(selector))
                .open();
    }

    /**
     * Returns at once, and lists the keys as soon as the cluster allows it. Until then the cache is empty, at revision
     * 0, and {@link #isStale}. The listener is called as for {@link #open(ClientView, String, Consumer)}.
     */
    public static PrefixCache start(ClientView client, String prefix, Consumer<WatchEvent> listener) {
        PrefixCache cache = new PrefixCache(client, prefix, Objects.requireNonNull(listener), null);
        cache.updater.start();
        return cache;
    }

    private CompletableFuture<PrefixCache> open() {
        CompletableFuture<PrefixCache> opened = new WithdrawingFuture<>();
        var unused = updater.open().whenComplete((done, failure) -> {
            if (failure != null) {
                opened.completeExceptionally(client.isClosed() ? Failures.clientClosed() : failure);
            } else if (!opened.complete(this)) {
                close();
            }
        });
        return opened;
    }

    /**
     * Whether the cache is known not to follow the store: its member is unreachable or has no leader, or it is catching
     * up after that, a compaction or a restore. A member that falls silent is noticed within eight seconds.
     */
    public boolean isStale() {
        return updater.isStale();
    }

    /** Calls the listener with the current value of {@link #isStale}, and then with each change, in order. */
    public void onStaleChange(Consumer<Boolean> staleListener) {
        updater.onStaleChange(staleListener);
    }

    /** Returns the pair with this full key, if it exists. */
    public Optional<KeyValue> get(Bytes key) {
        CachedPair pair = updater.find(key);
        return pair == null ? Optional.empty() : pair.found;
    }

    /** Like {@link #get(Bytes)}, for a UTF-8 key. */
    public Optional<KeyValue> get(String key) {
        return get(Bytes.of(key));
    }

    /** Returns all pairs. */
    public Snapshot snapshot() {
        return snapshotOf(updater.withOwnWrites());
    }

    /** Like {@link #snapshot}, but never waits, and so may lack the client's latest writes. For event loops. */
    public Snapshot peek() {
        return snapshotOf(updater.shown());
    }

    /**
     * Returns a view that holds decoded values. The first call with a codec decodes all values, and later calls with an
     * equal one share them. They are kept current for as long as the application refers to the view or the codec.
     */
    public <T> DecodedCache<T> decoded(Codec<T> codec) {
        KvClient kv = client.kv();
        return updater.decodedViews().view(updater, codec, kept -> kv.typed(kept)::decode);
    }

    /** Like {@link #decoded}, for a decoder that needs the whole pair. It throws if the value is malformed. */
    public <T> DecodedCache<T> decodedBy(Function<KeyValue, T> decoder) {
        return updater.decodedViews().view(updater, decoder, kept -> kept);
    }

    /** Returns the revision that {@link #peek} currently shows. */
    public long revision() {
        return updater.revision();
    }

    /**
     * Completes when the cache has reached the revision, whether or not that changed a cached key. Fails if the cluster
     * is restored first. A listener that the cache waits for cannot block on the result: {@code join} and {@code get}
     * throw {@link IllegalStateException} there.
     */
    public CompletableFuture<@Nullable Void> awaitRevision(long wanted) {
        return updater.awaitRevision(wanted);
    }

    /** Stops following the store, as closing the client does. Later reads throw {@link IllegalStateException}. */
    @Override
    public void close() {
        updater.close();
    }

    @SuppressWarnings("ReferenceEquality") // comparing the maps would read all pairs
    private Snapshot snapshotOf(Version version) {
        Snapshot snapshot = latest.get();
        if (snapshot == null || snapshot.revision != version.revision() || snapshot.pairs != version.pairs()) {
            snapshot = new Snapshot(version.revision(), version.pairs());
            latest = new WeakReference<>(snapshot);
        }
        return snapshot;
    }
}
