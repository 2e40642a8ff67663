package io.stele.testkit.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.client.SteleClient;
import io.stele.client.recipes.LeaseSession;
import io.stele.client.recipes.Mutex;
import io.stele.harness.Program;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(300)
final class ProcessSteleTest {
    /** A test JVM that never closes its cluster. */
    static final class Victim {
        private Victim() {}

        public static void main(String[] args) throws Exception {
            ProcessStele.start();
            System.out.write('!');
            System.out.flush();
            System.in.read();
        }
    }

    @Test
    @Tag("slow")
    void shouldServeBothProtocolsThroughALeaderKill() throws Exception {
        try (ProcessStele stele = ProcessStele.start(3);
                SteleClient client = stele.connect()) {
            client.blocking().put("a", "1");
            int killed = stele.leader();
            stele.kill(killed);
            assertNotEquals(killed, stele.leader());
            assertEquals(Optional.of("1"), client.blocking().value("a"));

            stele.restartStopped();
            HttpRequest range = HttpRequest.newBuilder(URI.create(stele.endpoint(killed) + "/v3/kv/range"))
                    .version(HttpClient.Version.HTTP_1_1)
                    .POST(HttpRequest.BodyPublishers.ofString("{\"key\":\"YQ==\"}"))
                    .build();
            String body = HttpClient.newHttpClient()
                    .send(range, HttpResponse.BodyHandlers.ofString())
                    .body();
            assertTrue(body.contains("\"MQ==\""), body);
        }
    }

    @Test
    @Tag("slow")
    void shouldPauseTheLeaderAndEndTheLeaseOfAHolder() {
        try (ProcessStele stele = ProcessStele.start(3);
                SteleClient client = stele.connect()) {
            int paused = stele.leader();
            stele.pause(paused);
            assertNotEquals(paused, stele.leader());
            stele.restartStopped();

            Mutex.Held held = new Mutex(LeaseSession.open(client, 600).join(), "lock")
                    .lock()
                    .join();
            stele.endLease("lock/");
            held.lost().join();
            assertThrows(IllegalStateException.class, () -> stele.endLease("lock/"));
            stele.pause(0);
        }
    }

    @Test
    void shouldServeFromTheBundledServer() {
        try (ProcessStele stele = ProcessStele.start();
                SteleClient client = stele.connect()) {
            client.blocking().put("a", "1");

            assertEquals(Optional.of("1"), client.blocking().value("a"));
        }
    }

    @Test
    @Tag("slow")
    void shouldReportWhyAMemberDidNotStart() {
        String message = assertThrows(IllegalStateException.class, () -> ProcessStele.start(1, "--no-such-flag"))
                .getMessage();
        assertTrue(message.contains("--no-such-flag"), message);
    }

    @Test
    @Tag("slow")
    void shouldCleanUpAfterAKilledJvm(@TempDir Path temporary) throws Exception {
        Process victim = Program.java(Victim.class.getName(), "-Djava.io.tmpdir=" + temporary)
                .builder(List.of())
                .start();
        List<ProcessHandle> children;
        try {
            assertEquals('!', victim.getInputStream().read());
            children = victim.children().toList();
        } finally {
            victim.destroyForcibly();
        }
        assertEquals(2, children.size());
        while (temporary.toFile().list().length > 0
                || children.stream().anyMatch(child -> child.info().command().isPresent())) {
            Thread.sleep(50);
        }
    }
}
