package io.stele.perf.workload;

import io.stele.protocol.PrintableText;
import io.stele.protocol.TextFile;
import io.stele.settings.BoundedYaml;
import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.reader.ReaderException;

/** The YAML of a workload, as settings that know their lines. A nested name is joined with a dot. */
final class WorkloadText {
    private static final String THRESHOLDS = "thresholds";
    private static final int VALUES_MAX = 10_000;
    private static final int VALUE_LENGTH_MAX = 1000;

    private final String source;
    private final List<String> names;
    private final Set<String> seen = new HashSet<>();
    private final Map<String, Setting> settings = new HashMap<>();
    private final List<Setting> thresholds = new ArrayList<>();

    /** {@code names} are the settings that exist. */
    WorkloadText(String source, byte[] bytes, List<String> names) {
        this.source = source;
        this.names = names;
        String text = decode(bytes);
        try {
            Node root = BoundedYaml.composer(new StringReader(text), VALUES_MAX).getSingleNode();
            if (root != null) {
                readSection("", root);
            }
        } catch (MarkedYAMLException e) {
            String context = e.getContextMark() == null
                    ? ""
                    : " (" + e.getContext() + " in line " + (e.getContextMark().getLine() + 1) + ")";
            throw new IllegalArgumentException(
                    place(e.getProblemMark()) + ": " + PrintableText.of(e.getProblem()) + context, e);
        } catch (ReaderException e) {
            long line = text.substring(0, text.indexOf(e.getCodePoint()) + 1)
                    .lines()
                    .count();
            throw new IllegalArgumentException(source + ", line " + line + ": " + e.getMessage(), e);
        } catch (YAMLException e) {
            throw new IllegalArgumentException(source + ": " + PrintableText.of(e.getMessage()), e);
        }
    }

    Map<String, Setting> settings() {
        return settings;
    }

    List<Setting> thresholds() {
        return thresholds;
    }

    /** Text that is copied from a web page has no-break spaces, and SnakeYAML refuses a tab at the end of a line. */
    private String decode(byte[] bytes) {
        try {
            return TextFile.decode(bytes).replace('\u00A0', ' ').replaceAll("(?m)(?<!\\h)\\h++$", "");
        } catch (IOException e) {
            throw new IllegalArgumentException(source + ": " + e.getMessage(), e);
        }
    }

    private void readSection(String section, Node node) {
        List<String> known = names.stream()
                .filter(name -> name.startsWith(section))
                .map(name -> name.substring(section.length()).replaceFirst("\\..*", ""))
                .distinct()
                .toList();
        if (!(node instanceof MappingNode mapping)) {
            throw mistake(node, "expected lines of 'name: value', with the names " + String.join(", ", known));
        }
        for (NodeTuple entry : mapping.getValue()) {
            Node key = entry.getKeyNode();
            String word = Spellings.name(
                    Spellings.name(scalar("a name", key).text(), known), section.isEmpty() ? names : known);
            String name = section + word;
            if (!known.contains(word) && !names.contains(name)) {
                throw mistake(key, "unknown setting '" + name + "'; expected one of " + String.join(", ", known));
            }
            if (!seen.add(name)) {
                throw mistake(key, name + " is set twice");
            }
            Node value = entry.getValueNode();
            if (value.getTag().equals(Tag.NULL)) {
                throw mistake(key, name + " has no value");
            }
            if (name.equals(THRESHOLDS)) {
                readThresholds("", value);
            } else if (names.contains(name)) {
                settings.put(name, scalar(name, value));
            } else {
                settings.put(name, new Setting(place(key.getStartMark()) + ": " + name, ""));
                readSection(name + ".", value);
            }
        }
    }

    /** One threshold, a list of them, or as in k6 such lists by operation. */
    private void readThresholds(String subject, Node node) {
        if (subject.isEmpty() && node instanceof MappingNode mapping) {
            mapping.getValue()
                    .forEach(each ->
                            readThresholds(scalar(THRESHOLDS, each.getKeyNode()).text() + " ", each.getValueNode()));
            return;
        }
        for (Node each : node instanceof SequenceNode list ? list.getValue() : List.of(node)) {
            Setting line = scalar(THRESHOLDS, each);
            thresholds.add(new Setting(line.place(), subject + line.text()));
        }
    }

    private Setting scalar(String name, Node node) {
        if (node instanceof ScalarNode scalar) {
            if (scalar.getValue().length() > VALUE_LENGTH_MAX) {
                throw mistake(node, name + " is longer than " + VALUE_LENGTH_MAX + " characters");
            }
            return new Setting(place(node.getStartMark()) + ": " + name, scalar.getValue());
        }
        throw mistake(
                node,
                name.equals(THRESHOLDS) ? "expected lines such as '- p99 < 20ms'" : name + " takes a single value");
    }

    private IllegalArgumentException mistake(Node node, String what) {
        return new IllegalArgumentException(place(node.getStartMark()) + ": " + what);
    }

    private String place(Mark mark) {
        return source + ", line " + (mark.getLine() + 1);
    }
}
