package io.stele.systemtests.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.client.SteleClient;
import io.stele.perf.kubernetes.KubernetesResult;
import io.stele.perf.kubernetes.KubernetesRun;
import io.stele.perf.kubernetes.KubernetesRun.Phase;
import io.stele.perf.kubernetes.ObjectPlan;
import io.stele.perf.load.Access;
import io.stele.perf.load.Supervisor;
import io.stele.perf.platform.ServerMemory;
import io.stele.systemtests.SmallNode;
import io.stele.testkit.EmbeddedStele;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The API server's requests against a real server. */
@Tag("slow")
final class KubernetesEndToEndTest {
    private static final ObjectPlan PLAN = new ObjectPlan("/registry/", 500, 3_000, 2, 16, 50, 1, 1, true);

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
    void shouldMatchListsAndWatchesToTheWrites() throws Exception {
        try (ServerMemory memory = ServerMemory.of(ProcessHandle.current().pid(), endpoint);
                KubernetesRun run = new KubernetesRun(PLAN, endpoint, Access.PLAINTEXT, memory, new Supervisor())) {
            for (Phase phase : Phase.values()) {
                run.run(phase);
            }
            KubernetesResult result = run.finish();
            assertEquals(List.of(), result.differences());
            assertEquals(500, result.times().get("create").getTotalCount());
            assertEquals(500, result.times().get("update").getTotalCount());
            assertEquals(50, result.times().get("delete").getTotalCount());
            assertEquals(9, result.times().get("page").getTotalCount());
            // Two watchers of 450 pods, one of 50 events.
            assertEquals(950, result.times().get("watch lag of creates").getTotalCount());
        }
    }

    @Test
    void shouldDetectAForeignWrite() throws Exception {
        try (ServerMemory memory = ServerMemory.of(ProcessHandle.current().pid(), endpoint);
                KubernetesRun run = new KubernetesRun(PLAN, endpoint, Access.PLAINTEXT, memory, new Supervisor());
                SteleClient client = server.connect()) {
            run.run(Phase.CREATE);
            client.kv().put("/registry/pods/default/object-00000003", "3").get(30, TimeUnit.SECONDS);
            run.run(Phase.LIST);
            List<String> differences = run.finish().differences();
            assertTrue(
                    differences.stream()
                            .anyMatch(text -> text.startsWith("a list contains a key that was never written")),
                    differences::toString);
            assertTrue(differences.stream().anyMatch(text -> text.endsWith("events too many")), differences::toString);
        }
    }
}
