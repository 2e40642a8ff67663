package io.stele.simulator.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.simulator.Coverage;
import io.stele.simulator.Sometimes;
import io.stele.simulator.Verdict;
import io.stele.simulator.Violation;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

class CampaignTest {
    @Test
    void shouldContinueAfterAViolationAndReportThemAll() throws InterruptedException {
        Series series = new Series("seed", "", Sometimes.Scope.NODE, CampaignTest::run, seed -> "replay " + seed);
        PrintStream before = System.out;
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (PrintStream capture = new PrintStream(bytes, true, StandardCharsets.UTF_8)) {
            System.setOut(capture);
            assertEquals(1, new Campaign(2, Long.MAX_VALUE).run(series, 1, 10, false));
        } finally {
            System.setOut(before);
        }
        String output = bytes.toString(StandardCharsets.UTF_8);
        assertTrue(output.contains(",seeds 1..10,,10,2,"), output);
        assertTrue(output.contains("durability: lost 4") && output.contains("durability: lost 8"), output);
        List<String> lines = output.lines().toList();
        assertEquals(
                List.of("2 of 10 runs violated a check:", "  durability: replay 4", "  durability: replay 8"),
                lines.subList(lines.size() - 3, lines.size()));
    }

    private static Verdict run(long seed) {
        Coverage coverage = new Coverage();
        coverage.run(1);
        Violation violation = seed % 4 == 0 ? new Violation("durability", "lost " + seed) : null;
        return new Verdict("seed " + seed, violation, 0, coverage);
    }
}
