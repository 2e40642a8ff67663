package io.stele.spring;

import java.io.StringReader;
import java.util.List;
import java.util.stream.Stream;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;

/** Refuses YAML that Spring Boot would misread, or that would exhaust the heap. Only this class needs SnakeYAML. */
final class YamlCheck {
    /** Aliases can expand a short YAML document beyond any heap. */
    private static final long NODES_MAX = 1_000_000;

    private YamlCheck() {}

    static void check(String text) {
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
}
