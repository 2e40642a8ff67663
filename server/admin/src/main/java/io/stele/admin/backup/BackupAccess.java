package io.stele.admin.backup;

import io.stele.admin.files.FileAccess;
import io.stele.admin.files.Owner;
import io.stele.backup.BackupStore;
import io.stele.backup.CheckedStore;
import io.stele.backup.IoFailures;
import io.stele.backup.RetryPolicy;
import io.stele.backup.destination.BackupStorage;
import io.stele.backup.destination.BackupStores;
import io.stele.backup.pack.KeyFile;
import io.stele.protocol.GoDuration;
import io.stele.settings.ConfigException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import java.util.function.UnaryOperator;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.SystemNanoClock;
import picocli.CommandLine.Option;

/** How a backup command reaches its destination, and for how long it waits for one that fails. */
public final class BackupAccess {
    static final KeyFile.Access KEYS = new KeyFile.Access() {
        @Override
        public InputStream open(Path file) throws IOException {
            return FileAccess.use(file, DIRECT::open);
        }

        @Override
        public void replace(Path file, String text) throws IOException {
            if (!Owner.isRoot()) {
                DIRECT.replace(file, text);
                return;
            }
            try (FileAccess target = FileAccess.toTarget(file)) {
                String mode = PosixFilePermissions.toString(target.call(path -> Files.getPosixFilePermissions(path)));
                Owner.of(target.realPath()).write(target.realPath(), text, mode);
            }
        }
    };

    private final UnaryOperator<BackupStore> link;
    private final NanoClock clock;
    private final LongConsumer sleepNs;

    @Option(
            names = "--backup-s3-endpoint",
            paramLabel = "URL",
            description = "The S3-compatible service that has the bucket (default: AWS). For a private CA, set"
                    + " AWS_CA_BUNDLE.")
    private String s3Endpoint;

    @Option(
            names = "--retry-timeout",
            defaultValue = "5m",
            paramLabel = "DURATION",
            description = "Give up when the destination has failed for this long (default: ${DEFAULT-VALUE}).")
    private String retryTimeout;

    BackupAccess() {
        this(UnaryOperator.identity(), SystemNanoClock.INSTANCE, LockSupport::parkNanos);
    }

    /** {@code link}: what lies between the command and the destination. */
    public BackupAccess(UnaryOperator<BackupStore> link, NanoClock clock, LongConsumer sleepNs) {
        this.link = link;
        this.clock = clock;
        this.sleepNs = sleepNs;
    }

    /** {@code keyFile} may be null. */
    BackupStores stores(String destination, String keyFile) {
        // The environment may hold a member's endpoint, while this command reads a local copy.
        String endpoint = BackupStorage.isUrl(destination) ? s3Endpoint : null;
        try {
            BackupStores parsed =
                    BackupStores.parse(destination.isEmpty() ? "." : destination, endpoint, keyFile, false, false);
            return new BackupStores(parsed.directory(), parsed.storage(), KEYS);
        } catch (IllegalArgumentException e) {
            throw new ConfigException(e.getMessage());
        }
    }

    BackupStore open(BackupStores stores, boolean allowsDeleting, LongTask task) {
        long timeoutNs = GoDuration.parseNs(retryTimeout);
        if (timeoutNs < 0) {
            throw new ConfigException("--retry-timeout must be a time such as 30s or 1h, got '" + retryTimeout + "'");
        }
        RetryPolicy retryPolicy =
                new RetryPolicy(TimeUnit.NANOSECONDS.toMillis(timeoutNs), clock, (failure, pauseMs) -> {
                    if (!IoFailures.isRefusal(failure)) {
                        task.warn(IoFailures.describe(failure) + "; retrying (--retry-timeout " + retryTimeout + ")");
                    }
                    sleepNs.accept(TimeUnit.MILLISECONDS.toNanos(pauseMs));
                    task.throwIfCancelled();
                });
        return CheckedStore.forCommand(
                link.apply(new CommandStore(stores.destination(allowsDeleting), stores.directory())), retryPolicy);
    }
}
