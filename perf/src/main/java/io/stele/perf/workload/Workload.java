package io.stele.perf.workload;

import io.stele.perf.load.LoadKeys;
import io.stele.perf.load.Mix;
import io.stele.perf.load.Phase;
import io.stele.perf.load.Watcher;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * A load and what is expected of it, from a file or from a command such as {@code put}.
 *
 * @param listLimit keys per list, or 0 for all
 * @param fleet null unless each key has a client of its own
 */
public record Workload(
        String name,
        Mix mix,
        Data data,
        Pace pace,
        boolean serializable,
        long listLimit,
        Watchers watchers,
        Leases leases,
        Relists relists,
        Fleet fleet,
        List<Threshold> thresholds) {
    public static final String WATCH_LANE = "watch";
    public static final String KEEP_ALIVE_LANE = "keep-alive";
    public static final String RELIST_LANE = "relist";
    public static final String JOIN_LANE = "join";
    public static final String REJOIN_LANE = "rejoin";
    public static final int CLIENTS_MAX = 65_536;
    public static final int OPEN_LOOP_CLIENTS_DEFAULT = 1024;
    public static final int RATE_MAX = 10_000_000;
    public static final int VALUE_SIZE_MAX = 64 << 20;
    public static final long KEYS_MAX = 1_000_000_000_000L;

    /** How an operation chooses its key. */
    public enum Distribution {
        UNIFORM,
        ZIPF,
        SEQUENTIAL
    }

    /** The keys and values. */
    public record Data(long keys, int keySize, Distribution distribution, int valueSize, int valueSizeMax) {
        /** Keys are longer than wanted where the prefix leaves no room for their number. */
        public LoadKeys under(String prefix, long seed) {
            LoadKeys space = new LoadKeys(
                            prefix, Math.max(keySize, LoadKeys.lengthNeeded(prefix, keys)), keys, valueSizeMax, seed)
                    .withValuesFrom(valueSize);
            return distribution == Distribution.ZIPF ? space.skewed() : space;
        }

        /** Each doubling of the size is equally likely. */
        public int meanValueSize() {
            return valueSize == valueSizeMax
                    ? valueSize
                    : (int) ((valueSizeMax - valueSize) / Math.log((double) valueSizeMax / valueSize));
        }
    }

    /**
     * How fast, and for how long.
     *
     * @param rate operations per second, or 0 for a closed loop
     * @param total operations after which it ends, or 0
     * @param duration after which it ends, or zero
     * @param warmUp null to warm up until compilation settles
     * @param timeout of each request, or zero for the protocol's default
     */
    public record Pace(
            long rate, int clients, int inFlight, long total, Duration duration, Duration warmUp, Duration timeout) {}

    /**
     * Light clients that each have a connection, a lease, a key and watches.
     *
     * @param changePeriod of the key that all watch
     * @param reconnects whether all close their connections in the middle of a measurement
     */
    public record Fleet(int clients, long ttlSeconds, int watches, Duration changePeriod, boolean reconnects) {
        public static final List<String> LANES = List.of(JOIN_LANE, REJOIN_LANE, WATCH_LANE, KEEP_ALIVE_LANE);

        String describe() {
            return clients + " clients, each with a lease of " + ttlSeconds + " s and " + watches
                    + (watches == 1 ? " watch" : " watches") + ", a change every " + changePeriod.toSeconds() + " s"
                    + (reconnects ? ", all reconnect once" : "");
        }
    }

    /** Watchers of the whole prefix and of one key each, and the connections that they share. */
    public record Watchers(int ofPrefix, int ofKey, int connections, Watcher.Kind kind) {
        public static final Watchers NONE = new Watchers(0, 0, 1, Watcher.Kind.CHANGES);

        public int count() {
            return ofPrefix + ofKey;
        }
    }

    /** Leases that have one key each, and are kept alive. */
    public record Leases(int count, long ttlSeconds) {
        public static final Leases NONE = new Leases(0, 10);
    }

    /** See {@link Relister}. A period of zero means none. */
    public record Relists(Duration period, boolean compacts) {
        public static final Relists NONE = new Relists(Duration.ZERO, false);

        String describe() {
            return "every " + period.toMillis() + "ms " + (compacts ? "with" : "without") + " compaction";
        }
    }

    public Phase phase(LoadKeys keys, long rate, long seed) {
        return new Phase(
                mix,
                keys,
                pace.clients * pace.inFlight,
                pace.total,
                pace.duration.toNanos(),
                rate,
                data.distribution == Distribution.SEQUENTIAL,
                serializable,
                listLimit,
                seed);
    }

    /** The load in words. */
    public String describe(int connections, long rate) {
        if (fleet != null) {
            return "a fleet of " + fleet.describe() + ", " + rate + " puts/s of " + data.valueSize + " B";
        }
        return pace.clients + (pace.clients == 1 ? " client" : " clients") + " × " + pace.inFlight + " in flight, "
                + connections + (connections == 1 ? " connection, " : " connections, ")
                + (rate > 0 ? "open loop at " + rate + "/s, " : "closed loop, ") + data.keys + " keys of "
                + data.keySize + " B, values of " + data.valueSize
                + (data.valueSizeMax > data.valueSize ? " to " + data.valueSizeMax : "") + " B"
                + (mix.operations().size() > 1 ? ", " + mix : "")
                + (watchers.count() > 0 ? ", " + watchers.count() + " watchers" : "")
                + (leases.count > 0 ? ", " + leases.count + " leases" : "")
                + (relists.period.isZero() ? "" : ", a relist " + relists.describe());
    }

    /** Every setting, under the name that reports give it. */
    public Map<String, String> options() {
        Map<String, String> map = new LinkedHashMap<>();
        map.put("operations", mix.toString());
        map.put("clients", String.valueOf(pace.clients));
        map.put("in-flight", String.valueOf(pace.inFlight));
        map.put("total", String.valueOf(pace.total));
        map.put("duration", pace.duration.isZero() ? "" : pace.duration.toMillis() + "ms");
        map.put("warm-up", pace.warmUp == null ? "until compiled" : pace.warmUp.toMillis() + "ms");
        map.put("rate", String.valueOf(pace.rate));
        map.put("value-size", String.valueOf(data.valueSize));
        map.put("value-size-max", String.valueOf(data.valueSizeMax));
        map.put("key-size", String.valueOf(data.keySize));
        map.put("key-space", String.valueOf(data.keys));
        map.put("distribution", data.distribution.name().toLowerCase(Locale.ROOT));
        map.put("sequential", String.valueOf(data.distribution == Distribution.SEQUENTIAL));
        map.put("serializable", String.valueOf(serializable));
        map.put("limit", String.valueOf(listLimit));
        map.put(
                "watchers",
                watchers.count() == 0
                        ? ""
                        : watchers.ofPrefix + " of the prefix, " + watchers.ofKey + " of one key, on "
                                + watchers.connections + " connections"
                                + (watchers.kind == Watcher.Kind.WITH_PREVIOUS ? ", with previous values" : ""));
        map.put("leases", leases.count == 0 ? "" : leases.count + " of " + leases.ttlSeconds + " s");
        map.put("relist", relists.period.isZero() ? "" : relists.describe());
        map.put("fleet", fleet == null ? "" : fleet.describe());
        map.put("timeout", pace.timeout.isZero() ? "" : pace.timeout.toMillis() + "ms");
        map.put("thresholds", thresholds.stream().map(Threshold::text).collect(Collectors.joining("; ")));
        return map;
    }
}
