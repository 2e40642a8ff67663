package io.stele.server.directory;

import io.stele.backup.etcd.EtcdSnapshot;
import io.stele.server.config.EtcdData;
import io.stele.settings.ServerConfig;
import io.stele.storage.file.StorageException;
import io.stele.storage.wal.Superblock;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Notices that a restore job for etcd has run. The member must not serve its older data, nor start empty. */
public final class EtcdRestore {
    private static final Logger LOG = LoggerFactory.getLogger(EtcdRestore.class);

    private EtcdRestore() {}

    /** Throws with the command that imports the restored data. Call it before the data directory is opened. */
    public static void refuse(ServerConfig config) {
        Path directory = config.dataDirectory();
        boolean isEtcds = EtcdData.isIn(directory);
        Path database = EtcdData.databasesIn(directory).stream()
                .filter(file -> isEtcds || EtcdSnapshot.recognizes(file))
                .findFirst()
                .orElse(null);
        if (!Files.exists(directory.resolve(Superblock.NAME))) {
            if (database != null) {
                throw refusal(EtcdData.refusal(directory) + ". If etcdutl has just restored it, "
                        + EtcdData.remedy(config, database));
            }
            return;
        }
        if (isEtcds || database != null) {
            throw refusal(EtcdData.restoreRefusal(config, isEtcds ? directory.resolve("member") : database, database));
        }
        // An older WAL of etcd may be left from the migration: early releases ignored --wal-dir.
        Path wal = config.walDirectory();
        if (wal != null && EtcdData.isWal(wal) && EtcdData.isNewerThanLastStart(wal, directory)) {
            throw refusal(EtcdData.restoreRefusal(config, wal, null));
        }
        warnOfUnusedFiles(config);
    }

    /** etcd would not use these either. They may well be backups. */
    private static void warnOfUnusedFiles(ServerConfig config) {
        File[] entries = config.dataDirectory().toFile().listFiles();
        for (File entry : entries == null ? new File[0] : entries) {
            Path database = entry.isDirectory() ? entry.toPath().resolve("member/snap/db") : entry.toPath();
            boolean isCandidate = entry.isDirectory()
                    ? !entry.getName().startsWith(SetAside.PREFIX)
                    : entry.getName().endsWith(".db");
            if (isCandidate && Files.isReadable(database)) {
                LOG.warn(
                        "not using {}; to replace the member's data with it, {}",
                        database,
                        EtcdData.remedy(config, database));
            }
        }
    }

    private static StorageException refusal(String message) {
        return new StorageException(StorageException.Kind.FOREIGN, message);
    }
}
