package io.stele.gateway;

import static io.stele.gateway.Rpc.assertRefused;
import static io.stele.gateway.Rpc.bytes;
import static io.stele.gateway.Rpc.compaction;
import static io.stele.gateway.Rpc.watch;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.stub.StreamObserver;
import io.stele.gateway.etcdserverpb.KVGrpc;
import io.stele.gateway.etcdserverpb.LeaseGrpc;
import io.stele.gateway.etcdserverpb.LeaseKeepAliveRequest;
import io.stele.gateway.etcdserverpb.LeaseKeepAliveResponse;
import io.stele.gateway.etcdserverpb.LeaseTimeToLiveRequest;
import io.stele.gateway.etcdserverpb.LeaseTimeToLiveResponse;
import io.stele.gateway.etcdserverpb.PutRequest;
import io.stele.gateway.etcdserverpb.WatchResponse;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;

/** Invalid lease and watch requests get etcd's responses, and do not affect other clients. */
@TestInstance(Lifecycle.PER_CLASS)
class WrongInputTest {
    private static final int MANY_WATCHES = 120_000;
    private static final long TTL_MAX = 9_000_000_000L;
    private static final long NEVER_GRANTED = 404;

    @AutoClose
    private final TestNode node = TestNode.temporary();

    private final KVGrpc.KVBlockingStub kv = node.kv();
    private final LeaseGrpc.LeaseBlockingStub lease = node.leases();

    // ---- leases

    @Test
    void shouldRaiseATimeToLiveThatIsTooShortAndRefuseOneThatIsTooLong() {
        long shortest = grant(0);
        assertTrue(shortest > 0);
        assertEquals(shortest, grant(-17));
        assertEquals(shortest, grant(Long.MIN_VALUE));
        assertEquals(TTL_MAX, grant(TTL_MAX));
        assertRefused("OUT_OF_RANGE: etcdserver: too large lease TTL", () -> grant(TTL_MAX + 1));
        assertRefused("OUT_OF_RANGE: etcdserver: too large lease TTL", () -> grant(Long.MAX_VALUE));
    }

    @Test
    void shouldNotFindALeaseThatWasNeverGranted() {
        assertRefused("NOT_FOUND: etcdserver: requested lease not found", () -> node.revoke(NEVER_GRANTED));
        assertRefused(
                "NOT_FOUND: etcdserver: requested lease not found",
                () -> kv.put(PutRequest.newBuilder()
                        .setKey(bytes("leased"))
                        .setLease(NEVER_GRANTED)
                        .build()));
        LeaseTimeToLiveResponse left = lease.leaseTimeToLive(LeaseTimeToLiveRequest.newBuilder()
                .setID(NEVER_GRANTED)
                .setKeys(true)
                .build());
        assertEquals(-1, left.getTTL());
        assertEquals(0, left.getGrantedTTL());
        assertEquals(0, left.getKeysCount());
        assertEquals(NEVER_GRANTED, left.getID());
    }

    @Test
    void shouldAnswerAKeepAliveOfADeadLeaseAndKeepTheStreamOpen() {
        long dead = node.grant(60).getID();
        long alive = node.grant(60).getID();
        var unused = node.revoke(dead);
        Responses<LeaseKeepAliveResponse> renewals = new Responses<>();
        StreamObserver<LeaseKeepAliveRequest> stream =
                LeaseGrpc.newStub(node.channel()).leaseKeepAlive(renewals);
        for (long id : new long[] {dead, NEVER_GRANTED, 0, alive}) {
            stream.onNext(LeaseKeepAliveRequest.newBuilder().setID(id).build());
            LeaseKeepAliveResponse renewed = renewals.next();
            assertEquals(id, renewed.getID());
            assertEquals(id == alive ? 60 : 0, renewed.getTTL());
        }
        stream.onCompleted();
    }

    private long grant(long ttl) {
        return node.grant(ttl).getTTL();
    }

    // ---- watches

    @Test
    void shouldRefuseARangeThatIsInvertedOrEmpty() {
        WatchStream watches = new WatchStream(node.channel());
        for (String end : new String[] {"a", "b"}) {
            watches.request(watch("b").setRangeEnd(bytes(end)));
            assertWatchRefused("mvcc: watcher range is empty", watches.next());
        }
    }

    @Test
    void shouldRefuseARevisionBeforeTheFirst() {
        WatchStream watches = new WatchStream(node.channel());
        watches.request(watch("b").setStartRevision(-1));
        assertWatchRefused("etcdserver: mvcc: required revision has been compacted", watches.next());
    }

    @Test
    void shouldCancelACompactedWatchWithoutAHeaderRevision() {
        node.put("compacted", "");
        long kept = node.put("compacted", "");
        var unused = kv.compact(compaction(kept).build());
        WatchStream watches = new WatchStream(node.channel());
        watches.request(watch("compacted").setStartRevision(kept - 1));
        WatchResponse created = watches.next();
        assertTrue(created.getCreated() && !created.getCanceled());
        assertTrue(created.getHeader().getRevision() >= kept);
        WatchResponse ended = watches.next();
        assertTrue(ended.getCanceled() && !ended.getCreated());
        assertEquals(kept, ended.getCompactRevision());
        assertEquals("", ended.getCancelReason());
        assertEquals(0, ended.getHeader().getRevision());
        assertTrue(ended.getHeader().getRaftTerm() > 0);
        watches.request(watch("compacted").setStartRevision(kept));
        assertTrue(watches.next().getCreated());
        assertEquals(
                kept, watches.next().getEvents(0).getKv().getModRevision(), "the compacted revision itself is kept");
    }

    @Test
    void shouldSendNoEventsBeforeAFutureStartRevision() {
        long revision = node.put("future", "");
        WatchStream watches = new WatchStream(node.channel());
        watches.request(watch("future").setStartRevision(revision + 3));
        assertTrue(watches.next().getCreated());
        for (int i = 1; i <= 3; i++) {
            node.put("future", "");
        }
        WatchResponse first = watches.next();
        assertEquals(1, first.getEventsCount());
        assertEquals(revision + 3, first.getEvents(0).getKv().getModRevision());
    }

    @Test
    void shouldIgnoreUnknownFiltersAndCancellationsOfUnknownWatches() {
        WatchStream watches = new WatchStream(node.channel());
        watches.request(watch("filtered").addFiltersValue(17));
        assertTrue(watches.next().getCreated());
        watches.cancel(404);
        watches.cancel(-1);
        long revision = node.put("filtered", "");
        assertEquals(revision, watches.next().getEvents(0).getKv().getModRevision());
    }

    @Test
    @Tag("slow")
    void shouldServeManyWatchesAndEndAllWithTheirStream() throws Exception {
        long before = watchCount();
        WatchStream watches = new WatchStream(node.channel());
        for (int i = 0; i < MANY_WATCHES; i++) {
            watches.request(watch("many/" + i));
        }
        for (int i = 0; i < MANY_WATCHES; i++) {
            assertFalse(watches.next().getCanceled());
        }
        long revision = node.put("many/" + (MANY_WATCHES - 1), "");
        assertEquals(revision, watches.next().getEvents(0).getKv().getModRevision());

        assertTrue(watchCount() >= MANY_WATCHES);
        watches.requests.onError(new IllegalStateException("gone"));
        while (watchCount() > before) {
            Thread.onSpinWait();
        }
    }

    private long watchCount() throws Exception {
        return node.metrics()
                .lines()
                .filter(line -> line.startsWith("etcd_debugging_mvcc_watcher_total "))
                .mapToLong(line -> (long) Double.parseDouble(line.substring(line.indexOf(' '))))
                .findFirst()
                .orElseThrow();
    }

    private static void assertWatchRefused(String reason, WatchResponse response) {
        assertTrue(response.getCreated() && response.getCanceled());
        assertEquals(-1, response.getWatchId());
        assertEquals(reason, response.getCancelReason());
    }
}
