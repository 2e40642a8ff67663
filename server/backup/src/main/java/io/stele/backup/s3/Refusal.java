package io.stele.backup.s3;

import io.stele.backup.RefusedException;
import io.stele.protocol.Secrets;
import java.util.Set;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** An error response of the object store, after all retries. */
final class Refusal extends RefusedException {
    static final int NOT_FOUND = 404;
    static final int PRECONDITION_FAILED = 412;
    static final int RANGE_NOT_SATISFIABLE = 416;
    static final int NOT_IMPLEMENTED = 501;

    private static final long serialVersionUID = 1;
    private static final int TEXT_LENGTH_MAX = 300;

    private static final int SERVER_ERROR = 500;

    /** An error in a successful response, a timeout, a conflict, a replaced object, too many requests. */
    private static final Set<Integer> PASSING_STATUSES = Set.of(200, 408, 409, PRECONDITION_FAILED, 429);

    private static final Set<String> PASSING_CODES = Set.of("RequestTimeout", "IncompleteBody", "BadDigest");

    private final int status;
    private final boolean isLasting;

    Refusal(String description, S3Exception cause, Secrets secrets) {
        super(description + ": " + printable(secrets.redact(textOf(cause))));
        status = codeOf(cause).equals("NotImplemented") ? NOT_IMPLEMENTED : cause.statusCode();
        isLasting = status < SERVER_ERROR
                && !PASSING_STATUSES.contains(status)
                && !cause.isThrottlingException()
                && !PASSING_CODES.contains(codeOf(cause));
    }

    @Override
    public boolean isLasting() {
        return isLasting;
    }

    boolean is(int httpStatus) {
        return status == httpStatus;
    }

    /** Empty if the response has no error code. */
    static String codeOf(S3Exception failure) {
        String code = failure.awsErrorDetails() == null
                ? null
                : failure.awsErrorDetails().errorCode();
        return code == null ? "" : code;
    }

    /** One short line, whatever the server sent. */
    static String printable(String text) {
        return printable(text, TEXT_LENGTH_MAX);
    }

    static String printable(String text, int lengthMax) {
        String line = String.valueOf(text).replaceAll("\\p{Cntrl}", "?");
        return line.length() > lengthMax ? line.substring(0, lengthMax) + "..." : line;
    }

    private static String textOf(S3Exception failure) {
        String status = "HTTP " + failure.statusCode();
        return codeOf(failure).isEmpty()
                ? status
                : codeOf(failure) + " (" + status + "): "
                        + failure.awsErrorDetails().errorMessage();
    }
}
