package io.stele.client;

import io.stele.protocol.ApiError;
import io.stele.protocol.ErrorTexts;
import io.stele.protocol.codec.ErrorCode;
import java.util.Objects;

/**
 * A request failed. If the server rejected it, the message is the server's error text. Decide by {@link #status},
 * {@link #reason} and {@link #outcome}: a later release may reword a message.
 */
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

    /**
     * Tells apart the failures that share a {@link Status} but need different handling. Later releases may add reasons.
     */
    public enum Reason {
        /** No reason below applies. */
        OTHER,
        /** The client has no connection, and could not open one in time. */
        CANNOT_CONNECT,
        /** The client has its maximum of requests in flight. */
        TOO_MANY_IN_FLIGHT,
        /** The client has its maximum of bytes in flight. */
        TOO_MANY_BYTES_IN_FLIGHT,
        /** The requests that wait in the client for capacity take too much of the heap. */
        BACKLOG_FULL,
        /** Too many results wait for the application: for their callbacks, or to be polled. */
        TOO_MANY_RESULTS,
        /** The server is overloaded, or the user is over a rate limit. */
        TOO_MANY_REQUESTS,
        /** The request is longer than the server accepts. */
        REQUEST_TOO_LARGE,
        /** The transaction has more operations than the server accepts. */
        TOO_MANY_OPERATIONS,
        /** The revision has been compacted. */
        COMPACTED,
        /** The cluster has not reached the revision. */
        FUTURE_REVISION,
        /** The database is over its quota, or the disks are full. */
        NO_SPACE,
        /** Authentication is not enabled, so there is no login. */
        AUTH_NOT_ENABLED,
        /**
         * The write has run once, but its reply was lost, and the cluster cannot repeat it. From feature level 7 on,
         * the failure is a {@link ResultCompactedException}.
         */
        RESULT_LOST;

        /** Whether the client or the server had too much to do, so that the same request can succeed later. */
        public boolean isOverload() {
            return this == TOO_MANY_IN_FLIGHT
                    || this == TOO_MANY_BYTES_IN_FLIGHT
                    || this == BACKLOG_FULL
                    || this == TOO_MANY_RESULTS
                    || this == TOO_MANY_REQUESTS;
        }

        /** The reason of one of etcd's errors, which its text identifies. */
        static Reason ofServerError(String text) {
            ApiError error = ErrorTexts.etcdError(text);
            if (error == null) {
                return OTHER;
            }
            return switch (error) {
                case TOO_MANY_REQUESTS -> TOO_MANY_REQUESTS;
                case REQUEST_TOO_LARGE -> REQUEST_TOO_LARGE;
                case TOO_MANY_OPERATIONS -> TOO_MANY_OPERATIONS;
                case COMPACTED -> COMPACTED;
                case FUTURE_REVISION -> FUTURE_REVISION;
                case NO_SPACE -> NO_SPACE;
                case AUTH_NOT_ENABLED -> AUTH_NOT_ENABLED;
                default -> OTHER;
            };
        }
    }

    private final ErrorCode code;
    private final Outcome outcome;
    private final Reason reason;

    /** The reason is that of etcd's error with this message, or {@link Reason#OTHER}. */
    public SteleException(ErrorCode code, Outcome outcome, String message) {
        this(code, Reason.ofServerError(message), outcome, message);
    }

    SteleException(ErrorCode code, Reason reason, Outcome outcome, String message) {
        super(message);
        this.code = code;
        this.reason = Objects.requireNonNull(reason);
        this.outcome = outcome;
    }

    /** Creates a failure as the client does, for an application's tests. */
    public static SteleException of(Status status, Outcome outcome, String message) {
        return of(status, Reason.ofServerError(message), outcome, message);
    }

    /** Creates a failure with a reason as the client does, for an application's tests. */
    public static SteleException of(Status status, Reason reason, Outcome outcome, String message) {
        return of(ErrorCode.valueOf(status.name()), reason, outcome, message);
    }

    static SteleException of(ErrorCode code, Reason reason, Outcome outcome, String message) {
        return outcome == Outcome.UNKNOWN
                ? new UnknownOutcomeException(code, reason, message)
                : new SteleException(code, reason, outcome, message);
    }

    @Override
    public String getMessage() {
        return String.valueOf(super.getMessage());
    }

    /** The kind of failure, named like the gRPC status that etcd would return. */
    public Status status() {
        return Status.of(code);
    }

    /** The {@link #status} in the protocol's type. */
    public ErrorCode code() {
        return code;
    }

    /** Why the request failed, where the {@link #status} does not say enough. Never null. */
    public Reason reason() {
        return reason;
    }

    /** Returns whether a failed write took effect. */
    public Outcome outcome() {
        return outcome;
    }

    /** Whether the write may have taken effect, or still may, so that repeating it could apply it twice. */
    public boolean isOutcomeUnknown() {
        return outcome == Outcome.UNKNOWN;
    }

    /** Whether the failure is about availability or load, not the request. A write may still have been applied. */
    public boolean isTransient() {
        return code == ErrorCode.UNAVAILABLE
                || code == ErrorCode.DEADLINE_EXCEEDED
                || code == ErrorCode.RESOURCE_EXHAUSTED
                || reason().isOverload();
    }
}
