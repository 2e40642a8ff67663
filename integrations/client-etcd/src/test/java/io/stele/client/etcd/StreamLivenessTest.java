package io.stele.client.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stele.gateway.etcdserverpb.ResponseHeader;
import io.stele.gateway.etcdserverpb.WatchResponse;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which responses prove that a watch stream lives, while another member is at revision 100. */
final class StreamLivenessTest {
    @ParameterizedTest
    @CsvSource({
        "an idle member, 1, 100, 0, false, false",
        "a member that catches up, 1, 10, 1, false, false",
        "a member that does not apply, 1, 10, 0, false, true",
        "creations that the proxy answers, 0, 100, 1, false, true",
        "cancellations that the proxy answers, 1, 100, 1, true, true"
    })
    void shouldBelieveOnlyAMemberThatApplies(
            String name, long clusterId, long revision, long step, boolean isCancellation, boolean isDead) {
        StreamLiveness liveness = new StreamLiveness();
        for (int tick = 0; tick < 8; tick++) {
            liveness.onTick(100);
            var header = ResponseHeader.newBuilder().setClusterId(clusterId).setRevision(revision + tick * step);
            liveness.onResponse(
                    WatchResponse.newBuilder()
                            .setHeader(header)
                            .setCreated(!isCancellation)
                            .setCanceled(isCancellation)
                            .build(),
                    false);
        }
        assertEquals(isDead, liveness.isDead(), name);
    }
}
