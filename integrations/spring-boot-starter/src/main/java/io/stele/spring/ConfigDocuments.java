package io.stele.spring;

import io.stele.client.KeyValue;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.springframework.boot.env.PropertiesPropertySourceLoader;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.ByteArrayResource;

/** Parses a YAML or properties value with Spring Boot's loaders. Spring Boot decides which of its parts are active. */
final class ConfigDocuments {
    private static final Pattern NESTED_YAML = Pattern.compile("(?m)^[\\w.-]+:[ \\t]*\\R[ \\t]+(- |[\\w.-]+:)");

    private ConfigDocuments() {}

    /** Returns a source for each part, the overriding ones last. */
    static List<PropertySource<?>> parse(KeyValue pair, ConfigLayout.Format format) {
        String key = pair.key().utf8();
        try {
            byte[] bytes = pair.value().toArray();
            return format == ConfigLayout.Format.YAML ? yaml(key, bytes) : properties(key, bytes);
        } catch (IOException | RuntimeException e) {
            throw new IllegalArgumentException(
                    "the key " + key + " is not a valid " + format.name().toLowerCase(Locale.ROOT) + " document: "
                            + e.getMessage(),
                    e);
        }
    }

    private static List<PropertySource<?>> yaml(String key, byte[] bytes) throws IOException {
        YamlCheck.check(bytes);
        return new YamlPropertySourceLoader().load(key, resource(key, bytes));
    }

    /** Takes UTF-8. Spring Boot reads properties as ISO 8859-1, so other characters become escapes. */
    private static List<PropertySource<?>> properties(String key, byte[] bytes) throws IOException {
        String text = new String(bytes, StandardCharsets.UTF_8);
        if (!Arrays.equals(text.getBytes(StandardCharsets.UTF_8), bytes) || text.indexOf(0) >= 0) {
            throw new IllegalArgumentException("it is not UTF-8 text");
        }
        text = text.replaceFirst("^\ufeff", "");
        if (NESTED_YAML.matcher(text).find()) {
            throw new IllegalArgumentException("it is nested like YAML");
        }
        StringBuilder latin = new StringBuilder();
        boolean isEscaped = false;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c > 0xff) {
                latin.append(isEscaped ? "" : "\\").append(String.format(Locale.ROOT, "u%04x", (int) c));
            } else {
                latin.append(c);
            }
            isEscaped = c == '\\' && !isEscaped;
        }
        return new PropertiesPropertySourceLoader()
                .load(key, resource(key, latin.toString().getBytes(StandardCharsets.ISO_8859_1)));
    }

    /** Spring Boot's errors quote the description with a line number. */
    private static ByteArrayResource resource(String key, byte[] text) {
        return new ByteArrayResource(text, ConfigResolver.SCHEME + key);
    }
}
