package io.stele.client.recipes;

import io.stele.client.Bytes;
import io.stele.client.ClientView;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The instances that a {@link Registration} keeps under a service's name, read from a {@link PrefixCache}. During an
 * outage it keeps the last known instances and reports {@link #isStale}.
 */
public final class Discovery implements AutoCloseable {
    private record Listing(PairTree source, SortedMap<String, Bytes> instances) {}

    private final int prefixLength;
    private final CacheUpdater cache;
    private volatile Listing listing = new Listing(PairTree.EMPTY, Collections.emptySortedMap());

    private Discovery(ClientView client, String service, Consumer<SortedMap<String, Bytes>> listener) {
        String prefix = service + "/";
        prefixLength = Bytes.of(prefix).length();
        LatestReports<SortedMap<String, Bytes>> reports = new LatestReports<>(
                Internals.scheduler(client),
                "the discovery of " + service,
                Optional.of(listing.instances),
                this::current,
                listener);
        cache = new CacheUpdater(client, prefix, event -> reports.onChange(), null);
        cache.start();
    }

    /** Returns at once. Until it has {@link #loaded}, there are no instances and {@link #isStale} is true. */
    public static Discovery start(ClientView client, String service) {
        return new Discovery(client, service, instances -> {});
    }

    /** Also reports all instances after each change, on a background thread. Rapid changes are merged. */
    public static Discovery start(ClientView client, String service, Consumer<SortedMap<String, Bytes>> listener) {
        return new Discovery(client, service, listener);
    }

    /**
     * Completes when the instances have been listed for the first time, and so waits through an outage. Fails if the
     * cluster refuses the listing, for example for lack of permission, or if this object or its client is closed first.
     * After a refusal the discovery keeps trying, and a later call waits for its next attempt.
     */
    public CompletableFuture<@Nullable Void> loaded() {
        return cache.loaded();
    }

    /** Returns the value of each instance, by name. Instances of a service that is nested in this one are left out. */
    public SortedMap<String, Bytes> instances() {
        return instancesOf(cache.withOwnWrites());
    }

    private SortedMap<String, Bytes> instancesOf(CacheContents.Version version) {
        Listing last = listing;
        if (last.source.equals(version.tree())) {
            return last.instances;
        }
        SortedMap<String, Bytes> instances = new TreeMap<>();
        version.pairs().forEach((key, pair) -> {
            String name = key.from(prefixLength).utf8();
            if (!name.contains("/")) {
                instances.put(name, pair.value());
            }
        });
        Listing next = new Listing(version.tree(), Collections.unmodifiableSortedMap(instances));
        listing = next;
        return next.instances;
    }

    /** See {@link PrefixCache#isStale}. */
    public boolean isStale() {
        return cache.isStale();
    }

    @Override
    public synchronized void close() {
        cache.close();
    }

    /** The lock keeps the cache open between the two calls, unless its client is closed. */
    private synchronized Optional<SortedMap<String, Bytes>> current() {
        return cache.isClosed() ? Optional.empty() : Optional.of(instancesOf(cache.shown()));
    }
}
