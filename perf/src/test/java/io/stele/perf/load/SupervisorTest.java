package io.stele.perf.load;

import static io.stele.perf.load.SimClock.MS;
import static io.stele.perf.load.SimClock.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.stele.perf.report.Findings;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class SupervisorTest {
    private final SimClock clock = new SimClock();
    private final Supervisor supervisor = new Supervisor(clock, Permit.UNLIMITED, false);

    @Test
    void shouldNotBlameTheGeneratorForASlowServer() {
        measure(Schedule.closed(8, 1), (number, dueNs) -> request(5 * SECOND));
        assertEquals("", printed(true));
    }

    @Test
    void shouldMarkOnlyAPauseWithinAMeasurement() {
        supervisor.run(() -> {
            clock.pause(5 * SECOND);
            supervisor.observe("puts", () -> {
                clock.parkUntil(6 * SECOND);
                clock.pause(520 * MS);
            });
        });
        assertTrue(printed(true).startsWith("INVALID        puts: the generator was paused for 500 ms"));
    }

    @Test
    void shouldMarkABusyGenerator() {
        measure(Schedule.paced(8, 1000, 100), (number, dueNs) -> {
            clock.work(10 * MS);
            return request(0);
        });
        assertTrue(printed(true).contains("CPU was the limit"));
    }

    @Test
    void shouldMarkTooFewOutstandingRequests() {
        measure(Schedule.paced(8, 1000, 100), (number, dueNs) -> request(50 * MS));
        assertTrue(printed(true).contains("limit of 8 outstanding requests"));
    }

    @Test
    void shouldCountOnlyRequestsThatHadATimeoutAsUnanswered() {
        interruptWithTwoRequests(supervisor);
        supervisor.run(() -> fail("the run has stopped"));
        assertFalse(Thread.interrupted());
        assertEquals(
                List.of(
                        "VIOLATION      1 requests had no reply for 10 s",
                        "INVALID        the run was interrupted; its checks are incomplete"),
                printed(false).lines().toList());
    }

    @Test
    void shouldExpectNoReplyFromServersThatTheSignalEnds() {
        Supervisor owner = new Supervisor(clock, Permit.UNLIMITED, true);
        interruptWithTwoRequests(owner);
        assertTrue(owner.isStopped());
        assertEquals(List.of(), owner.violations());
    }

    @Test
    void shouldNotPassARunThatStopped() {
        supervisor.run(Thread.currentThread()::interrupt);
        assertTrue(printed(false).startsWith("INVALID"));
    }

    @Test
    void shouldPassAFailureOn() {
        assertThrows(
                BenchException.class,
                () -> supervisor.run(() -> {
                    throw new BenchException("refused");
                }));
    }

    @Test
    void shouldEndALoadAtItsFirstFailure() {
        List<Long> sent = new ArrayList<>();
        Supervisor.Request third = (number, dueNs) -> {
            sent.add(number);
            return number == 2 ? CompletableFuture.failedFuture(new BenchException("refused")) : request(MS);
        };
        Exception failure = assertThrows(BenchException.class, () -> measure(Schedule.closed(1, 100), third));
        assertEquals("a put failed: refused", failure.getMessage());
        assertEquals(List.of(0L, 1L, 2L), sent);
    }

    @Test
    void shouldFailALoadThatAStallHasCutShort() {
        assertThrows(
                BenchException.class, () -> measure(Schedule.closed(1, 2), (number, dueNs) -> request(70 * SECOND)));
    }

    @Test
    void shouldPaceRareRequestsUntilTheEnd() {
        List<Long> dueSeconds = new ArrayList<>();
        measure(Schedule.until(1, 0.01, request(250 * SECOND)::isDone), (number, dueNs) -> {
            dueSeconds.add(dueNs / SECOND);
            return request(MS);
        });
        assertEquals(List.of(0L, 100L, 200L), dueSeconds);
    }

    private void measure(Schedule schedule, Supervisor.Request request) {
        supervisor.run(() -> supervisor.measure("puts", schedule, new Supervisor.Load(1, "a put failed", request)));
    }

    private void interruptWithTwoRequests(Supervisor interrupted) {
        clock.at(MS, Thread.currentThread()::interrupt);
        var load = new Supervisor.Load(1, "", (number, dueNs) -> request((number == 0 ? 9 : 99) * SECOND));
        interrupted.run(() -> interrupted.offer(Schedule.closed(2, 2), load));
    }

    private CompletableFuture<?> request(long ns) {
        CompletableFuture<?> reply = new CompletableFuture<>();
        clock.at(clock.nanoTime() + ns, () -> reply.complete(null));
        return reply;
    }

    private String printed(boolean isClean) {
        Findings findings = new Findings();
        findings.add(supervisor);
        assertEquals(isClean, findings.isClean());
        StringWriter text = new StringWriter();
        findings.print(new PrintWriter(text));
        return text.toString();
    }
}
