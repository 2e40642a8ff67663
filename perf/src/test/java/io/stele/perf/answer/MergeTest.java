package io.stele.perf.answer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.perf.load.BenchException;
import io.stele.perf.load.FakeStore;
import io.stele.perf.load.SimClock;
import io.stele.perf.report.IntervalLog;
import io.stele.perf.report.Summary;
import io.stele.perf.report.Verdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.HdrHistogram.HistogramLogProcessor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MergeTest {
    @TempDir
    private Path directory;

    private Path generator(long startSeconds, long rate, long delayMs) throws IOException {
        SimClock clock = new SimClock();
        clock.pause(startSeconds * SimClock.SECOND);
        Path report = Files.createTempDirectory(directory, "generator");
        try (IntervalLog log = new IntervalLog(report, "", clock.epochMs())) {
            RegressionTest.summary(VerdictRuleTest.run(
                            clock,
                            new FakeStore(clock.server(0, () -> delayMs * SimClock.MS)),
                            VerdictRuleTest.phase(64, rate, 10),
                            log))
                    .write(report);
        }
        return report;
    }

    @Test
    void shouldAddHistogramsAndRates() throws IOException {
        Summary sum = new Merge(List.of(generator(0, 95, 1), generator(0, 5, 100))).summary(directory);
        assertEquals(100, sum.throughput(), 0.01);
        assertEquals(100, sum.timeline().get(4).throughput(), 1);
        assertEquals(1, sum.latency().p90() / 1e6, 0.01);
        assertEquals(100, sum.latency().p99() / 1e6, 0.1);
        assertEquals(Verdict.Status.FAIL, sum.verdict().status());

        Thread tool =
                new HistogramLogProcessor(new String[] {"-i", directory + "/latency.hlog", "-o", directory + "/read"});
        ((Runnable) tool).run();
        assertTrue(Files.readString(directory.resolve("read.hgrm")).matches("(?s).*Total count += +1000].*"));
    }

    @Test
    void shouldNotAddRunsThatTookTurnsOrOneRunTwice() throws IOException {
        Path first = generator(0, 10, 1);
        assertEquals(
                Verdict.Status.INVALID,
                new Merge(List.of(first, generator(5, 10, 1)))
                        .summary(null)
                        .verdict()
                        .status());
        assertThrows(BenchException.class, () -> new Merge(List.of(first, first.resolve("summary.json"))));
    }
}
