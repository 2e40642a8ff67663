package io.stele.systemtests.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.stele.client.SteleClient;
import io.stele.perf.kubernetes.KubernetesRun;
import io.stele.perf.kubernetes.KubernetesRun.Phase;
import io.stele.perf.load.Access;
import io.stele.perf.load.Supervisor;
import io.stele.perf.report.Findings;
import io.stele.systemtests.SmallNode;
import io.stele.systemtests.bench.BenchOutput;
import io.stele.testkit.EmbeddedStele;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The API server's requests against a real server. */
@Tag("slow")
final class KubernetesEndToEndTest {
    private static final KubernetesRun.Plan PLAN =
            new KubernetesRun.Plan("/registry/", 500, 3_000, 2, 16, 50, 1, 1, true);

    private EmbeddedStele server;
    private String endpoint;

    @BeforeEach
    void start(@TempDir Path directory) {
        server = SmallNode.start(directory);
        endpoint = SmallNode.address(server);
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void shouldMatchListsAndWatchesToTheWrites() {
        BenchOutput output = BenchOutput.of(
                "kubernetes --objects=500 --watchers=2 --in-flight=16 --limit=50 --lists=1 --whole-store --context=none"
                        + " --endpoints=" + endpoint);

        assertEquals(500, output.count("create"));
        assertEquals(500, output.count("update"));
        assertEquals(50, output.count("delete"));
        assertEquals(9, output.count("page"));
        // Two watchers of 450 pods, one of 50 events.
        assertEquals(950, output.count("watch lag of creates"));
    }

    @Test
    void shouldDetectAForeignWrite() throws Exception {
        try (KubernetesRun run = new KubernetesRun(PLAN, endpoint, Access.PLAINTEXT, new Supervisor());
                SteleClient client = server.connect()) {
            run.run(Phase.CREATE);
            client.kv().put("/registry/pods/default/object-00000003", "3").get(30, TimeUnit.SECONDS);
            run.run(Phase.LIST);
            run.run(Phase.DELETE); // waits for its own events, which follow the foreign one
            run.verify();
            Findings findings = new Findings();
            run.report(findings);

            assertFalse(findings.isClean());
            BenchOutput output = BenchOutput.of(findings);
            output.assertHas("\nDIFFERENCE ");
            output.assertHas("a list contains a key that was never written");
            output.assertHas("object 3, generation");
        }
    }
}
