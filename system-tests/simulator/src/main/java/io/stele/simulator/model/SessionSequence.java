package io.stele.simulator.model;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.stele.protocol.RequestFrame;
import io.stele.protocol.codec.AuthChangeRequestDecoder;
import io.stele.protocol.codec.CompactRequestDecoder;
import io.stele.protocol.codec.DeleteRangeRequestDecoder;
import io.stele.protocol.codec.LeaseGrantRequestDecoder;
import io.stele.protocol.codec.LeaseRevokeRequestDecoder;
import io.stele.protocol.codec.MessageHeaderDecoder;
import io.stele.protocol.codec.PutRequestDecoder;
import io.stele.protocol.codec.TxnRequestDecoder;
import org.agrona.concurrent.UnsafeBuffer;

/** The session and sequence number of an exactly-once write. */
record SessionSequence(long sessionId, long sequence) {
    /** Null if a request has none. */
    static SessionSequence of(byte[] request) {
        UnsafeBuffer buffer = new UnsafeBuffer(request);
        if (!mayBeNumbered(RequestFrame.templateId(buffer, 0))) {
            return null;
        }
        int body = MessageHeaderDecoder.ENCODED_LENGTH;
        long sessionId = buffer.getLong(body + PutRequestDecoder.sessionIdEncodingOffset(), LITTLE_ENDIAN);
        long sequence = buffer.getLong(body + PutRequestDecoder.sequenceEncodingOffset(), LITTLE_ENDIAN);
        return sessionId == 0 ? null : new SessionSequence(sessionId, sequence);
    }

    private static boolean mayBeNumbered(int templateId) {
        return switch (templateId) {
            case PutRequestDecoder.TEMPLATE_ID,
                    DeleteRangeRequestDecoder.TEMPLATE_ID,
                    TxnRequestDecoder.TEMPLATE_ID,
                    CompactRequestDecoder.TEMPLATE_ID,
                    LeaseGrantRequestDecoder.TEMPLATE_ID,
                    LeaseRevokeRequestDecoder.TEMPLATE_ID,
                    AuthChangeRequestDecoder.TEMPLATE_ID -> true;
            default -> false;
        };
    }
}
