package io.stele.server.config;

import io.stele.consensus.RaftConfig;
import io.stele.machine.RequestLevel;
import io.stele.protocol.GoDuration;
import io.stele.settings.AutoCompaction;
import io.stele.settings.ConfigException;
import io.stele.settings.ListenUrl;
import io.stele.settings.ServerConfig;
import io.stele.settings.ThreadingMode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The server's flags. {@link FlagDefaults} supplies those that are not on the command line.
 */
public final class ServerOptions {
    private static final int ELECTION_TIMEOUT_MS_DEFAULT = 250;
    private static final int ELECTION_TIMEOUT_MS_OF_ETCD = 1000;

    @Flag(topic = HelpTopic.MEMBER, scope = FlagClass.HOST)
    @Option(
            names = "--name",
            defaultValue = DefaultDataDirectory.NAME_DEFAULT,
            paramLabel = "NAME",
            description = "Name of this member, unique in its cluster (default: ${DEFAULT-VALUE}).")
    private String name;

    @Flag(topic = HelpTopic.MEMBER, scope = FlagClass.HOST)
    @Option(
            names = "--data-dir",
            paramLabel = "DIR",
            description = "Directory for the WAL and the page store (default: NAME.stele, but stele.data for the"
                    + " default name, or if a restore or an earlier release has left that).")
    private Path givenDataDirectory;

    @Flag(topic = HelpTopic.MEMBER, scope = FlagClass.HOST)
    @Option(
            names = "--wal-dir",
            paramLabel = "DIR",
            description = "Directory for the WAL, for example on a disk of its own. An existing WAL is not moved"
                    + " (default: --data-dir).")
    private Path walDirectory;

    @Flag(topic = HelpTopic.CLIENT_LISTENERS, scope = FlagClass.HOST)
    @Option(
            names = "--listen-client-urls",
            defaultValue = "http://127.0.0.1:2379",
            paramLabel = "URLS",
            description = "URLs to listen on for clients: http://, https://, unix:// or unixs://. Each serves the"
                    + " native protocol, gRPC and HTTP (default: ${DEFAULT-VALUE}).")
    private String listenClientUrls;

    @Flag(topic = HelpTopic.CLIENT_LISTENERS, scope = FlagClass.HOST)
    @Option(
            names = "--advertise-client-urls",
            paramLabel = "URLS",
            description = "Client URLs to publish in the member list (default: --listen-client-urls).")
    private String advertiseClientUrls;

    @Mixin
    private final ClusterOptions cluster = new ClusterOptions();

    @Flag(topic = HelpTopic.ELECTIONS, scope = FlagClass.CLUSTER)
    @Option(
            names = "--heartbeat-interval",
            defaultValue = "50",
            paramLabel = "MS",
            description = "Milliseconds between heartbeats from the leader (default: ${DEFAULT-VALUE}).")
    private int heartbeatIntervalMs;

    @Flag(topic = HelpTopic.ELECTIONS, scope = FlagClass.CLUSTER)
    @Option(
            names = "--election-timeout",
            paramLabel = "MS",
            description = "A follower starts an election after one to two times this many milliseconds without a"
                    + " heartbeat. At least 5 heartbeats (default: 250, or 10 heartbeats if --heartbeat-interval"
                    + " is over 50; at least 1000 if --max-request-bytes is over 8 MiB).")
    private Integer electionTimeoutMs;

    @Flag(topic = HelpTopic.ELECTIONS, scope = FlagClass.HOST)
    @Option(
            names = "--leader-priority",
            paramLabel = "NUMBER",
            defaultValue = "" + RaftConfig.LEADER_PRIORITY_DEFAULT,
            description = "Leadership moves to the healthy voter with the highest priority. A member with 0 leads only"
                    + " until another can take over (default: ${DEFAULT-VALUE}).")
    private int leaderPriority;

    @Mixin
    private final FrontEndOptions frontEnds = new FrontEndOptions();

    @Mixin
    private final TlsOptions tls = new TlsOptions();

    @Mixin
    private final AuthOptions auth = new AuthOptions();

    @Mixin
    private final BackupOptions backup = new BackupOptions();

    @Mixin
    private final TracingOptions tracing = new TracingOptions();

    @Mixin
    private final HostOptions host = new HostOptions();

    @Flag(topic = HelpTopic.LIMITS, scope = FlagClass.CLUSTER, needsTrial = false)
    @Option(
            names = "--max-request-bytes",
            defaultValue = "1572864",
            paramLabel = "BYTES",
            description = "Maximum size of a request. Values over 32 MiB count as 32 MiB (default: ${DEFAULT-VALUE}).")
    private long maxRequestBytes;

    @Flag(topic = HelpTopic.LIMITS, scope = FlagClass.CLUSTER, needsTrial = false)
    @Option(
            names = "--max-txn-ops",
            defaultValue = "128",
            paramLabel = "N",
            description = "Maximum number of operations in one branch of a transaction. Values over 16384 count as"
                    + " 16384 (default: ${DEFAULT-VALUE}).")
    private long maxTxnOps;

    @Flag(topic = HelpTopic.STORAGE, scope = FlagClass.CLUSTER, needsTrial = false)
    @Option(
            names = "--auto-compaction-mode",
            defaultValue = "periodic",
            paramLabel = "MODE",
            description = "Unit of --auto-compaction-retention: periodic or revision (default: ${DEFAULT-VALUE}).")
    private String autoCompactionMode;

    @Flag(topic = HelpTopic.STORAGE, scope = FlagClass.CLUSTER, needsTrial = false)
    @Option(
            names = "--auto-compaction-retention",
            defaultValue = "",
            paramLabel = "AMOUNT",
            description = "MVCC history to keep: hours or a duration (periodic), or a number of revisions"
                    + " (revision). auto keeps what fits a budget that follows from the disks, and 0 keeps everything"
                    + " (default: auto in a new cluster, 0 in one that was upgraded or restored).")
    private String autoCompactionRetention;

    @Flag(topic = HelpTopic.LIMITS, scope = FlagClass.CLUSTER)
    @Option(
            names = "--watch-progress-notify-interval",
            defaultValue = "10m",
            paramLabel = "DURATION",
            description = "Interval between progress notifications on idle watches created with progress_notify"
                    + " (default: ${DEFAULT-VALUE}).")
    private String watchProgressNotifyInterval;

    @Flag(topic = HelpTopic.STORAGE, scope = FlagClass.HOST)
    @Option(
            names = "--checkpoint-bytes",
            defaultValue = "67108864",
            paramLabel = "BYTES",
            description = "WAL bytes between checkpoints of the page store. Less makes crash recovery faster and"
                    + " writes more to disk (default: ${DEFAULT-VALUE}).")
    private long checkpointBytes;

    @Flag(topic = HelpTopic.STORAGE, scope = FlagClass.HOST)
    @Option(
            names = "--wal-segment-bytes",
            defaultValue = "67108864",
            paramLabel = "BYTES",
            description = "Size of one WAL file (default: ${DEFAULT-VALUE}).")
    private int walSegmentBytes;

    @Flag(topic = HelpTopic.STORAGE, scope = FlagClass.HOST)
    @Option(
            names = "--key-index-bytes",
            paramLabel = "BYTES",
            description = "Memory limit of the key index, which speeds up single-key reads. 0 disables it"
                    + " (default: 268435456, or an eighth of the direct memory if that is less).")
    private Long keyIndexBytes;

    @Flag(topic = HelpTopic.LIMITS, scope = FlagClass.HOST)
    @Option(
            names = "--warm-up-timeout",
            defaultValue = "10s",
            paramLabel = "DURATION",
            description = "Longest time for which a starting cluster member runs sample requests against scratch data"
                    + " before it opens its client ports. 0 disables the warm-up (default: ${DEFAULT-VALUE}).")
    private String warmUpTimeout;

    @Flag(topic = HelpTopic.STORAGE, scope = FlagClass.CLUSTER, needsTrial = false)
    @Option(
            names = "--quota-backend-bytes",
            defaultValue = "-1",
            paramLabel = "BYTES",
            description = "Raise the NOSPACE alarm and refuse new data when keys and history exceed this size. 0"
                    + " means 2 GiB, as in etcd; a negative value means no quota (default: ${DEFAULT-VALUE}).")
    private long quotaBackendBytes;

    @Flag(topic = HelpTopic.LIMITS, scope = FlagClass.HOST)
    @Option(
            names = "--io-threads",
            paramLabel = "N",
            description = "Threads that serve native connections and answer their gets. With 0, the node thread does"
                    + " (default: half of the cores, at most 8; 0 on fewer than 4 cores, and in DEDICATED mode).")
    private Integer ioThreads;

    @Flag(topic = HelpTopic.LIMITS, scope = FlagClass.HOST)
    @Option(
            names = "--threading-mode",
            defaultValue = "SHARED",
            paramLabel = "MODE",
            description = "SHARED: threads sleep when idle. DEDICATED: they spin for lower latency, which needs "
                    + HostDefaults.DEDICATED_CORES_MIN + " cores (default: ${DEFAULT-VALUE}).")
    private ThreadingMode threadingMode;

    @Flag(topic = HelpTopic.LOGS, scope = FlagClass.HOST)
    @Option(
            names = "--log-level",
            defaultValue = "info",
            paramLabel = "LEVEL",
            description = "Lowest level to log: debug, info, warn or error (default: ${DEFAULT-VALUE}).")
    private String logLevel;

    @Flag(topic = HelpTopic.UPGRADE, scope = FlagClass.CLUSTER)
    @Option(
            names = "--feature-level-max",
            paramLabel = "LEVEL",
            description = "Highest feature level that this member offers. Set it during an upgrade to keep rollback"
                    + " possible (default: the highest that this release supports).")
    private Integer featureLevelMax;

    @Flag(topic = HelpTopic.LOGS, scope = FlagClass.HOST)
    @Option(
            names = "--warning-apply-duration",
            paramLabel = "DURATION",
            defaultValue = "100ms",
            description = "Log a warning when applying a request takes longer (default: ${DEFAULT-VALUE}).")
    private String warningApplyDuration;

    @Flag(topic = HelpTopic.LOGS, scope = FlagClass.HOST)
    @Option(
            names = "--warning-unary-request-duration",
            paramLabel = "DURATION",
            defaultValue = "300ms",
            description = "Log a warning when a request takes longer in total (default: ${DEFAULT-VALUE}).")
    private String warningUnaryRequestDuration;

    @Flag(topic = HelpTopic.MEMBER, scope = FlagClass.HOST)
    @Option(
            names = "--config-file",
            paramLabel = "FILE",
            description = "YAML file with flag names as keys, in etcd's format.")
    private Path configFile;

    /** Checks everything. Throws {@link ConfigException} with one line that says what to do. */
    public ServerConfig toConfig() {
        return toConfig(checked -> {});
    }

    /**
     * Also waits for the other members, if a discovery token names them. Before that, {@code onChecked} gets the
     * configuration without them.
     */
    public ServerConfig toConfig(Consumer<ServerConfig> onChecked) {
        ServerConfig config = fromFlags();
        HostDefaults.requireCores(threadingMode, Runtime.getRuntime().availableProcessors());
        onChecked.accept(config);
        return cluster.discover(name, config.cluster()) ? fromFlags() : config;
    }

    /**
     * If the data directory is empty although the packaged service has run a member with this configuration, the file
     * that records that; else null. Such a member has lost its disk or its mount, and must not bootstrap a cluster.
     */
    public Path earlierBootstrap() {
        Path record = Path.of(configFile + ".bootstrapped");
        return isSet(configFile) && Files.exists(record) && !hasData() ? record : null;
    }

    private boolean hasData() {
        return Files.exists(dataDirectory().resolve("superblock"));
    }

    public HostOptions host() {
        return host;
    }

    /** Waits for no discovery token. */
    public ServerConfig fromFlags() {
        if (threadingMode == ThreadingMode.INVOKER) {
            throw new ConfigException("--threading-mode must be SHARED or DEDICATED: INVOKER is for embedding");
        }
        String level = logLevel.toLowerCase(Locale.ROOT).replaceFirst("^(dpanic|panic|fatal)$", "error");
        if (!level.matches("debug|info|warn|error")) {
            throw new ConfigException("--log-level must be one of debug, info, warn, error, got '" + logLevel + "'");
        }
        ServerConfig.Builder settings = settings();
        settings.logLevel = level;
        ServerConfig config = settings.build();
        if (!isSet(givenDataDirectory)) {
            EtcdData.checkDefaultDirectory(config, Path.of(name + ".etcd"));
        }
        config.requireCertificates();
        return config;
    }

    /** The values that etcd accepts, and that {@link #toConfig} had to change. */
    public List<String> warnings() {
        List<String> warnings = new ArrayList<>(frontEnds.warnings());
        warnings.addAll(auth.warnings());
        if (maxRequestBytes > ServerConfig.MAX_REQUEST_BYTES_MAX) {
            warnings.add("--max-request-bytes " + maxRequestBytes + " is more than Stele supports: requests over "
                    + ServerConfig.MAX_REQUEST_BYTES_MAX + " bytes are rejected");
        }
        if (maxTxnOps > ServerConfig.MAX_TXN_OPS_MAX) {
            warnings.add("--max-txn-ops " + maxTxnOps + " is more than Stele supports: using "
                    + ServerConfig.MAX_TXN_OPS_MAX);
        }
        return warnings;
    }

    private static int atMost(int limit, long value) {
        return (int) Math.max(Integer.MIN_VALUE, Math.min(limit, value));
    }

    private static boolean isSet(Path path) {
        return path != null && !path.toString().isEmpty();
    }

    private Path dataDirectory() {
        return isSet(givenDataDirectory) ? givenDataDirectory : DefaultDataDirectory.of(name, Path.of(""));
    }

    /**
     * A heartbeat that is too slow for the default gets etcd's ratio of 1 to 10. Long requests get etcd's default,
     * because the leader sends no heartbeat while it copies one.
     */
    private int electionTimeoutMs() {
        if (electionTimeoutMs != null) {
            return electionTimeoutMs;
        }
        int timeoutMs = 5L * heartbeatIntervalMs <= ELECTION_TIMEOUT_MS_DEFAULT
                ? ELECTION_TIMEOUT_MS_DEFAULT
                : (int) Math.min(10L * heartbeatIntervalMs, ServerConfig.ELECTION_TIMEOUT_MS_MAX);
        return maxRequestBytes > RequestLevel.BASE_LENGTH_MAX
                ? Math.max(timeoutMs, ELECTION_TIMEOUT_MS_OF_ETCD)
                : timeoutMs;
    }

    private ServerConfig.Builder settings() {
        Path directory = dataDirectory();
        var listen = ListenUrl.parseClientList("--listen-client-urls", listenClientUrls);
        var advertise = advertiseClientUrls == null || advertiseClientUrls.isEmpty()
                ? listen
                : ListenUrl.parseClientList("--advertise-client-urls", advertiseClientUrls);
        var config = new ServerConfig.Builder(name, directory, cluster.toConfig(name, hasData()));
        config.walDirectory = isSet(walDirectory) ? walDirectory : null;
        config.listenClientUrls = listen;
        config.advertiseClientUrls = advertise;
        config.heartbeatIntervalMs = heartbeatIntervalMs;
        config.electionTimeoutMs = electionTimeoutMs();
        config.leaderPriority = leaderPriority;
        config.maxRequestBytes = atMost(ServerConfig.MAX_REQUEST_BYTES_MAX, maxRequestBytes);
        config.maxTxnOps = atMost(ServerConfig.MAX_TXN_OPS_MAX, maxTxnOps);
        config.clientBytesMax = frontEnds.clientBytesMax();
        config.checkpointBytes = checkpointBytes;
        config.walSegmentBytes = walSegmentBytes;
        config.quotaBackendBytes =
                quotaBackendBytes == 0 ? ServerConfig.QUOTA_BACKEND_BYTES_OF_ZERO : quotaBackendBytes;
        config.keyIndexBytes = keyIndexBytes == null ? HostDefaults.keyIndexBytes() : keyIndexBytes;
        config.ioThreads = ioThreads == null ? HostDefaults.ioThreads(threadingMode) : ioThreads;
        config.threadingMode = threadingMode;
        config.autoCompaction = AutoCompaction.parse(autoCompactionMode, autoCompactionRetention);
        config.watchProgressNotifyMs = watchProgressNotifyMs();
        config.frontEnds = frontEnds.toConfig();
        config.clientTls = tls.client();
        config.peerTls = tls.peer();
        config.auth = auth.toConfig();
        config.backup = backup.toConfig(directory);
        config.tracing = tracing.toConfig();
        config.featureLevelMax = featureLevelMax == null ? config.featureLevelMax : featureLevelMax;
        config.warningApplyDurationNs =
                durationNs("--warning-apply-duration", warningApplyDuration, config.warningApplyDurationNs);
        config.warningUnaryRequestDurationNs = durationNs(
                "--warning-unary-request-duration", warningUnaryRequestDuration, config.warningUnaryRequestDurationNs);
        return config;
    }

    /** Not part of {@link #toConfig}: only the {@code stele} command warms up, embedded servers do not. */
    public long warmUpTimeoutNs() {
        return durationNs("--warm-up-timeout", warmUpTimeout, 0);
    }

    /** As in etcd, 0 or less selects the default. */
    private static long durationNs(String flag, String text, long defaultNs) {
        long ns = GoDuration.parseNsOrZero(text);
        if (ns < 0) {
            throw new ConfigException(flag + " must be a time such as 10m or 5s, got '" + text + "'");
        }
        return ns == 0 ? defaultNs : ns;
    }

    private long watchProgressNotifyMs() {
        long ns = durationNs(
                "--watch-progress-notify-interval",
                watchProgressNotifyInterval,
                TimeUnit.MILLISECONDS.toNanos(ServerConfig.WATCH_PROGRESS_NOTIFY_MS_DEFAULT));
        return Math.max(TimeUnit.NANOSECONDS.toMillis(ns), ServerConfig.WATCH_PROGRESS_NOTIFY_MS_MIN);
    }

    /** Where picocli finds values that are not on the command line. */
    public static CommandLine.IDefaultValueProvider defaults(Map<String, String> environment, String[] args) {
        return new FlagDefaults(environment, args);
    }
}
