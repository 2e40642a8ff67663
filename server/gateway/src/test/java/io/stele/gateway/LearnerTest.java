package io.stele.gateway;

import static io.stele.gateway.Rpc.assertRefused;
import static io.stele.gateway.Rpc.range;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.stele.gateway.etcdserverpb.AuthGrpc;
import io.stele.gateway.etcdserverpb.AuthenticateRequest;
import io.stele.gateway.etcdserverpb.DefragmentRequest;
import io.stele.gateway.etcdserverpb.MemberAddRequest;
import io.stele.gateway.etcdserverpb.MemberListRequest;
import io.stele.gateway.etcdserverpb.RangeRequest;
import io.stele.gateway.etcdserverpb.StatusRequest;
import io.stele.protocol.ApiError;
import io.stele.transport.platform.FreePorts;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** A learner serves only what an etcd learner serves, so that clients move to another member. */
@Tag("slow")
class LearnerTest {
    private static final RangeRequest STALE =
            range("k", "").setSerializable(true).build();

    /** The new voter would be needed for the quorum, but could not start. */
    @Test
    void shouldNotAddAVoterToAMemberWithoutAPeerPort(@TempDir Path directory) {
        try (TestNode alone = new TestNode(directory)) {
            StatusRuntimeException refused = assertThrows(
                    StatusRuntimeException.class,
                    () -> alone.cluster()
                            .memberAdd(MemberAddRequest.newBuilder()
                                    .addPeerURLs("http://127.0.0.1:9")
                                    .build()));
            assertEquals(ApiError.NO_PEER_PORT.text(), refused.getStatus().getDescription());
        }
    }

    @Test
    void shouldServeNoMoreThanEtcdsLearners(@TempDir Path directory) throws Exception {
        int[] ports = FreePorts.find(2);
        String first = "a=http://127.0.0.1:" + ports[0];
        String both = first + ",b=http://127.0.0.1:" + ports[1];
        try (TestNode voter = TestNode.member(directory, "a", ports[0], first, "new")) {
            var unused = voter.cluster()
                    .memberAdd(MemberAddRequest.newBuilder()
                            .addPeerURLs("http://127.0.0.1:" + ports[1])
                            .setIsLearner(true)
                            .build());
            try (TestNode learner = TestNode.member(directory, "b", ports[1], both, "existing")) {
                ManagedChannel channel = learner.channel();
                var maintenance = learner.maintenance();
                var kv = learner.kv();
                assertTrue(
                        maintenance.status(StatusRequest.getDefaultInstance()).getIsLearner());
                assertEquals(0, kv.range(STALE).getCount());
                assertTrue(learner.snapshot().length > 0);
                refused(() -> kv.range(STALE.toBuilder().setSerializable(false).build()));
                refused(() -> kv.rangeStream(STALE).next());
                refused(() -> learner.cluster().memberList(MemberListRequest.getDefaultInstance()));
                refused(() -> maintenance.defragment(DefragmentRequest.getDefaultInstance()));
                refused(() -> AuthGrpc.newBlockingStub(channel).authenticate(AuthenticateRequest.getDefaultInstance()));
                assertEquals(
                        "{\"health\":\"true\",\"reason\":\"\"}",
                        learner.get("/health").body());
                assertEquals("""
                        [+]data_corruption ok
                        [+]serializable_read ok
                        [+]linearizable_read ok
                        [-]non_learner failed: not ready to serve

                        """, learner.get("/readyz").body());
            }
        }
    }

    private static void refused(Executable call) {
        assertRefused("FAILED_PRECONDITION: etcdserver: rpc not supported for learner", call);
    }
}
