package io.stele.systemtests.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.perf.kubernetes.KubernetesResult;
import io.stele.perf.kubernetes.KubernetesRun;
import io.stele.perf.kubernetes.ObjectPlan;
import io.stele.perf.lease.LeasePlan;
import io.stele.perf.lease.LeaseResult;
import io.stele.perf.lease.LeaseRun;
import io.stele.perf.lists.ListsPlan;
import io.stele.perf.lists.ListsResult;
import io.stele.perf.lists.ListsRun;
import io.stele.perf.load.Access;
import io.stele.perf.load.EarlyStop;
import io.stele.perf.load.LoadClient;
import io.stele.perf.load.Permit;
import io.stele.perf.load.Supervisor;
import io.stele.perf.load.SystemClock;
import io.stele.perf.load.Target;
import io.stele.perf.platform.ServerMemory;
import io.stele.perf.target.Targets;
import io.stele.perf.watch.WatchPlan;
import io.stele.perf.watch.WatchResult;
import io.stele.perf.watch.WatchRun;
import io.stele.perf.watch.WatchedServers;
import io.stele.systemtests.SmallNode;
import io.stele.testkit.EmbeddedStele;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A run that stops after a given number of writes keeps its figures, and reports nothing as lost. */
class StoppedRunTest {
    private static final int WRITES = 30;
    private static final int HOUR_SECONDS = 3_600;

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
    void shouldKeepThePutsOfAWatchRun(Stop stop) throws InterruptedException {
        Supervisor supervisor = supervisor(stop);
        WatchPlan plan = new WatchPlan(stop + "/watch/", 2, 2, 1, 1000, 0, HOUR_SECONDS, 5, 64, 0, 0, 0, 0, 0);
        try (Target target = Targets.open("stele", List.of(endpoint), Access.PLAINTEXT, 1, 1);
                LoadClient loadClient = target.connect()) {
            WatchResult result = WatchRun.run(
                    plan,
                    "stele",
                    Access.PLAINTEXT,
                    WatchedServers.at(List.of(endpoint), List.of()),
                    (key, value, done) -> loadClient.put(key, value, 0, value.length, done),
                    supervisor);
            assertStopped(stop, supervisor);
            assertEquals(List.of(), result.violations());
            assertEquals(WRITES, result.puts());
            assertEquals(WRITES - 1, result.putLatency().getTotalCount(), "all but the first");
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldKeepTheGrantsOfALeaseRun(Stop stop) {
        Supervisor supervisor = supervisor(stop);
        LeasePlan plan =
                new LeasePlan(stop + "/lease/", stop == Stop.QUOTA ? 100 : 200, 100, HOUR_SECONDS, 1, 8, 0, 0, 0, 0);
        LeaseResult result = LeaseRun.run(plan, "etcd", Access.PLAINTEXT, List.of(endpoint), () -> {}, supervisor);
        assertStopped(stop, supervisor);
        assertEquals(List.of(), result.violations());
        assertEquals(0, result.unrenewed());
        assertEquals(WRITES, result.grants().getTotalCount());
    }

    @ParameterizedTest
    @EnumSource
    void shouldKeepThePutsOfAListsRun(Stop stop) {
        Supervisor supervisor = supervisor(stop);
        ListsPlan plan = new ListsPlan(stop + "/lists/", 10, 100, 2, false, 1000, HOUR_SECONDS * 1000L);
        try (ServerMemory memory = ServerMemory.of(ProcessHandle.current().pid(), endpoint)) {
            ListsResult result = ListsRun.run(plan, endpoint, Access.PLAINTEXT, memory, supervisor);
            assertStopped(stop, supervisor);
            assertEquals(0, result.wrongLists());
            assertTrue(result.putsBefore().getTotalCount() > 0);
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldKeepTheWritesOfAKubernetesRun(Stop stop) throws InterruptedException {
        Supervisor supervisor = supervisor(stop);
        ObjectPlan plan =
                new ObjectPlan(stop + "/registry/", 20, 100, 1, 8, 5, 1, stop == Stop.QUOTA ? 300 : 400, false);
        try (ServerMemory memory = ServerMemory.of(ProcessHandle.current().pid(), endpoint);
                KubernetesRun run = new KubernetesRun(plan, endpoint, Access.PLAINTEXT, memory, supervisor)) {
            List.of(KubernetesRun.Phase.values()).forEach(run::run);
            KubernetesResult result = run.finish();
            assertStopped(stop, supervisor);
            assertEquals(List.of(), result.differences());
            assertEquals(WRITES - plan.objects(), result.times().get("update").getTotalCount());
            assertFalse(result.times().containsKey("delete"));
        }
    }

    private static Supervisor supervisor(Stop stop) {
        Permit permit = new Permit() {
            private final Thread run = Thread.currentThread();
            private int count;

            @Override
            public synchronized boolean tryWrite(long bytes) {
                if (++count == WRITES && stop == Stop.INTERRUPT) {
                    run.interrupt();
                }
                return count <= WRITES;
            }
        };
        return new Supervisor(new SystemClock(), permit, false);
    }

    private static void assertStopped(Stop stop, Supervisor supervisor) {
        String reason = stop == Stop.QUOTA ? EarlyStop.OUT_OF_SPACE.text() : EarlyStop.INTERRUPTED.text();
        assertFalse(Thread.interrupted());
        assertTrue(supervisor.invalid().get(0).startsWith(reason), supervisor.invalid()::toString);
        assertEquals(List.of(), supervisor.violations());
    }
}
