package io.stele.client.internal.value;

import io.stele.client.Bytes;
import io.stele.client.CodecException;
import io.stele.client.DeleteOptions;
import io.stele.client.GetOptions;
import io.stele.client.Outcome;
import io.stele.client.ResultCompactedException;
import io.stele.client.SteleException;
import io.stele.client.SteleException.Reason;
import io.stele.client.UnknownOutcomeException;
import io.stele.client.WatchOptions;
import io.stele.protocol.codec.ErrorCode;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The members of the API's value types that only the client may use. Java has no access modifier for a module, so those
 * members are package-private, and the API's package hands them out here.
 */
public final class Values {
    /** Set before the first client exists. */
    public static final AtomicReference<Access> ACCESS = new AtomicReference<>();

    /** Implemented in the package of the value types. */
    public interface Access {
        byte[] array(Bytes bytes);

        Bytes wrap(byte[] array);

        GetFields fields(GetOptions options);

        DeleteFields fields(DeleteOptions options);

        WatchFields fields(WatchOptions options);

        Reason reasonOfServerError(String text);

        SteleException failure(ErrorCode code, Reason reason, Outcome outcome, String message);

        ResultCompactedException resultCompacted(Outcome outcome, boolean succeeded, long revision);

        CodecException codecFailure(String message, Throwable cause);
    }

    private Values() {}

    /** The array itself, which must not be changed. */
    public static byte[] array(Bytes bytes) {
        return access().array(bytes);
    }

    /** Takes the array without copying it. */
    public static Bytes wrap(byte[] array) {
        return access().wrap(array);
    }

    public static GetFields fields(GetOptions options) {
        return access().fields(options);
    }

    public static DeleteFields fields(DeleteOptions options) {
        return access().fields(options);
    }

    public static WatchFields fields(WatchOptions options) {
        return access().fields(options);
    }

    public static Reason reasonOfServerError(String text) {
        return access().reasonOfServerError(text);
    }

    /** An {@link UnknownOutcomeException} if the outcome is unknown. */
    public static SteleException failure(ErrorCode code, Reason reason, Outcome outcome, String message) {
        return access().failure(code, reason, outcome, message);
    }

    public static ResultCompactedException resultCompacted(Outcome outcome, boolean succeeded, long revision) {
        return access().resultCompacted(outcome, succeeded, revision);
    }

    public static CodecException codecFailure(String message, Throwable cause) {
        return access().codecFailure(message, cause);
    }

    private static Access access() {
        return Objects.requireNonNull(ACCESS.get());
    }
}
