package io.stele.server.config;

import io.stele.settings.ConfigException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;

/** The text of a configuration file. An edit keeps its comments, its order and its sections. Not for applications. */
public final class ConfigText {
    private final Path path;
    private final String text;
    private final String original;
    private final ConfigFile parsed;

    /** Throws {@link ConfigException} if the text is no configuration. */
    public ConfigText(Path path, String text) {
        this(path, text, text);
    }

    private ConfigText(Path path, String original, String text) {
        this.path = path;
        this.original = original;
        this.text = text;
        parsed = ConfigFile.parse(path.toString(), text);
    }

    public static ConfigText read(Path path) {
        return new ConfigText(path, ConfigFile.readText(path.toString()));
    }

    public Path path() {
        return path;
    }

    public String text() {
        return text;
    }

    /** The text before all edits. */
    public String original() {
        return original;
    }

    /** An edit that replaces the whole text. */
    public ConfigText replacedBy(String other) {
        return new ConfigText(path, original, other);
    }

    /** The flags that the text sets, without their dashes. */
    public SortedMap<String, String> values() {
        return parsed.values();
    }

    /** Empty if the text does not set the flag. */
    public String value(String flag) {
        return Objects.requireNonNullElse(parsed.value(flag), "");
    }

    /** Supplies the flags from this text alone. */
    public FlagDefaults defaults() {
        return new FlagDefaults(parsed);
    }

    /** The text with these values. An empty value unsets its flag. Throws if that would change another flag. */
    public ConfigText with(Map<String, String> changes) {
        String edited = text;
        SortedMap<String, String> expected = values();
        for (Map.Entry<String, String> change : changes.entrySet()) {
            String flag = EtcdFlags.today(change.getKey());
            if (!expected.getOrDefault(flag, "").equals(change.getValue())) {
                edited = edit(edited, flag, change.getValue());
                expected.put(flag, change.getValue());
                expected.remove(flag, "");
            }
        }
        ConfigText result = edited.equals(text) ? this : replacedBy(edited);
        if (!result.values().equals(expected)) {
            throw uneditable(String.join(", ", changes.keySet()));
        }
        return result;
    }

    private String edit(String before, String flag, String value) {
        Node root = ConfigFile.root(before);
        StringBuilder after = new StringBuilder(before);
        if (replace(after, root, "", flag, value)) {
            return after.toString();
        }
        if (root instanceof MappingNode mapping && isFlow(mapping)) {
            String entry = scalar(flag, true) + ": " + scalar(value, true)
                    + (mapping.getValue().isEmpty() ? "" : ", ");
            return after.insert(offset(after, root.getStartMark()) + 1, entry).toString();
        }
        int end = root == null ? before.length() : offset(after, root.getEndMark());
        String lineEnd = before.contains("\r\n") ? "\r\n" : "\n";
        String indent =
                " ".repeat(root instanceof MappingNode ? root.getStartMark().getColumn() : 0);
        String line = indent + flag + ": " + scalar(value, false) + lineEnd;
        return after.insert(end, end == 0 || before.charAt(end - 1) == '\n' ? line : lineEnd + line)
                .toString();
    }

    /** Replaces the value of each key that sets the flag, from the last, so that earlier marks stay right. */
    private boolean replace(StringBuilder target, Node node, String section, String flag, String value) {
        if (!(node instanceof MappingNode mapping)) {
            return false;
        }
        boolean isFound = false;
        for (int i = mapping.getValue().size() - 1; i >= 0; i--) {
            NodeTuple entry = mapping.getValue().get(i);
            String key = entry.getKeyNode() instanceof ScalarNode name ? name.getValue() : "?";
            if (flag.equals(ConfigFile.flagOf(section, key))) {
                if (entry.getValueNode().getAnchor() != null || mapping.getAnchor() != null) {
                    throw uneditable(flag);
                }
                int end = offset(target, endOf(entry.getValueNode()));
                while (Character.isWhitespace(target.charAt(end - 1))) {
                    end--;
                }
                target.replace(
                        offset(target, entry.getKeyNode().getEndMark()), end, ": " + scalar(value, isFlow(mapping)));
                isFound = true;
            } else if (section.isEmpty()) {
                isFound |= replace(target, entry.getValueNode(), key, flag, value);
            }
        }
        return isFound;
    }

    /** The end mark of a block sequence lies after the comments that follow it. */
    private static Mark endOf(Node value) {
        return value instanceof SequenceNode list && list.getFlowStyle() == DumperOptions.FlowStyle.BLOCK
                ? list.getValue().get(list.getValue().size() - 1).getEndMark()
                : value.getEndMark();
    }

    private static boolean isFlow(MappingNode mapping) {
        return mapping.getFlowStyle() == DumperOptions.FlowStyle.FLOW;
    }

    private static int offset(StringBuilder text, Mark mark) {
        return text.offsetByCodePoints(0, mark.getIndex());
    }

    private static String scalar(String value, boolean isQuoted) {
        DumperOptions options = new DumperOptions();
        options.setSplitLines(false);
        if (isQuoted || value.contains("\n")) {
            options.setDefaultScalarStyle(DumperOptions.ScalarStyle.DOUBLE_QUOTED);
        }
        return new Yaml(options).dump(value).strip();
    }

    private ConfigException uneditable(String flags) {
        return new ConfigException("cannot change " + flags + " in " + path + " without changing other settings;"
                + " edit the file yourself, or write it without YAML anchors");
    }
}
