package io.stele.client.recipes;

import io.stele.client.Bytes;
import io.stele.client.ClientView;
import io.stele.client.Header;
import io.stele.client.Watch;
import io.stele.client.WatchEnd;
import io.stele.client.WatchEvent;
import io.stele.client.WatchEvents;
import io.stele.client.WatchListener;
import io.stele.client.WatchOptions;
import io.stele.client.recipes.CacheContents.Version;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Follows a cache's keys while the application's listener holds up the cache's own watch. It reports to no listener,
 * and so needs no queue of events: it keeps only its latest version.
 */
final class SecondWatch implements WatchListener {
    private final Consumer<Version> show;
    private final long restoreCount;
    private volatile @Nullable Watch watch;
    private volatile boolean hasEnded;

    /** Used by the watch thread. */
    private Version version;

    /** Guarded by the cache's lock. */
    private long neededRevision;

    private SecondWatch(Version known, Consumer<Version> show) {
        this.show = show;
        version = known;
        restoreCount = known.restoreCount();
    }

    /** Passes each version after the known one to {@code show}, which must not block. */
    static SecondWatch open(
            ClientView client, Bytes prefix, WatchOptions options, Version known, Consumer<Version> show) {
        SecondWatch second = new SecondWatch(known, show);
        second.watch =
                client.watch(prefix, options.withNonBlockingListener().withStartRevision(known.revision() + 1), second);
        var unused = second.watch.created().thenRun(second::requestProgress);
        return second;
    }

    void keepUntil(long revision) {
        neededRevision = Math.max(neededRevision, revision);
    }

    /** Whether the version of the cache's own watch still lacks a revision for which this watch was wanted. */
    boolean isNeededBeside(Version followed) {
        return followed.restoreCount() == restoreCount && followed.revision() < neededRevision;
    }

    boolean hasEnded() {
        return hasEnded;
    }

    void requestProgress() {
        Objects.requireNonNull(watch).requestProgress();
    }

    void close() {
        Objects.requireNonNull(watch).close();
    }

    @Override
    public void onEvents(WatchEvents events) {
        PairTree tree = version.tree();
        for (WatchEvent event : events.events()) {
            tree = event.isDelete() ? tree.without(event.pair().key()) : tree.with(event.pair());
        }
        advance(tree, events.header());
    }

    @Override
    public void onProgress(Header upTo) {
        advance(version.tree(), upTo);
    }

    /** The cache's own watch is further behind, so it meets the same end, and reports it. */
    @Override
    public void onEnd(WatchEnd end) {
        hasEnded = true;
    }

    private void advance(PairTree tree, Header upTo) {
        version = version.next(tree, Math.max(version.revision(), upTo.revision()));
        show.accept(version);
    }
}
