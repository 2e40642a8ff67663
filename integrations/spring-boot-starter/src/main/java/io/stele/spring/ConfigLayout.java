package io.stele.spring;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Where an import's properties are in the store. The formats and key names are those of Spring Cloud Consul.
 *
 * @param format null for single keys under the import's own prefix and nothing else
 */
record ConfigLayout(
        Format format,
        @DefaultValue("data") String dataKey,
        @DefaultValue(",") String profileSeparator,
        @DefaultValue("application") String defaultContext) {

    private static final List<String> EXTENSIONS = List.of(".yml", ".yaml", ".properties");

    enum Format {
        KEY_VALUE,
        YAML,
        PROPERTIES,
        FILES
    }

    /**
     * The keys that one listing of a prefix finds.
     *
     * @param documents the keys that hold a document, with its format; of two, the later one wins
     * @param folder each other key under this prefix is one property, and overrides the documents
     */
    record Place(String prefix, Map<String, Format> documents, String folder) {}

    /** Returns the places of an import, the overriding ones last. An empty path stands for the application's. */
    List<Place> places(String path, String application, List<String> profiles) {
        List<String> contexts = new ArrayList<>();
        if (path.isEmpty() && format != null) {
            contexts.add("config/" + defaultContext);
        }
        contexts.add(path.isEmpty() ? "config/" + application : path);
        List<Place> places = new ArrayList<>();
        for (String context : contexts) {
            String extension = path.isEmpty() ? "" : extension(context);
            String base = context.substring(0, context.length() - (context.endsWith("/") ? 1 : extension.length()));
            places.add(place(base, extension));
            boolean isFile = format == Format.FILES || !extension.isEmpty();
            for (String profile : isFile || format != null ? profiles : List.<String>of()) {
                places.add(place(base + (isFile ? "-" : profileSeparator) + profile, extension));
            }
        }
        return places.stream().distinct().toList();
    }

    private Place place(String base, String extension) {
        if (!extension.isEmpty()) {
            return new Place(base + extension, Map.of(base + extension, formatOf(extension)), base + extension + "/");
        }
        Map<String, Format> documents = new LinkedHashMap<>();
        if (format == Format.FILES) {
            EXTENSIONS.forEach(each -> documents.put(base + each, formatOf(each)));
            return new Place(base + ".", documents, base + "/");
        }
        if (format == Format.YAML || format == Format.PROPERTIES) {
            documents.put(base + "/" + dataKey, format);
        }
        return new Place(base + "/", documents, base + "/");
    }

    /** Empty unless the key is named like a document. */
    static String extension(String key) {
        return EXTENSIONS.stream().filter(key::endsWith).findAny().orElse("");
    }

    private static Format formatOf(String extension) {
        return extension.equals(".properties") ? Format.PROPERTIES : Format.YAML;
    }
}
