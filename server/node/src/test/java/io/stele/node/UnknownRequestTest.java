package io.stele.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.stele.machine.request.RequestType;
import io.stele.node.SimCluster.Member;
import io.stele.protocol.ApiError;
import io.stele.protocol.MessageTable;
import io.stele.protocol.codec.MessageHeaderEncoder;
import io.stele.protocol.codec.ProbeRequestEncoder;
import java.util.stream.IntStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** Some messages that a client may send have no row in the request table, and can still reach the node. */
final class UnknownRequestTest {
    private static final int BLOCK_LENGTH = 64;

    @Test
    void shouldRefuseEachRequestWithoutARowAndGoOnServing() {
        int[] templateIds = IntStream.rangeClosed(0, MessageTable.TEMPLATE_ID_MAX)
                .filter(id -> MessageTable.kind(id).isClientRequest() && RequestType.of(id) == null)
                .filter(id -> id != ProbeRequestEncoder.TEMPLATE_ID) // the reader of hits answers it
                .toArray();
        assertNotEquals(0, templateIds.length);
        try (SimCluster cluster = new SimCluster(1)) {
            Member leader = cluster.leader();
            assertEquals("ok", leader.putNow("k", "v"));
            for (int templateId : templateIds) {
                assertEquals(ApiError.UNIMPLEMENTED.text(), leader.sendNow(request(templateId)));
                assertEquals("v", leader.getNow("k", false));
            }
        }
    }

    private static UnsafeBuffer request(int templateId) {
        UnsafeBuffer request = new UnsafeBuffer(new byte[MessageHeaderEncoder.ENCODED_LENGTH + BLOCK_LENGTH]);
        new MessageHeaderEncoder()
                .wrap(request, 0)
                .blockLength(BLOCK_LENGTH)
                .templateId(templateId)
                .schemaId(MessageHeaderEncoder.SCHEMA_ID)
                .version(MessageHeaderEncoder.SCHEMA_VERSION);
        return request;
    }
}
