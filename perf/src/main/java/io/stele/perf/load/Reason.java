package io.stele.perf.load;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.stele.client.SteleException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/** A short description of a failure, taken from its most specific cause. */
public final class Reason {
    private Reason() {}

    public static String of(Throwable thrown) {
        Throwable first = thrown;
        while ((first instanceof CompletionException || first instanceof ExecutionException)
                && first.getCause() != null) {
            first = first.getCause();
        }
        if (first instanceof StatusRuntimeException refused) {
            return of(refused.getStatus());
        }
        if (first instanceof InterruptedException) {
            return "interrupted";
        }
        if (first instanceof TimeoutException) {
            return "no reply in time";
        }
        return first instanceof BenchException || first instanceof SteleException
                ? first.getMessage()
                : first.toString();
    }

    /** The status code and its details. */
    public static String of(Status status) {
        if (status.getCode() == Status.Code.DEADLINE_EXCEEDED && status.getCause() == null) {
            return status.getCode().toString(); // its description has the times of this one call
        }
        // gRPC's "io exception" says less than what caused it.
        String description = status.getCause() == null
                ? status.getDescription()
                : status.getCause().getMessage();
        return description == null ? status.getCode().toString() : status.getCode() + ": " + description;
    }
}
