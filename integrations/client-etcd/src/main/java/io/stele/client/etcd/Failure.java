package io.stele.client.etcd;

import io.grpc.Status;
import io.stele.transport.ApiError;
import io.stele.transport.codec.ErrorCode;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An error as the client's retry rules expect it.
 *
 * @param isNotApplied whether the request certainly had no effect, where the code alone does not say so
 */
record Failure(ErrorCode code, String text, boolean isNotApplied) {
    static final Failure UNSENT =
            new Failure(ErrorCode.UNAVAILABLE, "connection lost before the request was sent", true);

    /** etcd returns these before it proposes a request. Their codes differ between its releases. */
    private static final List<ApiError> REFUSALS = List.of(
            ApiError.NO_LEADER,
            ApiError.TOO_MANY_REQUESTS,
            ApiError.NOT_FOR_LEARNER,
            ApiError.UNHEALTHY,
            ApiError.MEMBERS_NOT_STARTED);

    /** Passing conditions to which etcd assigns no code. */
    private static final Set<String> INTERRUPTIONS =
            Set.of("context canceled", "context deadline exceeded", "not a primary lessor", "raft: stopped");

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

    private static final String NO_UPSTREAM = "the proxy got no response from etcd: ";

    /** gRPC wanted a second socket for a call, so that call was not sent. */
    static final class NoSocketException extends IllegalStateException {
        private static final long serialVersionUID = 1L;

        NoSocketException() {
            super("the server closed the connection");
        }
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
            return new Failure(ErrorCode.UNAVAILABLE, NO_UPSTREAM + page.group(), false);
        }
        if (status.getCause() != null) { // the status is not from the server
            return new Failure(ErrorCode.UNAVAILABLE, "connection lost: " + text + ": " + status.getCause(), false);
        }
        for (ApiError refusal : REFUSALS) {
            if (text.equals(refusal.text())) {
                return of(refusal);
            }
        }
        if (isTooLarge(text)) {
            return of(ApiError.REQUEST_TOO_LARGE);
        }
        if (text.equals("auth: revision in header is old")) { // early releases of 3.4 and 3.5
            return of(ApiError.AUTH_OLD_REVISION);
        }
        if (text.equals("raft proposal dropped")) {
            return new Failure(ErrorCode.UNAVAILABLE, text, true);
        }
        if (status.getCode() == Status.Code.UNKNOWN) { // etcd's proxy passes on only the text
            for (ApiError error : ApiError.values()) {
                if (text.equals(error.text())) {
                    return new Failure(error.code(), text, false);
                }
            }
        }
        // No call has a deadline, and a cancelled one reports nothing, so these mean that the stream broke.
        boolean isInterrupted = switch (status.getCode()) {
            case OK, CANCELLED, DEADLINE_EXCEEDED, INTERNAL -> true;
            default -> INTERRUPTIONS.contains(text);
        };
        return new Failure(
                isInterrupted
                        ? ErrorCode.UNAVAILABLE
                        : ErrorCode.get((short) status.getCode().value()),
                text,
                false);
    }

    /** The second text is from etcd's proxy, which has a limit for what it passes on. */
    static boolean isTooLarge(String text) {
        return text.startsWith("grpc: received message larger than max")
                || text.startsWith("trying to send message larger than max");
    }

    boolean is(ApiError error) {
        return text.equals(error.text());
    }

    boolean isBadGateway() {
        return text.startsWith(NO_UPSTREAM);
    }

    boolean isDenial() {
        return is(ApiError.PERMISSION_DENIED) || ApiError.needsNewToken(text);
    }
}
