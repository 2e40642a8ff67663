package io.stele.perf.workload;

import io.stele.perf.load.Mix;
import io.stele.perf.load.Operation;
import io.stele.perf.load.Phase;
import io.stele.perf.load.Watcher;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/** Turns a file and the flags that override it into a workload. A mistake is an {@link IllegalArgumentException}. */
public final class WorkloadFile {
    public static final List<String> EXAMPLES =
            List.of("configuration", "locks", "fleet", "kubernetes", "kubernetes-nodes", "ycsb-a", "ycsb-b", "ycsb-c");

    /** A Kubernetes node renews its lease every ten seconds. */
    private static final int NODES_PER_RATE = 10;

    /** The generator holds a revision for each. */
    private static final int CAS_KEYS_MAX = 10_000_000;

    private static final int LENGTH_MAX = 1 << 20;
    private static final int KEY_SIZE_MAX = 1 << 16;
    private static final int COMPANIONS_MAX = 1_000_000;
    private static final int WATCH_CONNECTIONS_MAX = 256;
    private static final int FLEET_WATCHES_MAX = 1000;

    /** The settings that a fleet decides, or has no use for. */
    private static final List<String> NOT_IN_A_FLEET = List.of(
            "operations",
            "keys.count",
            "keys.distribution",
            "rate",
            "nodes",
            "timeout",
            "watchers",
            "leases",
            "relist");

    private static final List<String> NAMES = Stream.concat(
                    Stream.of(Operation.values()).map(each -> "operations." + each.label()),
                    Stream.of(
                            "name",
                            "keys.count",
                            "keys.size",
                            "keys.distribution",
                            "values.size",
                            "values.size-max",
                            "rate",
                            "clients",
                            "duration",
                            "warm-up",
                            "timeout",
                            "serializable",
                            "list-limit",
                            "watchers.prefix",
                            "watchers.key",
                            "watchers.connections",
                            "watchers.previous",
                            "relist.every",
                            "relist.compact",
                            "nodes",
                            "leases.count",
                            "leases.ttl",
                            "fleet.clients",
                            "fleet.ttl",
                            "fleet.watches",
                            "fleet.write-every",
                            "fleet.change-every",
                            "fleet.reconnect",
                            "thresholds"))
            .toList();

    private final String source;
    private final Map<String, Setting> settings;
    private final List<Setting> thresholds;

    public WorkloadFile(String source, byte[] bytes) {
        WorkloadText text = new WorkloadText(source, bytes, NAMES);
        this.source = source;
        settings = text.settings();
        thresholds = text.thresholds();
    }

    /** Reads a file, or else the example of that name. */
    public static WorkloadFile read(String source) throws IOException {
        Path path = Path.of(source);
        if (!Files.exists(path) || Files.isDirectory(path)) {
            return new WorkloadFile(source, example(source));
        }
        try (InputStream in = Files.newInputStream(path)) {
            byte[] bytes = in.readNBytes(LENGTH_MAX + 1);
            if (bytes.length > LENGTH_MAX) {
                throw new IllegalArgumentException(source + " is too long for a workload");
            }
            return new WorkloadFile(source, bytes);
        }
    }

    public static byte[] example(String name) throws IOException {
        if (!EXAMPLES.contains(name)) {
            throw new IllegalArgumentException(
                    "no workload '" + name + "'; the examples are " + String.join(", ", EXAMPLES));
        }
        try (InputStream in = WorkloadFile.class.getResourceAsStream(name + ".yaml")) {
            return in.readAllBytes();
        }
    }

    /** Takes the value of the flag of that name instead of the file's, unless it is null. */
    public void override(String name, String value) {
        if (value != null) {
            settings.put(name, new Setting("--" + name, value));
        }
    }

    /** The same for a setting of the fleet, whose flag has another name. */
    public void overrideFleet(String name, String flag, String value) {
        if (value != null) {
            Setting given = new Setting(flag, value);
            if (!hasFleet()) {
                throw given.mistake("needs a workload with a fleet, such as the example 'fleet'");
            }
            settings.put("fleet." + name, given);
        }
    }

    /** Takes these instead of the file's, unless there are none. */
    public void overrideThresholds(List<Setting> given) {
        if (!given.isEmpty()) {
            thresholds.clear();
            thresholds.addAll(given);
        }
    }

    /** Makes a closed loop an open one that starts at this rate. Its clients would limit the rate, so they go. */
    public void openLoop(long rate) {
        if (rate() == 0) {
            override("rate", String.valueOf(rate));
            settings.remove("clients");
        }
    }

    public Workload workload() {
        Workload.Fleet fleet = hasFleet() ? fleet() : null;
        Mix mix = mix();
        var watchers = new Workload.Watchers(
                count("watchers.prefix", 0, 0, COMPANIONS_MAX),
                count("watchers.key", 0, 0, COMPANIONS_MAX),
                count("watchers.connections", 1, 1, WATCH_CONNECTIONS_MAX),
                setting("watchers.previous", "false").isTrue() ? Watcher.Kind.WITH_PREVIOUS : Watcher.Kind.CHANGES);
        int leasesMin = mix.has(Operation.LOCK) ? 1 : 0;
        var leases = new Workload.Leases(
                count("leases.count", leasesMin, leasesMin, COMPANIONS_MAX), seconds("leases.ttl", "10s"));
        List<String> lanes = new ArrayList<>(mix.lanes());
        if (watchers.count() > 0) {
            lanes.add(Workload.WATCH_LANE);
        }
        if (leases.count() > 0) {
            lanes.add(Workload.KEEP_ALIVE_LANE);
        }
        if (fleet != null) {
            lanes.addAll(Workload.Fleet.LANES);
        }
        var relists = Workload.Relists.NONE;
        if (settings.containsKey("relist")) {
            lanes.add(Workload.RELIST_LANE);
            relists = new Workload.Relists(
                    setting("relist.every", "10s").duration(Duration.ofMillis(1)),
                    setting("relist.compact", "false").isTrue());
        }
        return new Workload(
                setting("name", source.replaceAll(".*/|\\.ya?ml$", "")).text(),
                mix,
                data(watchers),
                pace(),
                setting("serializable", "false").isTrue(),
                setting("list-limit", "0").count(0, Workload.KEYS_MAX),
                watchers,
                leases,
                relists,
                fleet,
                thresholds.stream()
                        .map(each -> each.parse(text -> Threshold.parse(text, lanes)))
                        .toList());
    }

    private Workload.Fleet fleet() {
        for (String name : NOT_IN_A_FLEET) {
            if (settings.containsKey(name)) {
                throw settings.get(name).mistake("does not apply to a fleet");
            }
        }
        return new Workload.Fleet(
                population(),
                seconds("fleet.ttl", "30s"),
                count("fleet.watches", 1, 1, FLEET_WATCHES_MAX),
                Duration.ofSeconds(seconds("fleet.change-every", "10s")),
                setting("fleet.reconnect", "false").isTrue());
    }

    private long seconds(String name, String otherwise) {
        return setting(name, otherwise).duration(Duration.ofSeconds(1)).toSeconds();
    }

    private Mix mix() {
        if (hasFleet()) {
            return Mix.of(Operation.PUT);
        }
        Map<Operation, Double> weights = new EnumMap<>(Operation.class);
        for (Operation operation : Operation.values()) {
            weights.put(
                    operation, setting("operations." + operation.label(), "0").share());
        }
        weights.values().removeIf(weight -> weight == 0);
        if (weights.isEmpty()) {
            throw setting("operations", "").mistake("needs at least one share, such as 'get: 100'");
        }
        return new Mix(weights);
    }

    private Workload.Data data(Workload.Watchers watchers) {
        int sizeMin = settings.containsKey("values.size-max") ? 1 : 0;
        // A watched value carries the time at which it was sent.
        int size = setting("values.size", "256")
                .length(watchers.count() > 0 ? Long.BYTES : sizeMin, Workload.VALUE_SIZE_MAX);
        String distribution = setting("keys.distribution", hasFleet() ? "sequential" : "uniform")
                .choice(List.of("uniform", "zipf", "sequential"));
        return new Workload.Data(
                hasPopulation()
                        ? population()
                        : setting("keys.count", "1000")
                                .count(1, mix().has(Operation.CAS) ? CAS_KEYS_MAX : Workload.KEYS_MAX),
                setting("keys.size", "32").length(1, KEY_SIZE_MAX),
                Workload.Distribution.valueOf(distribution.toUpperCase(Locale.ROOT)),
                size,
                setting("values.size-max", String.valueOf(size)).length(size, Workload.VALUE_SIZE_MAX));
    }

    private Workload.Pace pace() {
        int rate = rate();
        Duration timeout = settings.containsKey("timeout")
                ? settings.get("timeout").duration(Duration.ofMillis(1))
                : Duration.ZERO;
        if (timeout.compareTo(Duration.ofNanos(Phase.TIMEOUT_NS)) > 0) {
            throw settings.get("timeout").mistake("must be at most 10s");
        }
        // Callers that time out, like the clients of a fleet, do not wait for each other.
        long callers = hasFleet() ? population() : (long) (rate * (timeout.toMillis() / 1e3 + 1));
        long slots = Math.max(Workload.OPEN_LOOP_CLIENTS_DEFAULT, hasFleet() || !timeout.isZero() ? callers : 0);
        return new Workload.Pace(
                rate,
                count("clients", rate > 0 ? (int) Math.min(Workload.CLIENTS_MAX, slots) : 1, 1, Workload.CLIENTS_MAX),
                1,
                0,
                setting("duration", "30s").duration(Duration.ofMillis(1)),
                settings.containsKey("warm-up") ? settings.get("warm-up").duration(Duration.ZERO) : null,
                timeout);
    }

    public boolean hasFleet() {
        return settings.containsKey("fleet");
    }

    /** Whether a number of nodes, or of a fleet's clients, gives both the keys and the rate. */
    public boolean hasPopulation() {
        return hasFleet() || settings.containsKey("nodes");
    }

    /** Sets the rate, through the population if there is one. */
    public void scaleTo(long rate) {
        override(
                hasFleet() ? "fleet.clients" : hasPopulation() ? "nodes" : "rate",
                String.valueOf(hasPopulation() ? rate * populationPerRate() : rate));
    }

    /** How many nodes or clients make one operation a second. */
    public long populationPerRate() {
        return hasFleet() ? seconds("fleet.write-every", "10s") : NODES_PER_RATE;
    }

    private int population() {
        if (hasFleet()) {
            return count("fleet.clients", 1000, 1, COMPANIONS_MAX);
        }
        for (String derived : List.of("keys.count", "rate")) {
            if (settings.containsKey(derived)) {
                throw settings.get(derived).mistake("follows from the number of nodes, so set only one of the two");
            }
        }
        return count("nodes", 0, NODES_PER_RATE, CAS_KEYS_MAX);
    }

    private int rate() {
        return hasPopulation()
                ? (int) Math.max(1, population() / populationPerRate())
                : count("rate", 0, 0, Workload.RATE_MAX);
    }

    private int count(String name, int otherwise, int min, int max) {
        return (int) setting(name, String.valueOf(otherwise)).count(min, max);
    }

    private Setting setting(String name, String otherwise) {
        return settings.getOrDefault(name, new Setting(source + ", line 1: " + name, otherwise));
    }
}
