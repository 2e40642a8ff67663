package io.stele.systemtests.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.perf.lists.ListsPlan;
import io.stele.perf.lists.ListsResult;
import io.stele.perf.lists.ListsRun;
import io.stele.perf.load.Access;
import io.stele.perf.load.Supervisor;
import io.stele.perf.platform.ServerMemory;
import io.stele.systemtests.SmallNode;
import io.stele.testkit.EmbeddedStele;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Concurrent large lists against a real server. */
@Tag("slow")
final class ListsEndToEndTest {
    private static final int KEYS = 1_000;
    private static final int VALUE_LENGTH = 3_000;

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldServeConcurrentLists(boolean stream) throws Exception {
        ListsPlan plan = new ListsPlan("lists/", KEYS, VALUE_LENGTH, 8, stream, 100, 100);
        try (EmbeddedStele server = SmallNode.start(directory)) {
            String endpoint = SmallNode.address(server);
            try (ServerMemory memory = ServerMemory.of(ProcessHandle.current().pid(), endpoint)) {
                ListsResult result = ListsRun.run(plan, endpoint, Access.PLAINTEXT, memory, new Supervisor());
                assertEquals("", result.firstWrong());
                assertEquals(0, result.wrongLists());
                assertTrue(result.listBytes() > (long) KEYS * VALUE_LENGTH);
                assertEquals(8, result.listTimes().getTotalCount());
                assertTrue(result.residentMax() >= result.residentBefore());
            }
        }
    }
}
