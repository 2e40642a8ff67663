package io.stele.client.recipes;

import io.stele.client.Bytes;
import io.stele.client.ClientView;
import io.stele.client.Codec;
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
import io.stele.client.WriteTracker;
import io.stele.client.internal.GuardedFuture;
import io.stele.client.recipes.CacheContents.Version;
import io.stele.transport.codec.ErrorCode;
import java.time.Duration;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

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
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long PROGRESS_MIN_NS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final long DENIED_RETRY_NS_MAX = TimeUnit.SECONDS.toNanos(30);
    private static final long STALE_WAIT_NS = TimeUnit.SECONDS.toNanos(1);

    /** How long the watch gets to reach an awaited revision before the cache reads the store. */
    private static final Duration WATCH_WAIT = Duration.ofMillis(20);

    private static final System.Logger LOG = System.getLogger(PrefixCache.class.getName());

    /** The cached keys as they were at one revision. Immutable. */
    public record Snapshot(long revision, NavigableMap<Bytes, KeyValue> pairs) {}

    /** A blocked reader's future has none of the application's stages, so any thread may complete it. */
    private record Waiter(long revision, long restoreCount, CompletableFuture<Void> reached, boolean isReader) {}

    private final ClientView client;
    private final Bytes prefix;
    private final Consumer<WatchEvent> listener;
    private final PrefixReads reads;
    private final WatchOptions options;
    private final CompletableFuture<PrefixCache> opened = new CompletableFuture<>();
    private final Set<Waiter> waiters = ConcurrentHashMap.newKeySet();
    private final CacheContents contents;
    private volatile WriteTracker writes;

    /** The client's restore count when {@link #writes} was opened. */
    private long writesRestoreCount;

    /** Reads have stopped waiting for the own writes up to this revision. */
    private volatile long missedRevision;

    /** The thread that reports a listing. The watch starts after it. */
    private volatile Thread lister;

    private final Staleness staleness;
    private volatile Watch watch;
    private Updates updates;
    private boolean isFailing;

    private long deniedPauseNs;

    private boolean isPolling;
    private boolean isReading;
    private volatile boolean isClosed;

    private PrefixCache(
            ClientView client, String prefix, Consumer<WatchEvent> listener, String selector, WatchOptions options) {
        this.client = client;
        this.prefix = Bytes.of(prefix);
        this.listener = listener;
        staleness = new Staleness(Internals.scheduler(client), "the cache of prefix " + prefix);
        GetOptions all = GetOptions.DEFAULT.withPrefix();
        reads = new PrefixReads(
                client, this.prefix, selector == null ? all : all.withSelector(selector), selector != null);
        writesRestoreCount = client.restoreCount();
        contents = new CacheContents(writesRestoreCount);
        writes = WriteTracker.open(client, this.prefix, this::mayHaveLease);
        this.options = options.withPrefix().withProgressNotify();
    }

    /** Completes when the keys are loaded, or fails if they cannot be listed. */
    public static CompletableFuture<PrefixCache> open(ClientView client, String prefix) {
        return new PrefixCache(client, prefix, event -> {}, null, WatchOptions.DEFAULT.withNonBlockingListener())
                .open();
    }

    /**
     * Also reports the initial keys and every later change, with the previous pair, in order and after the cache shows
     * them. After a compaction only the net differences are reported. The cache waits for the listener.
     */
    public static CompletableFuture<PrefixCache> open(ClientView client, String prefix, Consumer<WatchEvent> listener) {
        return new PrefixCache(client, prefix, listener, null, WatchOptions.DEFAULT).open();
    }

    /**
     * Caches only the keys that match a label selector; see {@link GetOptions#withSelector}. If the index is dropped,
     * the cache logs a warning and stays at its revision until an index covers the prefix again.
     */
    public static CompletableFuture<PrefixCache> open(ClientView client, String prefix, String selector) {
        WatchOptions options = WatchOptions.DEFAULT.withSelector(selector).withNonBlockingListener();
        return new PrefixCache(client, prefix, event -> {}, selector, options).open();
    }

    /** Also reports changes. A key that stopped matching while a compaction overtook the cache is reported deleted. */
    public static CompletableFuture<PrefixCache> open(
            ClientView client, String prefix, String selector, Consumer<WatchEvent> listener) {
        WatchOptions options = WatchOptions.DEFAULT.withSelector(selector);
        return new PrefixCache(client, prefix, listener, selector, options).open();
    }

    /**
     * Returns at once, and lists the keys as soon as the cluster allows it. Until then the cache is empty, at revision
     * 0, and {@link #isStale}. The listener is called as for {@link #open(ClientView, String, Consumer)}.
     */
    public static PrefixCache start(ClientView client, String prefix, Consumer<WatchEvent> listener) {
        PrefixCache cache = new PrefixCache(client, prefix, listener, null, WatchOptions.DEFAULT);
        Internals.scheduler(client).execute(cache::reload);
        return cache;
    }

    /**
     * Whether the cache is known not to follow the store: its member is unreachable or has no leader, or it is catching
     * up after that, a compaction or a restore. A member that falls silent is noticed within eight seconds.
     */
    public boolean isStale() {
        return staleness.isStale() || isRestored() || isClosed();
    }

    /** Calls the listener with the current value of {@link #isStale}, and then with each change, in order. */
    public void onStaleChange(Consumer<Boolean> staleListener) {
        staleness.addListener(staleListener);
    }

    boolean isClosed() {
        return isClosed || client.isClosed();
    }

    /** Returns the pair with this full key, if it exists. */
    public Optional<KeyValue> get(Bytes key) {
        CachedPair pair = find(key);
        return pair == null ? Optional.empty() : pair.found;
    }

    public Optional<KeyValue> get(String key) {
        return get(Bytes.of(key));
    }

    /** Returns all pairs. */
    public Snapshot snapshot() {
        return withOwnWrites().snapshot();
    }

    /** Like {@link #snapshot}, but never waits, and so may lack the client's latest writes. For event loops. */
    public Snapshot peek() {
        return shown().snapshot();
    }

    /**
     * Returns a view that holds decoded values. Keep it: a pair holds only the object of the view that read it last.
     */
    public <T> DecodedCache<T> decoded(Codec<T> codec) {
        return decodedBy(client.kv().typed(codec)::decode);
    }

    /** Like {@link #decoded}, for a decoder that needs the whole pair. It must not return null. */
    public <T> DecodedCache<T> decodedBy(Function<KeyValue, T> decoder) {
        return new DecodedCache<>(this, decoder);
    }

    /** Returns the revision that {@link #peek} currently shows. */
    public long revision() {
        return contents.shown().revision();
    }

    Version shown() {
        requireOpen();
        return contents.shown();
    }

    Version withOwnWrites() {
        return reach(writes.revision());
    }

    /** Returns null if the key is absent. */
    CachedPair find(Bytes key) {
        return (writes.revision() > revision() ? reach(writes.revision(key)) : shown())
                .tree()
                .find(key);
    }

    private boolean isRestored() {
        return contents.shown().restoreCount() != client.restoreCount();
    }

    private boolean mayHaveLease(long leaseId) {
        WriteTracker own = writes; // null during the constructor
        return own != null && (own.revision() > revision() || contents.mayShowLease(leaseId));
    }

    private Version reach(long written) {
        if (lacks(written) && writes.mayWait()) {
            awaitWrite(written);
        }
        return shown();
    }

    private boolean lacks(long written) {
        return written > revision() && written > missedRevision && written <= writes.revision() && !isRestored();
    }

    /** A listener may hold the watch up, and may be the caller, so the store is the second source. */
    private void awaitWrite(long written) {
        long startNs = Internals.scheduler(client).nanoTime();
        CompletableFuture<Void> reached = waitFor(written, true);
        if (!inUpdatingThread()) {
            writes.await(reached, WATCH_WAIT);
        }
        while (!reached.isDone()
                && lacks(written)
                && Internals.scheduler(client).nanoTime() - startNs
                        < (isStale() ? STALE_WAIT_NS : client.requestTimeout().toNanos())) {
            readStore(reads::update);
            writes.await(reached, WATCH_WAIT);
        }
        synchronized (this) {
            if (lacks(written)) {
                missedRevision = writes.revision();
                staleness.lacksOwnWrite(true);
                var unused = waitFor(missedRevision, true); // keeps the cache asking for progress
            }
        }
    }

    /**
     * Completes when the cache has reached the revision, whether or not that changed a cached key. Fails if the cluster
     * is restored first. A listener that the cache waits for cannot block on the result: {@code join} and {@code get}
     * throw {@link IllegalStateException} there.
     */
    public CompletableFuture<Void> awaitRevision(long wanted) {
        return waitFor(wanted, false);
    }

    private synchronized CompletableFuture<Void> waitFor(long wanted, boolean isReader) {
        requireOpen();
        long count = client.restoreCount();
        if (revision() >= wanted && count == contents.shown().restoreCount()) {
            return CompletableFuture.completedFuture(null);
        }
        Waiter waiter = new Waiter(wanted, count, new GuardedFuture<>(this::inUpdatingThread), isReader);
        waiters.add(waiter);
        var unused = waiter.reached.whenComplete((done, failure) -> waiters.remove(waiter));
        if (isReader && watch != null && !Internals.mayUnderstateProgress(watch)) {
            watch.requestProgress(); // the write may have changed no cached key
        }
        if (!isPolling) {
            isPolling = true;
            pollProgress(PROGRESS_MIN_NS);
        }
        return waiter.reached;
    }

    private boolean inUpdatingThread() {
        Watch current = watch;
        return Thread.currentThread().equals(lister) || (current != null && Internals.inListenerThread(current));
    }

    /** A revision that changed no cached key brings no event, so ask the server how far the watch is. */
    private void pollProgress(long delayNs) {
        Internals.scheduler(client).after(delayNs, () -> {
            if (client.isClosed()) { // a blocked listener would keep the watch from reporting it
                close();
            }
            synchronized (this) {
                isPolling = !isClosed && !waiters.isEmpty();
                if (isPolling) {
                    if (watch != null) {
                        watch.requestProgress();
                        if (delayNs >= WATCH_WAIT.toNanos() && Internals.mayUnderstateProgress(watch)) {
                            Internals.scheduler(client).execute(() -> readStore(reads::confirm));
                        }
                    }
                    pollProgress(Math.min(RETRY_NS, 2 * delayNs));
                }
            }
        });
    }

    /** Runs one read at a time. After a failure, whatever still waits asks again. */
    private void readStore(Function<Version, CompletableFuture<Version>> read) {
        synchronized (this) {
            if (isReading || revision() == 0) {
                return;
            }
            isReading = true;
        }
        var unused = CompletableFuture.completedFuture(contents.shown())
                .thenCompose(read)
                .whenComplete((version, failure) -> {
                    synchronized (this) {
                        isReading = false;
                        if (failure == null && version.restoreCount() == client.restoreCount()) {
                            contents.show(version);
                            onAdvanced();
                        }
                    }
                });
    }

    /** Stops following the store, as closing the client does. Later reads throw {@link IllegalStateException}. */
    @Override
    public synchronized void close() {
        isClosed = true;
        writes.close();
        staleness.begin();
        if (watch != null) {
            watch.close();
        }
        failWaiters(closed());
    }

    private void failWaiters(Throwable cause) {
        waiters.forEach(waiter -> Internals.scheduler(client).fail(waiter.reached, cause));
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
                writes.close();
                opened.completeExceptionally(client.isClosed() ? Failures.clientClosed() : failure);
            } else if (!opened.complete(this)) {
                close();
            }
        });
        return opened;
    }

    private CompletableFuture<Void> load() {
        long count = client.restoreCount();
        trackWrites(count);
        return reads.list()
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
                        Internals.scheduler(client));
    }

    /** The revisions of writes before a restore mean nothing after it. */
    private synchronized void trackWrites(long restoreCount) {
        if (restoreCount != writesRestoreCount && !isClosed) {
            writes.close();
            writes = WriteTracker.open(client, prefix, this::mayHaveLease);
            writesRestoreCount = restoreCount;
            missedRevision = 0;
        }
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
            deniedPauseNs = Math.min(DENIED_RETRY_NS_MAX, 2 * deniedPauseNs + RETRY_NS);
        } else {
            deniedPauseNs = 0;
        }
        reloadAfter(deniedPauseNs);
    }

    /** A denial usually lasts, and is audited. So its pause grows, but a waiter cuts it short. */
    private void reloadAfter(long pauseNs) {
        Internals.scheduler(client).after(RETRY_NS, () -> {
            if (pauseNs > RETRY_NS && waiters.isEmpty() && !isClosed()) {
                reloadAfter(pauseNs - RETRY_NS);
            } else {
                reload();
            }
        });
    }

    /** Returns false if the cluster was restored since the listing. */
    private synchronized boolean follow() {
        if (isClosed) {
            return true;
        }
        updates = new Updates();
        watch = client.watch(prefix, options.withStartRevision(contents.followedRevision() + 1), updates);
        if (isRestored()) {
            updates = null;
            watch.close();
            return false;
        }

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
                        Internals.scheduler(client).after(RETRY_NS, () -> catchUp(outage));
                    }
                });
    }

    private synchronized List<WatchEvent> replace(GetResult listed, long count) {
        List<WatchEvent> changes = contents.replace(listed, count);
        onAdvanced();
        return changes;
    }

    private synchronized List<WatchEvent> apply(List<WatchEvent> events, Header upTo) {
        List<WatchEvent> changes = contents.apply(events, upTo.revision());
        onAdvanced();
        return changes;
    }

    private void onAdvanced() {
        long reached = revision();
        long restoreCount = contents.shown().restoreCount();
        staleness.lacksOwnWrite(reached < missedRevision);
        for (Waiter waiter : List.copyOf(waiters)) {
            if (waiter.restoreCount < restoreCount && waiters.remove(waiter)) {
                Internals.scheduler(client)
                        .fail(
                                waiter.reached,
                                new SteleException(
                                        ErrorCode.ABORTED,
                                        Outcome.NOT_APPLIED,
                                        "the cluster was restored before the cache reached revision "
                                                + waiter.revision));
            } else if (waiter.restoreCount == restoreCount && waiter.revision <= reached && waiters.remove(waiter)) {
                if (waiter.isReader) {
                    waiter.reached.complete(null);
                } else {
                    Internals.scheduler(client).complete(waiter.reached, null);
                }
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
                    deniedPauseNs = 0;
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
            Internals.scheduler(client).execute(() -> catchUp(ended));
        }

        @Override
        public void onEvents(WatchEvents events) {
            if (isCurrent()) {
                report(apply(events.events(), events.header()));
            }
        }

        @Override
        public void onProgress(Header upTo) {
            if (isCurrent()) {
                report(apply(List.of(), upTo));
            }
        }

        @Override
        public void onEnd(WatchEnd end) {
            if (!isCurrent()) {
                return;
            }

            staleness.begin();
            switch (end.cause()) {
                case COMPACTED -> Internals.scheduler(client).execute(PrefixCache.this::reload);
                case REFUSED -> reloadLater(end.toException());
                case CANCELED, CLOSED -> close();
            }
        }
    }
}
