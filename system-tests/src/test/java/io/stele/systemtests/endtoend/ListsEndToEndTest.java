package io.stele.systemtests.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.perf.lists.ListsPlan;
import io.stele.perf.lists.ListsResult;
import io.stele.perf.lists.ListsRun;
import io.stele.perf.load.Access;
import io.stele.perf.platform.ServerMemory;
import io.stele.server.Server;
import io.stele.systemtests.SmallNode;
import java.net.URI;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Concurrent large lists against a real server. */
@Tag("slow")
final class ListsEndToEndTest {
    private static final int KEYS = 1_000;
    private static final int VALUE_LENGTH = 3_000;

    @TempDir
    private Path directory;

    @Test
    void shouldServeConcurrentLists() throws Exception {
        run(false);
    }

    @Test
    void shouldServeConcurrentStreamedLists() throws Exception {
        run(true);
    }

    private void run(boolean stream) throws Exception {
        AtomicReference<Throwable> failure = new AtomicReference<>();
        ListsPlan plan = new ListsPlan("lists/", KEYS, VALUE_LENGTH, 8, stream, 100, 100);
        try (Server server =
                Server.launch(SmallNode.config(directory), (agent, cause) -> failure.compareAndSet(null, cause))) {
            String endpoint = URI.create(server.clientUrls().get(0).toString()).getAuthority();
            try (ServerMemory memory = ServerMemory.of(ProcessHandle.current().pid(), endpoint)) {
                ListsResult result = ListsRun.run(plan, endpoint, Access.PLAINTEXT, memory);
                assertEquals("", result.firstWrong());
                assertEquals(0, result.wrongLists());
                assertTrue(result.listBytes() > (long) KEYS * VALUE_LENGTH);
                assertEquals(8, result.listTimes().getTotalCount());
                assertTrue(result.residentMax() >= result.residentBefore());
            }
        }
        assertNull(failure.get());
    }
}
