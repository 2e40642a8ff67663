package io.stele.spring;

import io.stele.client.Bytes;
import io.stele.client.GetOptions;
import io.stele.client.KeyValue;
import io.stele.client.SteleClient;
import io.stele.client.SteleException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.commons.logging.Log;
import org.springframework.boot.context.config.ConfigData;
import org.springframework.boot.context.config.ConfigDataLoader;
import org.springframework.boot.context.config.ConfigDataLoaderContext;
import org.springframework.boot.logging.DeferredLogFactory;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;

/**
 * Turns the keys of a {@code stele:} import into property sources: one for each part of a document, as for a file, and
 * one for the single keys, where {@code PREFIX/a/b} and {@code PREFIX/a.b} both give {@code a.b}.
 */
final class ConfigLoader implements ConfigDataLoader<ConfigResource> {
    /** Follows the key in the name of a document's source. */
    static final String PART = " (document #";

    private final Log log;

    ConfigLoader(DeferredLogFactory logs) {
        log = logs.getLog(ConfigLoader.class);
    }

    @Override
    public ConfigData load(ConfigDataLoaderContext context, ConfigResource resource) {
        ConfigLayout.Place place = resource.place;
        Listings listings = Listings.current();
        Map<String, KeyValue> byKey = new LinkedHashMap<>();
        listings.use(place.prefix(), () -> read(resource))
                .forEach(pair -> byKey.put(pair.key().utf8(), pair));
        List<PropertySource<?>> sources = new ArrayList<>();
        place.documents().forEach((key, format) -> {
            List<PropertySource<?>> parts =
                    byKey.containsKey(key) ? ConfigDocuments.parse(byKey.remove(key), format) : List.of();
            for (int i = 0; i < parts.size(); i++) {
                sources.add(new SourceView((EnumerablePropertySource<?>) parts.get(i))
                        .asSource(ConfigResolver.SCHEME + key + PART + i + ")"));
            }
        });
        Map<String, Object> single = new LinkedHashMap<>();
        byKey.forEach((key, pair) -> {
            if (key.startsWith(place.folder()) && key.length() > place.folder().length()) {
                String name = key.substring(place.folder().length()).replace('/', '.');
                single.put(name, pair.value().utf8());
                warnOfDocument(key, name, pair.value().utf8(), listings);
            }
        });
        sources.add(new SourceView(new MapPropertySource(resource.toString(), single)).asSource(resource.toString()));
        return new ConfigData(sources, ConfigData.Option.IGNORE_IMPORTS, ConfigData.Option.IGNORE_PROFILES);
    }

    /** Uses a client of its own, because no bean exists at startup. */
    private List<KeyValue> read(ConfigResource resource) {
        if (resource.settings == null) {
            return List.of();
        }
        try (SteleClient client = SteleClient.connect(resource.settings.get())) {
            return client.blocking()
                    .get(Bytes.of(resource.place.prefix()), GetOptions.DEFAULT.withPrefix())
                    .pairs();
        } catch (SteleException e) {
            if (!resource.mayBeUnreachable) {
                throw new IllegalStateException(
                        "cannot import " + resource + ": " + e.getMessage() + "; to start without it, import optional:"
                                + resource,
                        e);
            }
            log.warn("starting without " + resource + " until it can be read: " + e.getMessage());
            return List.of();
        }
    }

    private void warnOfDocument(String key, String name, String value, Listings listings) {
        boolean isFile = !ConfigLayout.extension(key).isEmpty();
        if ((isFile || name.equals("data"))
                && (value.contains(":") || value.contains("="))
                && listings.isFirstWarning(key)) {
            log.warn("the key " + key + " is the single property " + name + "; to read it as a document, "
                    + (isFile ? "import stele:" + key : "set stele.config.format to yaml or properties"));
        }
    }
}
