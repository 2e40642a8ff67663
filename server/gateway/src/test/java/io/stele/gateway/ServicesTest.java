package io.stele.gateway;

import static io.stele.gateway.Rpc.assertRefused;
import static io.stele.gateway.Rpc.bytes;
import static io.stele.gateway.Rpc.put;
import static io.stele.gateway.Rpc.range;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.stele.gateway.etcdserverpb.AuthEnableRequest;
import io.stele.gateway.etcdserverpb.AuthGrpc;
import io.stele.gateway.etcdserverpb.AuthStatusRequest;
import io.stele.gateway.etcdserverpb.AuthenticateRequest;
import io.stele.gateway.etcdserverpb.KVGrpc;
import io.stele.gateway.etcdserverpb.LeaseGrpc;
import io.stele.gateway.etcdserverpb.LeaseLeasesRequest;
import io.stele.gateway.etcdserverpb.LeaseTimeToLiveRequest;
import io.stele.gateway.etcdserverpb.MaintenanceGrpc;
import io.stele.gateway.etcdserverpb.Member;
import io.stele.gateway.etcdserverpb.MemberListRequest;
import io.stele.gateway.etcdserverpb.MemberListResponse;
import io.stele.gateway.etcdserverpb.MoveLeaderRequest;
import io.stele.gateway.etcdserverpb.PutRequest;
import io.stele.gateway.etcdserverpb.RangeRequest;
import io.stele.gateway.etcdserverpb.RangeResponse;
import io.stele.gateway.etcdserverpb.RangeStreamResponse;
import io.stele.gateway.health.HealthCheckRequest;
import io.stele.gateway.health.HealthCheckResponse;
import io.stele.gateway.health.HealthGrpc;
import java.util.Iterator;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;

@TestInstance(Lifecycle.PER_CLASS)
class ServicesTest {

    @AutoClose
    private final TestNode node = TestNode.temporary();

    private final ManagedChannel channel = node.channel();

    @Test
    void shouldGrantAndRevokeLeases() {
        LeaseGrpc.LeaseBlockingStub lease = node.leases();
        long id = node.grant(100).getID();
        assertTrue(id > 0);
        var unused = node.kv()
                .put(PutRequest.newBuilder()
                        .setKey(bytes("leased"))
                        .setLease(id)
                        .build());
        var left = lease.leaseTimeToLive(
                LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(true).build());
        assertEquals("leased", left.getKeys(0).toStringUtf8());
        assertEquals(100, left.getGrantedTTL());
        assertEquals(
                id,
                lease.leaseLeases(LeaseLeasesRequest.getDefaultInstance())
                        .getLeases(0)
                        .getID());
        assertRefused("NOT_FOUND: etcdserver: requested lease not found", () -> node.revoke(404));
        assertRefused("FAILED_PRECONDITION: etcdserver: lease already exists", () -> node.grant(id, 100));
        assertTrue(node.revoke(id).getHeader().getRevision() > 1);
        assertEquals(
                -1,
                lease.leaseTimeToLive(
                                LeaseTimeToLiveRequest.newBuilder().setID(id).build())
                        .getTTL());
    }

    @Test
    void shouldListItsMembersWithoutARevision() {
        MemberListResponse list = node.cluster()
                .memberList(MemberListRequest.newBuilder().setLinearizable(true).build());
        assertEquals(0, list.getHeader().getRevision());
        Member member = list.getMembers(0);
        assertEquals("default", member.getName());
        assertEquals(list.getHeader().getMemberId(), member.getID());
        assertFalse(member.getIsLearner());
    }

    @Test
    void shouldNotMoveLeadershipToAnUnknownMember() {
        MaintenanceGrpc.MaintenanceBlockingStub maintenance = node.maintenance();
        assertRefused(
                "FAILED_PRECONDITION: etcdserver: bad leader transferee",
                () -> maintenance.moveLeader(
                        MoveLeaderRequest.newBuilder().setTargetID(404).build()));
    }

    @Test
    void shouldAnswerAsAnEtcdWithoutAuthentication() {
        AuthGrpc.AuthBlockingStub auth = AuthGrpc.newBlockingStub(channel);
        var status = auth.authStatus(AuthStatusRequest.getDefaultInstance());
        assertFalse(status.getEnabled());
        assertEquals(1, status.getAuthRevision());
        assertRefused(
                "FAILED_PRECONDITION: etcdserver: root user does not exist",
                () -> auth.authEnable(AuthEnableRequest.getDefaultInstance()));
        assertRefused(
                "FAILED_PRECONDITION: etcdserver: authentication is not enabled",
                () -> auth.authenticate(AuthenticateRequest.getDefaultInstance()));
    }

    @Test
    void shouldBeHealthy() {
        assertEquals(
                HealthCheckResponse.ServingStatus.SERVING,
                HealthGrpc.newBlockingStub(channel)
                        .check(HealthCheckRequest.getDefaultInstance())
                        .getStatus());
    }

    @Test
    void shouldStreamARangeInPartsThatAddUpToIt() {
        KVGrpc.KVBlockingStub kv = node.kv();
        ByteString value = ByteString.copyFrom(new byte[50_000]);
        for (int i = 0; i < 40; i++) {
            var unused = kv.put(put("stream/" + (char) ('A' + i), value));
        }
        RangeRequest request = range("stream/", "stream0").build();
        RangeResponse whole = kv.range(request);
        RangeResponse.Builder merged = RangeResponse.newBuilder();
        Iterator<RangeStreamResponse> parts = kv.rangeStream(request);
        int count = 0;
        while (parts.hasNext()) {
            RangeResponse part = parts.next().getRangeResponse();
            assertEquals(parts.hasNext(), !part.hasHeader());
            merged.mergeFrom(part);
            count++;
        }
        assertEquals(whole, merged.build());
        assertTrue(count > 2, count + " parts");
        assertRefused(
                "UNIMPLEMENTED: RangeStream does not support custom sort orders",
                () -> kv.rangeStream(request.toBuilder()
                                .setSortOrder(RangeRequest.SortOrder.DESCEND)
                                .build())
                        .hasNext());
        assertTrue(kv.rangeStream(request.toBuilder()
                        .setSortTarget(RangeRequest.SortTarget.MOD)
                        .build())
                .hasNext());
        assertRefused(
                "INVALID_ARGUMENT: etcdserver: invalid sort option",
                () -> kv.rangeStream(request.toBuilder().setSortOrderValue(9).build())
                        .hasNext());
        assertRefused(
                "INVALID_ARGUMENT: etcdserver: key is not provided",
                () -> kv.rangeStream(request.toBuilder()
                                .clearKey()
                                .setMinModRevision(1)
                                .build())
                        .hasNext());
        assertRefused(
                "UNIMPLEMENTED: RangeStream does not support revision filters",
                () -> kv.rangeStream(request.toBuilder().setMinModRevision(1).build())
                        .hasNext());
    }
}
