package io.stele.gateway;

import static io.stele.gateway.Rpc.assertRefused;
import static io.stele.gateway.Rpc.bytes;
import static io.stele.gateway.Rpc.range;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.util.concurrent.ListenableFuture;
import io.grpc.ManagedChannel;
import io.stele.gateway.etcdserverpb.RangeRequest;
import io.stele.gateway.v3electionpb.CampaignRequest;
import io.stele.gateway.v3electionpb.CampaignResponse;
import io.stele.gateway.v3electionpb.ElectionGrpc;
import io.stele.gateway.v3electionpb.LeaderRequest;
import io.stele.gateway.v3electionpb.LeaderResponse;
import io.stele.gateway.v3electionpb.ProclaimRequest;
import io.stele.gateway.v3electionpb.ResignRequest;
import io.stele.gateway.v3lockpb.LockGrpc;
import io.stele.gateway.v3lockpb.LockRequest;
import io.stele.gateway.v3lockpb.LockResponse;
import io.stele.gateway.v3lockpb.UnlockRequest;
import java.util.Iterator;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;

@TestInstance(Lifecycle.PER_CLASS)
class LockAndElectionTest {
    private static final long WAIT_MAX_SECONDS = 30;

    @AutoClose
    private final TestNode node = TestNode.temporary();

    private final ManagedChannel channel = node.channel();

    @Test
    void shouldGrantALockInQueueOrder() throws Exception {
        LockGrpc.LockFutureStub lock = LockGrpc.newFutureStub(channel);
        long first = lease();
        long second = lease();
        LockResponse held = lock.lock(request("one", first)).get(WAIT_MAX_SECONDS, TimeUnit.SECONDS);
        assertEquals("one/" + Long.toHexString(first), held.getKey().toStringUtf8());
        assertEquals(held.getKey(), lock.lock(request("one", first)).get().getKey());
        ListenableFuture<LockResponse> waiting = lock.lock(request("one", second));
        // It queues behind the first.
        assertEquals(2, awaitKeys("one/", 2));
        assertFalse(waiting.isDone());
        var unused = lock.unlock(
                        UnlockRequest.newBuilder().setKey(held.getKey()).build())
                .get();
        assertEquals(
                "one/" + Long.toHexString(second),
                waiting.get(WAIT_MAX_SECONDS, TimeUnit.SECONDS).getKey().toStringUtf8());
    }

    @Test
    void shouldLeaveTheQueueWhenTheCallIsCancelled() throws Exception {
        LockGrpc.LockFutureStub lock = LockGrpc.newFutureStub(channel);
        var unused = lock.lock(request("left", lease())).get(WAIT_MAX_SECONDS, TimeUnit.SECONDS);
        ListenableFuture<LockResponse> waiting = lock.lock(request("left", lease()));
        awaitKeys("left/", 2);
        waiting.cancel(true);
        assertEquals(1, awaitKeys("left/", 1));
    }

    /** A cancelled call deletes its key only if it had to wait. */
    @Test
    void shouldKeepAHeldLockWhenARepeatedCallIsCancelled() throws Exception {
        long lease = lease();
        var unused =
                LockGrpc.newFutureStub(channel).lock(request("kept", lease)).get(WAIT_MAX_SECONDS, TimeUnit.SECONDS);
        CampaignRequest campaign = campaign("a").toBuilder()
                .setName(bytes("office"))
                .setLease(lease)
                .build();
        var leads = ElectionGrpc.newFutureStub(channel).campaign(campaign).get(WAIT_MAX_SECONDS, TimeUnit.SECONDS);
        try (RawHttp2 client = new RawHttp2(node.port())) {
            client.hello();
            client.callAndLeave(1, "/v3lockpb.Lock/Lock", request("kept", lease).toByteArray());
            client.callAndLeave(3, "/v3electionpb.Election/Campaign", campaign.toByteArray());
            // A connection's requests run in order, so this one is the last.
            client.call(5, "/v3lockpb.Lock/Lock", request("later", lease).toByteArray());
            assertEquals(1, awaitKeys("later/", 1));
        }
        assertEquals(1, count("kept/"));
        assertEquals(1, count("office/"));
        assertEquals(lease, leads.getLeader().getLease());
    }

    @Test
    void shouldNameTheKeyOfANegativeLeaseAsEtcdDoes() throws Exception {
        var granted = node.grant(-26, 600);
        LockResponse held = LockGrpc.newFutureStub(channel)
                .lock(request("negative", granted.getID()))
                .get(WAIT_MAX_SECONDS, TimeUnit.SECONDS);
        assertEquals("negative/-1a", held.getKey().toStringUtf8());
    }

    @Test
    void shouldElectCandidatesInQueueOrder() throws Exception {
        ElectionGrpc.ElectionFutureStub election = ElectionGrpc.newFutureStub(channel);
        ElectionGrpc.ElectionBlockingStub blocking = ElectionGrpc.newBlockingStub(channel);
        LeaderRequest who = LeaderRequest.newBuilder().setName(bytes("post")).build();
        assertRefused("UNKNOWN: election: no leader", () -> blocking.leader(who));
        CampaignResponse elected = election.campaign(campaign("a")).get(WAIT_MAX_SECONDS, TimeUnit.SECONDS);
        ListenableFuture<CampaignResponse> waiting = election.campaign(campaign("b"));
        Iterator<LeaderResponse> observed = blocking.observe(who);
        assertEquals("a", observed.next().getKv().getValue().toStringUtf8());
        var unused = blocking.proclaim(ProclaimRequest.newBuilder()
                .setLeader(elected.getLeader())
                .setValue(bytes("a2"))
                .build());
        assertEquals("a2", observed.next().getKv().getValue().toStringUtf8());
        awaitKeys("post/", 2);
        assertFalse(waiting.isDone());
        var resigned = blocking.resign(
                ResignRequest.newBuilder().setLeader(elected.getLeader()).build());
        assertTrue(resigned.hasHeader());
        assertEquals(
                bytes("post"),
                waiting.get(WAIT_MAX_SECONDS, TimeUnit.SECONDS).getLeader().getName());
        assertEquals("b", observed.next().getKv().getValue().toStringUtf8());
        assertEquals("b", blocking.leader(who).getKv().getValue().toStringUtf8());
        assertRefused(
                "UNKNOWN: election: not leader",
                () -> blocking.proclaim(ProclaimRequest.newBuilder()
                        .setLeader(elected.getLeader())
                        .build()));
        assertRefused(
                "UNKNOWN: \"leader\" field must be provided",
                () -> blocking.proclaim(ProclaimRequest.getDefaultInstance()));
    }

    private long lease() {
        return node.grant(600).getID();
    }

    private static LockRequest request(String name, long lease) {
        return LockRequest.newBuilder().setName(bytes(name)).setLease(lease).build();
    }

    private CampaignRequest campaign(String value) {
        return CampaignRequest.newBuilder()
                .setName(bytes("post"))
                .setLease(lease())
                .setValue(bytes(value))
                .build();
    }

    /** Polls until this many keys have the prefix. */
    private long awaitKeys(String prefix, long count) {
        long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(WAIT_MAX_SECONDS);
        long found;
        do {
            found = count(prefix);
        } while (found != count && System.nanoTime() < deadlineNs);
        return found;
    }

    private long count(String prefix) {
        RangeRequest request = range(prefix, prefix.substring(0, prefix.length() - 1) + '0')
                .setCountOnly(true)
                .build();
        return node.kv().range(request).getCount();
    }
}
