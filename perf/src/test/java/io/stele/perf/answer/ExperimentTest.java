package io.stele.perf.answer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.perf.load.Access;
import io.stele.perf.load.FakeStore;
import io.stele.perf.load.Overload;
import io.stele.perf.load.Phase;
import io.stele.perf.load.PhaseListener;
import io.stele.perf.load.PhaseResult;
import io.stele.perf.load.Sample;
import io.stele.perf.load.SimClock;
import io.stele.perf.report.Figures;
import io.stele.perf.report.Verdict;
import io.stele.perf.workload.Workload;
import io.stele.perf.workload.WorkloadFile;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Watchers, leases and the start time, on a simulated clock. */
class ExperimentTest implements ProgressDisplay {
    private static final String WORKLOAD = """
            operations: {put: 1}
            keys: {count: 10, distribution: sequential}
            watchers: {prefix: 2, key: 5}
            leases: {count: 4, ttl: 3}
            rate: 10
            duration: 10s
            warm-up: 1s
            """;

    private final SimClock clock = new SimClock();
    private final FakeStore store = new FakeStore(FakeStore.Replies.WITHIN_THE_CALL);

    private PhaseResult runAt(long ms) throws InterruptedException {
        return runAt(ms, WORKLOAD, true);
    }

    private PhaseResult runAt(long ms, String text, boolean loads) throws InterruptedException {
        Site site = new Site(
                (name, endpoints, access, connections, threads) -> store, "", List.of(), Access.PLAINTEXT, 0, 1);
        Workload workload = new WorkloadFile("w", text.getBytes(UTF_8)).workload();
        try (Experiment experiment =
                new Experiment(site, workload, new Experiment.Placement("p/", false, loads, 1, 1), clock, this)) {
            experiment.prepare();
            assertEquals(4, store.leases().size());
            return experiment.measure(10, Instant.ofEpochMilli(SimClock.EPOCH_MS + ms), PhaseListener.NONE);
        }
    }

    /** Measures a workload at its own rate. */
    static PhaseResult measure(FakeStore store, SimClock clock, String prefix, String text, Runnable prepared)
            throws InterruptedException {
        Site site = new Site(
                (name, endpoints, access, connections, threads) -> store, "", List.of("m2"), Access.PLAINTEXT, 0, 1);
        Workload workload = new WorkloadFile("w", text.getBytes(UTF_8)).workload();
        try (Experiment experiment = new Experiment(
                site, workload, new Experiment.Placement(prefix, false, true, 1, 1), clock, new ExperimentTest())) {
            experiment.prepare();
            prepared.run();
            return experiment.measure(workload.pace().rate(), null, PhaseListener.NONE);
        }
    }

    /** On a server that takes 100 requests a second, once the blocking calls of the preparation are over. */
    private PhaseResult measureSlow(String text) throws InterruptedException {
        AtomicReference<Executor> server = new AtomicReference<>(Runnable::run);
        FakeStore slow = new FakeStore(reply -> server.get().execute(reply));
        return measure(slow, clock, "p/", text, () -> server.set(clock.server(10 * SimClock.MS, () -> 0)));
    }

    /** The server's queue grows by 2 s in each second, and ends 10 s after the load. */
    @Test
    void shouldReportTheUsefulRateAndTheRecoveryAboveCapacity() throws InterruptedException {

        String text = "operations: {put: 1}\nduration: 5s\nwarm-up: 0s\ntimeout: 2s\nclients: 9999\nrate: ";

        Overload overload = measureSlow(text + 300).overload();
        assertEquals(300, (double) overload.useful(), 3);
        assertEquals(10, overload.recoveryNs() / 1e9, 0.2);
        assertTrue(overload.hasRecovered());
        assertNull(measureSlow(text + 50).overload());
    }

    @Test
    void shouldLeaveTheEventsOfTheRecoveryProbeOutOfTheWatchLatency() throws InterruptedException {
        PhaseResult result =
                measureSlow("operations: {put: 1}\nwatchers: {prefix: 2}\nrate: 300\nduration: 1s\nwarm-up: 0s");
        assertTrue(result.overload().hasRecovered());
        assertEquals(600, result.beside().get("watch").getTotalCount());
        assertEquals(Map.of(), result.errors());
    }

    @Test
    void shouldCountEveryConflictAndNameThemAsTheCause() throws InterruptedException {

        PhaseResult result =
                measureSlow("operations: {cas: 1}\nkeys: {count: 1}\nrate: 200\nduration: 1s\nwarm-up: 0s");

        String headline = VerdictRule.of(result, List.of()).headline();
        assertTrue(
                headline.startsWith("the run's own updates had "
                        + Figures.count(result.counts().conflicts())),
                headline);
    }

    @Test
    void shouldStartOnTimeAndCountEveryEventAndKeepAlive() throws InterruptedException {
        PhaseResult result = runAt(5000);
        assertEquals(SimClock.EPOCH_MS + 5000, result.startedAtMs());
        assertEquals(250, result.beside().get("watch").getTotalCount());
        assertEquals(40, (double) result.beside().get("keep-alive").getTotalCount(), 1);
        assertEquals(Verdict.Status.PASS, VerdictRule.of(result, List.of()).status());
        assertEquals(0, store.keyCount() + store.leases().size());
    }

    @Test
    void shouldFailForLostEventsAndLeases() throws InterruptedException {
        clock.at(9950 * SimClock.MS, () -> {
            store.dropWatches();
            store.revoke(store.leases().get(0)).join();
        });
        Map<String, Long> errors = runAt(5000).errors();
        assertEquals(125, errors.get("a watch event did not arrive"));
        assertTrue(errors.containsKey("keep-alive: the lease has expired"), errors.toString());
    }

    @Test
    void shouldRelistInPagesAndCompact() throws InterruptedException {

        String text = WORKLOAD.replace("put", "cas") + "list-limit: 3\nrelist: {every: 4100ms, compact: true}";
        clock.at(14_340 * SimClock.MS, () -> store.delete("p/0", "p/1"));
        PhaseResult result = runAt(5000, text, true);
        assertEquals(250, result.beside().get("watch").getTotalCount());
        assertEquals(3, result.beside().get("relist").getTotalCount());
        assertEquals(Map.of("relist: keys were missing", 1L), result.errors());
        assertEquals(3, store.compactionCount());
    }

    @Test
    void shouldBeInvalidIfItIsReadyTooLate() throws InterruptedException {
        assertTrue(runAt(100).invalid().toString().contains("after --start-at"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldBeInvalidIfItsKeysAreMissing(boolean loads) throws InterruptedException {
        clock.at(7 * SimClock.SECOND, () -> store.delete("p/0", "p/1"));
        assertEquals(
                List.of(Experiment.KEYS_MISSING),
                runAt(5000, WORKLOAD.replace("put", "get"), loads).invalid());
    }

    @Override
    public void begin(String activity) {}

    @Override
    public void end() {}

    @Override
    public void note(String text) {
        throw new AssertionError(text);
    }

    @Override
    public void onSecond(Phase phase, Sample sample, long completed, List<Histogram> lanes) {}
}
