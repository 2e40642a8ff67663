package io.stele.admin.setup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.admin.host.PathCheck;
import io.stele.settings.ListenUrl;
import io.stele.transport.platform.FreePorts;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PreflightTest {
    private final List<String> lines = new ArrayList<>();

    @Test
    void shouldNotTakeASlowReplyForAWrongClock() {
        assertEquals(0, Preflight.provenOffsetMs(1_000, 1_001, 60_000));
        assertEquals(4_000, Preflight.provenOffsetMs(5_000, 1_000, 5_010));
        assertEquals(4_000, Preflight.provenOffsetMs(5_000, 9_010, 5_010));
    }

    @Test
    void shouldNameEachFailureWithItsRemedy() {
        IOException failure = assertThrows(IOException.class, badHost(List.of())::conclude);
        assertTrue(failure.getMessage().endsWith("--ignore-checks clock,disk"), failure.getMessage());
        assertTrue(lines.get(0).matches("FAILED: .*5000 ms.*timedatectl.*"), lines.get(0));
        assertTrue(lines.get(1).matches("FAILED: .*300.0 ms.*--data-dir.*"), lines.get(1));
    }

    @Test
    void shouldOnlyWarnOfAnOverruledCheck() throws IOException {
        badHost(List.of("clock", "disk")).conclude();
        assertEquals(
                2, lines.stream().filter(line -> line.startsWith("warning: ")).count());
    }

    @Test
    void shouldFindThePathOnlyWhileThePortAnswers() throws IOException {
        ListenUrl url = new ListenUrl("127.0.0.1", FreePorts.find(1)[0]);
        PathCheckResponder responder = new PathCheckResponder(url);
        try (responder) {
            assertEquals(
                    new PathCheck("127.0.0.1", true, 9000, 9000), PathCheck.of(url, new InetSocketAddress(0), 9000));
        }
        assertEquals(new PathCheck("127.0.0.1", false, 1280, 0), PathCheck.of(url, new InetSocketAddress(0), 1280));
    }

    private Preflight badHost(List<String> ignored) {
        Preflight preflight = new Preflight(null, ignored, lines::add);
        preflight.assessClock("m1", 5_000);
        preflight.assessDisk(Path.of("data"), 300);
        return preflight;
    }
}
