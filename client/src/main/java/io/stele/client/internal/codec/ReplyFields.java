package io.stele.client.internal.codec;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.stele.client.Outcome;
import io.stele.protocol.RequestFrame;
import io.stele.protocol.codec.ErrorCode;
import io.stele.protocol.codec.ErrorReplyDecoder;
import io.stele.protocol.codec.MessageHeaderDecoder;
import io.stele.protocol.codec.PutReplyDecoder;
import org.agrona.DirectBuffer;

/** Reads what all replies have in common. */
public final class ReplyFields {
    private static final int TERM_OFFSET =
            MessageHeaderDecoder.ENCODED_LENGTH + PutReplyDecoder.raftTermEncodingOffset();

    private static final int REVISION_OFFSET =
            MessageHeaderDecoder.ENCODED_LENGTH + PutReplyDecoder.revisionEncodingOffset();

    private ReplyFields() {}

    /** The revision in a reply's header; 0 if it has none. */
    public static long revision(DirectBuffer reply, int offset) {
        return reply.getLong(offset + REVISION_OFFSET, LITTLE_ENDIAN);
    }

    /** The Raft term in a reply's header. */
    public static long term(DirectBuffer reply, int offset) {
        return reply.getLong(offset + TERM_OFFSET, LITTLE_ENDIAN);
    }

    public static boolean isError(DirectBuffer reply, int offset) {
        return RequestFrame.templateId(reply, offset) == ErrorReplyDecoder.TEMPLATE_ID;
    }

    /** The outcome of a write that has got this error. */
    public static Outcome outcomeOfWrite(ErrorReplyDecoder error) {
        if (error.flags().applied()) {
            return Outcome.APPLIED;
        }
        return error.flags().notApplied() || isDefinite(error.code()) ? Outcome.NOT_APPLIED : Outcome.UNKNOWN;
    }

    /** Whether this error proves that the write was not applied and never will be. */
    static boolean isDefinite(ErrorCode code) {
        return switch (code) {
            case INVALID_ARGUMENT,
                    NOT_FOUND,
                    ALREADY_EXISTS,
                    PERMISSION_DENIED,
                    FAILED_PRECONDITION,
                    OUT_OF_RANGE,
                    UNIMPLEMENTED,
                    UNAUTHENTICATED -> true;
            case OK,
                    CANCELLED,
                    UNKNOWN,
                    DEADLINE_EXCEEDED,
                    ABORTED,
                    RESOURCE_EXHAUSTED, // also returned when only the reply was too long
                    INTERNAL,
                    UNAVAILABLE,
                    DATA_LOSS,
                    SBE_UNKNOWN,
                    NULL_VAL -> false;
        };
    }
}
