package io.stele.perf.answer;

import static io.stele.perf.load.SimClock.MS;
import static io.stele.perf.load.SimClock.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.perf.load.FakeStore;
import io.stele.perf.load.Histograms;
import io.stele.perf.load.LoadKeys;
import io.stele.perf.load.LoadRunner;
import io.stele.perf.load.Mix;
import io.stele.perf.load.Operation;
import io.stele.perf.load.Permit;
import io.stele.perf.load.Phase;
import io.stele.perf.load.PhaseListener;
import io.stele.perf.load.PhaseResult;
import io.stele.perf.load.SimClock;
import io.stele.perf.report.Verdict;
import io.stele.perf.report.Verdict.Status;
import io.stele.perf.workload.Threshold;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The engine's figures and verdicts for servers whose behaviour is known. */
class VerdictRuleTest {
    private static final LoadKeys KEYS = new LoadKeys("k/", 8, 10, 8, 1);

    private final SimClock clock = new SimClock();

    static PhaseResult run(SimClock clock, FakeStore store, int slots, long rate, long seconds) {
        return run(clock, store, phase(slots, rate, seconds), PhaseListener.NONE);
    }

    static Phase phase(int slots, long rate, long seconds) {
        return new Phase(Mix.of(Operation.PUT), KEYS, slots, 0, seconds * SECOND, rate, false, false, 0, 1);
    }

    static PhaseResult run(SimClock clock, FakeStore store, Phase phase, PhaseListener listener) {
        try (LoadRunner runner = new LoadRunner(store::connect, 1, clock, Permit.UNLIMITED)) {
            return runner.measure(phase, listener);
        }
    }

    static List<Threshold> thresholds(String... texts) {
        return Stream.of(texts)
                .map(text -> Threshold.parse(text, List.of("put")))
                .toList();
    }

    private FakeStore delayed(LongSupplier delayNs) {
        return new FakeStore(clock.server(0, delayNs));
    }

    private static void assertVerdict(Status status, String words, PhaseResult result, String... thresholds) {
        Verdict verdict = VerdictRule.of(result, thresholds(thresholds));
        assertEquals(status, verdict.status(), verdict.text());
        assertTrue(verdict.text().contains(words), verdict.text());
    }

    private static double ms(PhaseResult result, double percentile) {
        return result.all().getValueAtPercentile(percentile) / 1e6;
    }

    @Test
    void shouldMeasureAKnownDelay() {
        PhaseResult open = run(clock, delayed(() -> 100 * MS), 64, 80, 1);
        assertEquals(80, open.counts().operations());
        assertEquals(100, ms(open, 99), 0.1);
        assertVerdict(Status.PASS, "keeps up", open, "put p99 < 101ms");
        assertVerdict(Status.FAIL, "missed p50 < 99ms", open, "p50 < 99ms");
        PhaseResult closed = run(clock, delayed(() -> 100 * MS), 4, 0, 10);
        assertEquals(40, closed.throughput(), 0.01);
        assertVerdict(Status.PASS, "a closed loop", closed, "rate > 39");
        assertVerdict(Status.FAIL, "missed rate", closed, "rate > 41");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 1024})
    void shouldChargeTheServersPauseToAllThatWasDueInIt(int slots) {
        FakeStore store = delayed(() -> clock.nanoTime() < SECOND ? 1 : Math.max(1, 3 * SECOND - clock.nanoTime()));
        PhaseResult result = run(clock, store, slots, 100, 10);
        assertEquals(1000, ms(result, 90), 20);
        assertEquals(2000, ms(result, 100), 2);
        assertVerdict(Status.FAIL, "missed p99", result, "p99 < 1s");
    }

    @ParameterizedTest
    @CsvSource({"1024, 100, 900, 0", "10, 100, 10, 890", "1, 0, 1, 0"})
    void shouldCountWhatAFrozenServerLeavesUnanswered(int slots, long rate, long errors, long unsent) {
        PhaseResult result =
                run(clock, delayed(() -> clock.nanoTime() < 3 * SECOND ? 10 * MS : 999 * SECOND), slots, rate, 12);
        assertEquals(25, result.throughput(), 0.01);
        assertEquals(Map.of("no reply", errors), result.errors());
        assertEquals(unsent, result.counts().unsent());
        assertEquals(300 + errors + unsent, result.all().getTotalCount());
        assertTrue(ms(result, rate > 0 ? 26 : 100) >= 10_000);
        assertEquals(List.of(), result.invalid());
        assertVerdict(Status.FAIL, "no reply", result);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void shouldEndACountedRunOnADeadServer(int rate) {
        PhaseResult result =
                run(clock, delayed(() -> 9999 * SECOND), phase(100, rate, 1).ending(1000, 0), PhaseListener.NONE);
        assertVerdict(Status.FAIL, "no reply", result);
        assertTrue(clock.nanoTime() < 100 * SECOND);
    }

    @Test
    void shouldNotLetQuickRefusalsImproveThePercentiles() {
        FakeStore store = delayed(() -> MS);
        store.failEvery(50);
        PhaseResult result = run(clock, store, 8, 100, 10);
        assertEquals(98, result.throughput(), 0.01);
        assertEquals(10_000, ms(result, 99), 10);
        assertVerdict(Status.FAIL, "20 requests failed", result);
        assertVerdict(Status.FAIL, "2 %", result, "errors < 2%");
        assertVerdict(Status.PASS, "2 %", result, "errors <= 2%");
    }

    @Test
    void shouldTellTheGeneratorsLimitFromTheServers() {
        assertVerdict(Status.INVALID, "--clients", run(clock, delayed(() -> 100 * MS), 2, 80, 6));
        PhaseResult limited = run(clock, new FakeStore(clock.server(5 * MS, () -> MS)), 64, 400, 5);
        assertEquals(200, limited.throughput(), 1);
        assertVerdict(Status.FAIL, "server fell behind", limited);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 100})
    void shouldNoticeThatTheGeneratorWasPaused(int rate) {
        clock.at(SECOND, () -> clock.pause(SECOND));
        assertVerdict(Status.INVALID, "paused", run(clock, delayed(() -> 10 * MS), 8, rate, 5), "p99 < 20ms");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2000})
    void shouldNoticeThatTheGeneratorsCpuWasTheLimit(int rate) {
        FakeStore store = delayed(() -> {
            clock.work(MS);
            return MS;
        });
        assertVerdict(Status.INVALID, "CPU", run(clock, store, 32, rate, 2));
    }

    @Test
    void shouldKeepWhatAnInterruptedRunHasMeasured() {
        clock.at(4 * SECOND, Thread.currentThread()::interrupt);
        PhaseResult result = run(clock, delayed(() -> 5 * MS), 8, 100, 600);
        assertEquals(400, result.all().getTotalCount());
        assertEquals(100, result.throughput(), 0.01);
        assertVerdict(Status.INVALID, "interrupted", result);
        assertFalse(Thread.interrupted());
    }

    @ParameterizedTest
    @CsvSource({"GET", "DELETE", "LIST"})
    void shouldNotPassOperationsThatDidNothing(Operation operation) {
        Phase phase = new Phase(Mix.of(operation), KEYS, 8, 0, SECOND, 100, false, false, 0, 1);
        assertVerdict(Status.INVALID, "did nothing", run(clock, delayed(() -> MS), phase, PhaseListener.NONE));
    }

    @Test
    void shouldNotJudgeAThresholdWithoutSamples() {
        PhaseResult result = run(clock, delayed(() -> MS), 8, 100, 1).withBeside("watch", Histograms.empty());
        Verdict verdict = VerdictRule.of(result, List.of(Threshold.parse("watch p99 < 1s", List.of("watch"))));
        assertEquals(Status.INVALID, verdict.status());
        assertVerdict(Status.FAIL, "just over 1.00 ms", result, "p99 <= 999.9us");
    }
}
