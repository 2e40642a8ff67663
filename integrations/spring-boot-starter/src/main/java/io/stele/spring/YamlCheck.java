package io.stele.spring;

import java.io.ByteArrayInputStream;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.reader.UnicodeReader;

/** Refuses YAML that Spring Boot would misread, or that would exhaust the heap. Only this class needs SnakeYAML. */
final class YamlCheck {
    /** Aliases can expand a short YAML document beyond any heap. */
    private static final long NODES_MAX = 1_000_000;

    /** Of all properties' names, each of which repeats the names of the sections around it. */
    private static final long NAME_CHARACTERS_MAX = 64_000_000;
    /** Converting a longer integer takes quadratic time. */
    private static final int INTEGER_LENGTH_MAX = 1024;

    private long nodeCount;
    private long nameCharacterCount;

    private YamlCheck() {}

    static void check(byte[] text) {
        LoaderOptions options = new LoaderOptions();
        options.setMaxAliasesForCollections(Integer.MAX_VALUE);
        YamlCheck check = new YamlCheck();
        for (Node root : new Yaml(options).composeAll(new UnicodeReader(new ByteArrayInputStream(text)))) {
            if (!(root instanceof MappingNode)
                    && !(root instanceof ScalarNode empty && empty.getValue().isEmpty())) {
                throw new IllegalArgumentException(
                        "line " + (root.getStartMark().getLine() + 1) + " is not \"name: value\"");
            }
            check.walk(root, 0, 0);
        }
    }

    private void walk(Node node, long nameLength, int depth) {
        if (++nodeCount > NODES_MAX || depth > 100) {
            throw new IllegalArgumentException("its aliases are recursive or expand to over " + NODES_MAX + " values");
        }
        nameCharacterCount += nameLength;
        if (nameCharacterCount > NAME_CHARACTERS_MAX) {
            throw new IllegalArgumentException("its names expand to over " + NAME_CHARACTERS_MAX + " characters");
        }
        if (node instanceof SequenceNode sequence) {
            sequence.getValue().forEach(item -> walk(item, nameLength, depth + 1));
        } else if (node instanceof MappingNode mapping) {
            for (NodeTuple entry : mapping.getValue()) {
                if (!(entry.getKeyNode() instanceof ScalarNode key)) {
                    throw new IllegalArgumentException("line "
                            + (entry.getKeyNode().getStartMark().getLine() + 1) + " has a list or map as a name");
                }
                walk(key, 0, depth + 1);
                walk(entry.getValueNode(), nameLength + key.getValue().length(), depth + 1);
            }
        } else if (node instanceof ScalarNode scalar
                && scalar.getTag().equals(Tag.INT)
                && scalar.getValue().length() > INTEGER_LENGTH_MAX) {
            throw new IllegalArgumentException("an integer is longer than " + INTEGER_LENGTH_MAX + " characters");
        }
    }
}
