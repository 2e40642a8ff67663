package io.stele.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.stele.gateway.etcdserverpb.AuthGrpc;
import io.stele.gateway.etcdserverpb.AuthenticateRequest;
import io.stele.gateway.etcdserverpb.ClusterGrpc;
import io.stele.gateway.etcdserverpb.DefragmentRequest;
import io.stele.gateway.etcdserverpb.KVGrpc;
import io.stele.gateway.etcdserverpb.MaintenanceGrpc;
import io.stele.gateway.etcdserverpb.MemberAddRequest;
import io.stele.gateway.etcdserverpb.MemberListRequest;
import io.stele.gateway.etcdserverpb.RangeRequest;
import io.stele.gateway.etcdserverpb.SnapshotRequest;
import io.stele.gateway.etcdserverpb.SnapshotResponse;
import io.stele.gateway.etcdserverpb.StatusRequest;
import io.stele.transport.ApiError;
import io.stele.transport.platform.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** A learner serves only what an etcd learner serves, so that clients move to another member. */
class LearnerTest {
    private static final RangeRequest STALE = RangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("k"))
            .setSerializable(true)
            .build();

    /** The new voter would be needed for the quorum, but could not start. */
    @Test
    void shouldNotAddAVoterToAMemberWithoutAPeerPort(@TempDir Path directory) {
        try (TestNode alone = new TestNode(directory)) {
            StatusRuntimeException refused = assertThrows(
                    StatusRuntimeException.class,
                    () -> ClusterGrpc.newBlockingStub(alone.channel())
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
        try (TestNode voter = member(directory.resolve("a"), "a", ports[0], first, "new")) {
            var unused = ClusterGrpc.newBlockingStub(voter.channel())
                    .memberAdd(MemberAddRequest.newBuilder()
                            .addPeerURLs("http://127.0.0.1:" + ports[1])
                            .setIsLearner(true)
                            .build());
            try (TestNode learner = member(directory.resolve("b"), "b", ports[1], both, "existing")) {
                ManagedChannel channel = learner.channel();
                var maintenance = MaintenanceGrpc.newBlockingStub(channel);
                var kv = KVGrpc.newBlockingStub(channel);
                assertTrue(
                        maintenance.status(StatusRequest.getDefaultInstance()).getIsLearner());
                assertEquals(0, kv.range(STALE).getCount());
                List<SnapshotResponse> snapshot = new ArrayList<>();
                maintenance.snapshot(SnapshotRequest.getDefaultInstance()).forEachRemaining(snapshot::add);
                assertFalse(snapshot.isEmpty());
                refused(() -> kv.range(STALE.toBuilder().setSerializable(false).build()));
                refused(() -> kv.rangeStream(STALE).next());
                refused(() -> ClusterGrpc.newBlockingStub(channel).memberList(MemberListRequest.getDefaultInstance()));
                refused(() -> maintenance.defragment(DefragmentRequest.getDefaultInstance()));
                refused(() -> AuthGrpc.newBlockingStub(channel).authenticate(AuthenticateRequest.getDefaultInstance()));
                assertEquals("{\"health\":\"true\",\"reason\":\"\"}", page(learner, "/health"));
                assertEquals("""
                        [+]data_corruption ok
                        [+]serializable_read ok
                        [+]linearizable_read ok
                        [-]non_learner failed: not ready to serve

                        """, page(learner, "/readyz"));
            }
        }
    }

    private static String page(TestNode node, String path) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + node.port() + path))
                .build();
        return HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofString())
                .body();
    }

    private static void refused(Executable call) {
        assertEquals(
                "FAILED_PRECONDITION: etcdserver: rpc not supported for learner",
                assertThrows(StatusRuntimeException.class, call).getMessage());
    }

    private static TestNode member(Path directory, String name, int port, String cluster, String state) {
        String url = "http://127.0.0.1:" + port;
        return new TestNode(
                directory,
                "--name",
                name,
                "--listen-peer-urls",
                url,
                "--initial-advertise-peer-urls",
                url,
                "--initial-cluster",
                cluster,
                "--initial-cluster-state",
                state);
    }
}
