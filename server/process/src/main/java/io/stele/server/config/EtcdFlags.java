package io.stele.server.config;

import io.stele.settings.ConfigException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/**
 * The etcd flags that have no effect here. They are accepted so that an etcd command line or configuration starts this
 * server, and each one that is set is logged. The flag of v2 discovery is rejected instead. Flags of older etcd
 * versions are accepted too, and {@code --experimental-name} means {@code --name}, as since etcd 3.6.
 */
public final class EtcdFlags {
    /** Boolean flags, which need no value. */
    private static final Set<String> SWITCHES = Set.of(
            "initial-election-tick-advance",
            "memory-mlock",
            "socket-reuse-port",
            "socket-reuse-address",
            "pre-vote",
            "enable-pprof",
            "unsafe-no-fsync",
            "debug",
            "experimental-initial-corrupt-check",
            "experimental-compact-hash-check-enabled",
            "experimental-enable-lease-checkpoint",
            "experimental-enable-lease-checkpoint-persist",
            "experimental-stop-grpc-service-on-defrag",
            "experimental-txn-mode-write-with-shared-buffer",
            // etcd ignores these too
            "cluster-active-size",
            "cluster-remove-delay",
            "cluster-sync-interval",
            "config",
            "force",
            "max-result-buffer",
            "max-retry-attempts",
            "peer-heartbeat-interval",
            "peer-election-timeout",
            "retry-interval",
            "snapshot",
            "v",
            "vv");

    private static final Set<String> VALUES = Set.of(
            "snapshot-count",
            "max-snapshots",
            "max-wals",
            "backend-bbolt-freelist-type",
            "backend-batch-interval",
            "backend-batch-limit",
            "raft-read-timeout",
            "raft-write-timeout",
            "feature-gates",
            "discovery-keepalive-time",
            "discovery-keepalive-timeout",
            "discovery-fallback",
            "discovery-proxy",
            "logger",
            "log-package-levels",
            "log-output",
            "experimental-enable-v2v3",
            "corrupt-check-time",
            "compact-hash-check-time",
            "compaction-batch-limit",
            "compaction-sleep-interval",
            "bootstrap-defrag-threshold-megabytes",
            "downgrade-check-time",
            "snapshot-catchup-entries",
            "v2-deprecation",
            "proxy",
            "proxy-failure-wait",
            "proxy-refresh-interval",
            "proxy-dial-timeout",
            "proxy-write-timeout",
            "proxy-read-timeout");

    /** If these were ignored, each member would bootstrap a cluster of its own. */
    private static final Set<String> REFUSED_VALUES = Set.of("discovery");

    /** These may be lists in a file. */
    private static final Set<String> LISTS = Set.of(
            "log-outputs",
            "discovery-endpoints",
            "cipher-suites",
            "client-cert-allowed-cn",
            "client-cert-allowed-hostname",
            "peer-cert-allowed-cn",
            "peer-cert-allowed-hostname");

    /** An unset variable in a script leaves these empty, which etcd takes as their default. */
    private static final Set<String> DEFAULT_IF_EMPTY = Set.of(
            "--name",
            "--listen-client-urls",
            "--log-level",
            "--log-format",
            "--log-outputs",
            "--auto-compaction-retention");

    private static final String ENVIRONMENT_PREFIX = "ETCD_";
    private static final String EXPERIMENTAL = "experimental-";

    private EtcdFlags() {}

    /** Adds the flags to the command, except those that it defines itself. */
    public static void addTo(CommandSpec command) {
        addTo(command, SWITCHES, "0..1");

        addTo(command, VALUES, "1");
        addTo(command, REFUSED_VALUES, "1");
    }

    private static void addTo(CommandSpec command, Set<String> names, String arity) {
        for (String name : new TreeSet<>(names)) {
            if (!command.optionsMap().containsKey("--" + name)) {
                command.addOption(OptionSpec.builder("--" + name)
                        .type(String.class)
                        .arity(arity)
                        .fallbackValue("true")
                        .hidden(true)
                        .build());
            }
        }
    }

    static boolean isKnown(String name) {
        return SWITCHES.contains(name) || VALUES.contains(name) || REFUSED_VALUES.contains(name);
    }

    /** Whether an operator will miss what this ignored flag does. The others tune parts of etcd that Stele lacks. */
    public static boolean changesBehaviour(String flag) {
        return flag.matches("--(unsafe-no-fsync|proxy|memory-mlock|socket-reuse-port)");
    }

    static boolean isList(String name) {
        return LISTS.contains(name);
    }

    /** The current name of a formerly experimental flag; other names are unchanged. */
    static String today(String name) {
        if (!name.startsWith(EXPERIMENTAL) || isKnown(name)) {
            return name;
        }
        return name.substring(EXPERIMENTAL.length()).replace("catch-up", "catchup");
    }

    /** The value of etcd's variable for a flag; null if it is unset or empty. */
    static String fromEnvironment(Map<String, String> environment, String flag) {
        for (String name : new String[] {flag, EXPERIMENTAL + flag}) {
            String value = environment.get(FlagDefaults.variable(ENVIRONMENT_PREFIX, name));
            if (value != null && !value.isEmpty()) {
                return value;
            }
        }
        return null;
    }

    /** The variables that have etcd's prefix but match none of its flags. */
    public static List<String> unrecognized(Map<String, String> environment, CommandSpec command) {
        return environment.keySet().stream()
                .filter(name -> name.startsWith(ENVIRONMENT_PREFIX))
                .filter(name -> command.findOption("--" + today(flag(name))) == null)
                .sorted()
                .toList();
    }

    private static String flag(String variable) {
        return variable.substring(ENVIRONMENT_PREFIX.length())
                .toLowerCase(Locale.ROOT)
                .replace('_', '-');
    }

    /**
     * Normalizes the arguments as Go's flag package reads them: one dash equals two, and the argument after a flag is
     * its value even if it starts with a dash. Experimental flags get their later names. Unknown arguments are left
     * unchanged.
     */
    public static String[] today(CommandSpec command, String[] arguments) {
        List<String> result = new ArrayList<>();
        ArrayDeque<String> rest = new ArrayDeque<>(List.of(arguments));
        CommandSpec current = command;
        while (!rest.isEmpty()) {
            String argument = rest.remove();
            String[] parts = argument.split("=", 2);
            String flag = "--" + today(parts[0].replaceFirst("^--?", ""));
            OptionSpec option = argument.startsWith("-") ? current.findOption(flag) : null;
            if (option == null) {
                CommandLine subcommand = current.subcommands().get(argument);
                current = subcommand == null ? current : subcommand.getCommandSpec();
                result.add(argument);
                continue;
            }
            String value = parts.length == 2 ? parts[1] : option.arity().min() > 0 ? rest.poll() : null;
            if ("".equals(value) && DEFAULT_IF_EMPTY.contains(flag) && option.defaultValue() != null) {
                value = option.defaultValue();
            }
            result.add(value == null ? flag : flag + "=" + value);
        }
        return result.toArray(String[]::new);
    }

    /** The flags that are set but have no effect. Throws {@link ConfigException} for one that is unsafe to ignore. */
    public static List<String> ignored(ParseResult parsed) {
        List<String> ignored = new ArrayList<>();
        for (OptionSpec option : parsed.commandSpec().options()) {
            String name = option.longestName().replaceFirst("^-+", "");
            if (name.equals("feature-gates") && option.<Object>getValue() instanceof String gates) {
                FeatureGates.ignored(gates).forEach(gate -> ignored.add("--feature-gates=" + gate));
                continue;
            }
            String value = option.hidden() && option.type() == String.class ? option.getValue() : null;
            if (value == null || value.isEmpty()) {
                continue;
            }
            if (REFUSED_VALUES.contains(name)) {
                throw new ConfigException("--" + name
                        + " is not supported: use --initial-cluster, --discovery-endpoints or --discovery-srv");
            }
            if (SWITCHES.contains(name) || VALUES.contains(name)) {
                ignored.add("--" + name);
            }
        }
        return ignored;
    }
}
