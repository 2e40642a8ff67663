package io.stele.perf.answer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.perf.load.FakeStore;
import io.stele.perf.load.Histograms;
import io.stele.perf.load.PhaseResult;
import io.stele.perf.load.SimClock;
import io.stele.perf.report.Summary;
import io.stele.perf.report.Verdict;
import io.stele.perf.report.Verdict.Status;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RegressionTest {
    private final SimClock clock = new SimClock();
    private final Random random = new Random(1);

    /** Each round has its own speed, as on a shared host. */
    private List<PhaseResult> rounds(double speed, double noise) {
        return Stream.generate(() -> (long) (50 * SimClock.MS / speed * Math.exp(noise * random.nextGaussian())))
                .limit(10)
                .map(delayNs -> VerdictRuleTest.run(clock, new FakeStore(clock.server(0, () -> delayNs)), 1, 0, 1))
                .toList();
    }

    static Summary summary(PhaseResult result) {
        var subject = new Summary.Subject(
                "put", "fake", List.of("m1"), "", Map.of("rate", "" + result.offered(), "thresholds", "p99 < 50ms"));
        return Summary.of(subject, Map.of(), result, VerdictRule.of(result, List.of()), List.of(), null);
    }

    @Tag("slow")
    @ParameterizedTest
    @CsvSource({"1, 0.4, PASS", "0.7, 0.1, FAIL"})
    void shouldBeRightInNineteenOfTwenty(double speed, double noise, Status expected) {
        Regression regression = new Regression(10);
        int paired = 0;
        int saved = 0;
        for (int i = 0; i < 20; i++) {
            List<PhaseResult> before = rounds(1, noise);
            List<PhaseResult> after = rounds(speed, noise);
            paired += regression.ofRounds(before, after).status() == expected ? 1 : 0;
            saved += regression
                                    .ofRuns(
                                            before.stream()
                                                    .map(RegressionTest::summary)
                                                    .toList(),
                                            after.stream()
                                                    .map(RegressionTest::summary)
                                                    .toList())
                                    .status()
                            == expected
                    ? 1
                    : 0;
        }
        assertTrue(paired >= 19 && saved >= 19, paired + " and " + saved);
    }

    private List<Summary> run(long delayMs, long rate, long seconds, long failEvery) {
        FakeStore store = new FakeStore(clock.server(0, () -> delayMs * SimClock.MS));
        store.failEvery(failEvery);
        return List.of(summary(VerdictRuleTest.run(clock, store, 8, rate, seconds)));
    }

    @ParameterizedTest
    @CsvSource({
        "9, 50, 5, 999, PASS",
        "21, 50, 5, 999, PASS",
        "26, 50, 5, 999, FAIL",
        "20, 50, 5, 200, FAIL",
        "20, 60, 5, 999, INVALID",
        "20, 50, 2, 999, INVALID",
        "400, 50, 5, 999, INVALID"
    })
    void shouldCompareTwoSavedRuns(long delayMs, long rate, long seconds, long failEvery, Status expected) {
        Verdict verdict = new Regression(10).ofRuns(run(20, 50, 5, 999), run(delayMs, rate, seconds, failEvery));
        assertEquals(expected, verdict.status(), verdict.text());
    }

    private List<PhaseResult> watched(long lagMs) {
        Histogram lags = Histograms.empty();
        lags.recordValue(lagMs * SimClock.MS);
        return rounds(1, 0).stream()
                .map(round -> round.withBeside("watch", lags, Map.of()))
                .toList();
    }

    @ParameterizedTest
    @CsvSource({"10, PASS", "13, FAIL"})
    void shouldCompareTheWatchEventsToo(long lagMs, Status expected) {
        List<PhaseResult> before = watched(10);
        List<PhaseResult> after = watched(lagMs);
        assertEquals(expected, new Regression(10).ofRounds(before, after).status());
        Verdict saved = new Regression(10)
                .ofRuns(
                        before.stream().map(RegressionTest::summary).toList(),
                        after.stream().map(RegressionTest::summary).toList());
        assertEquals(expected, saved.status());
    }
}
