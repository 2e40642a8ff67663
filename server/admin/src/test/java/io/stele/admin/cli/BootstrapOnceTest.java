package io.stele.admin.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.admin.host.HostPorts;
import io.stele.server.Server;
import io.stele.server.config.LaunchSettings;
import io.stele.settings.ServerConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code initial-cluster-state: new} stays in the file, and the host boots without its data. */
final class BootstrapOnceTest {
    @TempDir
    private Path root;

    @Test
    void shouldNotBootstrapAgainOnceTheServiceHasStarted() throws IOException {
        String peerUrl = "http://127.0.0.1:" + HostPorts.free();
        Path data = root.resolve("data");
        Files.write(
                root.resolve("stele.yaml"),
                List.of(
                        "name: m1",
                        "data-dir: " + data,
                        "listen-client-urls: http://127.0.0.1:0",
                        "listen-peer-urls: " + peerUrl,
                        "initial-cluster: m1=" + peerUrl,
                        "initial-cluster-state: new"));
        long clusterId = start();
        Path record = Files.createFile(root.resolve("stele.yaml.bootstrapped"));

        Path unmounted = Files.move(data, root.resolve("unmounted"));
        assertTrue(config().cluster().existing());
        assertThrows(RuntimeException.class, this::start);
        assertFalse(Files.exists(data.resolve("superblock")));

        Files.move(data, root.resolve("empty"));
        Files.move(unmounted, data);
        assertEquals(clusterId, start());

        Files.move(data, root.resolve("given-up"));
        Files.delete(record);
        assertFalse(config().cluster().existing());
    }

    private long start() {
        try (Server server = Main.launch(config(), new LaunchSettings())) {
            return server.node().identity().clusterId();
        }
    }

    private ServerConfig config() {
        Main main = HostFile.parseHere(List.of("--config-file=" + root.resolve("stele.yaml")))
                .getCommand();
        return main.configure();
    }
}
