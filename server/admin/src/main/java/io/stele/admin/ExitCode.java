package io.stele.admin;

/** The exit codes of {@code stele} and its commands. That of a storage failure is in {@code FailStop}. */
public final class ExitCode {
    public static final int FAILED = 1;
    public static final int USAGE = 2;

    /**
     * The member was removed or another process uses its ID, so supervisors must not restart it. Not 3, with which the
     * JVM exits when it is out of memory, because that does call for a restart.
     */
    public static final int REMOVED_OR_DUPLICATE = 4;

    /** The data or the cluster is newer than this release. Restarting does not help: run a newer release. */
    public static final int UNSUPPORTED_VERSION = 5;

    /**
     * The host ran out of disk space, file descriptors, threads or memory. The data is intact and the cause can pass,
     * so the units of all releases restart the member.
     */
    public static final int OUT_OF_RESOURCES = 71;

    private ExitCode() {}
}
