package io.stele.systemtests.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.client.ClientContext;
import io.stele.client.SteleClient;
import io.stele.server.Server;
import io.stele.server.config.ServerOptions;
import io.stele.transport.platform.FreePorts;
import io.stele.transport.tls.CertificateAuthority;
import io.stele.transport.tls.CertificateFiles;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Whole members with https peer URLs. */
@Tag("slow")
class SecurePeersTest {
    private static final String VALUE = "a stored value ".repeat(1000);

    @TempDir
    private Path directory;

    @Test
    @Timeout(120)
    void shouldJoinOverTlsAndShowNoValueOnThePeerPorts() throws Exception {
        int[] ports = FreePorts.find(4);
        String first = "https://127.0.0.1:" + ports[0];
        String firstPlaintext = "http://127.0.0.1:" + ports[1];
        String tapped = "https://127.0.0.1:" + ports[2];
        CertificateAuthority ca = CertificateAuthority.create(directory, "ca");
        FutureTask<String> wire;
        try (DatagramSocket tap = new DatagramSocket(ports[2], InetAddress.getLoopbackAddress());
                Server a = launch(
                        ca,
                        "a",
                        "--listen-peer-urls=" + first + "," + firstPlaintext,
                        "--initial-advertise-peer-urls=" + first);
                SteleClient client = enableAuth(a.clientUrls().get(0).toString());
                SteleClient peerPort = connect(firstPlaintext)) {
            wire = new FutureTask<>(() -> relay(tap, ports[3]));
            new Thread(wire).start();
            client.kv().put("before", VALUE).join();
            client.cluster().add(List.of(tapped), true).join();
            try (Server b = launch(
                    ca,
                    "b",
                    "--listen-peer-urls=https://127.0.0.1:" + ports[3],
                    "--initial-advertise-peer-urls=" + tapped,
                    "--initial-cluster=a=" + first + ",b=" + tapped,
                    "--initial-cluster-state=existing")) {
                long revision = client.kv().put("after", VALUE).join().header().revision();
                while (b.status().revision() < revision) {
                    Thread.sleep(1);
                }

                assertEquals(2, peerPort.cluster().members().join().members().size());
                for (var call :
                        List.of(peerPort.kv().get("after"), peerPort.kv().put("k", "v"))) {
                    String message =
                            assertThrows(CompletionException.class, call::join).getMessage();
                    assertTrue(message.contains("this is a peer port"), message);
                }
            }
        }
        assertTrue(wire.get().length() > 2 * VALUE.length(), "the values bypassed the tap");
        assertFalse(wire.get().contains("stored value"));
    }

    private Server launch(CertificateAuthority ca, String name, String... flags) {
        CertificateFiles files = ca.issue(name, "127.0.0.1");
        Stream<String> common = Stream.of(
                "--name=" + name,
                "--data-dir=" + directory.resolve(name),
                "--listen-client-urls=http://127.0.0.1:0",
                "--wal-segment-bytes=4194304",
                "--peer-cert-file=" + files.certFile(),
                "--peer-key-file=" + files.keyFile(),
                "--peer-trusted-ca-file=" + ca.certFile(),
                "--peer-client-cert-auth",
                "--bcrypt-cost=4");
        ServerOptions options = CommandLine.populateCommand(
                new ServerOptions(), Stream.concat(common, Stream.of(flags)).toArray(String[]::new));
        return Server.launch(options.toConfig(), (agent, cause) -> {
            throw new IllegalStateException(agent + " failed", cause);
        });
    }

    /** Returns a client of the root user. The joining member has no user. */
    private static SteleClient enableAuth(String endpoint) throws InterruptedException {
        try (SteleClient anonymous = connect(endpoint)) {
            anonymous.auth().addUser("root", "secret").join();
            anonymous.auth().grantRole("root", "root").join();
            while (anonymous.maintenance().version().join().clusterFeatureLevel() < 2) {
                Thread.sleep(1);
            }
            anonymous.auth().enable().join();
        }
        return SteleClient.connect(new ClientContext()
                .endpoints(endpoint)
                .connectTimeout(Duration.ofMinutes(1))
                .cluster(false)
                .credentials("root", "secret"));
    }

    private static SteleClient connect(String endpoint) {
        return SteleClient.connect(new ClientContext()
                .endpoints(endpoint)
                .connectTimeout(Duration.ofMinutes(1))
                .cluster(false));
    }

    /** Relays between a member's port and its one peer until the tap is closed; returns what passed. */
    private static String relay(DatagramSocket tap, int memberPort) throws IOException {
        StringBuilder seen = new StringBuilder();
        byte[] buffer = new byte[64 * 1024];
        int peerPort = 0;
        try {
            while (true) {
                DatagramPacket packet = new DatagramPacket(buffer, buffer.length);
                tap.receive(packet);
                seen.append(new String(buffer, 0, packet.getLength(), StandardCharsets.ISO_8859_1));
                boolean isReply = packet.getPort() == memberPort;
                peerPort = isReply ? peerPort : packet.getPort();
                packet.setPort(isReply ? peerPort : memberPort);
                tap.send(packet);
            }
        } catch (SocketException e) {
            if (!tap.isClosed()) {
                throw e;
            }
            return seen.toString();
        }
    }
}
