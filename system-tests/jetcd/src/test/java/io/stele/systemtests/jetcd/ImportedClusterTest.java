package io.stele.systemtests.jetcd;

import static io.stele.systemtests.jetcd.Calls.await;
import static io.stele.systemtests.jetcd.Calls.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcd.jetcd.Client;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.kv.GetResponse;
import io.etcd.jetcd.lease.LeaseTimeToLiveResponse;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.LeaseOption;
import io.etcd.jetcd.options.PutOption;
import io.stele.perf.process.ProcessCluster;
import io.stele.perf.process.Program;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code stele import-etcd} for three members. A Stele member stands in for the source etcd. */
@Tag("slow")
final class ImportedClusterTest {
    private static final int KEYS = 200;

    @TempDir
    private Path directory;

    @Test
    void shouldBootstrapAClusterFromAnEtcd() throws Exception {
        GetResponse there;
        long lease;
        Path imported = directory.resolve("imported");
        try (ProcessCluster source = PackagedServer.cluster(directory.resolve("source"), 1);
                Client client =
                        Client.builder().endpoints(PackagedServer.urls(source)).build()) {
            source.startAll();
            lease = await(() -> client.getLeaseClient().grant(600)).getID();
            PutOption leased = PutOption.builder().withLeaseId(lease).build();
            for (int i = 0; i < KEYS; i++) {
                PutOption option = i % 10 == 0 ? leased : PutOption.DEFAULT;
                String name = "k/" + i % (KEYS / 2);
                await(() -> client.getKVClient().put(bytes(name), bytes("v"), option));
            }
            there = all(client);
            try (ProcessCluster cluster = PackagedServer.cluster(imported, 3)) {
                importAll(source.clientUrl(0), cluster.initialCluster(), imported);
                cluster.startAll();
                IntStream.range(0, 3).forEach(member -> check(cluster.clientUrl(member), there, lease));
            }
        }
    }

    private static void importAll(String url, String initialCluster, Path target) throws Exception {
        Program.Result result = PackagedServer.program()
                .run(
                        "import-etcd",
                        "--endpoint",
                        url,
                        "--data-dir",
                        target.toString(),
                        "--initial-cluster",
                        initialCluster);
        assertEquals(0, result.exitCode(), result::output);
    }

    private static void check(String url, GetResponse there, long lease) {
        try (Client client = Client.builder().endpoints(URI.create(url)).build()) {
            GetResponse here = all(client);
            assertEquals(there.getHeader().getRevision(), here.getHeader().getRevision());
            assertEquals(describe(there), describe(here));
            LeaseOption withKeys = LeaseOption.builder().withAttachedKeys().build();
            LeaseTimeToLiveResponse kept = await(() -> client.getLeaseClient().timeToLive(lease, withKeys));
            assertEquals(600, kept.getGrantedTTL());
            assertEquals(KEYS / 20, kept.getKeys().size());
        }
    }

    private static GetResponse all(Client client) {
        return await(() -> client.getKVClient()
                .get(bytes("k/"), GetOption.builder().isPrefix(true).build()));
    }

    private static List<List<Object>> describe(GetResponse response) {
        return response.getKvs().stream().map(ImportedClusterTest::describe).toList();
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
