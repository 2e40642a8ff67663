package io.stele.client.recipes;

import io.stele.client.Bytes;
import io.stele.client.ClientView;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The instances that a {@link Registration} keeps under a service's name, read from a {@link PrefixCache}. During an
 * outage it keeps the last known instances and reports {@link #isStale}.
 */
public final class Discovery implements AutoCloseable {
    private record Listing(PairTree source, SortedMap<String, Bytes> instances) {}

    private final int prefixLength;
    private final Consumer<SortedMap<String, Bytes>> listener;
    private final Notifications notifications;
    private final CacheFollower cache;
    private SortedMap<String, Bytes> reported = Collections.emptySortedMap();
    private volatile Listing listing = new Listing(PairTree.EMPTY, Collections.emptySortedMap());
    private boolean isReportDue;
    private boolean isClosed;

    private Discovery(ClientView client, String service, Consumer<SortedMap<String, Bytes>> listener) {
        String prefix = service + "/";
        prefixLength = Bytes.of(prefix).length();
        this.listener = listener;
        notifications = new Notifications(Internals.scheduler(client), "the discovery of " + service);
        synchronized (this) {
            cache = new CacheFollower(client, prefix, event -> onChange(), null);
            cache.start();
        }
    }

    /** Returns at once. Until the first listing, there are no instances and {@link #isStale} is true. */
    public static Discovery start(ClientView client, String service) {
        return new Discovery(client, service, instances -> {});
    }

    /** Also reports all instances after each change, on a background thread. Rapid changes are merged. */
    public static Discovery start(ClientView client, String service, Consumer<SortedMap<String, Bytes>> listener) {
        return new Discovery(client, service, listener);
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
        isClosed = true;
        cache.close();
    }

    private synchronized void onChange() {
        if (!isReportDue) {
            isReportDue = true;
            var unused = notifications.send(this::report);
        }
    }

    private void report() {
        SortedMap<String, Bytes> current;
        synchronized (this) {
            isReportDue = false;
            current = isClosed || cache.isClosed() ? reported : instancesOf(cache.shown());
            if (current.equals(reported)) {
                return;
            }
            reported = current;
        }
        listener.accept(current);
    }
}
