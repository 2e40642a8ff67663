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
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.scheduling.concurrent.CustomizableThreadFactory;

/** Keeps the imported properties equal to the store, through outages and restores, while the application runs. */
final class ConfigRefresher implements SmartLifecycle {
    private static final Log LOG = LogFactory.getLog(ConfigRefresher.class);

    private final ConfigurableApplicationContext context;
    private final Supplier<SteleClient> client;
    private final Rebinder rebinder;
    private final boolean isFollowing;
    private final Map<String, PrefixCache> caches = new LinkedHashMap<>();
    private final Map<String, Position> positions = new HashMap<>();
    private final Set<String> unreported = new HashSet<>();

    private record Position(long restoreCount, long revision) {}

    /** One refresh runs and one may wait, which covers all changes until it starts. */
    private final ThreadPoolExecutor refreshes;

    private volatile boolean isRunning;

    ConfigRefresher(
            ConfigurableApplicationContext context,
            Supplier<SteleClient> client,
            Rebinder rebinder,
            boolean isFollowing) {
        this.context = context;
        this.client = client;
        this.rebinder = rebinder;
        this.isFollowing = isFollowing;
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

    @Override
    public synchronized void start() {
        isRunning = true;
        follow();
    }

    private void follow() {
        if (isRunning && isFollowing) {
            ConfigSource.in(context.getEnvironment())
                    .forEach(source -> caches.computeIfAbsent(source.prefix(), this::cache));
        }
    }

    private PrefixCache cache(String prefix) {
        PrefixCache cache = PrefixCache.start(client.get(), prefix, event -> refreshSoon());
        cache.onStaleChange(isStale -> refreshSoon()); // a first listing that is empty has no events
        return cache;
    }

    /** Reads all imports now, without waiting for their watches. If the cluster is unreachable, nothing changes. */
    synchronized void read() {
        try {
            for (ConfigSource source : ConfigSource.in(context.getEnvironment())) {
                long restoreCount = client.get().restoreCount();
                GetResult listed =
                        client.get().blocking().get(Bytes.of(source.prefix()), GetOptions.DEFAULT.withPrefix());
                apply(
                        source,
                        listed.pairs(),
                        new Position(restoreCount, listed.header().revision()));
            }
        } catch (SteleException e) {
            LOG.warn("the imports from Stele keep their properties, because they cannot be read: " + e.getMessage());
        }
    }

    @Override
    public synchronized void stop() {
        isRunning = false;
        caches.values().forEach(PrefixCache::close);
        caches.clear();
    }

    @Override
    public boolean isRunning() {
        return isRunning;
    }

    void refreshSoon() {
        refreshes.execute(() -> {
            try {
                refresh();
            } catch (RuntimeException e) {
                LOG.error("cannot apply a change of the configuration in Stele", e);
            }
        });
    }

    private void refresh() {
        Set<String> changed = copyCaches();
        if (!changed.isEmpty()) {
            LOG.info(changed.size() + " properties changed in Stele");
            rebinder.rebind();
            context.publishEvent(new SteleConfigChangedEvent(context, changed));
        }
    }

    private synchronized Set<String> copyCaches() {
        if (!isRunning) {
            return Set.of();
        }
        follow(); // a refresh by Spring Cloud may have added imports
        for (ConfigSource source : ConfigSource.in(context.getEnvironment())) {
            long restoreCount = client.get().restoreCount();
            PrefixCache cache = caches.get(source.prefix());
            if (cache != null && !cache.isStale()) {
                PrefixCache.Snapshot snapshot = cache.snapshot();
                apply(source, snapshot.pairs().values(), new Position(restoreCount, snapshot.revision()));
            }
        }
        Set<String> changed = new TreeSet<>(unreported);
        unreported.clear();
        return changed;
    }

    private void apply(ConfigSource source, Collection<KeyValue> pairs, Position position) {
        Position last = positions.get(source.prefix());
        if (last != null && last.restoreCount == position.restoreCount && last.revision > position.revision) {
            return; // the cache lags behind a read
        }
        positions.put(source.prefix(), position);
        try {
            unreported.addAll(source.replace(pairs, LOG));
        } catch (IllegalArgumentException e) {
            LOG.error(source.getName() + " keeps its properties: " + e.getMessage());
        }
    }
}
