package io.stele.admin.setup;

import io.stele.admin.host.ClusterCa;
import io.stele.admin.host.Host;
import io.stele.admin.host.HostDirectory;
import io.stele.admin.systemd.TrialUnit;
import io.stele.backup.destination.BackupStores;
import io.stele.protocol.DirectoryTree;
import io.stele.protocol.PrivateFiles;
import io.stele.settings.BackupConfig;
import io.stele.settings.ConfigException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Shows that a member could start, before a serving one is stopped or removed. A {@link TrialUnit} runs a scratch
 * member with the new settings, so the service's user, its sandbox and its Java take part. That member has a CA of its
 * own, and listens only on a free loopback port.
 */
public final class ServiceTrial {
    /** Starts a member with these flags in place of the configured ones, and stops it. Null unsets a flag. */
    public interface Launcher {
        void launch(Map<String, String> flags) throws IOException;
    }

    private ServiceTrial() {}

    public static void run(Host host, Launcher launcher) throws IOException {
        List<Path> written = new ArrayList<>(host.dataDirectories());
        written.add(host.directory().path());
        BackupConfig backup = host.config().backup();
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
        if (!host.flag("audit-log-file").isEmpty()) {
            requireWritable(Path.of(host.flag("audit-log-file")));
        }
        new Preflight(host, List.of(), line -> {}).checkPorts(host.isSetUp() || host.hasData() ? host : null);
        Path scratch = host.config().dataDirectory().resolve(".trial");
        DirectoryTree.delete(scratch);
        try {
            PrivateFiles.createDirectory(scratch);
            if (backup.isEnabled()) {
                new BackupStores(backup.directory(), backup.storage())
                        .forMember(scratch)
                        .list("");
            }
            launcher.launch(flags(host, scratch));
        } finally {
            DirectoryTree.delete(scratch);
        }
    }

    /** The scratch member must not write to the real member's file. {@link Files#isWritable} answers for root. */
    private static void requireWritable(Path file) {
        try {
            if (Files.isRegularFile(file) || Files.isDirectory(file)) {
                Files.newOutputStream(file, StandardOpenOption.APPEND).close();
            } else if (!Files.isWritable(file) && Files.exists(file)) { // opening a pipe could block
                throw new AccessDeniedException(file.toString());
            } else if (!Files.exists(file)) {
                Files.delete(Files.createTempFile(file.toAbsolutePath().getParent(), ".trial", ".partial"));
            }
        } catch (IOException e) {
            throw new ConfigException("--audit-log-file: cannot write " + file + ": " + e);
        }
    }

    private static Map<String, String> flags(Host host, Path scratch) throws IOException {
        HostDirectory certificates = new HostDirectory(scratch);
        ClusterCa.install(certificates, ClusterCa.Authority.create(Instant.now()));
        ClusterCa.load(certificates).renew(List.of("127.0.0.1"), true, Instant.now(), host.certificateValidity());
        Map<String, String> flags = new HashMap<>();
        host.flags().forEach((flag, value) -> {
            if (flag.matches("wal-dir|backup-.*|initial-.*|discovery.*|moved-members|audit-log-file|.*-urls")) {
                flags.put(flag, null);
            } else if (flag.endsWith("-file")
                    && host.directory().path().equals(Path.of(value).getParent())
                    && Files.exists(scratch.resolve(Path.of(value).getFileName()))) {
                flags.put(flag, scratch.resolve(Path.of(value).getFileName()).toString());
            }
        });
        flags.put("data-dir", scratch.resolve("data").toString());
        flags.put(
                "listen-client-urls",
                (host.config().clientTls().hasCertificate() ? "https" : "http") + "://127.0.0.1:0");
        return flags;
    }
}
