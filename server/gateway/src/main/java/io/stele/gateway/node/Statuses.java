package io.stele.gateway.node;

import io.grpc.Status;
import io.stele.protocol.ApiError;
import io.stele.protocol.ErrorTexts;
import java.util.List;

/** Maps the node's errors to gRPC statuses. */
public final class Statuses {
    /** The one instance for every refusal in an overload, by which a call recognizes it. */
    public static final Status OVERLOADED = of(ApiError.OVERLOADED);

    private static final List<ApiError> AUTH_FAILURES = List.of(
            ApiError.USER_NAME_EMPTY,
            ApiError.INVALID_AUTH_TOKEN,
            ApiError.AUTH_OLD_REVISION,
            ApiError.PERMISSION_DENIED,
            ApiError.AUTH_FAILED,
            ApiError.NO_PASSWORD_USER);

    /** The cause of each status that {@link #sendsClientAway}. A cause never leaves the process. */
    private static final class UseAnotherMemberException extends Exception {
        private static final long serialVersionUID = 1L;

        UseAnotherMemberException() {
            super(null, null, false, false);
        }
    }

    private Statuses() {}

    public static Status of(ApiError error) {
        return Status.fromCodeValue(error.code().value()).withDescription(error.text());
    }

    /** Whether the status is this one of etcd's errors. */
    public static boolean is(Status status, ApiError error) {
        return ErrorTexts.etcdError(status.getDescription()) == error;
    }

    /** Marks a refusal that the node has flagged; see {@link ApiError#sendsClientAway}. */
    static Status sendingClientAway(Status refusal) {
        return refusal.withCause(new UseAnotherMemberException());
    }

    /** Whether the request has had no effect, and its client should repeat it at another member. */
    public static boolean sendsClientAway(Status status) {
        return status.getCause() instanceof UseAnotherMemberException;
    }

    /** Whether credentials were missing, wrong or insufficient. */
    public static boolean isAuthFailure(Status status) {
        return authFailure(status.getDescription()) != null;
    }

    /** The authentication or permission error that has this text, or null. */
    public static Status authFailure(String text) {
        ApiError error = ErrorTexts.etcdError(text);
        return error != null && AUTH_FAILURES.contains(error) ? of(error) : null;
    }
}
