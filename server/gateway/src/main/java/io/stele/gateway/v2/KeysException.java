package io.stele.gateway.v2;

import io.grpc.Status;
import io.stele.gateway.node.Statuses;
import io.stele.protocol.ApiError;
import io.stele.protocol.ErrorTexts;

/** A v2 error response. */
final class KeysException extends Exception {
    private static final long serialVersionUID = 1L;

    final KeysError error;
    final String cause;
    final long index;

    /** {@code index}: the revision at which the error was found, or 0 if the store was not read. */
    KeysException(KeysError error, String cause, long index) {
        super(error.text + " (" + cause + ")", null, false, false);
        this.error = error;
        this.cause = cause;
        this.index = index;
    }

    /** Translates an error from the node. */
    static KeysException of(Status status) {
        String text = status.getDescription() == null ? status.getCode().name() : status.getDescription();
        if (Statuses.isAuthFailure(status)) {
            return new KeysException(KeysError.UNAUTHORIZED, "Insufficient credentials", 0);
        }
        if (status.getCode() == Status.Code.INVALID_ARGUMENT) { // such as a value over --max-request-bytes
            return new KeysException(KeysError.INVALID_FORM, text, 0);
        }
        boolean isElection = ErrorTexts.etcdError(text) == ApiError.NO_LEADER
                || ErrorTexts.etcdError(text) == ApiError.LEADER_CHANGED;
        return new KeysException(isElection ? KeysError.LEADER_ELECTION : KeysError.RAFT_INTERNAL, text, 0);
    }
}
