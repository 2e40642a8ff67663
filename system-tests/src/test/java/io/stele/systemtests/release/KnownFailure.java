package io.stele.systemtests.release;

import java.util.List;

/** Faults of old releases, which cannot be fixed. Each is tolerated only in its release, and only with its symptoms. */
final class KnownFailure {
    static final String CRASH_ON_STOP = "a member of 0.6.0 crashes when it is stopped under load";

    private KnownFailure() {}

    /** The member's node thread hands a reply to an I/O thread that has ended. {@code logged} begins at the signal. */
    static boolean isCrashOnStop(String version, int exitCode, List<String> logged) {
        return version.equals("0.6.0")
                && exitCode == 70
                && logged.stream()
                        .filter(line -> line.contains("stopping: ") && line.contains(" failed: "))
                        .findFirst()
                        .filter(cause -> cause.contains("RejectedExecutionException: event executor terminated"))
                        .isPresent();
    }
}
