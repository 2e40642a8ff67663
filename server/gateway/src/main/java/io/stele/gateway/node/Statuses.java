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

    /** The refusal of a read replica that is behind. The request has had no effect. */
    static final Status REPLICA_BEHIND = of(ApiError.REPLICA_BEHIND);

    /** The same for a cluster that follows etcd. */
    static final Status FOLLOWS_ETCD = of(ApiError.FOLLOWS_ETCD);

    private Statuses() {}

    public static Status of(ApiError error) {
        return Status.fromCodeValue(error.code().value()).withDescription(error.text());
    }

    /** Whether the status is this one of etcd's errors. */
    public static boolean is(Status status, ApiError error) {
        return ErrorTexts.etcdError(status.getDescription()) == error;
    }

    /** A {@link Status} equals only itself, so this does not depend on its text. */
    public static boolean isReplicaBehind(Status status) {
        return REPLICA_BEHIND.equals(status) || FOLLOWS_ETCD.equals(status);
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
