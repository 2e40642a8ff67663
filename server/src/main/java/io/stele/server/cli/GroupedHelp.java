package io.stele.server.cli;

import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.OptionSpec;

/** Renders the flags of {@code stele --help} by topic, each with its description below it. */
final class GroupedHelp {
    private static final int WIDTH = 80;
    private static final String INDENT = " ".repeat(6);

    /** {@code flags}: a regular expression for the names without dashes. */
    private record Topic(String title, String flags) {}

    /** A flag belongs to the first topic that matches it. */
    private static final List<Topic> TOPICS = List.of(
            new Topic("Member", "name|data-dir|wal-dir|config-file|host-(dir|cert-validity|san|detected-address)"),
            new Topic(
                    "Client listeners",
                    "listen-client-.*|advertise-client-urls|cors|host-whitelist|enable-(v2|grpc.*)|grpc-snap.*"),
            new Topic("Cluster", "listen-peer-urls|initial-.*|max-learners|strict-reconfig-check"),
            new Topic("Discovery", "discovery-.*"),
            new Topic(
                    "Elections and peer network",
                    "heartbeat-interval|election-timeout|leader-priority|peer-(mtu|congestion.*)"),
            new Topic("Client TLS", "cert-file|key-file|trusted-ca-file|auto-tls|client-.*"),
            new Topic("Peer TLS", "peer-.*"),
            new Topic("TLS for clients and peers", "tls-.*|cipher-suites|self-signed-.*"),
            new Topic("Authentication", "auth-.*|bcrypt-cost|audit-.*|user-limits-file"),
            new Topic(
                    "Storage and compaction", "quota-.*|auto-compaction-.*|checkpoint-.*|wal-.*|key-index-.*|scrub-.*"),
            new Topic(
                    "Limits and tuning", "max-.*|grpc-.*|watch-.*|io-threads|threading-mode|warm-up-.*|feature-gates"),
            new Topic("Logs and metrics", "(enable-)?log-.*|warning-.*|metrics|listen-metrics-urls"),
            new Topic("Tracing", "(enable-)?distributed-tracing.*"),
            new Topic("Continuous backup", "backup-.*"),
            new Topic("Upgrade and recovery", "feature-level-max|moved-members|force-new-cluster.*"),
            new Topic("Other", ".*"));

    private GroupedHelp() {}

    static String render(Help help) {
        List<OptionSpec> remaining = new ArrayList<>(help.commandSpec().options());
        remaining.removeIf(OptionSpec::hidden);
        StringBuilder out = new StringBuilder();
        for (Topic topic : TOPICS) {
            List<OptionSpec> options = remaining.stream()
                    .filter(option -> option.longestName().substring(2).matches(topic.flags()))
                    .toList();
            remaining.removeAll(options);
            out.append('\n').append(topic.title()).append(":\n");
            options.forEach(option -> append(out, option));
        }
        return out.toString();
    }

    private static void append(StringBuilder out, OptionSpec option) {
        out.append("  ").append(String.join(", ", option.names()));
        if (option.arity().max() > 0) {
            out.append(option.typeInfo().isBoolean() ? "[=true|false]" : " " + option.paramLabel());
        }
        int column = WIDTH;
        for (String word : String.join(" ", option.description()).split(" ", -1)) {
            boolean fits = column + 1 + word.length() <= WIDTH;
            out.append(fits ? " " : "\n" + INDENT).append(word);
            column = (fits ? column + 1 : INDENT.length()) + word.length();
        }
        out.append('\n');
    }
}
