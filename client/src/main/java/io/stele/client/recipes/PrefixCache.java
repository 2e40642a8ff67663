package io.stele.client.recipes;

import io.stele.client.Bytes;
import io.stele.client.ClientView;
import io.stele.client.GetOptions;
import io.stele.client.GetResult;
import io.stele.client.Header;
import io.stele.client.KeyValue;
import io.stele.client.SteleException;
import io.stele.client.Watch;
import io.stele.client.WatchEnd;
import io.stele.client.WatchEvent;
import io.stele.client.WatchEvents;
import io.stele.client.WatchListener;
import io.stele.client.WatchOptions;
import io.stele.transport.codec.ErrorCode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A local copy of all keys with a prefix, or of those that match a label selector. It lists them, follows them with a
 * watch, and lists them again if the revisions it needs were compacted.
 *
 * <p>Reads are local and always show the store as it was at one revision, which never decreases. They lag behind the
 * store, without limit while the cluster is unreachable; use {@link #awaitRevision} to read your own write.
 */
public final class PrefixCache implements AutoCloseable {
    private static final long RETRY_MS = 500;
    private static final long PROGRESS_MIN_MS = 5;
    private static final System.Logger LOG = System.getLogger(PrefixCache.class.getName());

    /** The cached keys as they were at one revision. Immutable. */
    public record Snapshot(long revision, NavigableMap<Bytes, KeyValue> pairs) {}

    private record Waiter(long revision, CompletableFuture<Void> reached) {}

    private final ClientView client;
    private final Bytes prefix;
    private final Consumer<WatchEvent> listener;
    private final GetOptions listOptions;
    private final WatchOptions options;
    private final CompletableFuture<PrefixCache> opened = new CompletableFuture<>();
    private final Set<Waiter> waiters = ConcurrentHashMap.newKeySet();
    private TreeMap<Bytes, KeyValue> pairs = new TreeMap<>();
    private long revision;

    /** A copy of the pairs, made on demand; null after a change. */
    private NavigableMap<Bytes, KeyValue> frozen;

    private Watch watch;
    private boolean isFailing;
    private boolean isPolling;
    private volatile boolean isClosed;

    private PrefixCache(
            ClientView client, String prefix, Consumer<WatchEvent> listener, GetOptions list, WatchOptions options) {
        this.client = client;
        this.prefix = Bytes.of(prefix);
        this.listener = listener;
        listOptions = list.withPrefix();
        this.options = options.withPrefix().withProgressNotify();
    }

    /** Completes when the keys are loaded, or fails if they cannot be listed. */
    public static CompletableFuture<PrefixCache> open(ClientView client, String prefix) {
        return new PrefixCache(
                        client, prefix, event -> {}, GetOptions.DEFAULT, WatchOptions.DEFAULT.withNonBlockingListener())
                .start();
    }

    /**
     * Also reports the initial keys and every later change, with the previous pair, in order and after the cache shows
     * them. After a compaction only the net differences are reported. The cache waits for the listener.
     */
    public static CompletableFuture<PrefixCache> open(ClientView client, String prefix, Consumer<WatchEvent> listener) {
        return new PrefixCache(client, prefix, listener, GetOptions.DEFAULT, WatchOptions.DEFAULT).start();
    }

    /**
     * Caches only the keys that match a label selector; see {@link GetOptions#withSelector}. If the index is dropped,
     * the cache logs a warning and stays at its revision until an index covers the prefix again.
     */
    public static CompletableFuture<PrefixCache> open(ClientView client, String prefix, String selector) {
        WatchOptions options = WatchOptions.DEFAULT.withSelector(selector).withNonBlockingListener();
        return new PrefixCache(client, prefix, event -> {}, GetOptions.DEFAULT.withSelector(selector), options).start();
    }

    /** Also reports changes. A key that stopped matching while a compaction overtook the cache is reported deleted. */
    public static CompletableFuture<PrefixCache> open(
            ClientView client, String prefix, String selector, Consumer<WatchEvent> listener) {
        WatchOptions options = WatchOptions.DEFAULT.withSelector(selector);
        return new PrefixCache(client, prefix, listener, GetOptions.DEFAULT.withSelector(selector), options).start();
    }

    /** Returns the pair with this full key, if it exists. */
    public synchronized Optional<KeyValue> get(Bytes key) {
        requireOpen();
        return Optional.ofNullable(pairs.get(key));
    }

    public Optional<KeyValue> get(String key) {
        return get(Bytes.of(key));
    }

    /** Returns all pairs. The first call after a change copies the map. */
    public synchronized Snapshot snapshot() {
        requireOpen();
        if (frozen == null) {
            frozen = Collections.unmodifiableNavigableMap(new TreeMap<>(pairs));
        }
        return new Snapshot(revision, frozen);
    }

    /** Returns the revision that reads currently show. */
    public synchronized long revision() {
        return revision;
    }

    /** Completes when the cache has reached the revision, whether or not that changed a cached key. */
    public synchronized CompletableFuture<Void> awaitRevision(long wanted) {
        requireOpen();
        if (revision >= wanted) {
            return CompletableFuture.completedFuture(null);
        }
        Waiter waiter = new Waiter(wanted, new CompletableFuture<>());
        waiters.add(waiter);
        var unused = waiter.reached.whenComplete((done, failure) -> waiters.remove(waiter));
        if (!isPolling) {
            isPolling = true;
            pollProgress(PROGRESS_MIN_MS);
        }
        return waiter.reached;
    }

    /** A revision that changed no cached key brings no event, so ask the server how far the watch is. */
    private void pollProgress(long delayMs) {
        CompletableFuture.delayedExecutor(delayMs, TimeUnit.MILLISECONDS).execute(() -> {
            synchronized (this) {
                isPolling = !isClosed && !waiters.isEmpty();
                if (isPolling) {
                    watch.requestProgress();
                    pollProgress(Math.min(RETRY_MS, 2 * delayMs));
                }
            }
        });
    }

    /** Stops following the store, as closing the client does. Later reads throw {@link IllegalStateException}. */
    @Override
    public synchronized void close() {
        isClosed = true;
        if (watch != null) {
            watch.close();
        }
        waiters.forEach(waiter -> waiter.reached.completeAsync(() -> {
            throw closed();
        }));
    }

    private void requireOpen() {
        if (isClosed) {
            throw closed();
        }
    }

    private IllegalStateException closed() {
        return new IllegalStateException("the cache of prefix " + prefix + " is closed");
    }

    private CompletableFuture<PrefixCache> start() {
        var unused = load().whenComplete((done, failure) -> {
            if (failure != null) {
                opened.completeExceptionally(failure);
            } else if (!opened.complete(this)) {
                close();
            }
        });
        return opened;
    }

    private CompletableFuture<Void> load() {
        return client.kv().get(prefix, listOptions).thenAcceptAsync(listed -> {
            report(replace(listed));
            follow();
        });
    }

    private void reload() {
        if (isClosed) {
            return;
        }
        var unused = load().exceptionally(failure -> {
            if (failure.getCause() instanceof SteleException e && e.code() == ErrorCode.CANCELLED) {
                close();
            } else {
                reloadLater(failure.getMessage());
            }
            return null;
        });
    }

    private synchronized void reloadLater(String error) {
        if (!isFailing) {
            isFailing = true;
            LOG.log(System.Logger.Level.WARNING, "the cache of prefix {0} is stale, retrying: {1}", prefix, error);
        }
        CompletableFuture.delayedExecutor(RETRY_MS, TimeUnit.MILLISECONDS).execute(this::reload);
    }

    private synchronized void follow() {
        if (!isClosed) {
            watch = client.watch(prefix, options.withStartRevision(revision + 1), new Updates());
        }
    }

    private synchronized List<WatchEvent> replace(GetResult listed) {
        List<WatchEvent> changes = new ArrayList<>();
        TreeMap<Bytes, KeyValue> old = pairs;
        pairs = new TreeMap<>();
        for (KeyValue pair : listed.pairs()) {
            pairs.put(pair.key(), pair);
            KeyValue previous = old.remove(pair.key());
            if (!pair.equals(previous)) {
                changes.add(new WatchEvent(false, pair, previous));
            }
        }
        long listedAt = listed.header().revision();
        old.forEach((key, previous) ->
                changes.add(new WatchEvent(true, new KeyValue(key, Bytes.EMPTY, 0, listedAt, 0, 0), previous)));
        frozen = null;
        advance(listedAt);
        return changes;
    }

    private synchronized List<WatchEvent> apply(WatchEvents batch) {
        List<WatchEvent> changes = new ArrayList<>();
        for (WatchEvent event : batch.events()) {
            KeyValue pair = event.pair();
            KeyValue previous = event.isDelete() ? pairs.remove(pair.key()) : pairs.put(pair.key(), pair);
            changes.add(new WatchEvent(event.isDelete(), pair, previous));
        }
        frozen = null;
        advance(batch.header().revision());
        return changes;
    }

    private synchronized void advance(long reached) {
        revision = reached;
        for (Waiter waiter : List.copyOf(waiters)) {
            if (waiter.revision <= reached && waiters.remove(waiter)) {
                waiter.reached.completeAsync(() -> null);
            }
        }
    }

    private void report(List<WatchEvent> changes) {
        for (int i = 0; i < changes.size() && !isClosed; i++) {
            try {
                listener.accept(changes.get(i));
            } catch (RuntimeException e) {
                LOG.log(System.Logger.Level.ERROR, "the listener of the cache of prefix " + prefix + " threw", e);
            }
        }
    }

    private final class Updates implements WatchListener {
        @Override
        public void onCreated(long createdAt) {
            synchronized (PrefixCache.this) {
                isFailing = false;
            }
        }

        @Override
        public void onEvents(WatchEvents events) {
            report(apply(events));
        }

        @Override
        public void onProgress(Header upTo) {
            advance(upTo.revision());
        }

        @Override
        public void onEnd(WatchEnd end) {
            switch (end.cause()) {
                case COMPACTED -> opened.defaultExecutor().execute(PrefixCache.this::reload);
                case REFUSED -> reloadLater(end.text());
                case CANCELED, CLOSED -> close();
            }
        }
    }
}
