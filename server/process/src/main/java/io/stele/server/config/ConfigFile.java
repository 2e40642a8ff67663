package io.stele.server.config;

import io.stele.protocol.PrintableText;
import io.stele.protocol.TextFile;
import io.stele.settings.BoundedYaml;
import io.stele.settings.ConfigException;
import java.io.IOException;
import java.io.StringReader;
import java.math.BigDecimal;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.composer.Composer;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.Tag;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/**
 * A YAML configuration file in etcd's format: flag names as keys, the TLS flags in sections, and durations as text or
 * as a number of nanoseconds. As in etcd, the case of a key does not matter and an unknown key is ignored, here with a
 * warning. The exception is a misspelt key that protects the data: the member would start without its security
 * setting, its backup or its data directory.
 */
final class ConfigFile {
    /** The keys that hold several flags, each with the prefix of those flags. */
    private static final Map<String, String> SECTIONS = Map.of(
            "client-transport-security",
            "",
            "peer-transport-security",
            "peer-",
            "discovery-config",
            "",
            "socket-options",
            "socket-");

    /** Flags that have another name in the file. */
    private static final Map<String, String> RENAMED =
            Map.of("allowed-cn", "cert-allowed-cn", "allowed-hostname", "cert-allowed-hostname");

    /** Flags of the command, not of the node. */
    private static final Set<String> LOG =
            Set.of("log-format", "log-outputs", "enable-log-rotation", "log-rotation-config-json");

    /** There are about 200 flags. */
    private static final int VALUES_MAX = 10_000;

    private static final int NO_BREAK_SPACE = 0xA0;

    private static final String DISCOVERY_SECTION = "discovery-config";
    private static final String TLS_SECTION = "-transport-security";

    private static final List<String> TLS_KEYS = List.of(
            "cert-file",
            "key-file",
            "client-cert-file",
            "client-key-file",
            "client-cert-auth",
            "trusted-ca-file",
            "crl-file",
            "auto-tls",
            "allowed-cn",
            "allowed-hostname");

    private static final Pattern PROTECTIVE_KEY = Pattern.compile(
            "security|cert|key-file|ca-file|crl|tls|cipher|allowed|auth-token$|whitelist|cors|audit|^backup|-dir$");

    private static final CommandLine.Model.CommandSpec KNOWN =
            CommandLine.Model.CommandSpec.forAnnotatedObject(new ServerOptions());

    private final String path;
    private final List<String> warnings = new ArrayList<>();
    private final Map<String, Setting> settings = new HashMap<>();
    /** By key; within a section, by {@code section.key}. */
    private final Map<String, Integer> lines = new HashMap<>();

    private record Setting(String key, String value) {}

    private ConfigFile(String path) {
        this.path = path;
    }

    /** Throws {@link ConfigException} with one line that says what is wrong, and where. */
    static ConfigFile read(String path) {
        return parse(path, readText(path));
    }

    static String readText(String path) {
        try {
            return TextFile.read(Path.of(path));
        } catch (IOException e) {
            String cause = e instanceof AccessDeniedException ? "permission denied" : e.getMessage();
            throw new ConfigException("--config-file: cannot read '" + path + "': "
                    + (e instanceof NoSuchFileException ? "no such file" : cause));
        }
    }

    /** As in etcd, the first document counts. Null if there is none. */
    static Node root(String text) {
        Composer documents = BoundedYaml.composer(new StringReader(text), VALUES_MAX);
        return documents.checkNode() ? documents.getNode() : null;
    }

    /** The flag that a key sets. {@code section} is empty at the top level. Null for a section of another kind. */
    static String flagOf(String section, String key) {
        String prefix = SECTIONS.get(lowerCase(section));
        if (section.isEmpty()) {
            return EtcdFlags.today(lowerCase(key));
        }
        return prefix == null ? null : flag(lowerCase(section), prefix, lowerCase(key));
    }

    static ConfigFile parse(String path, String text) {
        ConfigFile file = new ConfigFile(path);
        try {
            file.take(root(text));
        } catch (MarkedYAMLException e) {
            String start = e.getContextMark() == null
                    ? ""
                    : " (" + e.getContext() + " from line "
                            + (e.getContextMark().getLine() + 1) + ")";
            throw new ConfigException(path + ", line " + (e.getProblemMark().getLine() + 1) + ": invalid YAML: "
                    + PrintableText.of(e.getProblem()) + start + noBreakSpace(e.getProblemMark()));
        } catch (YAMLException e) {
            throw new ConfigException("--config-file: cannot read '" + path + "': " + PrintableText.of(e.getMessage()));
        }
        return file;
    }

    /** Text copied from a web page may have one. It is invisible, and the parser fails only on a later line. */
    private static String noBreakSpace(Mark problem) {
        boolean isNear = Arrays.stream(problem.getBuffer()).anyMatch(c -> c == NO_BREAK_SPACE);
        return isNear ? "; the file has a no-break space (U+00A0): replace it with a space" : "";
    }

    /** Null if the file does not set the flag. */
    String value(String flag) {
        Setting setting = settings.get(flag);
        return setting == null ? null : setting.value();
    }

    SortedMap<String, String> values() {
        SortedMap<String, String> values = new TreeMap<>();
        settings.forEach((flag, setting) -> values.put(flag, setting.value()));
        return values;
    }

    /** One line for each key that is ignored. */
    List<String> warnings() {
        return List.copyOf(warnings);
    }

    /** The file and line that set a flag. */
    String place(String flag) {
        return placeOfKey(settings.get(flag).key());
    }

    private String placeOfKey(String key) {
        return lines.containsKey(key) ? path + ", line " + lines.get(key) : path;
    }

    private void take(Node root) {
        if (root == null || root.getTag().equals(Tag.NULL)) {
            return; // empty, or only comments
        }
        if (!(new Values().of(root) instanceof Map<?, ?> map)) {
            throw new ConfigException(path + ", line " + (root.getStartMark().getLine() + 1)
                    + ": expected lines of the form 'flag: value'");
        }
        noteLines("", root);
        map.forEach((key, value) -> takeKey(lowerCase(key), value));
    }

    private void noteLines(String section, Node node) {
        for (NodeTuple entry : node instanceof MappingNode mapping ? mapping.getValue() : List.<NodeTuple>of()) {
            if (entry.getKeyNode() instanceof ScalarNode key) {
                lines.put(
                        section + lowerCase(key.getValue()), key.getStartMark().getLine() + 1);
                if (section.isEmpty() && SECTIONS.containsKey(lowerCase(key.getValue()))) {
                    noteLines(lowerCase(key.getValue()) + ".", entry.getValueNode());
                }
            }
        }
    }

    private void takeKey(String key, Object value) {
        String prefix = SECTIONS.get(key);
        if (prefix == null) {
            put(key, key, value);
        } else if (value instanceof Map<?, ?> section && key.equals(DISCOVERY_SECTION)) {
            takeDiscovery("", section);
        } else if (value instanceof Map<?, ?> section) {
            section.forEach(
                    (name, inner) -> put(key + "." + lowerCase(name), flag(key, prefix, lowerCase(name)), inner));
        } else if (value != null) {
            throw new ConfigException(placeOfKey(key) + ": '" + key + "' must be a section with keys of its own");
        }
    }

    /** etcd nests these keys and drops their prefix. The names of the flags work, too. */
    private void takeDiscovery(String path, Map<?, ?> section) {
        section.forEach((name, value) -> {
            String key = path + lowerCase(name);
            if (key.matches("client(\\.(secure|auth))?") && (value == null || value instanceof Map)) {
                takeDiscovery(key + ".", value == null ? Map.of() : (Map<?, ?>) value);
            } else {
                String flag = key.replaceFirst("^(?=token$)|^client\\.(secure\\.|auth\\.(?!token))?", "discovery-");
                put(DISCOVERY_SECTION + "." + key, flag.replace("username", "user"), value);
            }
        });
    }

    private static String flag(String section, String prefix, String name) {
        if (section.equals("client-transport-security") && name.startsWith("allowed-")) {
            return "client-" + RENAMED.getOrDefault(name, name);
        }
        return prefix + RENAMED.getOrDefault(name, name);
    }

    private void put(String key, String flag, Object value) {
        String name = EtcdFlags.today(flag);
        OptionSpec option = KNOWN.findOption("--" + name);
        boolean isKnown = option != null || EtcdFlags.isKnown(name) || LOG.contains(name);
        if (!isKnown) {
            onUnknown(key, value);
            return;
        }
        boolean isList = value instanceof List && EtcdFlags.isList(name);
        if (value instanceof Map || (value instanceof List && !isList)) {
            throw new ConfigException(placeOfKey(key) + ": '" + key + "' takes a single value; write a list as a,b");
        }
        if (value != null && !value.equals("")) {
            settings.put(name, new Setting(key, isList ? joined((List<?>) value) : text(option, value)));
        }
    }

    private void onUnknown(String key, Object value) {
        String section = key.substring(0, key.indexOf('.') + 1);
        String name = key.substring(section.length());
        List<String> candidates = section.endsWith(TLS_SECTION + ".") ? TLS_KEYS : topLevelKeys();
        String problem = placeOfKey(key) + ": unknown key '" + PrintableText.of(key) + "'";
        String meant = Spelling.nearest(name, candidates, Math.min(2, name.length() / 4));
        boolean isSet = value != null && !value.equals("") && !value.equals(false);
        if (meant != null && isSet && PROTECTIVE_KEY.matcher(meant).find() && !lines.containsKey(section + meant)) {
            throw new ConfigException(
                    problem + " looks like the setting '" + meant + "', which would not apply; correct or remove it");
        }
        String similar = candidates.stream()
                .filter(candidate -> candidate.endsWith("-" + name) || name.endsWith("-" + candidate))
                .findFirst()
                .orElse(Spelling.nearest(name, candidates, name.length() / 3));
        warnings.add(problem + " is ignored" + (similar == null ? "" : "; did you mean '" + similar + "'?"));
    }

    private List<String> topLevelKeys() {
        List<String> keys = new ArrayList<>(SECTIONS.keySet());
        keys.addAll(LOG);
        KNOWN.options().forEach(option -> keys.add(option.longestName().substring(2)));
        return keys;
    }

    private static String lowerCase(Object key) {
        return String.valueOf(key).toLowerCase(Locale.ROOT);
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
    private final class Values extends SafeConstructor {
        Values() {
            super(new LoaderOptions());
            yamlConstructors.put(Tag.TIMESTAMP, new ConstructYamlStr()); // a token such as 2026-01-31
        }

        Object of(Node root) {
            return constructDocument(root);
        }

        /** SnakeYAML does not check that a value fits its tag, as in {@code !!int x}. */
        @Override
        protected Object constructObject(Node node) {
            try {
                return super.constructObject(node);
            } catch (IllegalArgumentException | ClassCastException | IndexOutOfBoundsException e) {
                throw new ConfigException(path + ", line "
                        + (node.getStartMark().getLine() + 1) + ": invalid YAML: the value is not a valid "
                        + PrintableText.of(node.getTag().getValue()));
            }
        }
    }
}
