package io.stele.node.request;

import static io.stele.machine.AuthRequests.blank;
import static io.stele.machine.AuthRequests.with;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.machine.model.Request;
import io.stele.machine.request.RequestType;
import io.stele.node.SimCluster;
import io.stele.node.SimCluster.Member;
import io.stele.protocol.ApiError;
import io.stele.protocol.codec.HashKvReplyDecoder;
import io.stele.protocol.codec.HashKvRequestDecoder;
import io.stele.protocol.codec.MemberOperation;
import io.stele.protocol.codec.MessageHeaderDecoder;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Rules of membership and maintenance calls that etcd's clients rely on. */
class MaintenanceRulesTest {

    @AutoClose
    private final SimCluster cluster = new SimCluster(3);

    private final Member leader = cluster.leader();

    @BeforeEach
    void settle() {
        cluster.rounds(200);
    }

    @Test
    void shouldRefuseALearnerWhileAMemberIsDown() {
        cluster.follower().kill();
        cluster.rounds(100);
        assertEquals(ApiError.UNHEALTHY.text(), leader.change(MemberOperation.ADD_LEARNER, 0, "http://m4:2380"));
    }

    @Test
    void shouldWaitForARunningLearnerButNotForAnAbsentOne() {
        assertEquals("ok", leader.change(MemberOperation.ADD_LEARNER, 0, "http://m4:2380"));
        long id = leader.idOf("m4");
        long askedNs = cluster.nowNs;
        assertEquals(ApiError.LEARNER_NOT_READY.text(), leader.change(MemberOperation.PROMOTE, id, ""));
        assertTrue(cluster.nowNs - askedNs < TimeUnit.SECONDS.toNanos(1));
        cluster.join("m4", id).pauseFsync(TimeUnit.MILLISECONDS.toNanos(500));
        assertEquals("ok", leader.change(MemberOperation.PROMOTE, id, ""));
    }

    @Test
    void shouldKeepTheHashOfARevisionWhenItIsCompacted() {
        for (int i = 0; i < 3; i++) {
            assertEquals("ok", leader.putNow("k", "v" + i));
        }
        long atThree = hash(3);
        long atFour = hash(4);
        leader.ask(new Request.Compact(3));
        assertEquals(atThree, hash(3));
        assertNotEquals(atFour, hash(4));
    }

    private long hash(int revision) {
        DirectBuffer request =
                with(blank(RequestType.HASH_KV), HashKvRequestDecoder.atRevisionEncodingOffset(), revision);
        leader.send(request, request.capacity());
        cluster.rounds(5);
        return new HashKvReplyDecoder()
                .wrapAndApplyHeader(new UnsafeBuffer(leader.receiveFrame()), 0, new MessageHeaderDecoder())
                .hash();
    }
}
