package io.stele.spring;

import io.stele.client.Bytes;
import io.stele.client.GetOptions;
import io.stele.client.GetResult;
import io.stele.client.KeyValue;
import io.stele.client.SteleClient;
import io.stele.client.SteleException;
import io.stele.client.recipes.PrefixCache;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.scheduling.concurrent.CustomizableThreadFactory;

/**
 * Follows the imported prefixes, through outages and restores. A change goes to the environment, then to the
 * singletons, then to Spring Cloud's listeners and scope, and last to the listeners of {@link SteleConfigChangedEvent}.
 * Listeners are called without this object's lock, because they may start a refresh.
 */
final class ConfigRefresher implements SmartLifecycle {
    private static final Log LOG = LogFactory.getLog(ConfigRefresher.class);

    private final ConfigurableApplicationContext context;
    private final Supplier<SteleClient> client;
    private final ImportedSources sources;
    private final Rebinder rebinder;
    private final boolean isFollowing;
    private final Map<String, PrefixCache> caches = new HashMap<>();
    private final Map<String, Position> positions = new HashMap<>();

    /** The keys that were read last, whether or not they were valid. */
    private final Map<String, List<KeyValue>> latest = new LinkedHashMap<>();

    /** One refresh runs and one may wait, which covers all changes until it starts. */
    private final ThreadPoolExecutor refreshes;

    private volatile Consumer<Set<String>> cloud = names -> {};
    private volatile boolean isRunning;

    private record Position(long restoreCount, long revision) {}

    ConfigRefresher(
            ConfigurableApplicationContext context,
            Supplier<SteleClient> client,
            ImportedSources sources,
            Rebinder rebinder,
            boolean isFollowing) {
        this.context = context;
        this.client = client;
        this.sources = sources;
        this.rebinder = rebinder;
        this.isFollowing = isFollowing;
        latest.putAll(sources.listings());
        CustomizableThreadFactory threads = new CustomizableThreadFactory("stele-config-");
        threads.setDaemon(true);
        refreshes = new ThreadPoolExecutor(
                1,
                1,
                1,
                TimeUnit.SECONDS,
                new ArrayBlockingQueue<>(1),
                threads,
                new ThreadPoolExecutor.DiscardPolicy());
        refreshes.allowCoreThreadTimeOut(true);
    }

    /** Sets the step that tells Spring Cloud the names of changed properties. */
    void tellCloud(Consumer<Set<String>> step) {
        cloud = step;
    }

    @Override
    public synchronized void start() {
        isRunning = true;
        follow();
    }

    @Override
    public synchronized void stop() {
        isRunning = false;
        follow();
    }

    @Override
    public boolean isRunning() {
        return isRunning;
    }

    /** Reads all imports without waiting for their watches. Those that cannot be read keep their properties. */
    synchronized ImportedSources.Change read() {
        try {
            for (String prefix : List.copyOf(latest.keySet())) {
                long restoreCount = client.get().restoreCount();
                GetResult listed = client.get().blocking().get(Bytes.of(prefix), GetOptions.DEFAULT.withPrefix());
                note(
                        prefix,
                        listed.pairs(),
                        new Position(restoreCount, listed.header().revision()));
            }
        } catch (SteleException e) {
            LOG.warn("the imports from Stele keep their properties, because they cannot be read: " + e.getMessage());
        }
        return apply();
    }

    /** Tells the listeners of a change that the environment and the singletons already have. */
    void publish(ImportedSources.Change change) {
        try {
            cloud.accept(change.names());
        } finally {
            if (!change.importedNames().isEmpty()) {
                LOG.info(change.importedNames().size() + " properties changed in Stele");
                context.publishEvent(new SteleConfigChangedEvent(context, change.importedNames()));
            }
        }
    }

    /** A file that was loaded again may have added or removed imports. */
    private void follow() {
        Set<String> wanted = isRunning && isFollowing ? latest.keySet() : Set.of();
        for (String prefix : List.copyOf(caches.keySet())) {
            if (!wanted.contains(prefix)) {
                caches.remove(prefix).close();
            }
        }
        wanted.forEach(prefix -> caches.computeIfAbsent(prefix, this::cache));
    }

    private PrefixCache cache(String prefix) {
        PrefixCache cache = PrefixCache.start(client.get(), prefix, event -> refreshSoon());
        cache.onStaleChange(isStale -> refreshSoon()); // a first listing that is empty has no events
        return cache;
    }

    private void refreshSoon() {
        refreshes.execute(() -> {
            Thread.currentThread().setContextClassLoader(context.getClassLoader());
            try {
                ImportedSources.Change change = readCaches();
                if (!change.names().isEmpty()) {
                    publish(change);
                }
            } catch (RuntimeException e) {
                LOG.error("cannot apply a change of the configuration in Stele", e);
            }
        });
    }

    private synchronized ImportedSources.Change readCaches() {
        Map<String, List<KeyValue>> before = Map.copyOf(latest);
        caches.forEach((prefix, cache) -> {
            long restoreCount = client.get().restoreCount();
            if (!cache.isStale()) {
                PrefixCache.Snapshot snapshot = cache.peek();
                note(prefix, snapshot.pairs().values(), new Position(restoreCount, snapshot.revision()));
            }
        });
        return latest.equals(before) ? ImportedSources.Change.NONE : apply();
    }

    private void note(String prefix, Collection<KeyValue> pairs, Position position) {
        Position last = positions.get(prefix);
        boolean lagsBehindARead =
                last != null && last.restoreCount == position.restoreCount && last.revision > position.revision;
        if (!lagsBehindARead) {
            positions.put(prefix, position);
            latest.put(prefix, List.copyOf(pairs));
        }
    }

    private ImportedSources.Change apply() {
        rebinder.beforeChange();
        ImportedSources.Change change = sources.update(context, latest);
        latest.keySet().retainAll(sources.listings().keySet());
        positions.keySet().retainAll(latest.keySet());
        sources.listings().forEach(latest::putIfAbsent);
        follow();
        rebinder.rebind();
        return change;
    }
}
