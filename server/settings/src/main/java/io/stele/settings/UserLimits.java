package io.stele.settings;

import io.netty.util.NetUtil;
import io.stele.protocol.PrintableText;
import io.stele.protocol.TextFile;
import java.io.IOException;
import java.io.StringReader;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.Tag;

/**
 * The content of {@code --user-limits-file}.
 *
 * @param fallback for clients that are not listed, except for root; an entry also inherits what it leaves out
 * @param addresses for clients without a user
 */
public record UserLimits(Limit fallback, Map<String, Limit> users, Map<String, Limit> addresses) {
    public static final UserLimits NONE = new UserLimits(Limit.NONE, Map.of(), Map.of());

    /** Enough for 30,000 users with three limits each. */
    private static final int VALUES_MAX = 250_000;

    /** The limits of one client on one member. */
    public record Limit(long requestsPerSecond, long readBytesPerSecond, long watches) {
        public static final long UNLIMITED = Long.MAX_VALUE;
        public static final Limit NONE = new Limit(UNLIMITED, UNLIMITED, UNLIMITED);
    }

    public Limit ofUser(String name) {
        return users.getOrDefault(name, inherited(name, fallback));
    }

    public Limit ofAddress(String host) {
        return addresses.getOrDefault(host, fallback);
    }

    private static Limit inherited(String user, Limit fallback) {
        return user.equals("root") ? Limit.NONE : fallback;
    }

    /** Throws {@link ConfigException} with one line that says what is wrong, and where. */
    public static UserLimits read(Path file) {
        try {
            Node root = BoundedYaml.composer(new StringReader(TextFile.read(file)), VALUES_MAX)
                    .getSingleNode();
            Map<String, Node> sections = entries(root, List.of("default", "users", "addresses"));
            Limit fallback = limit(sections.get("default"), Limit.NONE);
            Map<String, Limit> users = new HashMap<>();
            entries(sections.get("users"), null)
                    .forEach((name, node) -> users.put(name, limit(node, inherited(name, fallback))));
            Map<String, Limit> addresses = new HashMap<>();
            entries(sections.get("addresses"), null)
                    .forEach((name, node) -> addresses.put(host(name, node), limit(node, fallback)));
            // Map.copyOf takes quadratic time for names whose hash codes collide.
            return new UserLimits(fallback, Collections.unmodifiableMap(users), Collections.unmodifiableMap(addresses));
        } catch (IOException e) {
            throw new ConfigException("--user-limits-file: cannot read " + file + ": "
                    + (e instanceof NoSuchFileException ? "no such file" : e));
        } catch (YAMLException e) {
            throw new ConfigException("--user-limits-file " + file + ": "
                    + PrintableText.of(e.getMessage().replaceAll("\\s+", " ")));
        }
    }

    /** As a client's address is written, without its port. */
    private static String host(String name, Node node) {
        InetAddress address = NetUtil.createInetAddressFromIpAddressString(name);
        if (address == null) {
            throw invalid(node, "'" + name + "' is not an IP address");
        }
        return address instanceof Inet6Address
                ? "[" + NetUtil.toAddressString(address) + "]"
                : address.getHostAddress();
    }

    private static Limit limit(Node node, Limit inherited) {
        Map<String, Node> fields = entries(node, List.of("requests-per-second", "read-bytes-per-second", "watches"));
        return new Limit(
                number(fields.get("requests-per-second"), 1, inherited.requestsPerSecond),
                number(fields.get("read-bytes-per-second"), 1, inherited.readBytesPerSecond),
                number(fields.get("watches"), 0, inherited.watches));
    }

    private static long number(Node node, long min, long inherited) {
        if (node == null) {
            return inherited;
        }
        String text = node instanceof ScalarNode scalar ? scalar.getValue() : "";
        if (text.equals("unlimited")) {
            return Limit.UNLIMITED;
        }
        if (!text.matches("\\d{1,15}") || Long.parseLong(text) < min) {
            throw invalid(node, "expected 'unlimited' or a whole number from " + min + ", got '" + text + "'");
        }
        return Long.parseLong(text);
    }

    /** {@code known}: the keys that may appear; null for any. */
    private static Map<String, Node> entries(Node node, List<String> known) {
        Map<String, Node> entries = new HashMap<>();
        if (node == null || node.getTag().equals(Tag.NULL)) {
            return entries;
        }
        if (!(node instanceof MappingNode mapping)) {
            throw invalid(node, "expected lines of the form 'name: value'");
        }
        for (NodeTuple entry : mapping.getValue()) {
            String key = entry.getKeyNode() instanceof ScalarNode scalar ? scalar.getValue() : "";
            if (known != null && !known.contains(key)) {
                throw invalid(
                        entry.getKeyNode(), "unknown key '" + key + "'; expected one of " + String.join(", ", known));
            }
            if (entries.put(key, entry.getValueNode()) != null) {
                throw invalid(entry.getKeyNode(), "'" + key + "' is given twice");
            }
        }
        return entries;
    }

    private static YAMLException invalid(Node node, String problem) {
        return new YAMLException("line " + (node.getStartMark().getLine() + 1) + ": " + problem);
    }
}
