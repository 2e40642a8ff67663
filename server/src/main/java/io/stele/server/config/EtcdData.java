package io.stele.server.config;

import java.nio.file.Files;
import java.nio.file.Path;

/** Recognises a data directory of etcd, which Stele cannot open, and tells the operator how to migrate it. */
public final class EtcdData {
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

    /** For a directory in which a restore job for etcd has put {@code member/} beside Stele's older files. */
    public static String restoreRefusal(Path directory) {
        Path absolute = directory.toAbsolutePath().normalize();
        Path aside = Path.of(absolute + ".old");
        return "data directory " + absolute + " holds a restore for etcd in 'member', and also Stele's older data."
                + " To serve the restored data, move the directory's content to " + aside
                + " and run 'stele snapshot restore " + aside.resolve("member/snap/db")
                + " --skip-hash-check --data-dir " + absolute + "', in a cluster with the --name and --initial-*"
                + " flags of this member (docs/migration.md). To serve the older data, move 'member' away";
    }
}
