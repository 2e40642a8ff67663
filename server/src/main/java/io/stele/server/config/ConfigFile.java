package io.stele.server.config;

import java.io.IOException;
import java.io.Reader;
import java.math.BigDecimal;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.reader.UnicodeReader;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/**
 * A YAML configuration file in etcd's format: flag names as keys, the TLS flags in sections, and durations as text or
 * as a number of nanoseconds. Unlike etcd, it rejects unknown keys: a misspelt one could turn a protection off.
 */
final class ConfigFile {
    /** Keys of etcd's that hold several flags, each with how these begin. */
    private static final Map<String, String> SECTIONS = Map.of(
            "client-transport-security",
            "",
            "peer-transport-security",
            "peer-",
            "discovery-config",
            "",
            "socket-options",
            "socket-");

    /** Flags that have another name in there. */
    private static final Map<String, String> RENAMED =
            Map.of("allowed-cn", "cert-allowed-cn", "allowed-hostname", "cert-allowed-hostname");

    /** Flags of the command, not of the node. */
    private static final Set<String> LOG = Set.of("log-format", "log-outputs");

    private final String path;
    private final CommandLine.Model.CommandSpec known =
            CommandLine.Model.CommandSpec.forAnnotatedObject(new ServerOptions());
    private final Map<String, Setting> settings = new HashMap<>();
    /** By key; within a section, by {@code section.key}. */
    private final Map<String, Integer> lines = new HashMap<>();

    private record Setting(String key, String value) {}

    private ConfigFile(String path) {
        this.path = path;
    }

    /** Throws {@link ConfigException} with one line that says what is wrong, and where. */
    static ConfigFile read(String path) {
        ConfigFile file = new ConfigFile(path);
        try (Reader reader = new UnicodeReader(Files.newInputStream(Path.of(path)))) {
            file.take(new Yaml().compose(reader));
        } catch (IOException e) {
            String cause = e instanceof AccessDeniedException ? "permission denied" : e.getMessage();
            throw new ConfigException("--config-file: cannot read '" + path + "': "
                    + (e instanceof NoSuchFileException ? "no such file" : cause));
        } catch (MarkedYAMLException e) {
            String start = e.getContextMark() == null
                    ? ""
                    : " (" + e.getContext() + " from line "
                            + (e.getContextMark().getLine() + 1) + ")";
            throw new ConfigException(path + ", line " + (e.getProblemMark().getLine() + 1) + ": invalid YAML: "
                    + e.getProblem() + start);
        } catch (YAMLException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            throw new ConfigException("--config-file: cannot read '" + path + "': "
                    + (cause instanceof CharacterCodingException ? "it is not UTF-8 text" : cause.getMessage()));
        }
        return file;
    }

    /** Null if the file does not set the flag. */
    String value(String flag) {
        Setting setting = settings.get(flag);
        return setting == null ? null : setting.value();
    }

    /** The file and line that set a flag. */
    String place(String flag) {
        return placeOfKey(settings.get(flag).key());
    }

    private String placeOfKey(String key) {
        return lines.containsKey(key) ? path + ", line " + lines.get(key) : path;
    }

    private void take(Node root) {
        if (root == null) {
            return; // empty, or only comments
        }
        if (!(new Values().of(root) instanceof Map<?, ?> map)) {
            throw new ConfigException(path + ", line " + (root.getStartMark().getLine() + 1)
                    + ": expected lines of the form 'flag: value'");
        }
        noteLines("", root);
        map.forEach((key, value) -> takeKey(String.valueOf(key), value));
    }

    private void noteLines(String section, Node node) {
        for (NodeTuple entry : node instanceof MappingNode mapping ? mapping.getValue() : List.<NodeTuple>of()) {
            if (entry.getKeyNode() instanceof ScalarNode key) {
                lines.put(section + key.getValue(), key.getStartMark().getLine() + 1);
                if (section.isEmpty()) {
                    noteLines(key.getValue() + ".", entry.getValueNode());
                }
            }
        }
    }

    private void takeKey(String key, Object value) {
        String prefix = SECTIONS.get(key);
        if (prefix == null) {
            put(key, key, value);
        } else if (value instanceof Map<?, ?> section) {
            section.forEach((name, inner) -> put(key + "." + name, flag(key, prefix, String.valueOf(name)), inner));
        } else if (value != null) {
            throw new ConfigException(placeOfKey(key) + ": '" + key + "' must be a section with keys of its own");
        }
    }

    private static String flag(String section, String prefix, String name) {
        if (section.equals("client-transport-security") && name.startsWith("allowed-")) {
            return "client-" + RENAMED.getOrDefault(name, name);
        }
        return prefix + RENAMED.getOrDefault(name, name);
    }

    private void put(String key, String flag, Object value) {
        String name = EtcdFlags.today(flag);
        OptionSpec option = known.findOption("--" + name);
        boolean isKnown = option != null || EtcdFlags.isKnown(name) || LOG.contains(name);
        if (!isKnown) {
            throw new ConfigException(placeOfKey(key) + ": unknown key '" + key + "'; see 'stele --help'");
        }
        boolean isList = value instanceof List && EtcdFlags.isList(name);
        if (value instanceof Map || (value instanceof List && !isList)) {
            throw new ConfigException(placeOfKey(key) + ": '" + key + "' takes a single value; write a list as a,b");
        }
        if (value != null && !value.equals("")) {
            settings.put(name, new Setting(key, isList ? joined((List<?>) value) : text(option, value)));
        }
    }

    /** Templates often write large integers as floating-point numbers, such as 8.589934592e+09. */
    private static String text(OptionSpec option, Object value) {
        boolean isDuration = option != null && option.paramLabel().equals("DURATION");
        boolean isNumeric =
                isDuration || (option != null && (option.type().isPrimitive() || option.type() == Integer.class));
        if (isNumeric && value instanceof Number number && Double.isFinite(number.doubleValue())) {
            return new BigDecimal(number.toString()).stripTrailingZeros().toPlainString() + (isDuration ? "ns" : "");
        }
        return String.valueOf(value);
    }

    private static String joined(List<?> value) {
        return String.join(",", value.stream().map(String::valueOf).toList());
    }

    /** Turns parsed nodes, which know their lines, into strings, numbers, lists and maps. */
    private static final class Values extends SafeConstructor {
        Values() {
            super(new LoaderOptions());
        }

        Object of(Node root) {
            return constructDocument(root);
        }
    }
}
