package io.stele.systemtests.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.perf.check.Check;
import io.stele.perf.kubernetes.KubernetesCheck;
import io.stele.perf.lease.LeaseCheck;
import io.stele.perf.lists.ListsCheck;
import io.stele.perf.load.Access;
import io.stele.perf.load.EarlyStop;
import io.stele.perf.load.Permit;
import io.stele.perf.load.Supervisor;
import io.stele.perf.load.SystemClock;
import io.stele.perf.load.Target;
import io.stele.perf.option.DurationConverter;
import io.stele.perf.target.Targets;
import io.stele.perf.watch.WatchCheck;
import io.stele.systemtests.SmallNode;
import io.stele.testkit.EmbeddedStele;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import picocli.CommandLine;

/** A run that stops after a given number of writes keeps its figures, and reports nothing as lost. */
class StoppedRunTest {
    private static final int WRITES = 30;
    private static final AtomicLong RUNS = new AtomicLong();

    private static EmbeddedStele server;
    private static String endpoint;

    enum Stop {
        INTERRUPT,
        QUOTA
    }

    @BeforeAll
    static void start(@TempDir Path directory) {
        server = SmallNode.start(directory);
        endpoint = SmallNode.address(server);
    }

    @AfterAll
    static void close() {
        server.close();
    }

    @ParameterizedTest
    @EnumSource
    void shouldKeepThePutsOfAWatchRun(Stop stop) {
        BenchOutput output = run(
                stop,
                new WatchCheck(),
                "stele",
                "--watchers=2 --key-watchers=2 --connections=1 --warm-up=0 --duration=1h --keys=5");

        assertEquals(WRITES, output.count("acknowledged"));
        assertEquals(WRITES - 1, output.count("puts"), "all but the first");
    }

    @ParameterizedTest
    @EnumSource
    void shouldKeepTheGrantsOfALeaseRun(Stop stop) {
        BenchOutput output = run(stop, new LeaseCheck(), "etcd", "--leases=100 --ttl=3600 --in-flight=8");

        assertEquals(0, output.count("lost"));
        assertEquals(WRITES, output.count("granted"));
    }

    @ParameterizedTest
    @EnumSource
    void shouldKeepThePutsOfAListsRun(Stop stop) {
        BenchOutput output =
                run(stop, new ListsCheck(), "etcd", "--keys=10 --value-size=100 --lists=2 --puts=1000 --alone=1h");

        assertTrue(output.count("puts alone") > 0);
    }

    @ParameterizedTest
    @EnumSource
    void shouldKeepTheWritesOfAKubernetesRun(Stop stop) {
        BenchOutput output = run(
                stop,
                new KubernetesCheck(),
                "etcd",
                "--objects=20 --value-size=100 --watchers=1 --in-flight=8 --limit=5 --lists=1");

        assertEquals(WRITES - 4 - 20, output.count("update"), "after the warm-up's four writes, and the creates");
        assertFalse(output.text().contains("\ndelete"), output.text());
    }

    private static BenchOutput run(Stop stop, Check check, String protocol, String options) {
        new CommandLine(check)
                .registerConverter(Duration.class, new DurationConverter())
                .parseArgs(options.split(" ", -1));
        String prefix = stop + "/" + check.getClass().getSimpleName() + "/";
        Permit permit = permit(stop, RUNS.incrementAndGet() * 1000);
        Supervisor supervisor = new Supervisor(new SystemClock(), permit, false);
        try (Target target = Targets.open(protocol, List.of(endpoint), Access.PLAINTEXT, 1, 1)) {
            var subject =
                    new Check.Subject(target, List.of(endpoint), Access.PLAINTEXT, prefix, permit, null, line -> {});
            BenchOutput output = BenchOutput.of(check.run(subject, supervisor));
            assertStopped(stop, supervisor);
            assertFalse(output.text().contains("VIOLATION") || output.text().contains("DIFFERENCE"), output.text());
            return output;
        }
    }

    private static Permit permit(Stop stop, long firstLease) {
        return new Permit() {
            private final Thread run = Thread.currentThread();
            private int count;

            @Override
            public synchronized boolean tryWrite(long bytes) {
                if (++count == WRITES && stop == Stop.INTERRUPT) {
                    run.interrupt();
                }
                return count <= WRITES;
            }

            @Override
            public long lease(long number) {
                return firstLease + number;
            }
        };
    }

    private static void assertStopped(Stop stop, Supervisor supervisor) {
        String reason = stop == Stop.QUOTA ? EarlyStop.OUT_OF_SPACE.text() : EarlyStop.INTERRUPTED.text();
        assertFalse(Thread.interrupted());
        assertTrue(supervisor.invalid().get(0).startsWith(reason), supervisor.invalid()::toString);
        assertEquals(List.of(), supervisor.violations());
    }
}
