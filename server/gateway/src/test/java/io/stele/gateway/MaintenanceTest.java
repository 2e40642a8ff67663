package io.stele.gateway;

import static io.stele.gateway.Rpc.assertRefused;
import static io.stele.gateway.Rpc.compaction;
import static io.stele.gateway.Rpc.delete;
import static io.stele.gateway.Rpc.put;
import static io.stele.gateway.Rpc.putOp;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.gateway.etcdserverpb.AlarmRequest;
import io.stele.gateway.etcdserverpb.AlarmResponse;
import io.stele.gateway.etcdserverpb.AlarmType;
import io.stele.gateway.etcdserverpb.DowngradeRequest;
import io.stele.gateway.etcdserverpb.HashKVRequest;
import io.stele.gateway.etcdserverpb.HashKVResponse;
import io.stele.gateway.etcdserverpb.HashRequest;
import io.stele.gateway.etcdserverpb.StatusRequest;
import io.stele.gateway.etcdserverpb.StatusResponse;
import io.stele.gateway.etcdserverpb.TxnRequest;
import io.stele.protocol.ApiError;
import java.net.http.HttpResponse;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;

/** Alarms, downgrades, snapshots and checksums, as etcd's clients see them. */
@TestInstance(Lifecycle.PER_CLASS)
class MaintenanceTest {
    private static final String NO_SPACE = "RESOURCE_EXHAUSTED: etcdserver: mvcc: database space exceeded";

    @AutoClose
    private final TestNode node = TestNode.temporary("--quota-backend-bytes", "100000000");

    @Test
    void shouldRefuseWhatAddsDataUntilTheAlarmIsDisarmed() throws Exception {
        var maintenance = node.maintenance();
        var kv = node.kv();
        kv.put(put("kept", "1"));
        long memberId = status().getHeader().getMemberId();
        assertEquals(100_000_000, status().getDbSizeQuota());
        assertEquals(1, alarm(AlarmRequest.AlarmAction.ACTIVATE, memberId).getAlarmsCount());
        assertEquals(1, alarm(AlarmRequest.AlarmAction.GET, 0).getAlarmsCount());

        assertRefused(NO_SPACE, () -> kv.put(put("a", "1")));
        TxnRequest txn =
                TxnRequest.newBuilder().addFailure(putOp(put("a", "1"))).build();
        assertRefused(NO_SPACE, () -> kv.txn(txn));
        assertRefused(NO_SPACE, () -> node.grant(100));
        assertEquals(1, kv.deleteRange(delete("kept", "").build()).getDeleted());
        assertTrue(status().getErrors(0).contains("alarm:NOSPACE"));
        HttpResponse<String> health = node.get("/health");
        assertEquals(503, health.statusCode());
        assertEquals("{\"health\":\"false\",\"reason\":\"ALARM NOSPACE\"}\n", health.body());
        assertEquals(200, node.get("/health?exclude=NOSPACE").statusCode());
        assertEquals(200, node.get("/readyz").statusCode());
        assertTrue(node.get("/metrics").body().contains("alarm_type=\"NOSPACE\"} 1"));

        assertEquals(1, alarm(AlarmRequest.AlarmAction.DEACTIVATE, memberId).getAlarmsCount());
        assertEquals(0, alarm(AlarmRequest.AlarmAction.DEACTIVATE, memberId).getAlarmsCount());
        kv.put(put("a", "1"));
        assertEquals(200, node.get("/health").statusCode());
        assertEquals(
                0,
                maintenance
                        .alarm(AlarmRequest.newBuilder()
                                .setAction(AlarmRequest.AlarmAction.ACTIVATE)
                                .build())
                        .getAlarmsCount());
    }

    @Test
    void shouldRefuseDowngrades() {
        for (var action : List.of(DowngradeRequest.DowngradeAction.VALIDATE, DowngradeRequest.DowngradeAction.ENABLE)) {
            assertRefused("UNIMPLEMENTED: " + ApiError.DOWNGRADE_UNSUPPORTED.text(), () -> downgrade(action, "3.6"));
        }
        assertFalse(status().getDowngradeInfo().getEnabled());
    }

    private String downgrade(DowngradeRequest.DowngradeAction action, String version) {
        return node.maintenance()
                .downgrade(DowngradeRequest.newBuilder()
                        .setAction(action)
                        .setVersion(version)
                        .build())
                .getVersion();
    }

    private AlarmResponse alarm(AlarmRequest.AlarmAction action, long memberId) {
        return node.maintenance()
                .alarm(AlarmRequest.newBuilder()
                        .setAction(action)
                        .setMemberID(memberId)
                        .setAlarm(AlarmType.NOSPACE)
                        .build());
    }

    private StatusResponse status() {
        return node.maintenance().status(StatusRequest.getDefaultInstance());
    }

    @Test
    void shouldHashHistoryUpToARevision() {
        var maintenance = node.maintenance();
        var kv = node.kv();
        long first = kv.put(put("hashed", "1")).getHeader().getRevision();
        HashKVResponse before = hash(first);
        assertEquals(first, before.getHashRevision());
        assertEquals(first, before.getHeader().getRevision());
        long second = kv.put(put("hashed", "1")).getHeader().getRevision();
        assertEquals(before.getHash(), hash(first).getHash(), "what came later is not in it");
        assertNotEquals(before.getHash(), hash(second).getHash());
        HashKVResponse uncompacted = hash(second);
        assertEquals(uncompacted.getHash(), hash(0).getHash());
        assertRefused("OUT_OF_RANGE: etcdserver: mvcc: required revision is a future revision", () -> hash(second + 1));
        var unused = kv.compact(compaction(second).build());
        assertEquals(uncompacted, hash(second), "as in etcd, compacting at a revision keeps its answer");
        HashKVResponse after = hash(0);
        assertEquals(second, after.getCompactRevision());
        assertNotEquals(before.getHash(), after.getHash());
        assertRefused("OUT_OF_RANGE: etcdserver: mvcc: required revision has been compacted", () -> hash(first));
        assertEquals(
                after.getHash(),
                maintenance.hashKV(HashKVRequest.getDefaultInstance()).getHash());
    }

    @Test
    void shouldKeepTheHashOfACompactionThatWasNeverAskedFor() {
        var kv = node.kv();
        long[] revisions = new long[3];
        for (int i = 0; i < revisions.length; i++) {
            revisions[i] = kv.put(put("unasked", "1")).getHeader().getRevision();
            var unused = kv.compact(compaction(revisions[i]).setPhysical(true).build());
        }
        assertEquals(revisions[0], hash(revisions[1]).getCompactRevision());
        assertEquals(revisions[1], hash(revisions[2]).getCompactRevision());
        assertNotEquals(hash(0).getHash(), hash(revisions[2]).getHash());
    }

    @Test
    void shouldHashOldVersionsAsWellAsLiveKeys() {
        var kv = node.kv();
        int before = wholeHash();
        assertEquals(hash(0).getHash(), before);
        var put = kv.put(put("passing", "1"));
        var deleted = kv.deleteRange(delete("passing", "").build());
        assertEquals(put.getHeader().getRevision() + 1, deleted.getHeader().getRevision());
        assertNotEquals(before, wholeHash(), "the same pairs with another history");
        assertEquals(hash(0).getHash(), wholeHash());
    }

    private int wholeHash() {
        return node.maintenance().hash(HashRequest.getDefaultInstance()).getHash();
    }

    private HashKVResponse hash(long revision) {
        return node.maintenance()
                .hashKV(HashKVRequest.newBuilder().setRevision(revision).build());
    }
}
