package io.stele.client.cli;

/** Ends a command with one line on standard error and an exit code; the codes are etcdctl's. */
final class CliException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    static final int ERROR = 1;
    static final int BAD_CONNECTION = 2;
    static final int INVALID_INPUT = 3;
    static final int BAD_FEATURE = 4;
    static final int INTERRUPTED = 5;
    static final int IO = 6;
    static final int BAD_ARGUMENTS = 128;
    /** The exit code that a shell reports for a process killed by SIGPIPE. */
    static final int BROKEN_PIPE = 141;

    private final int exitCode;
    private final boolean isTransient;

    CliException(int exitCode, String octets) {
        this(exitCode, octets, false);
    }

    CliException(int exitCode, String octets, boolean isTransient) {
        super(octets, null, false, false);
        this.exitCode = exitCode;
        this.isTransient = isTransient;
    }

    /** Whether a retry may succeed: the server was unreachable, timed out, or had evicted the session. */
    boolean isTransient() {
        return isTransient;
    }

    int exitCode() {
        return exitCode;
    }
}
