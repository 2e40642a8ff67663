package io.stele.admin.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.settings.ConfigException;
import io.stele.transport.tls.TlsContext;
import io.stele.transport.tls.TlsSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LocalClusterTest {
    @TempDir
    private Path directory;

    @Test
    @Tag("slow")
    void shouldStartStopAndRestartMembers() throws IOException {
        String endpoints;
        List<String> log = new CopyOnWriteArrayList<>();
        try (LocalCluster cluster = new LocalCluster(directory, 2, true, log::add)) {
            assertTrue(cluster.start(), () -> String.join("\n", log));
            endpoints = cluster.endpoints();
            for (String endpoint : endpoints.split(",", -1)) {
                int port = Integer.parseInt(endpoint.substring(endpoint.lastIndexOf(':') + 1));
                try (Socket socket = new Socket()) {
                    socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 5_000);
                    Path certs = directory.resolve("certs");
                    TlsSettings root = TlsSettings.builder()
                            .trustedCaFile(certs.resolve("ca.pem"))
                            .certificate(certs.resolve("root.pem"), certs.resolve("root-key.pem"))
                            .build();
                    TlsContext.forClient(root).handshake(socket, "127.0.0.1").close();
                    assertTrue(cluster.clientFlags().contains("--cert=" + root.certFile()));
                }
            }
        }
        for (String name : List.of("m1", "m2")) {
            assertTrue(
                    log.stream().anyMatch(line -> line.matches(name + " \\| \\d\\d:\\d\\d:\\d\\d ready to serve.*")));
            assertTrue(log.stream().anyMatch(line -> line.matches(name + " \\| \\d\\d:\\d\\d:\\d\\d stopped")));
        }
        assertEquals(endpoints, new LocalCluster(directory, 2, true, log::add).endpoints());
        assertThrows(ConfigException.class, () -> new LocalCluster(directory, 2, false, log::add));
        ConfigException e = assertThrows(ConfigException.class, () -> new LocalCluster(directory, 3, true, log::add));
        assertTrue(e.getMessage().endsWith("holds a cluster of 2 members, not 3"), e.getMessage());
    }

    @Test
    void shouldRejectAnInvalidMemberCount() {
        assertThrows(ConfigException.class, () -> new LocalCluster(directory, 0, true, line -> {}));
        assertThrows(ConfigException.class, () -> new LocalCluster(directory, 8, true, line -> {}));
    }
}
