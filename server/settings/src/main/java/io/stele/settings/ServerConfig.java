package io.stele.settings;

import io.stele.consensus.RaftConfig;
import io.stele.index.IndexContext;
import io.stele.transport.tls.TlsSettings;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A node's validated configuration. {@link Builder} describes each setting. */
public final class ServerConfig {
    public static final int MAX_REQUEST_BYTES_DEFAULT = 1536 * 1024;
    public static final int MAX_REQUEST_BYTES_MAX = 32 * 1024 * 1024;
    public static final int MAX_TXN_OPS_DEFAULT = 128;
    public static final int MAX_TXN_OPS_MAX = 16 * 1024;
    public static final long CHECKPOINT_BYTES_DEFAULT = 64L * 1024 * 1024;
    public static final int WAL_SEGMENT_BYTES_DEFAULT = 64 * 1024 * 1024;
    public static final int WAL_SEGMENT_BYTES_MAX = 512 * 1024 * 1024;
    public static final int WAL_SEGMENT_STEP = 4096;
    /** The quota that 0 selects on the command line, as in etcd. */
    public static final long QUOTA_BACKEND_BYTES_OF_ZERO = 2L * 1024 * 1024 * 1024;

    public static final int ELECTION_TIMEOUT_MS_MAX = 50_000;
    public static final long WATCH_PROGRESS_NOTIFY_MS_DEFAULT = 600_000;
    public static final long WATCH_PROGRESS_NOTIFY_MS_MIN = 100;

    public static final int FEATURE_LEVEL_UNCAPPED = Integer.MAX_VALUE;

    private static final long CLIENT_BYTES_MIN = 1024 * 1024;

    private final Builder values;

    /** The settings before they are checked. Their defaults suit a node that a test drives; the flags have others. */
    public static final class Builder implements Cloneable {
        /** This member's name, unique in its cluster. */
        public String name;

        /** Where everything durable lives. */
        public Path dataDirectory;

        /** The initial members and the peer URLs. */
        public ClusterConfig cluster;

        /** Where the WAL is kept; null for the data directory. */
        public Path walDirectory;

        /** Where clients connect to. */
        public List<ListenUrl> listenClientUrls = List.of(new ListenUrl("127.0.0.1", 0));

        /** The URLs published in the member list. */
        public List<ListenUrl> advertiseClientUrls = listenClientUrls;

        /** The length of a tick. */
        public int heartbeatIntervalMs = 100;

        /** How long a follower waits for its leader. */
        public int electionTimeoutMs = 1000;

        /** A leader hands over to a member with a higher priority. */
        public int leaderPriority = RaftConfig.LEADER_PRIORITY_DEFAULT;

        /** Longer requests are refused. */
        public int maxRequestBytes = MAX_REQUEST_BYTES_DEFAULT;

        /** Transactions with more operations in one branch are refused. */
        public int maxTxnOps = MAX_TXN_OPS_DEFAULT;

        /** The heap for connections, calls and watches; 0 for five eighths of the heap limit. */
        public long clientBytesMax;

        /** The WAL bytes after which the page store is checkpointed. */
        public long checkpointBytes = CHECKPOINT_BYTES_DEFAULT;

        /** The length of one WAL file. */
        public int walSegmentBytes = WAL_SEGMENT_BYTES_DEFAULT;

        /** The live data and history beyond which nothing is added; 0 or less for no limit. */
        public long quotaBackendBytes;

        /** The memory budget of the key index; 0 disables it. */
        public long keyIndexBytes = IndexContext.BYTES_DEFAULT;

        /** The threads that serve the network; with 0, the node's own thread does. */
        public int ioThreads = 1;

        /** How the agents are spread over threads. */
        public ThreadingMode threadingMode = ThreadingMode.INVOKER;

        public AutoCompaction autoCompaction = AutoCompaction.OFF;

        /** The interval between progress notifications on idle watches that request them. */
        public long watchProgressNotifyMs = WATCH_PROGRESS_NOTIFY_MS_DEFAULT;

        public FrontEndConfig frontEnds = FrontEndConfig.DEFAULT;

        /** TLS of the client and metrics listeners. */
        public TlsSettings clientTls = TlsSettings.NONE;

        public TlsSettings peerTls = TlsSettings.NONE;

        public AuthConfig auth = AuthConfig.DEFAULT;

        public BackupConfig backup = BackupConfig.OFF;

        /** The highest feature level that this member offers to its cluster. */
        public int featureLevelMax = FEATURE_LEVEL_UNCAPPED;

        /** The least severe level that is logged. */
        public String logLevel = "error";

        /** Applying a request for longer than this logs a warning. */
        public long warningApplyDurationNs = TimeUnit.MILLISECONDS.toNanos(100);

        /** A request that takes longer than this in total logs a warning. */
        public long warningUnaryRequestDurationNs = TimeUnit.MILLISECONDS.toNanos(300);

        /** Null if distributed tracing is off. */
        public TracingConfig tracing;

        public Builder(String name, Path dataDirectory, ClusterConfig cluster) {
            this.name = name;
            this.dataDirectory = dataDirectory;
            this.cluster = cluster;
        }

        /** Throws {@link ConfigException} with one line that names the wrong flag. */
        public ServerConfig build() {
            require(!name.isBlank(), "--name must not be empty");
            require(!listenClientUrls.isEmpty(), "--listen-client-urls must name at least one URL");
            cluster.checkFor(name);
            require(heartbeatIntervalMs > 0, "--heartbeat-interval must be positive, got " + heartbeatIntervalMs);
            require(
                    electionTimeoutMs >= 5L * heartbeatIntervalMs,
                    "--election-timeout[" + electionTimeoutMs
                            + "ms] should be at least as 5 times as --heartbeat-interval[" + heartbeatIntervalMs
                            + "ms]");
            require(
                    electionTimeoutMs <= ELECTION_TIMEOUT_MS_MAX,
                    "--election-timeout[" + electionTimeoutMs + "ms] is too long, and should be set less than "
                            + ELECTION_TIMEOUT_MS_MAX + "ms");
            require(
                    maxRequestBytes >= 1024 && maxRequestBytes <= MAX_REQUEST_BYTES_MAX,
                    "--max-request-bytes must be between 1024 and " + MAX_REQUEST_BYTES_MAX + ", got "
                            + maxRequestBytes);
            require(
                    maxTxnOps >= 1 && maxTxnOps <= MAX_TXN_OPS_MAX,
                    "--max-txn-ops must be between 1 and " + MAX_TXN_OPS_MAX + ", got " + maxTxnOps);
            require(
                    walSegmentBytes >= walSegmentBytesMin(maxRequestBytes),
                    "--wal-segment-bytes must be at least " + walSegmentBytesMin(maxRequestBytes)
                            + " for this --max-request-bytes, got " + walSegmentBytes);
            require(
                    walSegmentBytes % WAL_SEGMENT_STEP == 0 && walSegmentBytes <= WAL_SEGMENT_BYTES_MAX,
                    "--wal-segment-bytes must be a multiple of " + WAL_SEGMENT_STEP + " and at most "
                            + WAL_SEGMENT_BYTES_MAX + ", got " + walSegmentBytes);
            require(
                    checkpointBytes >= 1024 * 1024,
                    "--checkpoint-bytes must be at least 1048576 (1 MiB), got " + checkpointBytes);
            require(
                    watchProgressNotifyMs >= WATCH_PROGRESS_NOTIFY_MS_MIN,
                    "--watch-progress-notify-interval must be at least " + WATCH_PROGRESS_NOTIFY_MS_MIN + "ms, got "
                            + watchProgressNotifyMs + "ms");
            require(ioThreads >= 0 && ioThreads <= 64, "--io-threads must be between 0 and 64, got " + ioThreads);
            require(leaderPriority >= 0, "--leader-priority must not be negative, got " + leaderPriority);
            require(
                    clientBytesMax == 0 || clientBytesMax >= CLIENT_BYTES_MIN,
                    "--max-client-bytes must be 0 or at least 1048576 (1 MiB), got " + clientBytesMax);
            require(
                    keyIndexBytes == 0 || keyIndexBytes >= IndexContext.BYTES_MIN,
                    "--key-index-bytes must be 0 or at least 1048576 (1 MiB), got " + keyIndexBytes);
            require(featureLevelMax >= 1, "--feature-level-max must be at least 1, got " + featureLevelMax);
            return new ServerConfig(copy());
        }

        private Builder copy() {
            try {
                return (Builder) clone();
            } catch (CloneNotSupportedException e) {
                throw new AssertionError(e);
            }
        }
    }

    private ServerConfig(Builder values) {
        this.values = values;
    }

    public Builder toBuilder() {
        return values.copy();
    }

    public ServerConfig withFeatureLevelMax(int level) {
        Builder changed = toBuilder();
        changed.featureLevelMax = level;
        return changed.build();
    }

    public String name() {
        return values.name;
    }

    public Path dataDirectory() {
        return values.dataDirectory;
    }

    public ClusterConfig cluster() {
        return values.cluster;
    }

    public Path walDirectory() {
        return values.walDirectory;
    }

    public List<ListenUrl> listenClientUrls() {
        return values.listenClientUrls;
    }

    public List<ListenUrl> advertiseClientUrls() {
        return values.advertiseClientUrls;
    }

    public int heartbeatIntervalMs() {
        return values.heartbeatIntervalMs;
    }

    public int electionTimeoutMs() {
        return values.electionTimeoutMs;
    }

    public int leaderPriority() {
        return values.leaderPriority;
    }

    public int maxRequestBytes() {
        return values.maxRequestBytes;
    }

    public int maxTxnOps() {
        return values.maxTxnOps;
    }

    public long clientBytesMax() {
        return values.clientBytesMax;
    }

    public long checkpointBytes() {
        return values.checkpointBytes;
    }

    public int walSegmentBytes() {
        return values.walSegmentBytes;
    }

    public long quotaBackendBytes() {
        return values.quotaBackendBytes;
    }

    public long keyIndexBytes() {
        return values.keyIndexBytes;
    }

    public int ioThreads() {
        return values.ioThreads;
    }

    public ThreadingMode threadingMode() {
        return values.threadingMode;
    }

    public AutoCompaction autoCompaction() {
        return values.autoCompaction;
    }

    public long watchProgressNotifyMs() {
        return values.watchProgressNotifyMs;
    }

    public FrontEndConfig frontEnds() {
        return values.frontEnds;
    }

    public TlsSettings clientTls() {
        return values.clientTls;
    }

    public TlsSettings peerTls() {
        return values.peerTls;
    }

    public AuthConfig auth() {
        return values.auth;
    }

    public BackupConfig backup() {
        return values.backup;
    }

    public int featureLevelMax() {
        return values.featureLevelMax;
    }

    public String logLevel() {
        return values.logLevel;
    }

    public long warningApplyDurationNs() {
        return values.warningApplyDurationNs;
    }

    public long warningUnaryRequestDurationNs() {
        return values.warningUnaryRequestDurationNs;
    }

    public TracingConfig tracing() {
        return values.tracing;
    }

    /** The free space below which the disk counts as full: a WAL segment and a few requests. */
    public long diskReserveBytes() {
        return walSegmentBytes() + 4L * maxRequestBytes();
    }

    /** Two requests, except that the default suits every request limit. */
    private static long walSegmentBytesMin(int maxRequestBytes) {
        return Math.min(WAL_SEGMENT_BYTES_DEFAULT, 2L * (maxRequestBytes + 64 * 1024));
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new ConfigException(message);
        }
    }

    /** Throws {@link ConfigException} if a listener uses TLS and has no certificate. */
    public void requireCertificates() {
        requireCertificate("--listen-client-urls", listenClientUrls(), clientTls(), "--");
        requireCertificate("--listen-client-http-urls", frontEnds().listenHttpUrls(), clientTls(), "--");
        requireCertificate("--listen-metrics-urls", frontEnds().listenMetricsUrls(), clientTls(), "--");
        requireCertificate("--listen-peer-urls", cluster().listenPeerUrls(), peerTls(), "--peer-");
    }

    private static void requireCertificate(String flag, List<ListenUrl> urls, TlsSettings tls, String prefix) {
        for (ListenUrl url : urls) {
            if (url.isTls() && !tls.hasCertificate()) {
                throw new ConfigException(flag + ": " + url + " needs a certificate: set " + prefix + "cert-file and "
                        + prefix + "key-file, or " + prefix + "auto-tls");
            }
        }
    }
}
