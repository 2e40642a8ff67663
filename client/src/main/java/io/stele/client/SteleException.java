package io.stele.client;

import io.stele.transport.ApiError;
import io.stele.transport.codec.ErrorCode;

/** A request failed. If the server rejected it, the message is the server's error text. */
public class SteleException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** The kinds of failure, which are gRPC's status codes. */
    public enum Status {
        OK,
        CANCELLED,
        UNKNOWN,
        INVALID_ARGUMENT,
        DEADLINE_EXCEEDED,
        NOT_FOUND,
        ALREADY_EXISTS,
        PERMISSION_DENIED,
        RESOURCE_EXHAUSTED,
        FAILED_PRECONDITION,
        ABORTED,
        OUT_OF_RANGE,
        UNIMPLEMENTED,
        INTERNAL,
        UNAVAILABLE,
        DATA_LOSS,
        UNAUTHENTICATED;

        /** Converts the protocol's code, as a {@link RequestListener} receives it. */
        public static Status of(ErrorCode code) {
            return code == ErrorCode.SBE_UNKNOWN || code == ErrorCode.NULL_VAL ? UNKNOWN : valueOf(code.name());
        }
    }

    private final ErrorCode code;
    private final Outcome outcome;

    public SteleException(ErrorCode code, Outcome outcome, String message) {
        super(message);
        this.code = code;
        this.outcome = outcome;
    }

    /** Creates a failure as the client does, for an application's tests. */
    public static SteleException of(Status status, Outcome outcome, String message) {
        ErrorCode code = ErrorCode.valueOf(status.name());
        return outcome == Outcome.UNKNOWN
                ? new UnknownOutcomeException(code, message)
                : new SteleException(code, outcome, message);
    }

    public Status status() {
        return Status.of(code);
    }

    /** The {@link #status} in the protocol's type. */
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
