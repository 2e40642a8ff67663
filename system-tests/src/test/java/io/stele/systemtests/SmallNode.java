package io.stele.systemtests;

import io.stele.server.config.AutoCompaction;
import io.stele.server.config.ClusterConfig;
import io.stele.server.config.FrontEndConfig;
import io.stele.server.config.ListenUrl;
import io.stele.server.config.ServerConfig;
import io.stele.server.config.ThreadingMode;
import java.nio.file.Path;
import java.util.List;

/** The configuration of a single in-process member with small WAL segments and frequent checkpoints. */
public final class SmallNode {
    private SmallNode() {}

    public static ServerConfig config(Path directory) {
        return config(directory, new ListenUrl("127.0.0.1", 0));
    }

    /** The same, with a given client address. */
    public static ServerConfig config(Path directory, ListenUrl address) {
        List<ListenUrl> urls = List.of(address);
        return new ServerConfig(
                "test",
                directory,
                urls,
                urls,
                ClusterConfig.alone("test", "test"),
                100,
                1000,
                ServerConfig.MAX_REQUEST_BYTES_DEFAULT,
                ServerConfig.MAX_TXN_OPS_DEFAULT,
                1024 * 1024,
                4 * 1024 * 1024,
                0,
                0,
                ThreadingMode.SHARED,
                AutoCompaction.OFF,
                ServerConfig.WATCH_PROGRESS_NOTIFY_MS_DEFAULT,
                FrontEndConfig.DEFAULT,
                "warn");
    }
}
