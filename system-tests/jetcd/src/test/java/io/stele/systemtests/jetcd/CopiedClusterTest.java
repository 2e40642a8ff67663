package io.stele.systemtests.jetcd;

import static io.stele.systemtests.jetcd.Calls.await;
import static io.stele.systemtests.jetcd.Calls.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.etcd.jetcd.Client;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.kv.GetResponse;
import io.etcd.jetcd.kv.PutResponse;
import io.etcd.jetcd.lease.LeaseTimeToLiveResponse;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.LeaseOption;
import io.etcd.jetcd.options.PutOption;
import io.stele.harness.Program;
import io.stele.perf.process.ProcessCluster;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three members that begin with the data of one: real processes, and jetcd's clients. */
@Tag("slow")
@Tag("long")
final class CopiedClusterTest {
    private static final int KEYS = 100;
    private static final int LEASED_ONE_IN = 10;
    private static final long BUMP = 1_000_000;

    @TempDir
    private Path directory;

    private ProcessCluster source;
    private ProcessCluster copy;
    private Client client;
    private long lease;

    @BeforeEach
    void startSource() throws Exception {
        source = PackagedServer.cluster(directory.resolve("source"), 1);
        copy = PackagedServer.cluster(directory.resolve("copy"), 3);
        client = Client.builder().endpoints(PackagedServer.urls(source)).build();
        source.startAll();
        lease = await(() -> client.getLeaseClient().grant(600)).getID();
        PutOption leased = PutOption.builder().withLeaseId(lease).build();
        for (int i = 0; i < 2 * KEYS; i++) {
            PutOption option = i % LEASED_ONE_IN == 0 ? leased : PutOption.DEFAULT;
            String name = "k/" + i % KEYS;
            await(() -> client.getKVClient().put(bytes(name), bytes("v"), option));
        }
    }

    @AfterEach
    void stop() {
        source.close();
        copy.close();
        client.close();
    }

    /** A Stele member stands in for the source etcd. */
    @Test
    void shouldBootstrapAClusterFromAnEtcd() throws Exception {
        GetResponse there = all(client);
        stele(
                "import-etcd",
                "--endpoint",
                source.clientUrl(0),
                "--data-dir",
                directory.resolve("copy").toString(),
                "--initial-cluster",
                copy.initialCluster());
        copy.startAll();
        for (int member = 0; member < copy.count(); member++) {
            check(member, there, 0);
        }
    }

    @Test
    void shouldRestoreThreeMembersFromASnapshotOfOne() throws Exception {
        GetResponse there = all(client);
        Path file = directory.resolve("snapshot");
        try (OutputStream out = Files.newOutputStream(file)) {
            await(() -> client.getMaintenanceClient().snapshot(out));
        }
        source.close();
        stele("snapshot", "status", file.toString(), "-w", "json");
        for (int i = 0; i < copy.count(); i++) {
            stele(
                    "snapshot",
                    "restore",
                    file.toString(),
                    "--name=" + copy.name(i),
                    "--data-dir=" + copy.dataDirectory(i),
                    "--initial-cluster=" + copy.initialCluster(),
                    "--initial-advertise-peer-urls=" + copy.peerUrl(i),
                    "--bump-revision=" + BUMP,
                    "--mark-compacted");
        }
        copy.startAll();
        for (int member = 0; member < copy.count(); member++) {
            GetResponse here = check(member, there, BUMP);
            assertNotEquals(there.getHeader().getClusterId(), here.getHeader().getClusterId());
        }
        try (Client writer =
                Client.builder().endpoints(PackagedServer.urls(copy)).build()) {
            PutResponse next = await(() -> writer.getKVClient().put(bytes("new"), bytes("v")));
            assertEquals(
                    there.getHeader().getRevision() + BUMP + 1, next.getHeader().getRevision());
        }
    }

    private static void stele(String... arguments) throws Exception {
        Program.Result result = PackagedServer.program().run(arguments);
        assertEquals(0, result.exitCode(), result::output);
    }

    /** Compares a member of the copy with the source, and returns what it holds. */
    private GetResponse check(int member, GetResponse there, long bump) {
        try (Client reader = Client.builder().endpoints(copy.clientUrl(member)).build()) {
            GetResponse here = all(reader);
            assertEquals(
                    there.getHeader().getRevision() + bump, here.getHeader().getRevision());
            assertEquals(KEYS, here.getCount());
            assertEquals(describe(there), describe(here));
            LeaseOption withKeys = LeaseOption.builder().withAttachedKeys().build();
            LeaseTimeToLiveResponse kept = await(() -> reader.getLeaseClient().timeToLive(lease, withKeys));
            assertEquals(600, kept.getGrantedTTL());
            assertEquals(KEYS / LEASED_ONE_IN, kept.getKeys().size());
            var members = await(() -> reader.getClusterClient().listMember()).getMembers();
            assertEquals(3, members.size());
            return here;
        }
    }

    private static GetResponse all(Client client) {
        return await(() -> client.getKVClient()
                .get(bytes("k/"), GetOption.builder().isPrefix(true).build()));
    }

    private static List<List<Object>> describe(GetResponse response) {
        return response.getKvs().stream().map(CopiedClusterTest::describe).toList();
    }

    private static List<Object> describe(KeyValue pair) {
        return List.of(
                pair.getKey(),
                pair.getValue(),
                pair.getCreateRevision(),
                pair.getModRevision(),
                pair.getVersion(),
                pair.getLease());
    }
}
