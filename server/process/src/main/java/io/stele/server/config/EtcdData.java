package io.stele.server.config;

import io.stele.settings.ClusterConfig;
import io.stele.settings.ConfigException;
import io.stele.settings.ListenUrl;
import io.stele.settings.ServerConfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Recognises a data directory of etcd, which Stele cannot open, and tells the operator how to migrate it. */
public final class EtcdData {
    /** Where restore jobs put etcd's database, in a data directory: etcd's own place, and its shorter forms. */
    private static final List<String> DATABASES = List.of("member/snap/db", "member/db", "snap/db", "db");

    private EtcdData() {}

    public static boolean isIn(Path directory) {
        return Files.isDirectory(directory.resolve("member/snap"))
                || Files.isDirectory(directory.resolve("member/wal"));
    }

    /** Whether it is the {@code --wal-dir} of an etcd member. */
    public static boolean isWal(Path directory) {
        String[] segments = directory.toFile().list((parent, name) -> name.matches("[0-9a-f]{16}-[0-9a-f]{16}\\.wal"));
        return segments != null && segments.length > 0;
    }

    public static String refusal(Path directory) {
        return "data directory " + directory + " belongs to etcd; migrate it with 'etcdctl snapshot save' and"
                + " 'stele snapshot restore' (docs/migration.md)";
    }

    /** The files in a data directory that have the name of etcd's database. */
    public static List<Path> databasesIn(Path directory) {
        return DATABASES.stream()
                .map(directory::resolve)
                .filter(Files::isRegularFile)
                .toList();
    }

    /** Whether a file was written or moved since the member with this data directory last started. */
    public static boolean isNewerThanLastStart(Path file, Path dataDirectory) {
        Path lock = dataDirectory.resolve("lock");
        try {
            return !Files.exists(lock)
                    || ((FileTime) Files.getAttribute(file, "unix:ctime")).compareTo(Files.getLastModifiedTime(lock))
                            > 0;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot compare the times of " + file + " and " + lock, e);
        }
    }

    /**
     * Without {@code --data-dir}, the same command line makes etcd open another directory. The member must not start
     * empty beside it, nor ignore a restore into it. A directory that is left from the migration is accepted.
     */
    static void checkDefaultDirectory(ServerConfig config, Path etcdDefault) {
        if (!isIn(etcdDefault)) {
            return;
        }
        Path own = config.dataDirectory();
        Path database = databasesIn(etcdDefault).stream().findFirst().orElse(null);
        if (!Files.exists(own.resolve("superblock"))) {
            throw new ConfigException(refusal(etcdDefault) + ", or set --data-dir to start empty"
                    + (database == null ? "" : ". If etcdutl has just restored it, " + remedy(config, database)));
        }
        if (Stream.of(etcdDefault, etcdDefault.resolve("member"), database)
                .anyMatch(path -> path != null && isNewerThanLastStart(path, own))) {
            throw new ConfigException(restoreRefusal(config, etcdDefault, database));
        }
    }

    /** Refuses to serve a member's older data after a restore job for etcd has run. */
    public static String restoreRefusal(ServerConfig config, Path restored, Path database) {
        return restored + " is a restore for etcd, and " + config.dataDirectory()
                + " holds Stele's older data. To serve"
                + " the older data, move the restore away. To serve the restored data, " + remedy(config, database);
    }

    /** The command that imports a database for this member. {@code database}: null if there is none. */
    public static String remedy(ServerConfig config, Path database) {
        ClusterConfig cluster = config.cluster();
        List<String> words = new ArrayList<>(List.of("stele", "snapshot", "restore"));
        words.add(database == null ? "SNAPSHOT" : absolute(database));
        words.addAll(List.of("--skip-hash-check", "--set-aside", "--data-dir", absolute(config.dataDirectory())));
        if (config.walDirectory() != null) {
            words.addAll(List.of("--wal-dir", absolute(config.walDirectory())));
        }
        words.addAll(List.of("--name", config.name()));
        if (!cluster.advertisePeerUrls().isEmpty()) {
            String urls = cluster.advertisePeerUrls().stream()
                    .map(ListenUrl::toString)
                    .collect(Collectors.joining(","));
            words.addAll(List.of("--initial-advertise-peer-urls", urls));
        }
        if (cluster.hasPeers()) {
            String members = cluster.members().stream()
                    .flatMap(member -> member.peerUrls().stream().map(url -> member.name() + "=" + url))
                    .collect(Collectors.joining(","));
            words.addAll(List.of("--initial-cluster", members, "--initial-cluster-token", cluster.token()));
        }
        return "run '" + words.stream().map(EtcdData::quoted).collect(Collectors.joining(" "))
                + "' as this member's user."
                + " In a cluster, do so on every member, with the same snapshot and --initial-cluster (docs/backup.md)";
    }

    private static String absolute(Path path) {
        return path.toAbsolutePath().normalize().toString();
    }

    /** For a POSIX shell. */
    private static String quoted(String word) {
        return word.replaceAll("[^\\p{L}\\p{N}_/.,:=@%+-]", "\\\\$0");
    }
}
