package io.stele.client;

import io.stele.transport.ApiError;
import io.stele.transport.codec.ErrorCode;

/** A request failed. If the server rejected it, the message is the server's error text. */
public class SteleException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final ErrorCode code;
    private final Outcome outcome;

    public SteleException(ErrorCode code, Outcome outcome, String message) {
        super(message);
        this.code = code;
        this.outcome = outcome;
    }

    public ErrorCode code() {
        return code;
    }

    /** Returns whether a failed write took effect. */
    public Outcome outcome() {
        return outcome;
    }

    public boolean isOutcomeUnknown() {
        return outcome == Outcome.UNKNOWN;
    }

    /** Whether the failure is about availability or load, not the request. A write may still have been applied. */
    public boolean isTransient() {
        return code == ErrorCode.UNAVAILABLE
                || code == ErrorCode.DEADLINE_EXCEEDED
                || code == ErrorCode.RESOURCE_EXHAUSTED
                || ApiError.TOO_MANY_REQUESTS.text().equals(getMessage());
    }
}
