package io.stele.perf.answer;

import static io.stele.perf.load.SimClock.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.perf.load.FakeFleet;
import io.stele.perf.load.FakeStore;
import io.stele.perf.load.PhaseResult;
import io.stele.perf.load.SimClock;
import io.stele.perf.report.RunPage;
import io.stele.perf.report.Verdict;
import io.stele.perf.report.Verdict.Status;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sixty clients on three simulated members. */
class FleetTest {
    private final SimClock clock = new SimClock();
    private final FakeStore store = new FakeStore(FakeStore.Replies.WITHIN_THE_CALL);
    private final FakeFleet members = new FakeFleet(store, clock, 25);

    private PhaseResult run(String prefix, String more) throws InterruptedException {
        PhaseResult result = ExperimentTest.measure(
                store,
                clock,
                prefix,
                "fleet: {clients: 60, ttl: 12, watches: 2, change-every: 2s" + more + "}\nwarm-up: 0s\nduration: 30s",
                () -> {});
        assertEquals(0, store.keyCount() + members.openCount());
        return result;
    }

    private static Verdict verdict(PhaseResult result) {
        return VerdictRule.of(result, List.of());
    }

    private static long count(PhaseResult result, String lane) {
        return result.beside().get(lane).getTotalCount();
    }

    @Test
    void shouldReconnectEveryClientOnce() throws InterruptedException {
        PhaseResult result = run("p/", ", reconnect: true");

        assertEquals(Status.PASS, verdict(result).status(), verdict(result).text());
        assertEquals(180, result.counts().operations());
        assertEquals(120, members.dialCount());
        assertEquals(List.of(60L, 60L), List.of(count(result, "join"), count(result, "rejoin")));
        assertEquals(15 * 60, count(result, "watch"));
    }

    /** The prefix seeds the jitter. The two other members have room for only half the clients of the lost one. */
    @ParameterizedTest
    @ValueSource(strings = {"a/", "b/", "c/", "d/", "e/"})
    void shouldBackOffAndFindTheMemberThatHasRoom(String prefix) throws InterruptedException {
        clock.at(5 * SECOND, () -> members.restart(0, 0));
        clock.at(7 * SECOND, () -> members.restart(0, 25));
        PhaseResult result = run(prefix, "");

        assertEquals(Status.PASS, verdict(result).status(), verdict(result).text());
        assertEquals(20, count(result, "rejoin"));
        assertEquals(15 * 60, count(result, "watch"));
        assertTrue(members.dialCount() < 60 + 20 * 6, members.dialCount() + " dials");
        assertEquals(20, result.fleet().retries().get("reset"));
    }

    @Test
    void shouldFailForLostLeasesWhateverTheThresholds() throws InterruptedException {
        clock.at(5 * SECOND, () -> members.restart(0, 0));
        clock.at(20 * SECOND, () -> members.restart(0, 25));
        PhaseResult result = run("p/", "");

        assertEquals(10, result.fleet().lostLeases());
        assertEquals(
                Status.FAIL,
                VerdictRule.of(result, VerdictRuleTest.thresholds("errors < 99%"))
                        .status());
    }

    @Test
    void shouldRenewTheLeaseWhileTheWatchesAreCreated() throws InterruptedException {
        members.delayWatches(15 * SECOND);

        assertEquals(0, run("p/", "").fleet().failures());
    }

    @Test
    void shouldFailIfTheMembersHaveNoRoom() throws InterruptedException {
        IntStream.range(0, 3).forEach(member -> members.restart(member, 10));

        assertEquals(
                "the fleet missed 'all clients join' (30 of 60)",
                verdict(run("p/", "")).headline());
    }

    @Test
    void shouldNotBlameTheServerForTheGeneratorsDescriptors() throws InterruptedException {
        members.needSockets(Integer.MAX_VALUE);
        Verdict verdict = verdict(run("p/", ""));

        assertEquals(Status.INVALID, verdict.status());
        assertTrue(verdict.headline().contains("file descriptors"), verdict.headline());
        assertEquals(0, members.dialCount());
    }

    @Test
    void shouldNotBlameTheServerForLeasesThatTheGeneratorRenewedLate() throws InterruptedException {
        clock.at(5 * SECOND, () -> clock.pause(13 * SECOND));
        PhaseResult result = run("p/", "");

        assertEquals(60, result.fleet().lostLeases());
        assertEquals(Status.INVALID, verdict(result).status());
    }

    @Test
    void shouldDivideTheMemoryByTheClientsOfAllGenerators() throws InterruptedException {
        store.publish("process_resident_memory_bytes 1000000");
        clock.at(1, () -> store.publish("process_resident_memory_bytes 7000000"));
        PhaseResult part = run("p/", "");
        PhaseResult both = part.plus(part, part.seconds(), 2 * part.offered(), part.timeline());

        String memory = RunPage.outcomes(RegressionTest.summary(both)).get("memory");
        assertTrue(memory.startsWith("50.0 kB for each client"), memory);
    }
}
