package io.stele.spring;

import io.stele.client.SteleClient;
import io.stele.client.recipes.PrefixCache;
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
import org.springframework.core.env.PropertySource;
import org.springframework.scheduling.concurrent.CustomizableThreadFactory;

/** Keeps the imported properties equal to the store, through outages and restores, while the application runs. */
final class ConfigRefresher implements SmartLifecycle {
    private static final Log LOG = LogFactory.getLog(ConfigRefresher.class);

    private final ConfigurableApplicationContext context;
    private final Supplier<SteleClient> client;
    private final Rebinder rebinder;
    private final Map<ConfigSource, PrefixCache> caches = new LinkedHashMap<>();

    /** One refresh runs and one may wait, which covers all changes until it starts. */
    private final ThreadPoolExecutor refreshes;

    private volatile boolean isRunning;

    ConfigRefresher(ConfigurableApplicationContext context, Supplier<SteleClient> client) {
        this.context = context;
        this.client = client;
        rebinder = new Rebinder(context);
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
        for (PropertySource<?> candidate : context.getEnvironment().getPropertySources()) {
            if (candidate instanceof ConfigSource source) {
                PrefixCache cache = PrefixCache.start(client.get(), source.prefix(), event -> refreshSoon());
                cache.onStaleChange(isStale -> refreshSoon()); // a first listing that is empty has no events
                caches.put(source, cache);
            }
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

    private void refreshSoon() {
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
            rebinder.rebind(changed);
            context.publishEvent(new SteleConfigChangedEvent(context, changed));
        }
    }

    private synchronized Set<String> copyCaches() {
        Set<String> changed = new TreeSet<>();
        caches.forEach((source, cache) -> {
            if (cache.revision() > 0) { // otherwise it has not listed the keys yet
                changed.addAll(source.replace(cache.snapshot().pairs().values()));
            }
        });
        return changed;
    }
}
