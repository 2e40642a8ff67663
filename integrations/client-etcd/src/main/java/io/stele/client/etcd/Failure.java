package io.stele.client.etcd;

import io.grpc.Status;
import io.stele.protocol.ApiError;
import io.stele.protocol.ErrorTexts;
import io.stele.protocol.codec.ErrorCode;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An error as the client's retry rules expect it.
 *
 * @param isNotApplied whether the request certainly had no effect, where the code alone does not say so
 * @param isBadGateway whether a proxy has answered in place of etcd
 */
record Failure(ErrorCode code, String text, boolean isNotApplied, boolean isBadGateway) {
    static final Failure UNSENT =
            new Failure(ErrorCode.UNAVAILABLE, "connection lost before the request was sent", true);

    /** etcd returns these before it proposes a request. Their codes differ between its releases. */
    private static final List<ApiError> REFUSALS = List.of(
            ApiError.NO_LEADER,
            ApiError.TOO_MANY_REQUESTS,
            ApiError.NOT_FOR_LEARNER,
            ApiError.UNHEALTHY,
            ApiError.MEMBERS_NOT_STARTED);

    /**
     * How gRPC describes a stream that the server has not processed, by RFC 9113, section 8.7. A GOAWAY with an error
     * code does not count, because some servers name too low a stream in it.
     */
    private static final Pattern UNPROCESSED =
            Pattern.compile("Abrupt GOAWAY closed unsent stream|GOAWAY closed buffered stream"
                    + "|Abrupt GOAWAY closed sent stream\\. HTTP/2 error code: NO_ERROR"
                    + "|RST_STREAM closed stream\\. HTTP/2 error code: REFUSED_STREAM");

    /** How gRPC describes a proxy's error page. The proxy may have passed the request on before it lost its server. */
    private static final Pattern BAD_GATEWAY = Pattern.compile("HTTP status code 50[234]");

    /** gRPC wanted a second socket for a call, so that call was not sent. */
    static final class NoSocketException extends IllegalStateException {
        private static final long serialVersionUID = 1L;

        NoSocketException() {
            super("the server closed the connection");
        }
    }

    Failure(ErrorCode code, String text, boolean isNotApplied) {
        this(code, text, isNotApplied, false);
    }

    static Failure of(ApiError error) {
        return new Failure(error.code(), error.text(), true);
    }

    static Failure unsupported(String text) {
        return new Failure(ErrorCode.UNIMPLEMENTED, text, true);
    }

    static Failure of(Status status) {
        String text = Objects.requireNonNullElse(
                status.getDescription(), status.getCode().name());
        if (status.getCause() instanceof NoSocketException
                || UNPROCESSED.matcher(text).lookingAt()) {
            return UNSENT;
        }
        Matcher page = BAD_GATEWAY.matcher(text);
        if (page.lookingAt()) {
            return new Failure(
                    ErrorCode.UNAVAILABLE, "the proxy got no response from etcd: " + page.group(), false, true);
        }
        if (status.getCause() != null) { // the status is not from the server
            return new Failure(ErrorCode.UNAVAILABLE, "connection lost: " + text + ": " + status.getCause(), false);
        }
        ApiError error = ErrorTexts.etcdError(text);
        if (error != null && REFUSALS.contains(error)) {
            return of(error);
        }
        ApiError meant = ErrorTexts.etcdSynonym(text);
        if (meant != null) {
            return of(meant);
        }
        if (ErrorTexts.isEtcdProposalDropped(text)) {
            return new Failure(ErrorCode.UNAVAILABLE, text, true);
        }
        if (error != null && status.getCode() == Status.Code.UNKNOWN) { // etcd's proxy passes on only the text
            return new Failure(error.code(), text, false);
        }
        // No call has a deadline, and a cancelled one reports nothing, so these mean that the stream broke.
        boolean isInterrupted = switch (status.getCode()) {
            case OK, CANCELLED, DEADLINE_EXCEEDED, INTERNAL -> true;
            default -> ErrorTexts.isEtcdInterruption(text);
        };
        return new Failure(
                isInterrupted
                        ? ErrorCode.UNAVAILABLE
                        : ErrorCode.get((short) status.getCode().value()),
                text,
                false);
    }

    boolean is(ApiError error) {
        return ErrorTexts.etcdError(text) == error;
    }

    boolean isDenial() {
        return is(ApiError.PERMISSION_DENIED) || ApiError.needsNewToken(text);
    }
}
