package io.stele.client.recipes;

import io.stele.client.Bytes;
import io.stele.client.GetResult;
import io.stele.client.KeyValue;
import io.stele.client.WatchEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The pairs of a {@link PrefixCache}. One version follows the watch, and gives events their previous pairs. Readers see
 * that one, unless another source has overtaken it. The cache's lock guards all changes.
 */
final class CacheContents {
    /** The pairs at one revision of the timeline that the client's restore count names. */
    record Version(PairTree tree, NavigableMap<Bytes, KeyValue> pairs, long revision, long restoreCount) {
        static Version of(PairTree tree, long revision, long restoreCount) {
            return new Version(tree, PairMap.of(tree, CachedPair::pair), revision, restoreCount);
        }

        /** Keeps the map if nothing has changed, so that readers can keep what they have derived from it. */
        Version next(PairTree changed, long reached) {
            return changed.equals(tree)
                    ? new Version(tree, pairs, reached, restoreCount)
                    : of(changed, reached, restoreCount);
        }
    }

    /** The version that readers see, and the end of the followed events, none of which is newer than it. */
    record Published(Version version, ChangeLog position) {}

    /** The number of followed pairs on each lease. A pair is counted for at least as long as it is shown. */
    private final Map<Long, Integer> leases = new ConcurrentHashMap<>();

    private volatile Version followed;
    private volatile Published published;

    CacheContents(long restoreCount) {
        followed = Version.of(PairTree.EMPTY, 0, restoreCount);
        published = new Published(followed, new ChangeLog());
    }

    Version shown() {
        return published.version;
    }

    Published published() {
        return published;
    }

    Version followed() {
        return followed;
    }

    boolean mayShowLease(long leaseId) {
        return !shown().tree.equals(followed.tree) || leases.containsKey(leaseId);
    }

    /** Returns the differences from the followed pairs. */
    List<WatchEvent> replace(GetResult listed, long restoreCount) {
        long revision = listed.header().revision();
        PairTree tree = PairTree.of(listed.pairs());
        List<WatchEvent> changes = new ArrayList<>();
        for (KeyValue pair : listed.pairs()) {
            KeyValue previous = find(followed.tree, pair.key());
            if (!pair.equals(previous)) {
                changes.add(new WatchEvent(false, pair, previous));
            }
        }
        for (KeyValue previous : followed.pairs.values()) {
            if (tree.find(previous.key()) == null) {
                changes.add(
                        new WatchEvent(true, new KeyValue(previous.key(), Bytes.EMPTY, 0, revision, 0, 0), previous));
            }
        }
        follow(Version.of(tree, revision, restoreCount), changes, published.position);
        return changes;
    }

    /** Returns the events with their previous pairs. */
    List<WatchEvent> apply(List<WatchEvent> events, long revision) {
        PairTree tree = followed.tree;
        List<WatchEvent> changes = new ArrayList<>(events.size());
        for (WatchEvent event : events) {
            KeyValue pair = event.pair();
            changes.add(new WatchEvent(event.isDelete(), pair, find(tree, pair.key())));
            tree = event.isDelete() ? tree.without(pair.key()) : tree.with(pair);
        }
        Version next = followed.next(tree, Math.max(revision, followed.revision()));
        follow(next, changes, published.position.append(events, next.restoreCount));
        return changes;
    }

    /** Does nothing if readers already see a later version. */
    void show(Version version) {
        publish(version, published.position);
    }

    private void publish(Version version, ChangeLog position) {
        Version shown = shown();
        boolean isLater = version.restoreCount > shown.restoreCount
                || (version.restoreCount == shown.restoreCount && version.revision() >= shown.revision());
        published = new Published(isLater ? version : shown, position);
    }

    private void follow(Version next, List<WatchEvent> changes, ChangeLog position) {
        changes.forEach(change -> countLease(change.isDelete() ? null : change.pair(), 1));
        followed = next;
        publish(next, position);
        changes.forEach(change -> countLease(change.previous(), -1));
    }

    private void countLease(@Nullable KeyValue pair, int delta) {
        if (pair != null && pair.lease() != 0) {
            leases.merge(pair.lease(), delta, (count, added) -> count + added == 0 ? null : count + added);
        }
    }

    private static @Nullable KeyValue find(PairTree tree, Bytes key) {
        CachedPair found = tree.find(key);
        return found == null ? null : found.pair();
    }
}
