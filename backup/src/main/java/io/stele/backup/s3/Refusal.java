package io.stele.backup.s3;

import java.io.IOException;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** An error response of the object store, after all retries. */
final class Refusal extends IOException {
    static final int NOT_FOUND = 404;
    static final int PRECONDITION_FAILED = 412;
    static final int RANGE_NOT_SATISFIABLE = 416;
    static final int NOT_IMPLEMENTED = 501;

    private static final long serialVersionUID = 1;
    private static final int TEXT_LENGTH_MAX = 300;

    private final int status;

    Refusal(String description, S3Exception cause) {
        super(description + ": " + printable(textOf(cause)), cause);
        status = codeOf(cause).equals("NotImplemented") ? NOT_IMPLEMENTED : cause.statusCode();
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
        String line = String.valueOf(text).replaceAll("\\p{Cntrl}", "?");
        return line.length() > TEXT_LENGTH_MAX ? line.substring(0, TEXT_LENGTH_MAX) + "..." : line;
    }

    private static String textOf(S3Exception failure) {
        String status = "HTTP " + failure.statusCode();
        return codeOf(failure).isEmpty()
                ? status
                : codeOf(failure) + " (" + status + "): "
                        + failure.awsErrorDetails().errorMessage();
    }
}
