package io.stele.systemtests.crash;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.client.Bytes;
import io.stele.client.ClientContext;
import io.stele.client.GetOptions;
import io.stele.client.SteleClient;
import io.stele.harness.Program;
import io.stele.perf.process.ProcessCluster;
import io.stele.transport.platform.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Kills, restarts, clones and removes members. The tests share one cluster; the last one shrinks it. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class MemberLifecycleTest {
    private static final int EXIT_NOT_A_MEMBER = 4;
    private static final List<String> FLAGS =
            List.of("--election-timeout=1000", "--checkpoint-bytes=1048576", "--wal-segment-bytes=4194304");

    private final List<SteleClient> clients = new ArrayList<>();
    private ProcessCluster cluster;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        cluster = ProcessCluster.start(directory, 3, FLAGS);
        for (String endpoint : cluster.endpoints()) {
            // A put that was forwarded to a killed leader has an unknown outcome, so only a session may retry it.
            clients.add(SteleClient.connect(new ClientContext()
                    .endpoints(endpoint)
                    .connectTimeout(Duration.ofMinutes(1))
                    .exactlyOnce(true)));
        }
    }

    @AfterAll
    void stop() {
        clients.forEach(SteleClient::close);
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    @Order(1)
    void shouldElectANewLeaderAndLetTheKilledOneRejoin() throws Exception {
        put(0, "1");
        assertEquals("1", get(1, GetOptions.DEFAULT));
        assertEquals("1", get(2, GetOptions.DEFAULT));

        int killed = Math.max(0, cluster.leader(clients.get(0)));
        int survivor = (killed + 1) % 3;
        cluster.node(killed).kill();
        put(survivor, "2"); // waits for the election
        assertEquals("2", get((killed + 2) % 3, GetOptions.DEFAULT));
        int leader = cluster.leader(clients.get(survivor));
        assertNotEquals(killed, leader);
        assertNotEquals(-1, leader);

        cluster.start(killed);
        clients.get(killed).close();
        clients.set(
                killed,
                SteleClient.connect(new ClientContext()
                        .endpoints(cluster.endpoint(killed))
                        .connectTimeout(Duration.ofMinutes(1))
                        .exactlyOnce(true)));
        assertEquals("2", get(killed, GetOptions.DEFAULT));
        assertEquals("2", get(killed, GetOptions.DEFAULT.withSerializable()));
        put(killed, "3");
    }

    @Test
    @Order(2)
    void shouldExitWhenAnotherProcessIsTheSameMember(@TempDir Path copy) throws Exception {
        assertEquals(0, cluster.node(2).stop());
        copy(cluster.dataDirectory(2), copy);
        cluster.start(2);
        String peerUrl = "http://127.0.0.1:" + FreePorts.find(1)[0];
        assertRefused("another process is this member", cluster.arguments(2, copy, "http://127.0.0.1:0", peerUrl));
        assertTrue(cluster.node(2).isAlive());
        put(0, "4");
    }

    @Test
    @Order(3)
    void shouldExitWhenRemovedAndRefuseToRestart() throws Exception {
        // Removed while it is down: its own log lacks the removal.
        assertEquals(0, cluster.node(2).stop());
        clients.get(0).cluster().remove(cluster.memberId(2)).join();
        assertRefused("removed", cluster.arguments(2));
        put(0, "5");

        clients.get(0).cluster().remove(cluster.memberId(1)).join();
        assertEquals(0, cluster.node(1).awaitExit());
        assertRefused("removed", cluster.arguments(1));
        put(0, "6");
        assertEquals(0, cluster.node(0).stop());
    }

    private void put(int member, String value) {
        clients.get(member).kv().put("a", value).join();
    }

    private String get(int member, GetOptions options) {
        return clients.get(member)
                .kv()
                .get(Bytes.of("a"), options)
                .join()
                .first()
                .value()
                .utf8();
    }

    private static void assertRefused(String message, List<String> arguments) throws Exception {
        Program.Result result = Program.stele().run(arguments);
        assertEquals(EXIT_NOT_A_MEMBER, result.exitCode(), result::output);
        assertTrue(result.output().contains(message), result::output);
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.list(from)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Files.copy(file, to.resolve(file.getFileName()));
            }
        }
    }
}
