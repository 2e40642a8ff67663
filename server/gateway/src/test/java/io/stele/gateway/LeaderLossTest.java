package io.stele.gateway;

import static io.stele.gateway.Rpc.assertRefused;
import static io.stele.gateway.Rpc.bytes;
import static io.stele.gateway.Rpc.put;
import static io.stele.gateway.Rpc.range;
import static io.stele.gateway.Rpc.requireLeader;
import static io.stele.gateway.Rpc.watch;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import io.stele.gateway.etcdserverpb.LeaseGrpc;
import io.stele.gateway.etcdserverpb.LeaseKeepAliveRequest;
import io.stele.gateway.etcdserverpb.LeaseKeepAliveResponse;
import io.stele.gateway.etcdserverpb.WatchGrpc;
import io.stele.gateway.etcdserverpb.WatchRequest;
import io.stele.gateway.etcdserverpb.WatchResponse;
import io.stele.gateway.v3electionpb.CampaignRequest;
import io.stele.gateway.v3electionpb.ElectionGrpc;
import io.stele.gateway.v3electionpb.LeaderRequest;
import io.stele.gateway.v3electionpb.LeaderResponse;
import io.stele.transport.platform.FreePorts;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Calls that require a leader, on a member whose only peer has stopped. */
@Tag("slow")
class LeaderLossTest {
    private static final long WAIT_MAX_SECONDS = 60;
    private static final String NO_LEADER = "UNAVAILABLE: etcdserver: no leader";

    @Test
    void shouldEndStreamsAndRefuseCallsWhenThereIsNoLeaderAnyMore(@TempDir Path directory) throws Exception {
        int[] ports = FreePorts.find(2);
        String cluster = "a=http://127.0.0.1:" + ports[0] + ",b=http://127.0.0.1:" + ports[1];
        CompletableFuture<TestNode> starting =
                CompletableFuture.supplyAsync(() -> TestNode.member(directory, "b", ports[1], cluster, "new"));
        try (TestNode stays = TestNode.member(directory, "a", ports[0], cluster, "new")) {
            ManagedChannel channel = stays.channel();
            LeaseGrpc.LeaseStub leases = LeaseGrpc.newStub(channel).withInterceptors(requireLeader());
            ElectionGrpc.ElectionBlockingStub elections =
                    ElectionGrpc.newBlockingStub(channel).withInterceptors(requireLeader());
            Responses<LeaseKeepAliveResponse> renewals = new Responses<>();
            Iterator<LeaderResponse> observed;
            Responses<WatchResponse> idle = new Responses<>();
            long lease;
            try (TestNode leaves = starting.get(WAIT_MAX_SECONDS, TimeUnit.SECONDS)) {
                assertTrue(leaves.port() > 0);
                lease = stays.grant(600).getID();
                var unused = WatchGrpc.newStub(channel)
                        .withInterceptors(requireLeader())
                        .watch(idle);
                var elected = elections.campaign(CampaignRequest.newBuilder()
                        .setName(bytes("post"))
                        .setLease(lease)
                        .build());
                assertEquals(lease, elected.getLeader().getLease());
                observed = elections.observe(
                        LeaderRequest.newBuilder().setName(bytes("post")).build());
                assertEquals(lease, observed.next().getKv().getLease());
                StreamObserver<LeaseKeepAliveRequest> requests = leases.leaseKeepAlive(renewals);
                requests.onNext(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
                assertEquals(600, renewals.next().getTTL());
            }
            assertRefused(NO_LEADER, renewals::next);
            assertRefused(NO_LEADER, observed::next);
            assertRefused(NO_LEADER, idle::next); // a watch stream that has no watch yet
            assertTrue(stays.endsWatches());
            Responses<LeaseKeepAliveResponse> late = new Responses<>();
            StreamObserver<LeaseKeepAliveRequest> requests = leases.leaseKeepAlive(late);
            requests.onNext(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
            assertRefused(NO_LEADER, late::next);
            Responses<WatchResponse> watched = new Responses<>();
            StreamObserver<WatchRequest> watch =
                    WatchGrpc.newStub(channel).withInterceptors(requireLeader()).watch(watched);
            watch.onNext(Rpc.create(watch("k")));
            assertRefused(NO_LEADER, watched::next);
            var kv = stays.kv().withInterceptors(requireLeader());
            assertRefused(NO_LEADER, () -> kv.put(put("k", "")));
            // Even a serializable read, which this member could serve.
            assertRefused(
                    NO_LEADER,
                    () -> kv.range(range("k", "").setSerializable(true).build()));
        }
    }
}
