package io.stele.client.recipes;

import io.stele.client.Bytes;
import io.stele.client.ClientView;
import io.stele.client.GetOptions;
import io.stele.client.GetResult;
import io.stele.client.Header;
import io.stele.client.Outcome;
import io.stele.client.RecipeListener;
import io.stele.client.SteleException;
import io.stele.client.Watch;
import io.stele.client.WatchEnd;
import io.stele.client.WatchEvent;
import io.stele.client.WatchEvents;
import io.stele.client.WatchListener;
import io.stele.client.WatchOptions;
import io.stele.client.internal.GuardedFuture;
import io.stele.client.internal.OwnWrites;
import io.stele.client.recipes.CacheContents.Version;
import io.stele.protocol.codec.ErrorCode;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the contents of a {@link PrefixCache} current, and lets its readers wait for a revision.
 *
 * <p>A reader waits for its client's write, which the watch usually brings. If a listener holds that watch up, a {@link
 * SecondWatch} brings it. If the member that serves the watches is slow or lost, {@link PrefixReads} asks for the
 * differences. The prefix is listed only at the start, and after the watch has ended.
 *
 * <p>The cache never applies its client's write itself, because it would then show a state that the store has never
 * had.
 */
final class CacheUpdater {
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long PROGRESS_MIN_NS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final long DENIED_RETRY_NS_MAX = TimeUnit.SECONDS.toNanos(30);
    private static final long STALE_WAIT_NS = TimeUnit.SECONDS.toNanos(1);

    /** How long a source gets to reach an awaited revision before the cache tries the next one. */
    private static final Duration WATCH_WAIT = Duration.ofMillis(20);

    private static final System.Logger LOG = System.getLogger("io.stele.client.recipes.PrefixCache");

    /** A blocked reader's future has none of the application's stages, so any thread may complete it. */
    private record Waiter(long revision, long restoreCount, CompletableFuture<Void> reached, boolean isReader) {}

    private final ClientView client;
    private final Bytes prefix;

    /** Null if there is none. */
    private final @Nullable Consumer<WatchEvent> listener;

    private final PrefixReads reads;
    private final WatchOptions options;
    private final Set<Waiter> waiters = ConcurrentHashMap.newKeySet();
    private final CacheContents contents;
    private final DecodedViews decodedViews;
    private volatile OwnWrites writes;

    /** The client's restore count when {@link #writes} was opened. */
    private long writesRestoreCount;

    /** Reads have stopped waiting for the own writes up to this revision. */
    private volatile long missedRevision;

    /** The thread that reports a listing. The watch starts after it. */
    private volatile @Nullable Thread lister;

    private final Staleness staleness;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private volatile @Nullable Watch watch;
    private @Nullable Updates updates;

    /** Null unless a reader needs a revision that {@link #watch} has not reached. */
    private @Nullable SecondWatch second;

    /** The wait for the first listing. A refusal fails it, and starts another. */
    private CompletableFuture<Void> loaded = new CompletableFuture<>();

    private boolean isLoaded;
    private boolean isFailing;

    private long deniedPauseNs;

    private boolean isPolling;
    private boolean isReading;
    private volatile boolean isClosed;

    /** The listener and the selector may be null. */
    CacheUpdater(ClientView client, String prefix, @Nullable Consumer<WatchEvent> listener, @Nullable String selector) {
        this(client, prefix, false, listener, selector);
    }

    /** Follows only this key, so that the user needs no permission for the keys that begin with it. */
    static CacheUpdater ofKey(ClientView client, String key, Consumer<WatchEvent> listener) {
        return new CacheUpdater(client, key, true, listener, null);
    }

    private CacheUpdater(
            ClientView client,
            String prefix,
            boolean isSingleKey,
            @Nullable Consumer<WatchEvent> listener,
            @Nullable String selector) {
        this.client = client;
        this.prefix = Bytes.of(prefix);
        this.listener = listener;
        staleness = new Staleness(Internals.scheduler(client), "the cache of prefix " + prefix);
        reads = new PrefixReads(client, this.prefix, isSingleKey, selector, () -> !waiters.isEmpty());
        writesRestoreCount = client.restoreCount();
        contents = new CacheContents(writesRestoreCount);
        decodedViews = new DecodedViews(contents, Internals.scheduler(client));
        writes = Internals.trackWrites(client, this.prefix, this::mayHaveLease);
        WatchOptions all =
                (isSingleKey ? WatchOptions.DEFAULT : WatchOptions.DEFAULT.withPrefix()).withProgressNotify();
        WatchOptions selected = selector == null ? all : all.withSelector(selector);
        options = listener == null ? selected.withNonBlockingListener() : selected;
    }

    /** Lists the keys, and then follows them. If that fails, the cache stays empty. */
    CompletableFuture<Void> open() {
        reportStaleness();
        return load().whenComplete((done, failure) -> {
            if (failure != null) {
                writes.close();
                ended.complete(null);
            }
        });
    }

    /** Like {@link #open}, but tries until it succeeds. */
    void start() {
        reportStaleness();
        Internals.scheduler(client).execute(this::reload);
    }

    private void reportStaleness() {
        Internals.report(client, RecipeListener.Condition.STALE, prefix.utf8(), this::isStale, ended);
    }

    boolean isStale() {
        return staleness.isStale() || isRestored() || isClosed();
    }

    void onStaleChange(Consumer<Boolean> staleListener) {
        staleness.addListener(staleListener);
    }

    /** See {@link Discovery#loaded}. */
    synchronized CompletableFuture<Void> loaded() {
        return loaded.copy();
    }

    boolean isClosed() {
        return isClosed || client.isClosed();
    }

    long revision() {
        return contents.shown().revision();
    }

    Version shown() {
        requireOpen();
        return contents.shown();
    }

    DecodedViews decodedViews() {
        return decodedViews;
    }

    Version withOwnWrites() {
        return reach(writes.revision());
    }

    /** Returns null if the key is absent. */
    @Nullable
    CachedPair find(Bytes key) {
        return (writes.revision() > revision() ? reach(writes.revision(key)) : shown())
                .tree()
                .find(key);
    }

    private boolean isRestored() {
        return contents.shown().restoreCount() != client.restoreCount();
    }

    private boolean mayHaveLease(long leaseId) {
        OwnWrites own = writes; // null during the constructor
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

    private void awaitWrite(long written) {
        long startNs = Internals.scheduler(client).nanoTime();
        CompletableFuture<Void> reached = waitFor(written, true);
        if (!inUpdatingThread()) {
            writes.await(reached, WATCH_WAIT);
        }
        if (!reached.isDone() && overtakeListener(written)) {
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

    /** Returns whether a second watch is open. It stays open until the first one has reached the revision. */
    private synchronized boolean overtakeListener(long written) {
        if (listener == null || isClosed() || revision() == 0 || !lacks(written)) {
            return false;
        }
        if (second == null || second.hasEnded()) {
            second = SecondWatch.open(client, prefix, options, contents.shown(), this::show);
        }
        second.keepUntil(written);
        return true;
    }

    CompletableFuture<Void> awaitRevision(long wanted) {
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
            requestProgress(); // the write may have changed no cached key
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
                    requestProgress();
                    if (watch != null && delayNs >= WATCH_WAIT.toNanos() && Internals.mayUnderstateProgress(watch)) {
                        Internals.scheduler(client).execute(() -> readStore(reads::confirm));
                    }
                    pollProgress(Math.min(RETRY_NS, 2 * delayNs));
                }
            }
        });
    }

    private void requestProgress() {
        if (watch != null) {
            watch.requestProgress();
        }
        if (second != null) {
            second.requestProgress();
        }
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
                        if (failure == null) {
                            show(version);
                        }
                    }
                });
    }

    /** Shows readers a version that the watch may not have reached. */
    private synchronized void show(Version version) {
        if (version.restoreCount() == client.restoreCount()) {
            contents.show(version);
            onAdvanced();
        }
    }

    synchronized void close() {
        isClosed = true;
        writes.close();
        staleness.begin();
        if (watch != null) {
            watch.close();
        }
        if (!isLoaded) {
            Internals.scheduler(client).fail(loaded, closed());
        }
        closeSecondWatch();
        failWaiters(closed());
        ended.complete(null);
    }

    private void closeSecondWatch() {
        if (second != null) {
            second.close();
            second = null;
        }
    }

    private void failWaiters(Throwable cause) {
        waiters.forEach(waiter -> Internals.scheduler(client).fail(waiter.reached, cause));
    }

    void requireOpen() {
        if (isClosed) {
            throw closed();
        }
    }

    private IllegalStateException closed() {
        return new IllegalStateException(
                "the cache of prefix " + prefix + " is closed", client.isClosed() ? Failures.clientClosed() : null);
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
            writes = Internals.trackWrites(client, prefix, this::mayHaveLease);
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
        if (!isLoaded && !isClosed() && cause instanceof SteleException e && !e.isTransient()) {
            Internals.scheduler(client).fail(loaded, cause);
            loaded = new CompletableFuture<>();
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
        watch = client.watch(
                prefix, options.withStartRevision(contents.followed().revision() + 1), updates);
        if (isRestored()) {
            updates = null;
            watch.close();
            return false;
        }

        if (!isFailing) { // otherwise the watch may be refused again
            staleness.end();
        }
        if (!isLoaded) {
            isLoaded = true;
            Internals.scheduler(client).complete(loaded, null);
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
        decodedViews.onChange();
        if (second != null && !second.isNeededBeside(contents.followed())) {
            closeSecondWatch();
        }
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
        for (int i = 0; listener != null && i < changes.size() && !isClosed; i++) {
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
            synchronized (CacheUpdater.this) {
                return equals(updates);
            }
        }

        @Override
        public void onCreated(long createdAt) {
            synchronized (CacheUpdater.this) {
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
                case COMPACTED -> Internals.scheduler(client).execute(CacheUpdater.this::reload);
                case REFUSED -> reloadLater(end.toException());
                case CANCELED, CLOSED -> close();
            }
        }
    }
}
