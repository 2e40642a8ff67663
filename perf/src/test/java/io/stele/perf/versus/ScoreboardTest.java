package io.stele.perf.versus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.perf.versus.Scoreboard.Unit;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ScoreboardTest {
    private static final Side STELE = new Side("stele", "stele", List.of());
    private static final Side ETCD = new Side("etcd", "etcd", List.of());

    private final StringWriter out = new StringWriter();
    private final Scoreboard board = new Scoreboard(new PrintWriter(out));

    @Test
    void shouldShowMediansOfBothServersWithTheirRatios() {
        board.add(STELE, "puts", Unit.RATE, 9000, 10_000);
        board.add(ETCD, "puts", Unit.RATE, 1000, 70_000);
        board.add(STELE, "puts", Unit.RATE, 1000, 90_000);
        board.add(ETCD, "puts", Unit.RATE, 2000, 90_000);
        board.add(STELE, "puts", Unit.RATE, 3000, 20_000);
        assertEquals(List.of("puts", "3,000/s", "1,500/s", "2.00 ×", "20.0 µs", "80.0 µs", "0.25 ×"), firstRow());
    }

    @Test
    void shouldLeaveOutWhatWasNotMeasured() {
        board.add(STELE, "memory", Unit.BYTES, 2e6);
        assertEquals(List.of("memory", "2.00 MB", "–", "–", "–", "–", "–"), firstRow());
    }

    @Test
    void shouldCountAndPrintFailures() {
        board.addFailures(ETCD, Map.of("no leader", 3L));
        assertEquals(3, board.failedCount());
        assertTrue(out.toString().contains("3 requests failed: no leader"), out.toString());
    }

    private List<String> firstRow() {
        return List.of(board.text().lines().toList().get(1).strip().split(" {2,}"));
    }
}
