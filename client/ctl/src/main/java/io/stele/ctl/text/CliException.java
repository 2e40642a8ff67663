package io.stele.ctl.text;

import io.stele.protocol.ApiError;
import io.stele.protocol.ErrorTexts;

/** Ends a command with one line on standard error and an exit code; the codes are etcdctl's. */
public final class CliException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public static final int ERROR = 1;
    public static final int BAD_CONNECTION = 2;
    public static final int INVALID_INPUT = 3;
    public static final int BAD_FEATURE = 4;
    public static final int INTERRUPTED = 5;
    public static final int IO = 6;
    public static final int BAD_ARGUMENTS = 128;
    /** The exit code that a shell reports for a process killed by SIGPIPE. */
    public static final int BROKEN_PIPE = 141;

    private final int exitCode;
    private final boolean isTransient;

    public CliException(int exitCode, String octets) {
        this(exitCode, octets, false);
    }

    public CliException(int exitCode, String octets, boolean isTransient) {
        super(octets, null, false, false);
        this.exitCode = exitCode;
        this.isTransient = isTransient;
    }

    /** Whether a retry may succeed: the server was unreachable, timed out, or had evicted the session. */
    public boolean isTransient() {
        return isTransient;
    }

    /** Whether the server has answered with this one of etcd's errors. */
    public boolean is(ApiError error) {
        return ErrorTexts.etcdError(getMessage()) == error;
    }

    public int exitCode() {
        return exitCode;
    }
}
