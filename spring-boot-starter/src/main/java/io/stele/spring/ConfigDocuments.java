package io.stele.spring;

import io.stele.client.KeyValue;
import java.io.IOException;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.boot.cloud.CloudPlatform;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.env.PropertiesPropertySourceLoader;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.Profiles;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.ByteArrayResource;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;

/** Parses a YAML or properties value with Spring Boot's loaders, and keeps the parts that the profiles activate. */
final class ConfigDocuments {
    /** Aliases can expand a short YAML document beyond any heap. */
    private static final long NODES_MAX = 1_000_000;

    private static final String ACTIVATE = "spring.config.activate";
    private static final Pattern NESTED_YAML = Pattern.compile("(?m)^[\\w.-]+:[ \\t]*\\R[ \\t]+(- |[\\w.-]+:)");

    record Activation(List<String> onProfile, CloudPlatform onCloudPlatform) {}

    private final Predicate<String> isProfileActive;
    private final CloudPlatform platform;

    ConfigDocuments(Predicate<String> isProfileActive, CloudPlatform platform) {
        this.isProfileActive = isProfileActive;
        this.platform = platform;
    }

    /** Returns the properties of each active part, the overriding ones last. */
    List<Map<String, Object>> parse(KeyValue pair, ConfigLayout.Format format) {
        String key = pair.key().utf8();
        try {
            List<Map<String, Object>> parts = new ArrayList<>();
            String text = decode(pair.value().toArray(), format);
            for (PropertySource<?> part :
                    format == ConfigLayout.Format.YAML ? yaml(key, text) : properties(key, text)) {
                if (isActive(part)) {
                    Map<String, Object> properties = ConfigSnapshot.copy((EnumerablePropertySource<?>) part);
                    properties.keySet().removeIf(name -> name.startsWith(ACTIVATE + "."));
                    parts.add(properties);
                }
            }
            return parts;
        } catch (IOException | RuntimeException e) {
            throw new IllegalArgumentException(
                    "the key " + key + " is not a valid " + format.name().toLowerCase(Locale.ROOT) + " document: "
                            + e.getMessage(),
                    e);
        }
    }

    private boolean isActive(PropertySource<?> part) {
        if (part.containsProperty("spring.profiles") || part.containsProperty("spring.profiles[0]")) {
            throw new IllegalArgumentException("replace spring.profiles with " + ACTIVATE + ".on-profile");
        }
        Activation on = new Binder(ConfigurationPropertySources.from(part)).bindOrCreate(ACTIVATE, Activation.class);
        return (on.onCloudPlatform == null || on.onCloudPlatform == platform)
                && (on.onProfile == null
                        || on.onProfile.isEmpty()
                        || Profiles.of(on.onProfile.toArray(String[]::new)).matches(isProfileActive));
    }

    /** UTF-8, or UTF-16 after a byte order mark. Properties may also be in their traditional ISO 8859-1. */
    private static String decode(byte[] bytes, ConfigLayout.Format format) {
        String latin = new String(bytes, StandardCharsets.ISO_8859_1);
        boolean isWide = latin.startsWith("\u00ff\u00fe") || latin.startsWith("\u00fe\u00ff");
        Charset charset = isWide ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8;
        if (!isWide && latin.indexOf(0) >= 0) {
            throw new IllegalArgumentException("it has NUL bytes; save it as UTF-8");
        }
        try {
            return charset.newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString()
                    .replaceFirst("^\ufeff", "");
        } catch (CharacterCodingException e) {
            if (isWide || format == ConfigLayout.Format.YAML) {
                throw new IllegalArgumentException("it is not " + charset + " text", e);
            }
            return latin;
        }
    }

    private static List<PropertySource<?>> yaml(String key, String text) throws IOException {
        LoaderOptions options = new LoaderOptions();
        options.setMaxAliasesForCollections(Integer.MAX_VALUE);
        long count = 0;
        for (Node root : new Yaml(options).composeAll(new StringReader(text))) {
            if (!(root instanceof MappingNode)
                    && !(root instanceof ScalarNode empty && empty.getValue().isEmpty())) {
                throw new IllegalArgumentException(
                        "line " + (root.getStartMark().getLine() + 1) + " is not \"name: value\"");
            }
            count = countNodes(root, count, 0);
        }
        return new YamlPropertySourceLoader().load(key, new ByteArrayResource(text.getBytes(StandardCharsets.UTF_8)));
    }

    private static long countNodes(Node node, long before, int depth) {
        if (before >= NODES_MAX || depth > 100) {
            throw new IllegalArgumentException("its aliases are recursive or expand to over " + NODES_MAX + " values");
        }
        List<Node> children = node instanceof SequenceNode sequence ? sequence.getValue() : List.of();
        if (node instanceof MappingNode mapping) {
            children = mapping.getValue().stream()
                    .flatMap(entry -> Stream.of(entry.getKeyNode(), entry.getValueNode()))
                    .toList();
        }
        long count = before + 1;
        for (Node child : children) {
            count = countNodes(child, count, depth + 1);
        }
        return count;
    }

    /** Spring Boot reads properties as ISO 8859-1, so other characters become escapes. */
    private static List<PropertySource<?>> properties(String key, String text) throws IOException {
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
                .load(key, new ByteArrayResource(latin.toString().getBytes(StandardCharsets.ISO_8859_1)));
    }
}
