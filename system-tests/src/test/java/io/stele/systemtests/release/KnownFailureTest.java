package io.stele.systemtests.release;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KnownFailureTest {
    @ParameterizedTest
    @CsvSource({
        "0.6.0, 70, RejectedExecutionException: event executor terminated, true",
        "0.7.0, 70, RejectedExecutionException: event executor terminated, false",
        "'',    70, RejectedExecutionException: event executor terminated, false",
        "0.6.0, 1,  RejectedExecutionException: event executor terminated, false",
        "0.6.0, 70, AssertionError: the log has a gap,                     false"
    })
    void shouldTolerateOnlyThatCrashOfThatRelease(String version, int exitCode, String cause, boolean isKnown) {
        // Netty can log the same exception during any stop, whatever has ended the process.
        List<String> logged = List.of(
                "java.util.concurrent.RejectedExecutionException: event executor terminated",
                "ERROR stopping: node failed: " + cause);
        assertEquals(isKnown, KnownFailure.isCrashOnStop(version, exitCode, logged));
    }
}
