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
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class SupervisorTest {
    private final SimClock clock = new SimClock();
    private final Supervisor supervisor = new Supervisor(clock, Permit.UNLIMITED, false);

    @Test
    void shouldNotBlameTheGeneratorForASlowServer() {
        supervisor.run(() -> supervisor.measure("puts", 0, 8, () -> request(5 * SECOND)));
        assertEquals("", printed(true));
    }

    @Test
    void shouldMarkOnlyAPauseWithinAMeasurement() {
        supervisor.run(() -> {
            clock.pause(5 * SECOND);
            supervisor.measure("puts", 0, 8, () -> {
                request(SECOND);
                clock.pause(520 * MS);
            });
        });
        assertTrue(printed(true).startsWith("INVALID        puts: the generator was paused for 500 ms"));
    }

    @Test
    void shouldMarkABusyGenerator() {
        supervisor.run(() -> supervisor.measure("puts", 1000, 8, () -> {
            for (int i = 0; i < 100; i++) {
                clock.work(10 * MS);
                request(0);
            }
        }));
        assertTrue(printed(true).contains("CPU was the limit"));
    }

    @Test
    void shouldMarkTooFewOutstandingRequests() {
        supervisor.run(() -> supervisor.measure("puts", 1000, 8, () -> request(50 * MS)));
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

    private void interruptWithTwoRequests(Supervisor interrupted) {
        interrupted.run(() -> {
            clock.at(9 * SECOND, interrupted.admit(1));
            Thread.currentThread().interrupt();
            Pacing.await(interrupted.send(1, CompletableFuture::new));
        });
    }

    private void request(long ns) {
        clock.at(clock.nanoTime() + ns, supervisor.admit(1));
        clock.parkUntil(clock.nanoTime() + ns);
    }

    private String printed(boolean isClean) {
        Findings findings = new Findings("test", Map.of());
        findings.add(supervisor);
        assertEquals(isClean, findings.isClean());
        StringWriter text = new StringWriter();
        findings.print(new PrintWriter(text));
        return text.toString();
    }
}
