package io.stele.client;

import io.stele.protocol.codec.ErrorCode;

/** A write may have been applied, or may still be: no reply arrived, and the client could not retry safely in time. */
public final class UnknownOutcomeException extends SteleException {
    private static final long serialVersionUID = 1L;

    /** Creates a failure with the outcome {@link Outcome#UNKNOWN}. */
    public UnknownOutcomeException(ErrorCode code, String message) {
        super(code, Outcome.UNKNOWN, message);
    }

    UnknownOutcomeException(ErrorCode code, Reason reason, String message) {
        super(code, reason, Outcome.UNKNOWN, message);
    }
}
