package io.stele.systemtests.jetcd;

import static io.stele.systemtests.jetcd.Calls.await;
import static io.stele.systemtests.jetcd.Calls.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.etcd.jetcd.Client;
import io.etcd.jetcd.kv.GetResponse;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.PutOption;
import io.stele.perf.process.ProcessCluster;
import io.stele.perf.process.Program;
import java.io.OutputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code stele snapshot status} and {@code restore}, for three members: real processes, and jetcd's snapshot. */
@Tag("slow")
final class RestoredClusterTest {
    private static final int KEYS = 100;
    private static final long BUMP = 1_000_000;

    @TempDir
    private Path directory;

    @Test
    void shouldRestoreThreeMembersFromASnapshotOfOne() throws Exception {
        Path file = directory.resolve("snapshot");
        long clusterId;
        GetResponse there;
        try (ProcessCluster source = PackagedServer.cluster(directory.resolve("source"), 1);
                Client client =
                        Client.builder().endpoints(PackagedServer.urls(source)).build()) {
            source.startAll();
            long lease = await(() -> client.getLeaseClient().grant(600)).getID();
            PutOption leased = PutOption.builder().withLeaseId(lease).build();
            for (int i = 0; i < KEYS; i++) {
                String name = "k/" + i;
                PutOption option = i % 10 == 0 ? leased : PutOption.DEFAULT;
                await(() -> client.getKVClient().put(bytes(name), bytes("v"), option));
            }
            there = all(client);
            clusterId = there.getHeader().getClusterId();
            try (OutputStream out = Files.newOutputStream(file)) {
                await(() -> client.getMaintenanceClient().snapshot(out));
            }
        }
        assertEquals(
                0,
                PackagedServer.program()
                        .run("snapshot", "status", file.toString(), "-w", "json")
                        .exitCode());
        Path restored = directory.resolve("restored");
        try (ProcessCluster cluster = PackagedServer.cluster(restored, 3)) {
            restoreAll(file, cluster);
            cluster.startAll();
            IntStream.range(0, 3).forEach(member -> check(cluster.clientUrl(member), there, clusterId));
            try (Client client =
                    Client.builder().endpoints(PackagedServer.urls(cluster)).build()) {
                long next = await(() -> client.getKVClient().put(bytes("new"), bytes("v")))
                        .getHeader()
                        .getRevision();
                assertEquals(there.getHeader().getRevision() + BUMP + 1, next);
            }
        }
    }

    private static void restoreAll(Path file, ProcessCluster cluster) throws Exception {
        for (int i = 0; i < cluster.count(); i++) {
            Program.Result result = PackagedServer.program()
                    .run(
                            "snapshot",
                            "restore",
                            file.toString(),
                            "--name=" + cluster.name(i),
                            "--data-dir=" + cluster.dataDirectory(i),
                            "--initial-cluster=" + cluster.initialCluster(),
                            "--initial-advertise-peer-urls=" + cluster.peerUrl(i),
                            "--bump-revision=" + BUMP,
                            "--mark-compacted");
            assertEquals(0, result.exitCode(), result::output);
        }
    }

    private static void check(String url, GetResponse there, long oldClusterId) {
        try (Client client = Client.builder().endpoints(URI.create(url)).build()) {
            GetResponse here = all(client);
            assertEquals(
                    there.getHeader().getRevision() + BUMP, here.getHeader().getRevision());
            assertNotEquals(oldClusterId, here.getHeader().getClusterId());
            assertEquals(KEYS, here.getCount());
            for (int i = 0; i < KEYS; i++) {
                assertEquals(
                        there.getKvs().get(i).getKey(), here.getKvs().get(i).getKey());
                assertEquals(
                        there.getKvs().get(i).getModRevision(),
                        here.getKvs().get(i).getModRevision());
                assertEquals(
                        there.getKvs().get(i).getLease(), here.getKvs().get(i).getLease());
            }
            assertEquals(
                    3,
                    await(() -> client.getClusterClient().listMember())
                            .getMembers()
                            .size());
        }
    }

    private static GetResponse all(Client client) {
        return await(() -> client.getKVClient()
                .get(bytes("k/"), GetOption.builder().isPrefix(true).build()));
    }
}
