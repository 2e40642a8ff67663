package io.stele.systemtests.endtoend;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.client.Bytes;
import io.stele.client.ClientView;
import io.stele.client.DeleteOptions;
import io.stele.client.GetOptions;
import io.stele.client.LeaseKeeping;
import io.stele.client.LeaseListener;
import io.stele.client.PutOptions;
import io.stele.client.SteleClient;
import io.stele.client.WatchOptions;
import io.stele.client.recipes.Barrier;
import io.stele.client.recipes.DoubleBarrier;
import io.stele.client.recipes.Election;
import io.stele.client.recipes.LeaseSession;
import io.stele.client.recipes.Mutex;
import io.stele.client.recipes.RecipeException;
import io.stele.client.recipes.Stm;
import io.stele.client.recipes.WorkQueue;
import io.stele.harness.Program;
import io.stele.samples.WatchPrefix;
import io.stele.testkit.EmbeddedStele;
import io.stele.testkit.SteleExtension;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Recipes against a real server. Each test has its own namespace. */
@Timeout(60)
@Tag("slow")
@ExtendWith(SteleExtension.class)
class RecipesTest {
    private static final Duration RESERVATION = Duration.ofMinutes(1);
    static final GetOptions PREFIX = GetOptions.DEFAULT.withPrefix();

    private String endpoint;
    private SteleClient whole;
    private ClientView client;

    @BeforeEach
    void enter(TestInfo test, EmbeddedStele stele, SteleClient connected) {
        endpoint = stele.endpoints();
        whole = connected;
        client = whole.namespace(Bytes.of(test.getTestMethod().orElseThrow().getName() + "/"));
    }

    private LeaseSession session() {
        return LeaseSession.open(client, 60).join();
    }

    /** Retries with a new lease if this process was paused for a whole TTL. */
    @Test
    void shouldKeepALeaseAliveAndReportItsLoss() throws InterruptedException {
        while (!isKeptAlive()) {
            Thread.onSpinWait();
        }
    }

    private boolean isKeptAlive() throws InterruptedException {
        long leaseId = client.lease().grant(2).join().leaseId();
        BlockingQueue<Long> renewals = new LinkedBlockingQueue<>();
        LeaseKeeping keeping = client.lease().keepAlive(leaseId, new LeaseListener() {
            @Override
            public void onRenewed(long ttl) {
                renewals.add(ttl);
            }

            @Override
            public void onLost(String why) {
                renewals.add(0L);
            }
        });
        long beganNs = System.nanoTime();
        for (int i = 0; i < 5; i++) {
            long ttl = renewals.take(); // renewed every 0.67 s, so this outlasts its TTL
            if (ttl == 0) {
                assertTrue(System.nanoTime() - beganNs > TimeUnit.SECONDS.toNanos(2), "lost before its time");
                return false;
            }
            assertEquals(2, ttl);
        }
        client.lease().revoke(leaseId).join();
        assertEquals("lease expired or revoked", keeping.lost().join());
        assertFalse(keeping.isLive());
        return true;
    }

    @Test
    void shouldDeleteTheKeysOfAnExpiredLease() {
        long leaseId = client.lease().grant(10).join().leaseId();
        Bytes key = Bytes.of("k");
        long revision = client.kv()
                .put(key, key, PutOptions.DEFAULT.withLease(leaseId))
                .join()
                .header()
                .revision();
        assertEquals(
                List.of(key), client.lease().timeToLive(leaseId, true).join().keys());
        CompletableFuture<Void> gone = new CompletableFuture<>();
        client.watch(
                key,
                WatchOptions.DEFAULT.withoutPuts().withStartRevision(revision),
                events -> gone.complete(null),
                end -> gone.completeExceptionally(end.toException()));
        gone.join();
        assertNull(client.kv().get(key).join().first());
        assertEquals(-1, client.lease().timeToLive(leaseId, false).join().ttl());
    }

    @Test
    void shouldHoldALockThroughASignalUntilItsCommandExits(@TempDir Path pipes) throws Exception {
        Path pipe = pipes.resolve("pipe");
        Program.of("mkfifo").output(pipe.toString());
        String command = "exec 3< " + pipe + "; echo begun; read -r line <&3; exit 3";
        try (RandomAccessFile end = new RandomAccessFile(pipe.toFile(), "rw");
                LeaseSession session = LeaseSession.open(whole, 60).join()) {
            Process holder = lockProcess("signalled", "--", "sh", "-c", command).start();
            assertEquals("begun", holder.inputReader().readLine());
            CompletableFuture<Mutex.Held> next = new Mutex(session, "signalled").lock();
            holder.destroy();
            assertThrows(TimeoutException.class, () -> next.copy().get(500, TimeUnit.MILLISECONDS));
            end.writeBytes("end\n");
            next.join();
            assertEquals(3, holder.waitFor());
        }
    }

    @Test
    void shouldFailWhenALockIsLostWhileItsCommandRuns(@TempDir Path directory) throws Exception {
        String command = "echo begun; while [ -d " + directory + " ]; do sleep 0.1; done";
        Process holder = lockProcess("lost", "--", "sh", "-c", command).start();
        assertEquals("begun", holder.inputReader().readLine());
        whole.lease()
                .revoke(whole.kv()
                        .get(Bytes.of("lost/"), GetOptions.DEFAULT.withPrefix())
                        .join()
                        .first()
                        .lease())
                .join();
        Files.delete(directory);
        assertEquals(1, holder.waitFor());
    }

    /** A daemon that the command leaves behind holds its output open. */
    @Test
    void shouldReleaseALockWhenItsCommandExitsAndLeavesADaemon(@TempDir Path directory) throws Exception {
        String start = "cat /dev/zero > /dev/null & echo $! >&2";
        Path ids = directory.resolve("ids");
        Process holder = lockProcess("daemon", "--", "sh", "-c", start)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ids.toFile())
                .start();
        try (LeaseSession session = LeaseSession.open(whole, 60).join()) {
            assertEquals(0, holder.waitFor());
            new Mutex(session, "daemon").lock().join();
        } finally {
            long id = Long.parseLong(Files.readString(ids).strip());
            ProcessHandle.of(id).ifPresent(ProcessHandle::destroyForcibly);
        }
    }

    @Test
    void shouldExitWithAnErrorWhenSignalledWhileWaitingForALock() throws Exception {
        try (LeaseSession session = LeaseSession.open(whole, 60).join()) {
            Mutex.Held held = new Mutex(session, "taken").lock().join();
            Process waiter = lockProcess("taken", "--", "true").start();
            awaitKeys(whole, "taken/", 2);
            waiter.destroy();
            assertEquals(1, waiter.waitFor());
            held.unlock().join();
        }
    }

    private ProcessBuilder lockProcess(String... words) {
        List<String> arguments = new ArrayList<>(List.of("--endpoints", endpoint, "--dial-timeout=30s", "lock"));
        arguments.addAll(List.of(words));
        return Program.java(Program.CTL_MAIN).builder(arguments);
    }

    /** The session's last requests are sent before its connection closes. */
    @Test
    void shouldReleaseItsLocksWhenItsClientIsClosed() throws Exception {
        Bytes name = Bytes.of("closing/");
        for (int i = 0; i < 20; i++) {
            try (SteleClient leaving = SteleClient.connect(endpoint);
                    LeaseSession session =
                            LeaseSession.open(leaving.namespace(name), 60).join()) {
                new Mutex(session, "lock").lock().join();
            }
            LeaseSession next = LeaseSession.open(whole.namespace(name), 60).join();
            new Mutex(next, "lock").lock().get(20, TimeUnit.SECONDS).unlock().join();
        }
    }

    @Test
    void shouldNotElectACancelledCandidate() {
        Election election = new Election(client, "e");
        LeaseSession leader = session();
        Election.Leadership first = election.campaign(leader, Bytes.of("a")).join();
        CompletableFuture<Election.Leadership> impatient = election.campaign(session(), Bytes.of("b"));
        awaitKeys(client, "e/", 2);
        CompletableFuture<Election.Leadership> patient = election.campaign(session(), Bytes.of("c"));
        awaitKeys(client, "e/", 3);
        impatient.cancel(false);
        election.campaign(leader, Bytes.of("a2")).cancel(false); // that is another candidate
        assertFalse(patient.isDone());
        first.resign().join();
        patient.join();
        assertEquals("c", election.leader().join().value().utf8());
    }

    @Test
    void shouldAllowBlockingCallsInAnElectionObserver() {
        Election election = new Election(client, "e");
        election.campaign(session(), Bytes.of("a")).join();
        CompletableFuture<Long> asked = new CompletableFuture<>();
        var observation = election.observe(
                leader -> asked.complete(client.kv().get(leader.key()).join().count()));
        assertEquals(1, asked.join());
        observation.close();
    }

    /** All participants died, and the key that opened the barrier remains. */
    @Test
    void shouldLeaveABarrierWhoseLastRoundWasAbandoned() {
        client.kv().put(Bytes.of("gate/ready"), Bytes.EMPTY).join();
        DoubleBarrier barrier = new DoubleBarrier(session(), "gate", 2);
        var unused = barrier.enter();
        awaitKeys(client, "gate/waiters/", 1);
        barrier.leave().join();
        assertEquals(0, client.blocking().get(Bytes.of("gate/waiters/"), PREFIX).count());
    }

    @Test
    void shouldElectInOrderAndReportEveryProclamation() throws InterruptedException {
        Election election = new Election(client, "e");
        BlockingQueue<String> seen = new LinkedBlockingQueue<>();
        var observation = election.observe(leader -> seen.add(leader.value().utf8()));
        Election.Leadership first = election.campaign(session(), Bytes.of("a")).join();
        CompletableFuture<Election.Leadership> second = election.campaign(session(), Bytes.of("b"));
        awaitKeys(client, "e/", 2);
        first.proclaim(Bytes.of("a2")).join();
        assertEquals("a2", election.leader().join().value().utf8());
        assertFalse(second.isDone());
        first.resign().join();
        Election.Leadership next = second.join();
        assertTrue(next.revision() > first.revision());
        assertThrows(
                CompletionException.class, () -> first.proclaim(Bytes.of("a3")).join());
        first.resign().join();
        assertEquals("b", election.leader().join().value().utf8());
        assertEquals(List.of("a", "a2", "b"), List.of(seen.take(), seen.take(), seen.take()));
        next.resign().join();
        assertThrows(CompletionException.class, () -> election.leader().join());
        observation.close();
    }

    @Test
    void shouldEnterAndLeaveADoubleBarrierOnlyTogether() {
        for (int round = 0; round < 3; round++) {
            List<DoubleBarrier> parts = new ArrayList<>();
            List<CompletableFuture<Void>> entered = new ArrayList<>();
            for (int i = 0; i < 3; i++) {
                parts.add(new DoubleBarrier(session(), "barrier", 3));
                assertTrue(entered.stream().noneMatch(CompletableFuture::isDone));
                entered.add(parts.get(i).enter());
                awaitKeys(client, "barrier/waiters/", i + 1);
            }
            entered.forEach(CompletableFuture::join);
            CompletionException failure = assertThrows(
                    CompletionException.class,
                    () -> new DoubleBarrier(session(), "barrier", 3).enter().join());
            RecipeException cause = assertInstanceOf(RecipeException.class, failure.getCause());
            assertEquals(RecipeException.Reason.TOO_MANY, cause.reason());
            List<CompletableFuture<Void>> left = new ArrayList<>();
            for (int i = 0; i < 3; i++) {
                assertTrue(left.stream().noneMatch(CompletableFuture::isDone));
                left.add(parts.get((i + round) % 3).leave());
            }
            left.forEach(CompletableFuture::join);
            GetOptions all = PREFIX;
            assertEquals(0, client.kv().get(Bytes.of("barrier/"), all).join().count(), "nothing stays behind");
        }
    }

    @Test
    void shouldNotBlockABarrierOnAnEndedSession() {
        LeaseSession mortal = session();
        CompletableFuture<Void> dead = new DoubleBarrier(mortal, "barrier", 2).enter();
        awaitKeys(client, "barrier/waiters/", 1);
        client.lease().revoke(mortal.leaseId()).join();
        DoubleBarrier first = new DoubleBarrier(session(), "barrier", 2);
        CompletableFuture<Void> waiting = first.enter();
        awaitKeys(client, "barrier/waiters/", 1);
        LeaseSession dying = session();
        new DoubleBarrier(dying, "barrier", 2).enter().join();
        waiting.join();
        assertInstanceOf(
                RecipeException.class,
                assertThrows(CompletionException.class, dead::join).getCause());
        CompletableFuture<Void> leaving = first.leave();
        assertFalse(leaving.isDone());
        client.lease().revoke(dying.leaseId()).join();
        leaving.join();
    }

    @Test
    void shouldKeepTheSamplesCopyUpToDate() {
        whole.kv().put("sample/a", "1").join();
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        try (WatchPrefix sample = new WatchPrefix(whole, Bytes.of("sample/"), new PrintStream(printed, true, UTF_8))) {
            sample.follow();
            assertEquals(Map.of("sample/a", "1"), sample.copy());
            whole.kv().put("sample/b", "2").join();
            whole.kv().delete(Bytes.of("sample/a")).join();
            while (!sample.copy().equals(Map.of("sample/b", "2"))) {
                Thread.onSpinWait();
            }
        }
        assertTrue(printed.toString(UTF_8).contains(" DELETE sample/a"));
    }

    @Test
    void shouldMoveMoneyWithoutLosingAny() {
        for (int i = 0; i < 5; i++) {
            client.kv().put("account" + i, "100").join();
        }
        List<CompletableFuture<Void>> movers = new ArrayList<>();
        for (int mover = 0; mover < 4; mover++) {
            int from = mover;
            movers.add(CompletableFuture.runAsync(() -> {
                for (int i = 0; i < 25; i++) {
                    int to = (from + i) % 5;
                    Stm.run(client, stm -> move(stm, "account" + from, "account" + to));
                }
            }));
        }
        movers.forEach(CompletableFuture::join);
        int sum = Stm.run(client, Stm.Isolation.SERIALIZABLE, stm -> {
            int total = 0;
            for (int i = 0; i < 5; i++) {
                total += Integer.parseInt(stm.get(Bytes.of("account" + i)).utf8());
            }
            return total;
        });
        assertEquals(500, sum);
    }

    private static boolean move(Stm stm, String from, String to) {
        int have = Integer.parseInt(stm.get(Bytes.of(from)).utf8());
        stm.put(Bytes.of(from), Bytes.of(String.valueOf(have - 1)));
        int there = Integer.parseInt(stm.get(Bytes.of(to)).utf8());
        stm.put(Bytes.of(to), Bytes.of(String.valueOf(there + 1)));
        return true;
    }

    @Test
    void shouldBlockAllWaitersAtABarrier() {
        Barrier barrier = new Barrier(client, "gate");
        barrier.await().join();
        barrier.hold().join();
        assertThrows(CompletionException.class, () -> barrier.hold().join());
        List<CompletableFuture<Void>> waiters = List.of(barrier.await(), barrier.await());
        waiters.forEach(waiter -> assertFalse(waiter.isDone()));
        barrier.release().join();
        waiters.forEach(CompletableFuture::join);
    }

    @Test
    void shouldGiveEachItemOfAQueueToOneConsumer() {
        WorkQueue queue = new WorkQueue(client, "q");
        CompletableFuture<WorkQueue.Reservation> early = queue.reserve(RESERVATION);
        queue.put(Bytes.of("early")).join();
        assertEquals("early", early.join().item().utf8());
        queue.put(Bytes.of("later"), 5).join();
        queue.put(Bytes.of("urgent 1"), 1).join();
        queue.put(Bytes.of("urgent 2"), 1).join();
        List<String> taken = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            taken.add(queue.reserve(RESERVATION).join().item().utf8());
        }
        assertEquals(List.of("urgent 1", "urgent 2", "later"), taken);
    }

    @Test
    void shouldNotTakeAnItemForACancelledConsumer() {
        WorkQueue queue = new WorkQueue(client, "q");
        CompletableFuture<WorkQueue.Reservation> impatient = queue.reserve(RESERVATION);
        CompletableFuture<WorkQueue.Reservation> patient = queue.reserve(RESERVATION);
        impatient.cancel(false);
        queue.put(Bytes.of("x")).join();
        assertEquals("x", patient.join().item().utf8());
        CompletableFuture<WorkQueue.Reservation> gone = queue.reserve(RESERVATION);
        gone.cancel(false);
        queue.put(Bytes.of("y")).join();
        assertEquals("y", queue.reserve(RESERVATION).join().item().utf8());
    }

    @Test
    void shouldNotOpenABarrierWhenItsWatchIsCompacted() {
        LeaseSession early = session();
        CompletableFuture<Void> first = new DoubleBarrier(early, "barrier", 2).enter();
        awaitKeys(client, "barrier/waiters/", 1);
        client.kv().put("other", "1").join();
        long revision = client.kv().put("other", "2").join().header().revision();
        whole.kv().compact(revision, true).join();
        assertThrows(TimeoutException.class, () -> first.copy().get(300, TimeUnit.MILLISECONDS));
        new DoubleBarrier(session(), "barrier", 2).enter().join();
        first.join();
    }

    @Test
    void shouldSeeNothingOutsideANamespace() {
        ClientView outer = whole.namespace(Bytes.of("ns"));
        ClientView inner = outer.namespace(Bytes.of("/"));
        whole.kv().put("ns.", "before").join();
        whole.kv().put("ns0", "behind").join();
        inner.kv().put("a", "1").join();
        inner.kv().put("b", "2").join();
        assertEquals("1", whole.kv().get("ns/a").join().first().value().utf8());
        for (GetOptions all : List.of(
                PREFIX, GetOptions.DEFAULT.withFromKey(), GetOptions.DEFAULT.withRange(Bytes.of(new byte[1])))) {
            assertEquals(
                    "a", inner.kv().get(Bytes.of("a"), all).join().first().key().utf8());
        }
        assertEquals(2, inner.blocking().get(Bytes.EMPTY, PREFIX).count());
        assertEquals(
                2,
                inner.blocking()
                        .get(Bytes.EMPTY, GetOptions.DEFAULT.withFromKey())
                        .count());
        assertEquals(
                1,
                inner.blocking()
                        .get(Bytes.of("a"), GetOptions.DEFAULT.withRange(Bytes.of("b")))
                        .count());
        assertThrows(IllegalArgumentException.class, () -> inner.kv().get(Bytes.EMPTY));
        assertEquals("1", inner.kv().timed().get("a").join().first().value().utf8());
        inner.kv().delete(Bytes.EMPTY, DeleteOptions.DEFAULT.withFromKey()).join();
        assertEquals("before", whole.kv().get("ns.").join().first().value().utf8());
        assertEquals("behind", whole.kv().get("ns0").join().first().value().utf8());
        assertEquals(0, inner.blocking().get(Bytes.EMPTY, PREFIX).count());
    }

    static void awaitKeys(ClientView view, String prefix, int count) {
        while (view.blocking().get(Bytes.of(prefix), PREFIX).count() < count) {
            Thread.onSpinWait();
        }
    }
}
