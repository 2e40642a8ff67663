package io.stele.perf.answer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.perf.load.FakeStore;
import io.stele.perf.load.Histograms;
import io.stele.perf.load.PhaseResult;
import io.stele.perf.load.Sample;
import io.stele.perf.load.SimClock;
import io.stele.perf.report.Comparison;
import io.stele.perf.report.IntervalLog;
import io.stele.perf.report.Summary;
import io.stele.perf.report.Verdict;
import io.stele.perf.report.Verdict.Status;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RegressionTest {
    private final SimClock clock = new SimClock();
    private final Random random = new Random(1);
    private final Regression regression = new Regression(10, "old", "new");

    @TempDir
    private Path directory;

    static Summary summary(PhaseResult result) {
        var subject = new Summary.Subject(
                "put", "fake", List.of("m1"), "", Map.of("rate", "" + result.offered(), "thresholds", "p99 < 50ms"));
        return Summary.of(subject, Map.of(), result, VerdictRule.of(result, List.of()), List.of());
    }

    /**
     * Ten slices of three seconds at 1,000 a second. Times are log-normal, with a p99 of four medians. The speed varies
     * by {@code noise} between slices and by a quarter of that between runs. Half the slices pause for up to 20 ms.
     */
    private List<PhaseResult> slices(double slowdown, double noise, int stalls, int stallMs) {
        double ofRun = slowdown * Math.exp(noise / 4 * random.nextGaussian());
        List<PhaseResult> slices = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            double medianMs = 2 * ofRun * Math.exp(noise * random.nextGaussian());
            int pauseMs = i < stalls ? stallMs : random.nextInt(-20, 20);
            Histogram times = new Histogram(3);
            for (int dueMs = 0; dueMs < 3000; dueMs++) {
                double ms = Math.max(0, pauseMs - dueMs) + medianMs * Math.exp(0.6 * random.nextGaussian());
                times.recordValue((long) (ms * 1e6));
            }
            var counts = new PhaseResult.Counts(3000, 3000, 0, 0, 0, 0);
            slices.add(new PhaseResult(
                    0,
                    3,
                    1000,
                    Map.of("put", times),
                    times,
                    Map.of(),
                    List.of(Sample.of(3, 1000, times, 0)),
                    Map.of(),
                    counts,
                    List.of(),
                    null,
                    null,
                    null));
        }
        Collections.shuffle(slices, random);
        return slices;
    }

    private static List<Sections> saved(List<PhaseResult> slices) {
        return List.of(
                Sections.of(summary(slices.stream().reduce(PhaseResult::then).orElseThrow())));
    }

    @Tag("slow")
    @Tag("long")
    @ParameterizedTest
    @CsvSource({
        "1, 0.06, 0, 0, PASS, 19",
        "1.3, 0.06, 0, 0, FAIL, 20",
        "1, 0.06, 1, 2500, FAIL, 20",
        "1, 0.06, 1, 500, FAIL, 20",
        "1, 0.06, 2, 500, FAIL, 20",
        "1, 0.06, 5, 500, FAIL, 20",
        "1.15, 0.6, 0, 0, INVALID, 14"
    })
    void shouldJudgeTwentySeededPairs(
            double slowdown, double noise, int stalls, int stallMs, Status expected, int rightMin) {
        int inTurns = 0;
        int ofSaved = 0;
        for (int i = 0; i < 20; i++) {
            List<PhaseResult> before = slices(1, noise, 0, 0);
            List<PhaseResult> after = slices(slowdown, noise, stalls, stallMs);
            inTurns += regression.ofRounds(before, after, List.of()).status() == expected ? 1 : 0;
            ofSaved += regression.ofRuns(saved(before), saved(after)).status() == expected ? 1 : 0;
        }
        assertTrue(inTurns >= rightMin && ofSaved >= rightMin, inTurns + " and " + ofSaved);
    }

    @Test
    void shouldNeverPassAP99ThatRoseByMoreThanTheTolerance() {
        List<Sections> before = saved(slices(1, 0, 10, 0));
        int undecided = 0;
        for (int stallMs = 20; stallMs < 60; stallMs += 5) {
            List<Sections> after = saved(slices(1, 0, 5, stallMs));
            Verdict verdict = regression.ofRuns(before, after);
            if (after.get(0).run().latency().p99()
                    > 1.1 * before.get(0).run().latency().p99()) {
                assertNotEquals(Status.PASS, verdict.status(), verdict.text());
                undecided += verdict.status() == Status.INVALID ? 1 : 0;
            }
        }
        assertTrue(undecided > 0);
    }

    @Test
    void shouldNotCompareARunThatCompactedWithOneThatDidNot() {
        PhaseResult result =
                slices(1, 0, 0, 0).stream().reduce(PhaseResult::then).orElseThrow();
        Function<String, List<Sections>> run = relist -> {
            var subject = new Summary.Subject("put", "fake", List.of(), "", Map.of("relist", relist));
            return List.of(Sections.of(Summary.of(subject, Map.of(), result, null, List.of())));
        };
        assertEquals(
                "the runs had different loads",
                regression.ofRuns(run.apply("compacts"), run.apply("does not")).headline());
    }

    @Test
    void shouldNotPassByLeavingOutRoundsOrThresholds() {
        List<PhaseResult> before = slices(1, 0, 0, 0);
        List<PhaseResult> after = new ArrayList<>(before);
        after.set(0, slices(1, 0, 10, 100).get(0));
        assertEquals(
                Status.FAIL,
                regression
                        .ofRounds(before, after, VerdictRuleTest.thresholds("max < 90ms"))
                        .status());
        after.set(0, slices(9, 0, 0, 0).get(0).withInvalid(List.of("too few clients")));
        assertEquals(
                Status.INVALID, regression.ofRounds(before, after, List.of()).status());
    }

    @Test
    void shouldFindAStallThatAClosedLoopKeepsOutOfItsPercentiles() {
        AtomicInteger requests = new AtomicInteger();
        FakeStore store =
                new FakeStore(clock.server(0, () -> (requests.incrementAndGet() == 9 ? 1500 : 20) * SimClock.MS));
        List<Sections> stalled = saved(List.of(VerdictRuleTest.run(clock, store, 8, 0, 10)));
        List<Sections> steady = run(20, 0, 10, 99_999);
        assertEquals(Status.FAIL, regression.ofRuns(steady, stalled).status());
        assertEquals(Status.PASS, regression.ofRuns(stalled, steady).status());
    }

    @Test
    void shouldTakeEachOperationsPartsFromTheHistograms() throws IOException {
        List<PhaseResult> slices = slices(1, 0.3, 0, 0);
        saved(slices).get(0).run().write(directory);
        try (IntervalLog log = new IntervalLog(directory, "", 0)) {
            slices.forEach(slice -> log.write("put", slice.all()));
        }
        assertEquals(
                slices.stream()
                        .map(slice -> (double) slice.all().getValueAtPercentile(99))
                        .toList(),
                Sections.read(directory).parts().stream()
                        .map(part -> part.get("put p99"))
                        .toList());
    }

    @ParameterizedTest
    @CsvSource({"watch", "keep-alive", "relist"})
    void shouldTakeThePartsOfALaneBesideTheOperations(String lane) throws IOException {
        List<PhaseResult> slices = slices(1, 0.3, 0, 0).stream()
                .map(slice -> slice.withBeside(lane, slice.all()))
                .toList();
        saved(slices).get(0).run().write(directory);
        try (IntervalLog log = new IntervalLog(directory, "", 0)) {
            slices.forEach(slice -> log.onBeside(lane, slice.all()));
        }

        assertEquals(
                slices.stream()
                        .map(slice -> (double) slice.all().getValueAtPercentile(99))
                        .toList(),
                Sections.read(directory).parts().stream()
                        .map(part -> part.get(lane + " p99"))
                        .toList());
    }

    private List<Sections> run(long delayMs, long rate, long seconds, long failEvery) {
        FakeStore store = new FakeStore(clock.server(0, () -> delayMs * SimClock.MS));
        store.failEvery(failEvery);
        return saved(List.of(VerdictRuleTest.run(clock, store, 8, rate, seconds)));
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
        Verdict verdict = regression.ofRuns(run(20, 50, 5, 999), run(delayMs, rate, seconds, failEvery));
        assertEquals(expected, verdict.status(), verdict.text());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "10 | 50 | 999 | is better than fake (baseline): p50 2.00 × better, p99 2.00 × better.",
                "19 | 50 | 999 | is not clearly better or worse than fake (baseline).",
                "40 | 50 | 999 | is worse than fake (baseline): p50 2.00 × worse, p99 2.00 × worse.",
                "10 | 50 | 200 | is worse than fake (baseline): 1 requests to new failed or were never sent.",
                "10 | 60 | 999 | cannot be compared with fake (baseline): the runs had different loads."
            })
    void shouldSayFirstWhetherTheCandidateIsBetter(long delayMs, long rate, long failEvery, String answer) {
        List<Sections> before = run(20, 50, 5, 999);
        List<Sections> after = run(delayMs, rate, 5, failEvery);
        String text = new Comparison(
                        List.of(before.get(0).run()), List.of(after.get(0).run()))
                .text(regression.ofRuns(before, after));
        assertEquals("fake (candidate) " + answer, text.lines().findFirst().orElseThrow());
    }

    private List<String> opening(List<PhaseResult> before, List<PhaseResult> after) {
        return new Comparison(
                        List.of(saved(before).get(0).run()),
                        List.of(saved(after).get(0).run()))
                .text(regression.ofRounds(before, after, List.of()))
                .lines()
                .takeWhile(line -> !line.isEmpty())
                .toList();
    }

    @Test
    void shouldNotCallAGainWithinTheNoiseBetter() {
        List<PhaseResult> before = slices(1, 0, 10, 0);
        List<PhaseResult> after = new ArrayList<>(slices(0.4, 0, 10, 0).subList(0, 6));
        after.addAll(slices(1.5, 0, 10, 0).subList(0, 4));
        Verdict.Difference p50 =
                regression.ofRounds(before, after, List.of()).checks().get(1).difference();
        assertTrue(p50.ratio() < 0.8 && !p50.better(), p50.toString());
    }

    @Test
    void shouldSayWhoseRoundWasInvalidEvenIfTheVerdictStands() {
        List<PhaseResult> before = slices(2, 0, 10, 0);
        List<PhaseResult> after = slices(1, 0, 10, 0);
        before.set(3, before.get(3).withInvalid(List.of("the generator paused")));
        assertEquals(Status.PASS, regression.ofRounds(before, after, List.of()).status());
        List<String> opening = opening(before, after);
        assertTrue(opening.get(0).startsWith("fake (candidate) seems better than"), opening.get(0));
        assertEquals("Some figures of fake (baseline) are not valid: the generator paused", opening.get(1));
    }

    private List<PhaseResult> watched(long lagMs) {
        Histogram lags = Histograms.empty();
        lags.recordValueWithCount(lagMs * SimClock.MS, 100);
        return slices(1, 0, 0, 0).stream()
                .map(round -> round.withBeside("watch", lags))
                .toList();
    }

    @ParameterizedTest
    @CsvSource({"10, PASS", "13, FAIL"})
    void shouldCompareTheWatchEventsToo(long lagMs, Status expected) {
        List<PhaseResult> before = watched(10);
        List<PhaseResult> after = watched(lagMs);
        assertEquals(expected, regression.ofRounds(before, after, List.of()).status());
        Verdict saved = regression.ofRuns(
                before.stream().map(RegressionTest::summary).map(Sections::of).toList(),
                after.stream().map(RegressionTest::summary).map(Sections::of).toList());
        assertEquals(expected, saved.status());
        assertEquals(expected, regression.ofRuns(saved(before), saved(after)).status());
    }
}
