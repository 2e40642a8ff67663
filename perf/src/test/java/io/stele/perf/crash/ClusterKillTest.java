package io.stele.perf.crash;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.client.Bytes;
import io.stele.client.ClientContext;
import io.stele.client.GetOptions;
import io.stele.client.SteleClient;
import io.stele.server.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three processes, real disks, sockets and signals. */
@Tag("slow")
final class ClusterKillTest {
    @TempDir
    private Path directory;

    private final int[] peerPorts = FreePorts.find(3);
    private final NodeProcess[] nodes = new NodeProcess[3];
    private final SteleClient[] clients = new SteleClient[3];

    @AfterEach
    void stopAll() {
        for (int i = 0; i < 3; i++) {
            if (clients[i] != null) {
                clients[i].close();
            }
            if (nodes[i] != null) {
                nodes[i].close();
            }
        }
    }

    private void start(int i) {
        String cluster = "m0=http://127.0.0.1:" + peerPorts[0] + ",m1=http://127.0.0.1:" + peerPorts[1]
                + ",m2=http://127.0.0.1:" + peerPorts[2];
        List<String> flags = List.of(
                "--name=m" + i,
                "--listen-peer-urls=http://127.0.0.1:" + peerPorts[i],
                "--initial-advertise-peer-urls=http://127.0.0.1:" + peerPorts[i],
                "--initial-cluster=" + cluster,
                "--election-timeout=1000",
                "--checkpoint-bytes=1048576",
                "--wal-segment-bytes=4194304");
        try {
            nodes[i] = NodeProcess.start(directory.resolve("m" + i), directory.resolve("m" + i + ".log"), flags);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        // A put that was passed on to a leader that died has an unknown outcome: only with a session may it be sent
        // again.
        clients[i] = SteleClient.connect(
                new ClientContext().endpoints(nodes[i].endpoint()).exactlyOnce(true));
    }

    private void put(int i, String key, String value) {
        clients[i].kv().put(key, value).join();
    }

    private String get(int i, String key, GetOptions options) {
        return clients[i]
                .kv()
                .get(Bytes.of(key), options)
                .join()
                .first()
                .value()
                .utf8();
    }

    private boolean leads(int i) {
        var status = clients[i].maintenance().status().join();
        return status.leaderId() == status.header().memberId();
    }

    @Test
    void shouldGoOnWhenTheLeaderIsKilledAndTakeItBack() throws InterruptedException {
        List<CompletableFuture<Void>> starts = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            int member = i;
            starts.add(CompletableFuture.runAsync(() -> start(member)));
        }
        starts.forEach(CompletableFuture::join);
        put(0, "a", "1");
        assertEquals("1", get(1, "a", GetOptions.DEFAULT));
        assertEquals("1", get(2, "a", GetOptions.DEFAULT));

        int killed = leads(0) ? 0 : leads(1) ? 1 : 2;
        int survivor = (killed + 1) % 3;
        nodes[killed].kill();
        clients[killed].close();
        put(survivor, "a", "2"); // waits for the election
        assertEquals("2", get((killed + 2) % 3, "a", GetOptions.DEFAULT));
        assertTrue(leads(survivor) || leads((killed + 2) % 3));

        start(killed);
        assertEquals("2", get(killed, "a", GetOptions.DEFAULT));
        assertEquals("2", get(killed, "a", GetOptions.DEFAULT.withSerializable()));
        put(killed, "a", "3");
        for (int i = 0; i < 3; i++) {
            assertEquals(0, nodes[i].stop());
        }
    }
}
