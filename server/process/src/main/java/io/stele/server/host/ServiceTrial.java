package io.stele.server.host;

import io.stele.backup.destination.BackupStores;
import io.stele.server.config.BackupConfig;
import io.stele.server.config.ConfigException;
import io.stele.server.directory.SetAside;
import io.stele.transport.PrivateFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Shows that a member could start, before its cluster removes the member that it replaces. The real service runs a
 * scratch member with the host's settings, so its user, its sandbox and its Java take part. That member has a CA of its
 * own, and listens only on a free loopback port.
 */
public final class ServiceTrial {
    /** Starts a member with these flags in place of the configured ones, and stops it. Null unsets a flag. */
    public interface Launcher {
        void launch(Map<String, String> flags) throws IOException;
    }

    private ServiceTrial() {}

    /** The request ends with the command that holds its lock. The service deletes it if the trial succeeds. */
    static Closeable request(HostDirectory directory) throws IOException {
        FileChannel request = FileLocks.open(directory.trial());
        request.lock();
        return request;
    }

    public static boolean isRequested(HostDirectory directory) throws IOException {
        return FileLocks.isHeld(directory.trial());
    }

    public static void run(Host host, Launcher launcher) throws IOException {
        List<Path> written = new ArrayList<>(host.dataDirectories());
        written.add(host.directory().path());
        BackupConfig backup = host.config().optional().backup();
        if (backup.directory() != null) {
            written.add(backup.directory());
        }
        for (Path directory : written) {
            try {
                Files.delete(Files.createTempFile(directory, ".trial", ".partial"));
            } catch (IOException e) {
                throw new ConfigException("cannot write in " + directory + ": " + e);
            }
        }
        new Preflight(host, List.of(), line -> {}).checkPorts(null);
        Path scratch = host.config().dataDirectory().resolve(".trial");
        SetAside.deleteTree(scratch);
        try {
            PrivateFiles.createDirectory(scratch);
            if (backup.isEnabled()) {
                new BackupStores(backup.directory(), backup.storage())
                        .forMember(scratch)
                        .list("");
            }
            launcher.launch(flags(host, scratch));
        } finally {
            SetAside.deleteTree(scratch);
        }
        Owner.delete(host.directory().trial());
    }

    private static Map<String, String> flags(Host host, Path scratch) throws IOException {
        HostDirectory certificates = new HostDirectory(scratch);
        ClusterCa.install(certificates, ClusterCa.Authority.create(Instant.now()));
        ClusterCa.load(certificates).renew(List.of("127.0.0.1"), true, Instant.now(), host.certificateValidity());
        Map<String, String> flags = new HashMap<>();
        host.flags().forEach((flag, value) -> {
            if (flag.matches("wal-dir|backup-.*|initial-.*|discovery.*|moved-members|.*-urls")) {
                flags.put(flag, null);
            } else if (flag.endsWith("-file")
                    && host.directory().path().equals(Path.of(value).getParent())
                    && Files.exists(scratch.resolve(Path.of(value).getFileName()))) {
                flags.put(flag, scratch.resolve(Path.of(value).getFileName()).toString());
            }
        });
        flags.put("data-dir", scratch.resolve("data").toString());
        flags.put("listen-client-urls", "https://127.0.0.1:0");
        return flags;
    }
}
