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
    void shouldTolerateOnlyThatCrashOfThatRelease(String version, int exitCode, String line, boolean isKnown) {
        assertEquals(isKnown, KnownFailure.isCrashOnStop(version, exitCode, List.of(line)));
    }
}
