package io.stele.machine.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.machine.range.RangeScan;
import io.stele.protocol.codec.ErrorCode;
import io.stele.protocol.codec.ErrorReplyDecoder;
import io.stele.protocol.codec.MessageHeaderDecoder;
import org.junit.jupiter.api.Test;

final class ReplyEncoderTest {
    @Test
    void shouldReportAWriteWithAnAbandonedReplyAsApplied() {
        ReplyEncoder reply = new ReplyEncoder();
        reply.reset();

        reply.put(7, 3, false);
        reply.abandon(RangeScan.TOO_MANY_TO_SORT);
        reply.finish(7, 3);
        ErrorReplyDecoder error = new ErrorReplyDecoder();
        error.wrapAndApplyHeader(reply.buffer(), 0, new MessageHeaderDecoder());
        assertEquals(ErrorCode.RESOURCE_EXHAUSTED, error.code());
        assertEquals(7, error.correlationId());
        assertFalse(error.flags().notApplied());
        assertTrue(error.flags().applied());
    }
}
