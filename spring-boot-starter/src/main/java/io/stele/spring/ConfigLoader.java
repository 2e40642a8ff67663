package io.stele.spring;

import io.stele.client.Bytes;
import io.stele.client.GetOptions;
import io.stele.client.SteleClient;
import io.stele.client.SteleException;
import java.util.List;
import org.apache.commons.logging.Log;
import org.springframework.boot.context.config.ConfigData;
import org.springframework.boot.context.config.ConfigDataLoader;
import org.springframework.boot.context.config.ConfigDataLoaderContext;
import org.springframework.boot.logging.DeferredLogFactory;

/** Reads a {@code stele:} import at startup, with a client of its own. */
final class ConfigLoader implements ConfigDataLoader<ConfigResource> {
    private static final ThreadLocal<List<ConfigSource>> LIVE = new ThreadLocal<>();

    private final Log log;

    ConfigLoader(DeferredLogFactory logs) {
        log = logs.getLog(ConfigLoader.class);
    }

    /** Runs code that loads an application's configuration again, and has it keep the sources that are in use. */
    static void keeping(List<ConfigSource> live, Runnable reload) {
        LIVE.set(live);
        try {
            reload.run();
        } finally {
            LIVE.remove();
        }
    }

    @Override
    public ConfigData load(ConfigDataLoaderContext context, ConfigResource resource) {
        ConfigSource source = resource.source;
        List<ConfigSource> live = LIVE.get();
        if (live != null && live.contains(source)) {
            source = live.get(live.indexOf(source));
        } else if (resource.settings != null) {
            read(resource, source);
        }
        return new ConfigData(List.of(source), ConfigData.Option.IGNORE_IMPORTS, ConfigData.Option.IGNORE_PROFILES);
    }

    private void read(ConfigResource resource, ConfigSource source) {
        try (SteleClient client = SteleClient.connect(resource.settings.get())) {
            source.replace(
                    client.blocking()
                            .get(Bytes.of(source.prefix()), GetOptions.DEFAULT.withPrefix())
                            .pairs(),
                    log);
        } catch (SteleException e) {
            if (!resource.mayBeUnreachable) {
                throw new IllegalStateException(
                        "cannot import " + resource + ": " + e.getMessage() + "; to start without it, import optional:"
                                + resource,
                        e);
            }
            log.warn("starting without " + resource + " until it can be read: " + e.getMessage());
        }
    }
}
