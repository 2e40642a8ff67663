package io.stele.client;

import static io.stele.client.SteleClientTest.failure;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.protocol.codec.ErrorCode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CountDownLatch;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The behaviour of a client that follows the leader, when members start, stop, lose leadership or stop responding. */
@Timeout(60)
class FailoverTest {
    private final FakeCluster cluster = new FakeCluster();
    private final ConcurrentSkipListMap<Bytes, Bytes> store = new ConcurrentSkipListMap<>();
    private final FakeServer first = new FakeServer(0, store, cluster, 1);
    private final FakeServer second = new FakeServer(0, store, cluster, 2);

    @AfterEach
    void close() {
        first.close();
        second.close();
    }

    private ClientContext both() {
        return new ClientContext()
                .endpoints(first.endpoint() + "," + second.endpoint())
                .followLeader(true);
    }

    private int puts() {
        return first.puts.get() + second.puts.get();
    }

    /** Sends puts until the condition holds. */
    private static void until(SteleClient client, BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            client.kv().put("until", "it is so").join();
        }
    }

    @Test
    void shouldApplyAWriteOnceThoughItsReplyWasLost() {
        try (SteleClient client = SteleClient.connect(both())) {
            for (int i = 1; i <= 20; i++) {
                FakeServer server = i % 2 == 0 ? first : second;
                server.hangUps.set(1);
                client.kv().put("k" + i, "v").join();
                assertEquals(i, puts());
            }
        }
    }

    @Test
    void shouldApplyEachOfManyWritesOnce() {
        try (SteleClient client = SteleClient.connect(both().connectionCount(2).threadCount(2))) {
            List<CompletableFuture<?>> futures = new ArrayList<>();
            for (int i = 0; i < 3000; i++) {
                if (i % 100 == 0) {
                    (i % 200 == 0 ? first : second).hangUps.incrementAndGet();
                }
                futures.add(client.kv().put("k" + i, "v"));
            }
            CompletableFuture.allOf(futures.toArray(CompletableFuture[]::new)).join();
            assertEquals(3000, puts());
            assertEquals(3000, store.size());
            assertTrue(cluster.sessionCount() > 1, "more writes than one session has slots for");
        }
    }

    @Test
    void shouldReportAnUnknownOutcomeWithoutSessions() {
        try (SteleClient client = SteleClient.connect(both().exactlyOnce(false))) {
            first.hangUps.set(1);
            second.hangUps.set(1);
            SteleException e = failure(client.kv().put("a", "1"));
            assertInstanceOf(UnknownOutcomeException.class, e);
            assertTrue(e.isOutcomeUnknown());
            assertEquals(1, puts());
            assertEquals(0, cluster.sessionCount());
        }
    }

    @Test
    void shouldFollowTheLeader() {
        cluster.leader(2);
        try (SteleClient client = SteleClient.connect(both())) {
            until(client, () -> second.puts.get() > 0);
            int before = first.puts.get();
            for (int i = 0; i < 100; i++) {
                client.kv().put("a", "1").join();
            }
            assertEquals(before, first.puts.get());
            cluster.leader(1);
            until(client, () -> first.puts.get() > before);
        }
    }

    @Test
    void shouldDiscoverMembersThatAreNotConfigured() {
        cluster.leader(2);
        try (SteleClient client = SteleClient.connect(
                new ClientContext().endpoints(first.endpoint()).cluster(true))) {
            until(client, () -> second.puts.get() > 0);
            first.close();
            client.kv().put("a", "1").join();
            cluster.leader(0);
            second.hangUps.set(1);
            int before = puts();
            client.kv().put("a", "2").join();
            assertEquals(before + 1, puts());
        }
    }

    /** A member advertises an address that leads to another cluster from here. */
    @Test
    @Tag("slow")
    void shouldNotWriteToAnotherClusterAtAnAdvertisedAddress() throws Exception {
        FakeCluster others = new FakeCluster(78);
        try (FakeServer otherCluster = new FakeServer(0, new TreeMap<>(), others, 3)) {
            cluster.add(2, otherCluster.endpoint());
            cluster.leader(2);
            try (SteleClient client = SteleClient.connect(
                    new ClientContext().endpoints(first.endpoint()).cluster(true))) {
                Watch watch = client.watch("a", WatchOptions.DEFAULT, events -> {}, end -> {});
                until(client, () -> otherCluster.connectionCount() >= 2 && first.watches.get() > 0);
                client.kv().put("a", "1").join();
                watch.close();
            }
            assertEquals(0, otherCluster.puts.get());
            assertEquals(0, otherCluster.watches.get());
            assertEquals(0, others.sessionCount());
        }
    }

    @Test
    void shouldWatchOnDiscoveredMembers() {
        cluster.leader(2);
        try (SteleClient client = SteleClient.connect(
                new ClientContext().endpoints(first.endpoint()).cluster(true))) {
            until(client, () -> second.puts.get() > 0);
            first.close();
            client.watch("a", WatchOptions.DEFAULT, events -> {}, end -> {});
            assertTimeoutPreemptively(Duration.ofSeconds(10), () -> until(client, () -> second.watches.get() > 0));
        }
    }

    @Test
    void shouldFailOverFromASilentMember() {
        cluster.leader(1);
        try (SteleClient client = SteleClient.connect(both().answerTimeout(Duration.ofMillis(100)))) {
            client.kv().put("a", "1").join();
            first.isMute = true;
            long before = second.puts.get(); // it may have received that put too
            List<CompletableFuture<?>> futures = new ArrayList<>();
            for (int i = 0; i < 50; i++) {
                futures.add(client.kv().put("k" + i, "v"));
                futures.add(client.kv().get("k" + i));
            }
            CompletableFuture.allOf(futures.toArray(CompletableFuture[]::new)).join();
            assertEquals(before + 50, second.puts.get());
        }
    }

    @Test
    void shouldFailOverFromAMemberWithoutALeader() {
        cluster.leader(1);
        try (SteleClient client = SteleClient.connect(both().answerTimeout(Duration.ofMillis(100)))) {
            until(client, () -> first.puts.get() > 0);
            first.isCutOff = true;
            cluster.leader(2);
            client.kv().put("a", "1").join();
            assertTrue(second.puts.get() > 0);
        }
    }

    @Test
    void shouldFailOverFromAMemberThatRefusesEverything() {
        cluster.leader(1);
        try (SteleClient client = SteleClient.connect(both().answerTimeout(Duration.ofMillis(100)))) {
            until(client, () -> first.puts.get() > 0);
            first.refuseAll(ErrorCode.UNAVAILABLE);
            cluster.leader(2);
            client.kv().put("a", "1").join();
            assertTrue(second.puts.get() > 0);
        }
    }

    @Test
    @Tag("slow")
    void shouldWaitForAReadThatTakesLong() {
        cluster.leader(1);
        try (SteleClient client = SteleClient.connect(both().answerTimeout(Duration.ofSeconds(2)))) {
            until(client, () -> first.puts.get() > 0);
            first.readSlowly();
            int before = first.lists.get();
            CompletableFuture<GetResult> read = client.kv().get("a");
            while (first.lists.get() < before + 3 && second.reads.get() == 0) { // the lookup is repeated every second
                Thread.onSpinWait();
            }
            first.endReads();
            assertEquals(0, read.join().count());
            assertEquals(1, first.reads.get());
            assertEquals(0, second.reads.get());
        }
    }

    @Test
    void shouldWaitForTheRestOfAStreamFromAMemberThatItHasLeft() {
        for (int i = 0; i < 2 * FakeServer.RANGE_CHUNK; i++) {
            store.put(Bytes.of("k" + i), Bytes.EMPTY);
        }
        cluster.leader(1);
        try (SteleClient client = SteleClient.connect(both().answerTimeout(Duration.ofMillis(100)))) {
            until(client, () -> first.puts.get() > 0);
            first.readSlowly();
            CountDownLatch begun = new CountDownLatch(1);
            CompletableFuture<StreamResult> stream =
                    client.kv().stream(Bytes.of("k"), GetOptions.DEFAULT.withPrefix(), pair -> begun.countDown());
            assertDoesNotThrow(() -> begun.await());
            first.isMute = true;
            int before = second.puts.get();
            until(client, () -> second.puts.get() > before);
            first.endReads();
            assertEquals(2 * FakeServer.RANGE_CHUNK, stream.join().count());
        }
    }

    @Test
    void shouldRetryRequestsThatAFormerMemberNeverAnswers() {
        cluster.leader(1);
        try (SteleClient client = SteleClient.connect(
                both().answerTimeout(Duration.ofMillis(100)).requestTimeout(Duration.ofSeconds(10)))) {
            until(client, () -> first.puts.get() > 0);
            first.swallows.set(1);
            CompletableFuture<GetResult> read = client.kv().get("a");
            cluster.leader(2);
            until(client, () -> second.puts.get() > 0);
            assertEquals(0, read.join().count());
        }
    }

    @Test
    void shouldFailOverFromAStoppingMember() {
        cluster.leader(1);
        try (SteleClient client = SteleClient.connect(both().exactlyOnce(false))) {
            until(client, () -> first.puts.get() > 0);
            first.announceEnd();
            until(client, () -> second.puts.get() > 0); // no put fails
            first.close();
            client.kv().put("a", "1").join();
        }
    }

    @Test
    void shouldUseAStoppingMemberUntilAnotherIsConnected() throws IOException {
        cluster.leader(1);
        try (ServerSocket slow = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                SteleClient client = SteleClient.connect(new ClientContext()
                        .endpoints(first.endpoint() + ",127.0.0.1:" + slow.getLocalPort())
                        .followLeader(true)
                        .requestTimeout(Duration.ofSeconds(5)))) {
            until(client, () -> first.puts.get() > 0);
            second.close(); // still in the member list, but stopped
            first.announceEnd();
            try (Socket dialled = slow.accept()) { // accepted, but never answered
                assertTrue(dialled.isConnected());
                int before = first.puts.get();
                for (int i = 0; i < 100; i++) {
                    client.kv().put("a", "1").join();
                }
                assertEquals(before + 100, first.puts.get());
            }
        }
    }

    @Test
    void shouldReportAnUnknownOutcomeAfterASessionEviction() {
        try (SteleClient client = SteleClient.connect(both())) {
            client.kv().put("a", "1").join();
            first.isMute = true;
            second.isMute = true;
            CompletableFuture<PutResult> put = client.kv().put("a", "2");
            while (first.unanswered.get() + second.unanswered.get() == 0) {
                Thread.onSpinWait();
            }
            cluster.forgetSessions();
            first.close();
            second.isMute = false;
            SteleException e = failure(put);
            assertInstanceOf(UnknownOutcomeException.class, e);
            assertEquals(ErrorCode.ABORTED, e.code());
            client.kv().put("a", "3").join();
            assertEquals("3", store.get(Bytes.of("a")).utf8());
        }
    }

    @Test
    void shouldOpenANewSessionAfterAnEviction() {
        try (SteleClient client = SteleClient.connect(both())) {
            client.kv().put("a", "1").join();
            cluster.forgetSessions();
            client.kv().put("a", "2").join(); // not sent before, so it is known not to have been applied
            assertEquals("2", store.get(Bytes.of("a")).utf8());
            assertEquals(1, cluster.sessionCount());
        }
    }

    @Test
    void shouldReportAWriteAsAppliedWhenItsReplyIsLost() {
        try (SteleClient client = SteleClient.connect(both())) {
            client.kv().put("a", "1").join();
            cluster.loseReplies();
            first.hangUps.set(1);
            second.hangUps.set(1);
            SteleException e = failure(client.kv().put("a", "2"));
            assertEquals(Outcome.APPLIED, e.outcome());
            assertFalse(e.isOutcomeUnknown());
            assertEquals(2, puts());
        }
    }

    @Test
    @Tag("slow")
    void shouldTimeOutWhenNoMemberIsReachable() {
        try (SteleClient client = SteleClient.connect(both().requestTimeout(Duration.ofSeconds(2)))) {
            client.kv().put("a", "1").join();
            first.close();
            second.close();
            assertEquals(
                    ErrorCode.UNAVAILABLE, failure(client.kv().put("a", "2")).code());
            assertEquals(ErrorCode.UNAVAILABLE, failure(client.kv().get("a")).code());
        }
    }

    @Test
    void shouldStayWithOneServerOutsideClusterMode() {
        cluster.leader(2);
        try (SteleClient client = SteleClient.connect(first.endpoint())) {
            for (int i = 0; i < 100; i++) {
                client.kv().put("a", "1").join();
            }
            assertEquals(100, first.puts.get());
            assertEquals(1, cluster.sessionCount());
        }
    }

    @Test
    void shouldFindTheMembersAgainWhenAllHaveMoved() {
        FakeServer third = new FakeServer(0, new TreeMap<>(), cluster, 3);
        try (SteleClient client = SteleClient.connect(both())) {
            cluster.leader(3);
            until(client, () -> third.puts.get() > 0);
            first.close();
            second.close();
            client.kv().put("a", "1").join();
            assertTrue(third.puts.get() > 0);
        } finally {
            third.close();
        }
    }
}
