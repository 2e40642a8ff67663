package io.stele.server.config;

import io.stele.protocol.GoDuration;
import io.stele.settings.ConfigException;
import io.stele.settings.FrontEndConfig;
import io.stele.settings.ListenUrl;
import io.stele.settings.SnapshotFormat;
import io.stele.transport.server.port.FrontEndSettings;
import io.stele.transport.server.port.HttpAccess;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Option;

/** The flags of etcd's API, over gRPC and over HTTP. */
final class FrontEndOptions {
    /** The default of gRPC, which applies when etcd does not set one. */
    private static final long GRPC_KEEPALIVE_MIN_MS = TimeUnit.MINUTES.toMillis(5);

    @Flag(topic = HelpTopic.CLIENT_LISTENERS, scope = FlagClass.HOST)
    @Option(
            names = "--listen-client-http-urls",
            paramLabel = "URLS",
            description = "URLs that serve only HTTP. If set, --listen-client-urls no longer serve HTTP.")
    private String listenHttpUrls;

    @Flag(topic = HelpTopic.LOGS, scope = FlagClass.HOST)
    @Option(
            names = "--listen-metrics-urls",
            paramLabel = "URLS",
            description = "Additional URLs that serve only metrics and health checks.")
    private String listenMetricsUrls;

    @Flag(topic = HelpTopic.LIMITS, scope = FlagClass.CLUSTER)
    @Option(
            names = "--max-concurrent-streams",
            defaultValue = "10000",
            paramLabel = "N",
            description = "Maximum number of open streams on one gRPC connection (default: ${DEFAULT-VALUE}).")
    private long maxConcurrentStreams;

    @Flag(topic = HelpTopic.LIMITS, scope = FlagClass.CLUSTER)
    @Option(
            names = "--max-connections-per-address",
            paramLabel = "N",
            description = "Maximum number of client connections from one IP address (default: as many as other"
                    + " addresses do not need).")
    private Integer connectionsPerAddressMax;

    @Flag(topic = HelpTopic.LIMITS, scope = FlagClass.HOST)
    @Option(
            names = "--max-client-bytes",
            defaultValue = "0",
            paramLabel = "BYTES",
            description = "Heap for the connections, open calls and watches of all clients (default: 0, which is five"
                    + " eighths of the heap limit).")
    private long clientBytesMax;

    @Flag(topic = HelpTopic.LIMITS, scope = FlagClass.CLUSTER)
    @Option(
            names = "--grpc-keepalive-min-time",
            defaultValue = "5s",
            paramLabel = "DURATION",
            description = "Disconnect a gRPC client that pings more often than this (default: ${DEFAULT-VALUE}).")
    private String keepaliveMinTime;

    @Flag(topic = HelpTopic.LIMITS, scope = FlagClass.CLUSTER)
    @Option(
            names = "--grpc-keepalive-interval",
            defaultValue = "2h",
            paramLabel = "DURATION",
            description = "Ping a gRPC client after this long without traffic (default: ${DEFAULT-VALUE}).")
    private String keepaliveInterval;

    @Flag(topic = HelpTopic.LIMITS, scope = FlagClass.CLUSTER)
    @Option(
            names = "--grpc-keepalive-timeout",
            defaultValue = "20s",
            paramLabel = "DURATION",
            description = "Disconnect a gRPC client that does not answer a ping within this time (default:"
                    + " ${DEFAULT-VALUE}).")
    private String keepaliveTimeout;

    @Flag(topic = HelpTopic.AUTHENTICATION, scope = FlagClass.CLUSTER)
    @Option(
            names = "--bcrypt-cost",
            defaultValue = "10",
            paramLabel = "N",
            description = "Cost of new password hashes, 4 to 31. Each step doubles the time of a login (default:"
                    + " ${DEFAULT-VALUE}).")
    private int bcryptCost;

    @Flag(topic = HelpTopic.CLIENT_LISTENERS, scope = FlagClass.CLUSTER)
    @Option(
            names = "--enable-v2",
            arity = "0..1",
            defaultValue = "false",
            fallbackValue = "true",
            paramLabel = "BOOL",
            description = "Serve etcd's v2 API at /v2/keys (default: ${DEFAULT-VALUE}).")
    private boolean enableV2;

    @Flag(topic = HelpTopic.CLIENT_LISTENERS, scope = FlagClass.CLUSTER)
    @Option(
            names = "--enable-grpc-gateway",
            arity = "0..1",
            defaultValue = "true",
            fallbackValue = "true",
            paramLabel = "BOOL",
            description = "Serve etcd's v3 API as JSON over HTTP (default: ${DEFAULT-VALUE}).")
    private boolean enableGrpcGateway;

    @Flag(topic = HelpTopic.CLIENT_LISTENERS, scope = FlagClass.CLUSTER)
    @Option(
            names = "--cors",
            defaultValue = "",
            paramLabel = "ORIGINS",
            description = "Origins that browsers may send cross-origin requests from, or * (default: none).")
    private String cors;

    @Flag(topic = HelpTopic.CLIENT_LISTENERS, scope = FlagClass.CLUSTER)
    @Option(
            names = "--host-whitelist",
            defaultValue = "",
            paramLabel = "HOSTS",
            description = "Host headers accepted over plaintext HTTP, against DNS rebinding, or * (default: all,"
                    + " except a browser's requests under a name that is not advertised).")
    private String hostWhitelist;

    @Flag(topic = HelpTopic.LOGS, scope = FlagClass.CLUSTER)
    @Option(
            names = "--metrics",
            defaultValue = "basic",
            paramLabel = "LEVEL",
            description = "basic, or extensive to add gRPC latency histograms (default: ${DEFAULT-VALUE}).")
    private String metrics;

    @Flag(topic = HelpTopic.CLIENT_LISTENERS, scope = FlagClass.CLUSTER)
    @Option(
            names = "--grpc-snapshot-format",
            defaultValue = "stele",
            paramLabel = "FORMAT",
            description = "What 'etcdctl snapshot save' and other etcd clients get: stele, or etcd for a file that"
                    + " etcdutl reads too but that has no label indexes (default: ${DEFAULT-VALUE}).")
    private String snapshotFormat;

    FrontEndConfig toConfig() {
        if (maxConcurrentStreams < 0) {
            throw new ConfigException("--max-concurrent-streams must not be negative, got " + maxConcurrentStreams);
        }
        long minMs = millis("--grpc-keepalive-min-time", keepaliveMinTime);
        long intervalMs = millis("--grpc-keepalive-interval", keepaliveInterval);
        long timeoutMs = millis("--grpc-keepalive-timeout", keepaliveTimeout);
        boolean isLeftAlone = intervalMs == 0 || timeoutMs == 0;
        FrontEndSettings usual = FrontEndSettings.DEFAULT;
        FrontEndSettings settings = new FrontEndSettings(
                hasValidCost() ? bcryptCost : usual.bcryptCost(),
                enableV2,
                maxConcurrentStreams == 0 ? Integer.MAX_VALUE : (int) Math.min(maxConcurrentStreams, Integer.MAX_VALUE),
                minMs == 0 ? GRPC_KEEPALIVE_MIN_MS : minMs,
                isLeftAlone ? usual.keepaliveIntervalMs() : intervalMs,
                isLeftAlone ? usual.keepaliveTimeoutMs() : timeoutMs,
                new HttpAccess(names(cors), names(hostWhitelist), enableGrpcGateway),
                metrics.equals("extensive"));
        return new FrontEndConfig(
                settings,
                urls("--listen-client-http-urls", listenHttpUrls),
                urls("--listen-metrics-urls", listenMetricsUrls),
                snapshotFormat(),
                connectionsPerAddressMax == null ? Integer.MAX_VALUE : connectionsPerAddressMax);
    }

    long clientBytesMax() {
        return clientBytesMax;
    }

    private SnapshotFormat snapshotFormat() {
        return switch (snapshotFormat) {
            case "stele" -> SnapshotFormat.STELE;
            case "etcd" -> SnapshotFormat.ETCD;
            default ->
                throw new ConfigException("--grpc-snapshot-format must be stele or etcd, got '" + snapshotFormat + "'");
        };
    }

    List<String> warnings() {
        return hasValidCost()
                ? List.of()
                : List.of("--bcrypt-cost " + bcryptCost + " is out of range: using "
                        + FrontEndSettings.DEFAULT.bcryptCost());
    }

    private boolean hasValidCost() {
        return bcryptCost >= FrontEndConfig.BCRYPT_COST_MIN && bcryptCost <= FrontEndConfig.BCRYPT_COST_MAX;
    }

    /** The items of a comma-separated list. */
    static List<String> names(String text) {
        return Arrays.stream(text.split(",", -1))
                .map(String::trim)
                .filter(name -> !name.isEmpty())
                .toList();
    }

    private static List<ListenUrl> urls(String flag, String text) {
        return text == null || text.isEmpty() ? List.of() : ListenUrl.parseClientList(flag, text);
    }

    /** Parses a duration, rounding up so that a positive one does not become 0. */
    private static long millis(String flag, String text) {
        long ns = GoDuration.parseNsOrZero(text);
        if (ns < 0) {
            throw new ConfigException(flag + " must be a time such as 2h or 20s, got '" + text + "'");
        }
        long nsPerMs = TimeUnit.MILLISECONDS.toNanos(1);
        return ns / nsPerMs + (ns % nsPerMs == 0 ? 0 : 1);
    }
}
