package io.stele.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.gateway.etcdserverpb.DefragmentRequest;
import io.stele.gateway.etcdserverpb.MoveLeaderRequest;
import io.stele.gateway.etcdserverpb.ResponseHeader;
import io.stele.gateway.etcdserverpb.StatusRequest;
import io.stele.gateway.etcdserverpb.StatusResponse;
import io.stele.gateway.etcdserverpb.TxnRequest;
import io.stele.transport.platform.FreePorts;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each encoder of a response header names the leader that the member knows of. */
class LeaderIdTest {
    private static final int LONG_VALUE_LENGTH = 512 * 1024;

    @Test
    void shouldFollowTheLeader(@TempDir Path directory) throws Exception {
        int[] ports = FreePorts.find(2);
        String cluster = "a=http://127.0.0.1:" + ports[0] + ",b=http://127.0.0.1:" + ports[1];
        var starting = CompletableFuture.supplyAsync(() -> TestNode.member(directory, "b", ports[1], cluster, "new"));
        try (TestNode a = TestNode.member(directory, "a", ports[0], cluster, "new")) {
            try (TestNode b = starting.join()) {
                WatchStream watch = new WatchStream(a.channel());
                watch.create(Rpc.watch("k"));
                for (TestNode next : new TestNode[] {a, b}) {
                    long id = status(next).getHeader().getMemberId();
                    if (status(next).getLeader() != id) {
                        var move =
                                MoveLeaderRequest.newBuilder().setTargetID(id).build();
                        assertNames(
                                id,
                                (next.equals(a) ? b : a)
                                        .maintenance()
                                        .moveLeader(move)
                                        .getHeader());
                    }
                    assertResponsesName(id, a, watch, new byte[1]);
                    assertResponsesName(id, a, watch, new byte[LONG_VALUE_LENGTH]);
                }
            }
            // The member that stops may first hand its leadership over, which is then lost too.
            while (a.kv().range(Rpc.range("k", "").setSerializable(true).build())
                            .getHeader()
                            .getLeaderId()
                    != 0) {
                Thread.sleep(10);
            }
        }
    }

    private static void assertResponsesName(long id, TestNode node, WatchStream watch, byte[] value) throws Exception {
        assertNames(id, node.kv().put(Rpc.put("k", value)).getHeader());
        assertNames(id, watch.next().getHeader());
        for (int i = 0; i < 3; i++) { // the I/O thread answers the repetitions
            assertNames(id, node.kv().range(Rpc.get("k")).getHeader());
        }
        var txn = node.kv()
                .txn(TxnRequest.newBuilder()
                        .addSuccess(Rpc.putOp(Rpc.put("other", value)))
                        .build());
        assertNames(id, txn.getHeader());
        assertNames(0, txn.getResponses(0).getResponsePut().getHeader());
        assertNames(id, status(node).getHeader());
        assertNames(
                id,
                node.maintenance()
                        .defragment(DefragmentRequest.getDefaultInstance())
                        .getHeader());
        String json = node.post("/v3/kv/range", "{\"key\":\"aw==\"}").body();
        assertTrue(json.contains("\"leader_id\":\"" + Long.toUnsignedString(id) + '"'));
    }

    private static void assertNames(long leaderId, ResponseHeader header) {
        assertEquals(leaderId, header.getLeaderId());
    }

    private static StatusResponse status(TestNode node) {
        return node.maintenance().status(StatusRequest.getDefaultInstance());
    }
}
