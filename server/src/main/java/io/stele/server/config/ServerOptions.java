package io.stele.server.config;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The server's flags. A value comes from the command line, else from the environment ({@code STELE_NAME} for
 * {@code --name}), else from {@code --config-file}, else from the default. etcd's variables ({@code ETCD_NAME}) count
 * as at etcd: only where there is no file.
 */
public final class ServerOptions {
    private static final String ENVIRONMENT_PREFIX = "STELE_";

    @Option(names = "--name", defaultValue = "default", description = "Human-readable name of this member.")
    private String name;

    @Option(
            names = "--data-dir",
            defaultValue = "stele.data",
            description = "Directory of everything durable (default: ${DEFAULT-VALUE}).")
    private Path dataDirectory;

    @Option(
            names = "--listen-client-urls",
            defaultValue = "http://127.0.0.1:2379",
            description = "Comma-separated URLs to listen on for clients (default: ${DEFAULT-VALUE}).")
    private String listenClientUrls;

    @Option(
            names = "--advertise-client-urls",
            description = "Comma-separated URLs that clients are told (default: those listened on).")
    private String advertiseClientUrls;

    @Mixin
    private final ClusterOptions cluster = new ClusterOptions();

    @Option(
            names = "--heartbeat-interval",
            defaultValue = "50",
            description = "Milliseconds of a heartbeat interval (default: ${DEFAULT-VALUE}).")
    private int heartbeatIntervalMs;

    @Option(
            names = "--election-timeout",
            defaultValue = "250",
            description =
                    "A follower campaigns after one to two times as many milliseconds (default: ${DEFAULT-VALUE}).")
    private int electionTimeoutMs;

    @Mixin
    private final FaceOptions faces = new FaceOptions();

    @Mixin
    private final TlsOptions tls = new TlsOptions();

    @Mixin
    private final AuthOptions auth = new AuthOptions();

    @Option(
            names = "--max-request-bytes",
            defaultValue = "1572864",
            description = "Largest request accepted, in bytes (default: ${DEFAULT-VALUE}).")
    private int maxRequestBytes;

    @Option(
            names = "--max-txn-ops",
            defaultValue = "128",
            description = "Most operations in one branch of a transaction (default: ${DEFAULT-VALUE}).")
    private int maxTxnOps;

    @Option(
            names = "--auto-compaction-mode",
            defaultValue = "periodic",
            description = "What --auto-compaction-retention counts: periodic or revision (default: ${DEFAULT-VALUE}).")
    private String autoCompactionMode;

    @Option(
            names = "--auto-compaction-retention",
            defaultValue = "0",
            description = "History that is kept: hours or a time like 30m (periodic), or revisions (revision);"
                    + " 0 keeps all (default: ${DEFAULT-VALUE}).")
    private String autoCompactionRetention;

    @Option(
            names = "--watch-progress-notify-interval",
            defaultValue = "10m",
            description = "A watch that asked for it is told how far it is after so long without an event, such as 5s"
                    + " (default: ${DEFAULT-VALUE}).")
    private String watchProgressNotifyInterval;

    @Option(
            names = "--checkpoint-bytes",
            defaultValue = "67108864",
            description = "Log bytes after which a checkpoint is written (default: ${DEFAULT-VALUE}).")
    private long checkpointBytes;

    @Option(
            names = "--wal-segment-bytes",
            defaultValue = "67108864",
            description = "Length of one write-ahead log file (default: ${DEFAULT-VALUE}).")
    private int walSegmentBytes;

    @Option(
            names = "--quota-backend-bytes",
            defaultValue = "-1",
            description = "Bytes of live data and history beyond which nothing is added; 0: 2 GiB, as etcd has it;"
                    + " negative: what the disk holds (default: ${DEFAULT-VALUE}).")
    private long quotaBackendBytes;

    @Option(
            names = "--io-threads",
            defaultValue = "0",
            description = "Threads that serve the network; 0: the node's own thread does (default: ${DEFAULT-VALUE}).")
    private int ioThreads;

    @Option(
            names = "--threading-mode",
            defaultValue = "SHARED",
            description = "SHARED for few cores, DEDICATED for cores to spare (default: ${DEFAULT-VALUE}).")
    private ThreadingMode threadingMode;

    @Option(
            names = "--log-level",
            defaultValue = "info",
            description = "One of debug, info, warn, error (default: ${DEFAULT-VALUE}).")
    private String logLevel;

    @Option(
            names = "--feature-level-max",
            paramLabel = "LEVEL",
            description = "Highest feature level that this member offers. Set it during an upgrade to keep rollback"
                    + " possible (default: the highest that this release supports).")
    private Integer featureLevelMax;

    @Option(
            names = "--warning-apply-duration",
            paramLabel = "DURATION",
            defaultValue = "100ms",
            description = "Log a warning when applying a request takes longer (default: ${DEFAULT-VALUE}).")
    private String warningApplyDuration;

    @Option(
            names = "--warning-unary-request-duration",
            paramLabel = "DURATION",
            defaultValue = "300ms",
            description = "Log a warning when a request takes longer in total (default: ${DEFAULT-VALUE}).")
    private String warningUnaryRequestDuration;

    @Option(names = "--config-file", description = "YAML file with any of these flags as keys, without the dashes.")
    @SuppressWarnings("UnusedVariable") // here for the help and for unknown-flag checks; read before parsing
    private Path configFile;

    /** Checks everything. Throws {@link ConfigException} with one line that says what to do. */
    public ServerConfig toConfig() {
        if (threadingMode == ThreadingMode.INVOKER) {
            throw new ConfigException("--threading-mode must be SHARED or DEDICATED: INVOKER is for embedding");
        }
        String level = logLevel.toLowerCase(Locale.ROOT).replaceFirst("^(dpanic|panic|fatal)$", "error");
        if (!level.matches("debug|info|warn|error")) {
            throw new ConfigException("--log-level must be one of debug, info, warn, error, got '" + logLevel + "'");
        }
        var listen = ListenUrl.parseClientList("--listen-client-urls", listenClientUrls);
        var advertise = advertiseClientUrls == null
                ? listen
                : ListenUrl.parseClientList("--advertise-client-urls", advertiseClientUrls);
        ServerConfig config = new ServerConfig(
                name,
                dataDirectory,
                listen,
                advertise,
                cluster.toConfig(name, Files.exists(dataDirectory.resolve("superblock"))),
                heartbeatIntervalMs,
                electionTimeoutMs,
                maxRequestBytes,
                maxTxnOps,
                checkpointBytes,
                walSegmentBytes,
                quotaBackendBytes == 0 ? ServerConfig.QUOTA_BACKEND_BYTES_OF_ZERO : quotaBackendBytes,
                ioThreads,
                threadingMode,
                AutoCompaction.parse(autoCompactionMode, autoCompactionRetention),
                watchProgressNotifyMs(),
                faces.toConfig(),
                level,
                optionalSettings());
        config.requireCertificates();
        return config;
    }

    private OptionalSettings optionalSettings() {
        OptionalSettings defaults = OptionalSettings.DEFAULT;
        return defaults.toBuilder()
                .clientTls(tls.client())
                .peerTls(tls.peer())
                .auth(auth.toConfig())
                .featureLevelMax(featureLevelMax == null ? defaults.featureLevelMax() : featureLevelMax)
                .warningApplyDurationNs(
                        durationNs("--warning-apply-duration", warningApplyDuration, defaults.warningApplyDurationNs()))
                .warningUnaryRequestDurationNs(durationNs(
                        "--warning-unary-request-duration",
                        warningUnaryRequestDuration,
                        defaults.warningUnaryRequestDurationNs()))
                .build();
    }

    /** As in etcd, 0 selects the default. */
    private static long durationNs(String flag, String text, long defaultNs) {
        long ns = GoDuration.parseNs(text);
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
        String path = configFileNamed(environment, args);
        Map<String, String> file = path == null ? Map.of() : ConfigFile.read(path);
        return argument -> {
            // Images often say in STELE_VERSION or ETCD_VERSION what they hold: that asks for nothing.
            if (!(argument instanceof CommandLine.Model.OptionSpec option)
                    || option.versionHelp()
                    || option.usageHelp()) {
                return null;
            }
            String flag = option.longestName().substring(2);
            String own = fromEnvironment(environment, flag);
            if (own != null || path != null) {
                return own != null ? own : file.get(flag);
            }
            return EtcdFlags.fromEnvironment(environment, flag);
        };
    }

    /** Null where the variable is not set, or to nothing. */
    private static String fromEnvironment(Map<String, String> environment, String flag) {
        String value = environment.get(variable(ENVIRONMENT_PREFIX, flag));
        return value == null || value.isEmpty() ? null : value;
    }

    static String variable(String prefix, String flag) {
        return prefix + flag.toUpperCase(Locale.ROOT).replace('-', '_');
    }

    /** On the command line the last one counts, as with every flag. */
    private static String configFileNamed(Map<String, String> environment, String[] args) {
        for (int i = args.length - 1; i >= 0; i--) {
            if (args[i].startsWith("--config-file=")) {
                return args[i].substring("--config-file=".length());
            }
            if (args[i].equals("--config-file") && i + 1 < args.length) {
                return args[i + 1];
            }
        }
        String own = fromEnvironment(environment, "config-file");
        return own != null ? own : EtcdFlags.fromEnvironment(environment, "config-file");
    }
}
