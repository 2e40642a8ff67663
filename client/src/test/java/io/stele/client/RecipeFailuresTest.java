package io.stele.client;

import static io.stele.client.SteleClientTest.key;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.client.recipes.Election;
import io.stele.client.recipes.LeaseSession;
import io.stele.client.recipes.WorkQueue;
import io.stele.protocol.ApiError;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Leases and recipes under server faults and unusual JVM settings. {@code RecipesTest} runs them on a real node. */
@Timeout(60)
class RecipeFailuresTest {
    @AutoClose
    private final FakeServer server = new FakeServer();

    @Test
    @Tag("slow")
    void shouldReportAnUnrenewedLeaseLostAtItsDeadline() throws Exception {
        try (SteleClient client = SteleClient.connect(server.context())) {
            server.swallows.set(Integer.MAX_VALUE);
            BlockingQueue<String> lost = new LinkedBlockingQueue<>();
            LeaseSession unknown = LeaseSession.on(client, 1);
            var unusedFirst = unknown.lost().thenAccept(why -> lost.add("unknown"));
            LeaseSession granted = LeaseSession.open(client, 1).join();
            var unusedSecond = granted.lost().thenAccept(why -> lost.add("granted"));
            assertEquals("granted", lost.take());
        }
    }

    @Test
    void shouldFollowAnElectionAgainWhenItCouldNotBeRead() {
        server.store().put(Bytes.of("e/1"), Bytes.of("a"));
        try (SteleClient client = SteleClient.connect(server.context())) {
            server.refuseOnce(ApiError.CORRUPT);
            CompletableFuture<Bytes> leader = new CompletableFuture<>();
            var observation = new Election(client, "e").observe(pair -> leader.complete(pair.value()));
            assertEquals("a", leader.join().utf8());
            observation.close();
        }
    }

    @Test
    void shouldNotFollowAnElectionWithAClosedClient() {
        SteleClient client = SteleClient.connect(server.context());
        client.close();
        AtomicInteger reads = new AtomicInteger();
        new Election(counting(client, reads), "e").observe(leader -> {}).close();
        assertEquals(1, reads.get());
    }

    private static ClientView counting(SteleClient client, AtomicInteger reads) {
        return new ClientView() {
            @Override
            public KvClient kv() {
                reads.incrementAndGet();
                return client.kv();
            }

            @Override
            public LeaseClient lease() {
                return client.lease();
            }

            @Override
            public Watch watch(Bytes key, WatchOptions options, WatchListener listener) {
                return client.watch(key, options, listener);
            }
        };
    }

    @Test
    void shouldWritePrioritiesInTheSameDigitsEverywhere() {
        Locale before = Locale.getDefault();
        try (SteleClient client = SteleClient.connect(server.context())) {
            Locale.setDefault(Locale.forLanguageTag("ar-EG-u-nu-arab"));
            new WorkQueue(client, "q").put(Bytes.of("x"), 7).join();
            assertEquals("q/00007/", server.store().firstKey().utf8().substring(0, 8));
        } finally {
            Locale.setDefault(before);
        }
    }

    /** Requests chained in callbacks keep every slot occupied. */
    @Test
    void shouldKeepALeaseAliveBesideRequestsThatNeverEnd() throws Exception {
        try (SteleClient client = SteleClient.connect(server.context().inFlightMax(4))) {
            for (int i = 0; i < 8; i++) {
                putAgainAndAgain(client);
            }
            for (long leaseId = 60; leaseId < 80; leaseId++) { // the ID is also the TTL
                BlockingQueue<Long> renewed = new LinkedBlockingQueue<>();
                client.lease().keepAlive(leaseId, new LeaseListener() {
                    @Override
                    public void onRenewed(long ttl) {
                        renewed.add(ttl);
                    }

                    @Override
                    public void onLost(String why) {}
                });
                assertEquals(leaseId, renewed.poll(10, TimeUnit.SECONDS));
            }
            assertTrue(server.puts.get() > 0);
        }
    }

    private static void putAgainAndAgain(SteleClient client) {
        var unused = client.kv().put("a", "1").whenComplete((done, failure) -> {
            if (failure == null) {
                putAgainAndAgain(client);
            }
        });
    }

    @Test
    @Tag("slow")
    void shouldReportAShortLeaseLostBeforeALongOne() throws Exception {
        try (SteleClient client = SteleClient.connect(server.context())) {
            BlockingQueue<Long> renewed = new LinkedBlockingQueue<>();
            BlockingQueue<Long> lost = new LinkedBlockingQueue<>();
            for (long leaseId : new long[] {5, 1}) { // the IDs are also the TTLs
                client.lease().keepAlive(leaseId, new LeaseListener() {
                    @Override
                    public void onRenewed(long ttl) {
                        renewed.add(ttl);
                    }

                    @Override
                    public void onLost(String why) {
                        lost.add(leaseId);
                    }
                });
            }
            while (renewed.take() != 1) {} // the other lease was renewed first
            server.isMute = true;
            assertEquals(1, lost.take());
        }
    }

    @Test
    @Tag("slow")
    void shouldReportALostLeaseWhileTheConnectionIsFull() throws Exception {
        try (SteleClient client =
                SteleClient.connect(server.context().inFlightMax(4).requestTimeout(Duration.ofSeconds(30)))) {
            CountDownLatch renewed = new CountDownLatch(1);
            CompletableFuture<String> lost = new CompletableFuture<>();
            client.lease().keepAlive(1, new LeaseListener() {
                @Override
                public void onRenewed(long ttl) {
                    renewed.countDown();
                }

                @Override
                public void onLost(String why) {
                    lost.complete(why);
                }
            });
            renewed.await();
            server.close();
            BlockingQueue<CompletableFuture<GetResult>> parked = new LinkedBlockingQueue<>();
            new Thread(() -> {
                        for (int i = 0; i < 10; i++) {
                            parked.add(client.kv().get("a"));
                        }
                    })
                    .start();
            lost.join();
            assertFalse(parked.take().isDone());
        }
    }
}
