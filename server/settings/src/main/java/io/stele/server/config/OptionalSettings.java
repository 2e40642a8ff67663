package io.stele.server.config;

import io.stele.index.IndexContext;
import io.stele.transport.tls.TlsSettings;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/**
 * The part of a {@link ServerConfig} that has defaults. New settings go here, so that the constructors of
 * {@code ServerConfig} stay as they are. Set them with {@link ServerConfig#with}: later releases add components.
 *
 * @param clientTls TLS of the client and metrics listeners
 * @param peerTls TLS between members
 * @param auth tokens and the audit log
 * @param featureLevelMax the highest feature level that this member offers to its cluster
 * @param warningApplyDurationNs applying a request for longer than this logs a warning
 * @param warningUnaryRequestDurationNs a request that takes longer than this in total logs a warning
 * @param keyIndexBytes the memory budget of the key index; 0 disables it
 * @param walDirectory where the WAL is kept; null for the data directory
 * @param backup continuous backup
 * @param tracing distributed tracing; null if it is off
 */
public record OptionalSettings(
        TlsSettings clientTls,
        TlsSettings peerTls,
        AuthConfig auth,
        int featureLevelMax,
        long warningApplyDurationNs,
        long warningUnaryRequestDurationNs,
        long keyIndexBytes,
        Path walDirectory,
        BackupConfig backup,
        TracingConfig tracing) {
    public static final int FEATURE_LEVEL_UNCAPPED = Integer.MAX_VALUE;
    public static final OptionalSettings DEFAULT = new OptionalSettings(
            TlsSettings.NONE,
            TlsSettings.NONE,
            AuthConfig.DEFAULT,
            FEATURE_LEVEL_UNCAPPED,
            TimeUnit.MILLISECONDS.toNanos(100),
            TimeUnit.MILLISECONDS.toNanos(300),
            IndexContext.BYTES_DEFAULT);

    public OptionalSettings {
        if (featureLevelMax < 1) {
            throw new ConfigException("--feature-level-max must be at least 1, got " + featureLevelMax);
        }
        if (keyIndexBytes != 0 && keyIndexBytes < IndexContext.BYTES_MIN) {
            throw new ConfigException("--key-index-bytes must be 0 or at least 1048576 (1 MiB), got " + keyIndexBytes);
        }
    }

    /** Without tracing. */
    @SuppressWarnings("checkstyle:ParameterNumber")
    public OptionalSettings(
            TlsSettings clientTls,
            TlsSettings peerTls,
            AuthConfig auth,
            int featureLevelMax,
            long warningApplyDurationNs,
            long warningUnaryRequestDurationNs,
            long keyIndexBytes,
            Path walDirectory,
            BackupConfig backup) {
        this(
                clientTls,
                peerTls,
                auth,
                featureLevelMax,
                warningApplyDurationNs,
                warningUnaryRequestDurationNs,
                keyIndexBytes,
                walDirectory,
                backup,
                null);
    }

    /** Without continuous backup. */
    public OptionalSettings(
            TlsSettings clientTls,
            TlsSettings peerTls,
            AuthConfig auth,
            int featureLevelMax,
            long warningApplyDurationNs,
            long warningUnaryRequestDurationNs,
            long keyIndexBytes,
            Path walDirectory) {
        this(
                clientTls,
                peerTls,
                auth,
                featureLevelMax,
                warningApplyDurationNs,
                warningUnaryRequestDurationNs,
                keyIndexBytes,
                walDirectory,
                BackupConfig.OFF);
    }

    /** With the WAL in the data directory. */
    public OptionalSettings(
            TlsSettings clientTls,
            TlsSettings peerTls,
            AuthConfig auth,
            int featureLevelMax,
            long warningApplyDurationNs,
            long warningUnaryRequestDurationNs,
            long keyIndexBytes) {
        this(
                clientTls,
                peerTls,
                auth,
                featureLevelMax,
                warningApplyDurationNs,
                warningUnaryRequestDurationNs,
                keyIndexBytes,
                null);
    }

    public Builder toBuilder() {
        return new Builder(this);
    }

    /** Collects the values of a {@link OptionalSettings}; see there for their meaning. */
    public static final class Builder {
        private TlsSettings clientTls;
        private TlsSettings peerTls;
        private AuthConfig auth;
        private int featureLevelMax;
        private long warningApplyDurationNs;
        private long warningUnaryRequestDurationNs;
        private long keyIndexBytes;
        private Path walDirectory;
        private BackupConfig backup;
        private TracingConfig tracing;

        private Builder(OptionalSettings from) {
            clientTls = from.clientTls();
            peerTls = from.peerTls();
            auth = from.auth();
            featureLevelMax = from.featureLevelMax();
            warningApplyDurationNs = from.warningApplyDurationNs();
            warningUnaryRequestDurationNs = from.warningUnaryRequestDurationNs();
            keyIndexBytes = from.keyIndexBytes();
            walDirectory = from.walDirectory();
            backup = from.backup();
            tracing = from.tracing();
        }

        public Builder clientTls(TlsSettings value) {
            clientTls = value;
            return this;
        }

        public Builder peerTls(TlsSettings value) {
            peerTls = value;
            return this;
        }

        public Builder auth(AuthConfig value) {
            auth = value;
            return this;
        }

        public Builder featureLevelMax(int value) {
            featureLevelMax = value;
            return this;
        }

        public Builder warningApplyDurationNs(long value) {
            warningApplyDurationNs = value;
            return this;
        }

        public Builder warningUnaryRequestDurationNs(long value) {
            warningUnaryRequestDurationNs = value;
            return this;
        }

        public Builder keyIndexBytes(long value) {
            keyIndexBytes = value;
            return this;
        }

        public Builder walDirectory(Path value) {
            walDirectory = value;
            return this;
        }

        public Builder backup(BackupConfig value) {
            backup = value;
            return this;
        }

        public Builder tracing(TracingConfig value) {
            tracing = value;
            return this;
        }

        public OptionalSettings build() {
            return new OptionalSettings(
                    clientTls,
                    peerTls,
                    auth,
                    featureLevelMax,
                    warningApplyDurationNs,
                    warningUnaryRequestDurationNs,
                    keyIndexBytes,
                    walDirectory,
                    backup,
                    tracing);
        }
    }
}
