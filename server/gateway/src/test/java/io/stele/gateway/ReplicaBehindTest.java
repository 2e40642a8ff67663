package io.stele.gateway;

import static io.stele.gateway.Rpc.assertRefused;
import static io.stele.gateway.Rpc.attach;
import static io.stele.gateway.Rpc.bytes;
import static io.stele.gateway.Rpc.get;
import static io.stele.gateway.Rpc.put;
import static io.stele.gateway.Rpc.range;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.stub.ClientCalls;
import io.stele.gateway.etcdserverpb.KVGrpc;
import io.stele.gateway.etcdserverpb.RangeRequest;
import io.stele.gateway.etcdserverpb.RangeResponse;
import io.stele.gateway.etcdserverpb.WatchGrpc;
import io.stele.gateway.etcdserverpb.WatchResponse;
import io.stele.gateway.v3electionpb.CampaignRequest;
import io.stele.gateway.v3electionpb.CampaignResponse;
import io.stele.gateway.v3electionpb.ElectionGrpc;
import io.stele.gateway.v3lockpb.LockGrpc;
import io.stele.gateway.v3lockpb.LockRequest;
import io.stele.gateway.v3lockpb.LockResponse;
import io.stele.protocol.ApiError;
import io.stele.protocol.codec.MemberChangeRequestEncoder;
import io.stele.protocol.codec.MemberOperation;
import io.stele.protocol.codec.MessageHeaderEncoder;
import io.stele.transport.platform.FreePorts;
import java.net.SocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The clients of a read replica whose only voter stops. */
@Tag("slow")
@Timeout(120)
final class ReplicaBehindTest {
    private static final String BEHIND = "UNAVAILABLE: " + ApiError.REPLICA_BEHIND.text();

    private final int[] ports = FreePorts.find(3);

    @TempDir
    private Path directory;

    @AutoClose
    private TestNode voter;

    @AutoClose
    private TestNode replica;

    @BeforeEach
    void start() throws Exception {
        startVoter(ports[0]);
        ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        MemberChangeRequestEncoder add = new MemberChangeRequestEncoder()
                .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .operation(MemberOperation.ADD_REPLICA)
                .name("")
                .peerUrls(url(ports[1]))
                .clientUrls("");
        try (NativeCalls calls = new NativeCalls(voter.port(), "")) {
            await(() ->
                    calls.call(Arrays.copyOf(buffer.byteArray(), add.limit())).isOk());
        }
        replica = TestNode.member(directory, "r", ports[1], "v=" + url(ports[0]) + ",r=" + url(ports[1]), "existing");
        await(() -> replica.get("/readyz").statusCode() == 200);
    }

    @Test
    void shouldSendClientsAwayButKeepServingStaleReads() throws Exception {
        replica.put("k", "v");
        List<Consumer<ManagedChannel>> refusals = List.of(
                channel -> assertRefused(
                        BEHIND, () -> KVGrpc.newBlockingStub(channel).range(get("k"))),
                channel -> assertRefused(
                        "UNAVAILABLE: etcdserver: unhealthy cluster",
                        () -> KVGrpc.newBlockingStub(channel).put(put("k", ""))),
                channel -> assertRefused(
                        "UNAVAILABLE: there is no connection available",
                        () -> KVGrpc.newBlockingStub(channel)
                                .withInterceptors(attach("client-api-version", "3.6"))
                                .put(put("k", ""))),
                channel -> {
                    Responses<WatchResponse> watched = new Responses<>();
                    WatchGrpc.newStub(channel).watch(watched).onNext(Rpc.create(Rpc.watch("k")));
                    assertRefused(BEHIND, watched::next);
                });
        List<ManagedChannel> channels = new ArrayList<>();
        refusals.forEach(refusal -> channels.add(replica.channel()));
        List<SocketAddress> before =
                channels.stream().map(ReplicaBehindTest::readStale).toList();

        stopVoter();
        for (int i = 0; i < refusals.size(); i++) {
            assertEquals(before.get(i), readStale(channels.get(i)));
            refusals.get(i).accept(channels.get(i));
            assertNotEquals(before.get(i), readStale(channels.get(i)), "refusal " + i + " has kept its connection");
        }
        var json = replica.post("/v3/kv/put", "{\"key\":\"aw==\"}");
        assertEquals(503, json.statusCode());
        assertEquals(List.of("close"), json.headers().allValues("connection"));
        assertTrue(json.body().contains(ApiError.REPLICA_BEHIND.text()), json.body());
    }

    @Test
    void shouldKeepWaitersAndDeleteTheKeysOfCancelledOnes() throws Exception {
        LockGrpc.LockFutureStub locks = LockGrpc.newFutureStub(replica.channel());
        long holder = voter.grant(600).getID();
        long waiter = voter.grant(600).getID();
        for (String name : List.of("lock", "post", "left", "repeated")) {
            var unused = locks.lock(lock(name, holder)).get();
        }
        Future<LockResponse> locked = locks.lock(lock("lock", waiter));
        Future<LockResponse> left = locks.lock(lock("left", waiter));
        Future<LockResponse> repeated = locks.lock(lock("repeated", waiter));
        Future<CampaignResponse> elected = ElectionGrpc.newFutureStub(replica.channel())
                .campaign(CampaignRequest.newBuilder()
                        .setName(bytes("post"))
                        .setLease(waiter)
                        .build());
        await(() -> replica.metrics().contains("\netcd_debugging_mvcc_watcher_total 4\n"));

        stopVoter();
        left.cancel(true);
        repeated.cancel(true);
        startVoter(ports[2]); // the replica does not find it there
        var unusedDeletion = voter.kv()
                .deleteRange(
                        Rpc.delete("repeated/" + Long.toHexString(holder), "").build());
        var unusedLock = LockGrpc.newBlockingStub(voter.channel()).lock(lock("repeated", waiter));
        assertEquals(2, count("left"));
        voter.close();
        startVoter(ports[0]);

        await(() -> count("left") == 1);
        assertFalse(locked.isDone() || elected.isDone());
        var unusedRevocation = voter.revoke(holder);
        assertEquals(bytes("lock/" + Long.toHexString(waiter)), locked.get().getKey());
        assertEquals(waiter, elected.get().getLeader().getLease());
        assertEquals(1, count("repeated"), "the key of a call that has succeeded elsewhere");
    }

    private void startVoter(int peerPort) {
        voter = new TestNode(
                directory.resolve("v"),
                "--name=v",
                "--listen-peer-urls=" + url(peerPort),
                "--initial-advertise-peer-urls=" + url(ports[0]),
                "--initial-cluster=v=" + url(ports[0]));
    }

    private void stopVoter() throws Exception {
        voter.close();
        await(() -> replica.metrics().contains("\nstele_replica_behind 1\n"));
    }

    /** Returns the client's address, which tells its connections apart. */
    private static SocketAddress readStale(ManagedChannel channel) {
        ClientCall<RangeRequest, RangeResponse> call = channel.newCall(KVGrpc.getRangeMethod(), CallOptions.DEFAULT);
        RangeRequest stale = range("k", "").setSerializable(true).build();
        assertEquals(1, ClientCalls.blockingUnaryCall(call, stale).getCount());
        return call.getAttributes().get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR);
    }

    private long count(String name) {
        return voter.kv().range(range(name + '/', name + '0').build()).getCount();
    }

    private static LockRequest lock(String name, long lease) {
        return LockRequest.newBuilder().setName(bytes(name)).setLease(lease).build();
    }

    private static String url(int port) {
        return "http://127.0.0.1:" + port;
    }

    private static void await(Callable<Boolean> condition) throws Exception {
        while (!condition.call()) {
            Thread.sleep(100);
        }
    }
}
