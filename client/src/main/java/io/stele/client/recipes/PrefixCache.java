package io.stele.client.recipes;

import io.stele.client.Bytes;
import io.stele.client.ClientView;
import io.stele.client.GetOptions;
import io.stele.client.GetResult;
import io.stele.client.Header;
import io.stele.client.KeyValue;
import io.stele.client.Outcome;
import io.stele.client.SteleException;
import io.stele.client.Watch;
import io.stele.client.WatchEnd;
import io.stele.client.WatchEvent;
import io.stele.client.WatchEvents;
import io.stele.client.WatchListener;
import io.stele.client.WatchOptions;
import io.stele.client.internal.GuardedFuture;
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
 * watch, and lists them again if the revisions it needs were compacted or the cluster was restored.
 *
 * <p>Reads are local and always show the store as it was at one revision, which decreases only after a restore. They
 * lag behind the store, without limit while {@link #isStale}; use {@link #awaitRevision} to read your own write.
 */
public final class PrefixCache implements AutoCloseable {
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long PROGRESS_MIN_NS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final long COMPARE_AFTER_NS = 4 * PROGRESS_MIN_NS;
    private static final System.Logger LOG = System.getLogger(PrefixCache.class.getName());

    /** The cached keys as they were at one revision. Immutable. */
    public record Snapshot(long revision, NavigableMap<Bytes, KeyValue> pairs) {}

    private record Waiter(long revision, long restoreCount, CompletableFuture<Void> reached) {}

    private final ClientView client;
    private final Bytes prefix;
    private final Consumer<WatchEvent> listener;
    private final GetOptions listOptions;
    private final WatchOptions options;
    private final CompletableFuture<PrefixCache> opened = new CompletableFuture<>();
    private final Set<Waiter> waiters = ConcurrentHashMap.newKeySet();
    private TreeMap<Bytes, KeyValue> pairs = new TreeMap<>();
    private long revision;

    /** Keys that were created and deleted again before {@link #revision}, while their late events are reported. */
    private final TreeMap<Bytes, KeyValue> shortLived = new TreeMap<>();

    /** A copy of the pairs, made on demand; null after a change. */
    private NavigableMap<Bytes, KeyValue> frozen;

    /** The client's restore count when the pairs were listed. */
    private long restoreCount;

    /** The thread that reports a listing. The watch starts after it. */
    private volatile Thread lister;

    private final Staleness staleness;
    private volatile Watch watch;
    private Updates updates;
    private boolean isFailing;

    /** False while the keys are listed again, because the listing may be older than a comparison with the store. */
    private boolean isFollowing;

    private boolean isPolling;
    private boolean isComparing;
    private volatile boolean isClosed;

    private PrefixCache(
            ClientView client, String prefix, Consumer<WatchEvent> listener, GetOptions list, WatchOptions options) {
        this.client = client;
        this.prefix = Bytes.of(prefix);
        this.listener = listener;
        staleness = new Staleness(client.scheduler(), "the cache of prefix " + prefix);
        listOptions = list.withPrefix();
        this.options = options.withPrefix().withProgressNotify();
    }

    /** Completes when the keys are loaded, or fails if they cannot be listed. */
    public static CompletableFuture<PrefixCache> open(ClientView client, String prefix) {
        return new PrefixCache(
                        client, prefix, event -> {}, GetOptions.DEFAULT, WatchOptions.DEFAULT.withNonBlockingListener())
                .open();
    }

    /**
     * Also reports the initial keys and every later change, with the previous pair, in order and after the cache shows
     * them. After a compaction only the net differences are reported. The cache waits for the listener.
     */
    public static CompletableFuture<PrefixCache> open(ClientView client, String prefix, Consumer<WatchEvent> listener) {
        return new PrefixCache(client, prefix, listener, GetOptions.DEFAULT, WatchOptions.DEFAULT).open();
    }

    /**
     * Caches only the keys that match a label selector; see {@link GetOptions#withSelector}. If the index is dropped,
     * the cache logs a warning and stays at its revision until an index covers the prefix again.
     */
    public static CompletableFuture<PrefixCache> open(ClientView client, String prefix, String selector) {
        WatchOptions options = WatchOptions.DEFAULT.withSelector(selector).withNonBlockingListener();
        return new PrefixCache(client, prefix, event -> {}, GetOptions.DEFAULT.withSelector(selector), options).open();
    }

    /** Also reports changes. A key that stopped matching while a compaction overtook the cache is reported deleted. */
    public static CompletableFuture<PrefixCache> open(
            ClientView client, String prefix, String selector, Consumer<WatchEvent> listener) {
        WatchOptions options = WatchOptions.DEFAULT.withSelector(selector);
        return new PrefixCache(client, prefix, listener, GetOptions.DEFAULT.withSelector(selector), options).open();
    }

    /**
     * Returns at once, and lists the keys as soon as the cluster allows it. Until then the cache is empty, at revision
     * 0, and {@link #isStale}. The listener is called as for {@link #open(ClientView, String, Consumer)}.
     */
    public static PrefixCache start(ClientView client, String prefix, Consumer<WatchEvent> listener) {
        PrefixCache cache = new PrefixCache(client, prefix, listener, GetOptions.DEFAULT, WatchOptions.DEFAULT);
        client.scheduler().execute(cache::reload);
        return cache;
    }

    /**
     * Whether the cache is known not to follow the store: its member is unreachable or has no leader, or it is catching
     * up after that, a compaction or a restore. A member that falls silent is noticed within eight seconds.
     */
    public synchronized boolean isStale() {
        return staleness.isStale() || restoreCount != client.restoreCount() || isClosed();
    }

    /** Calls the listener with the current value of {@link #isStale}, and then with each change, in order. */
    public void onStaleChange(Consumer<Boolean> staleListener) {
        staleness.addListener(staleListener);
    }

    boolean isClosed() {
        return isClosed || client.isClosed();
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

    /**
     * Completes when the cache has reached the revision, whether or not that changed a cached key. Fails if the cluster
     * is restored first. A listener that the cache waits for cannot block on the result: {@code join} and {@code get}
     * throw {@link IllegalStateException} there.
     */
    public synchronized CompletableFuture<Void> awaitRevision(long wanted) {
        requireOpen();
        long count = client.restoreCount();
        if (revision >= wanted && count == restoreCount) {
            return CompletableFuture.completedFuture(null);
        }
        Waiter waiter = new Waiter(wanted, count, new GuardedFuture<>(this::inUpdatingThread));
        waiters.add(waiter);
        var unused = waiter.reached.whenComplete((done, failure) -> waiters.remove(waiter));
        if (!isPolling) {
            isPolling = true;
            pollProgress(PROGRESS_MIN_NS);
        }
        return waiter.reached;
    }

    private boolean inUpdatingThread() {
        Watch current = watch;
        return Thread.currentThread().equals(lister) || (current != null && current.inListenerThread());
    }

    /** A revision that changed no cached key brings no event, so ask the server how far the watch is. */
    private void pollProgress(long delayNs) {
        client.scheduler().after(delayNs, () -> {
            if (client.isClosed()) { // a blocked listener would keep the watch from reporting it
                close();
            }
            synchronized (this) {
                isPolling = !isClosed && !waiters.isEmpty();
                if (isPolling) {
                    if (watch != null) {
                        watch.requestProgress();
                        if (delayNs >= COMPARE_AFTER_NS && watch.mayUnderstateProgress() && !isComparing) {
                            isComparing = true;
                            client.scheduler().execute(this::compareWithStore);
                        }
                    }
                    pollProgress(Math.min(RETRY_NS, 2 * delayNs));
                }
            }
        });
    }

    /** If the store has as many keys as the cache and none is newer, the cache already shows the store's revision. */
    private void compareWithStore() {
        long count = client.restoreCount();
        long shown = revision();
        GetOptions newer =
                listOptions.withModRevisions(shown + 1, 0).withKeysOnly().withLimit(1);
        var unused = client.kv().get(prefix, newer).whenComplete((found, failure) -> {
            synchronized (this) {
                isComparing = false; // after a failure, the next poll compares again
                boolean isUnmoved = revision == shown && restoreCount == count && count == client.restoreCount();
                if (failure == null
                        && isUnmoved
                        && isFollowing
                        && found.pairs().isEmpty()
                        && found.count() == pairs.size()) {
                    advance(found.header().revision());
                }
            }
        });
    }

    /** Stops following the store, as closing the client does. Later reads throw {@link IllegalStateException}. */
    @Override
    public synchronized void close() {
        isClosed = true;
        staleness.begin();
        if (watch != null) {
            watch.close();
        }
        failWaiters(closed());
    }

    private void failWaiters(Throwable cause) {
        waiters.forEach(waiter -> client.scheduler().fail(waiter.reached, cause));
    }

    private void requireOpen() {
        if (isClosed) {
            throw closed();
        }
    }

    private IllegalStateException closed() {
        return new IllegalStateException(
                "the cache of prefix " + prefix + " is closed", client.isClosed() ? Failures.clientClosed() : null);
    }

    private CompletableFuture<PrefixCache> open() {
        var unused = load().whenComplete((done, failure) -> {
            if (failure != null) {
                opened.completeExceptionally(client.isClosed() ? Failures.clientClosed() : failure);
            } else if (!opened.complete(this)) {
                close();
            }
        });
        return opened;
    }

    private CompletableFuture<Void> load() {
        long count = client.restoreCount();
        return client.kv()
                .get(prefix, listOptions)
                .thenComposeAsync(
                        listed -> {
                            if (count != client.restoreCount()) { // the listing may be from either side of the restore
                                return load();
                            }
                            lister = Thread.currentThread();
                            try {
                                report(replace(listed, count));
                            } finally {
                                lister = null;
                            }
                            return follow() ? CompletableFuture.completedFuture(null) : load();
                        },
                        client.scheduler());
    }

    private void reload() {
        if (isClosed) {
            return;
        }
        var unused = load().exceptionally(failure -> {
            if (client.isClosed()) {
                close();
            } else {
                reloadLater(Failures.cause(failure));
            }
            return null;
        });
    }

    private synchronized void reloadLater(Throwable cause) {
        if (!isFailing) {
            isFailing = true;
            LOG.log(
                    System.Logger.Level.WARNING,
                    "the cache of prefix {0} is stale, retrying: {1}",
                    prefix,
                    cause.getMessage());
        }
        if (cause instanceof SteleException e && e.code() == ErrorCode.PERMISSION_DENIED) {
            failWaiters(cause);
        }
        client.scheduler().after(RETRY_NS, this::reload);
    }

    /** Returns false if the cluster was restored since the listing. */
    private synchronized boolean follow() {
        if (isClosed) {
            return true;
        }
        updates = new Updates();
        watch = client.watch(prefix, options.withStartRevision(revision + 1), updates);
        if (restoreCount != client.restoreCount()) {
            updates = null;
            watch.close();
            return false;
        }
        isFollowing = true;
        if (!isFailing) { // otherwise the watch may be refused again
            staleness.end();
        }
        return true;
    }

    /** Ends the staleness once the cache has reached the revision of a linearizable read. */
    private void catchUp(long outage) {
        if (isClosed() || !staleness.isLatest(outage)) {
            return;
        }
        var unused = client.kv()
                .get(prefix.isEmpty() ? Bytes.of(new byte[1]) : prefix, GetOptions.DEFAULT.withCountOnly())
                .thenCompose(found -> awaitRevision(found.header().revision()))
                .whenComplete((reached, failure) -> {
                    if (failure == null) {
                        staleness.end(outage);
                    } else {
                        client.scheduler().after(RETRY_NS, () -> catchUp(outage));
                    }
                });
    }

    private synchronized List<WatchEvent> replace(GetResult listed, long count) {
        restoreCount = count;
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
        shortLived.clear();
        revision = listedAt; // lower after a restore
        advance(listedAt);
        return changes;
    }

    private synchronized List<WatchEvent> apply(WatchEvents batch) {
        List<WatchEvent> changes = new ArrayList<>();
        for (WatchEvent event : batch.events()) {
            KeyValue pair = event.pair();
            TreeMap<Bytes, KeyValue> changed = pair.modRevision() > revision ? pairs : shortLived;
            KeyValue previous = event.isDelete() ? changed.remove(pair.key()) : changed.put(pair.key(), pair);
            changes.add(new WatchEvent(event.isDelete(), pair, previous));
        }
        frozen = null;
        advance(batch.header().revision());
        return changes;
    }

    private synchronized void advance(long reached) {
        revision = Math.max(revision, reached);
        for (Waiter waiter : List.copyOf(waiters)) {
            if (waiter.restoreCount < restoreCount && waiters.remove(waiter)) {
                client.scheduler()
                        .fail(
                                waiter.reached,
                                new SteleException(
                                        ErrorCode.ABORTED,
                                        Outcome.NOT_APPLIED,
                                        "the cluster was restored before the cache reached revision "
                                                + waiter.revision));
            } else if (waiter.restoreCount == restoreCount && waiter.revision <= reached && waiters.remove(waiter)) {
                client.scheduler().complete(waiter.reached, null);
            }
        }
    }

    private void report(List<WatchEvent> changes) {
        for (int i = 0; i < changes.size() && !isClosed; i++) {
            try {
                listener.accept(changes.get(i));
            } catch (RuntimeException | Error e) {
                LOG.log(System.Logger.Level.ERROR, "the listener of the cache of prefix " + prefix + " threw", e);
            }
        }
    }

    private final class Updates implements WatchListener {
        private long outage;

        /** A watch that {@link #follow} has discarded must not change the cache. */
        private boolean isCurrent() {
            synchronized (PrefixCache.this) {
                return equals(updates);
            }
        }

        @Override
        public void onCreated(long createdAt) {
            synchronized (PrefixCache.this) {
                if (isFailing && isCurrent()) {
                    isFailing = false;
                    onDisconnected();
                    onReconnected();
                }
            }
        }

        @Override
        public void onDisconnected() {
            if (isCurrent()) {
                outage = staleness.begin();
            }
        }

        @Override
        public void onReconnected() {
            long ended = outage;
            client.scheduler().execute(() -> catchUp(ended));
        }

        @Override
        public void onEvents(WatchEvents events) {
            if (isCurrent()) {
                report(apply(events));
            }
        }

        @Override
        public void onProgress(Header upTo) {
            if (isCurrent()) {
                advance(upTo.revision());
            }
        }

        @Override
        public void onEnd(WatchEnd end) {
            if (!isCurrent()) {
                return;
            }
            synchronized (PrefixCache.this) {
                isFollowing = false;
            }
            staleness.begin();
            switch (end.cause()) {
                case COMPACTED -> client.scheduler().execute(PrefixCache.this::reload);
                case REFUSED -> reloadLater(end.toException());
                case CANCELED, CLOSED -> close();
            }
        }
    }
}
