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

    public static String refusal(Path directory) {
        return "data directory " + directory + " belongs to etcd; migrate it with 'etcdctl snapshot save' and"
                + " 'stele snapshot restore' (docs/migration.md)";
    }
}
