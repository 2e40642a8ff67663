package io.stele.simulator.message;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stele.machine.kv.ReplyEncoder;
import io.stele.protocol.ApiError;
import java.util.List;
import org.junit.jupiter.api.Test;

final class CanonicalReplyTest {
    @Test
    void shouldTreatAnErrorAfterSomeRowsAsTheWholeReply() {
        ReplyEncoder reply = new ReplyEncoder();
        reply.endRange(reply.beginRange(1, 2, false), 0, 0, false, true);
        byte[] rows = bytesOf(reply);
        reply.reset();
        reply.error(ApiError.LEADER_CHANGED, 1, 2);

        byte[] answer = CanonicalReply.canonical(List.of(rows, bytesOf(reply)));
        assertEquals(ApiError.LEADER_CHANGED.text(), CanonicalReply.errorText(answer));
    }

    private static byte[] bytesOf(ReplyEncoder reply) {
        byte[] bytes = new byte[reply.length()];
        reply.buffer().getBytes(0, bytes);
        return bytes;
    }
}
