package io.stele.node.diagnostics;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.node.platform.ThreadUsage;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StallCauseTest {
    private static final long MS = 1_000_000;

    private ThreadUsage usage = new ThreadUsage(5000 * MS, 70 * MS, 3, 4096);

    @ParameterizedTest
    @CsvSource({
        "900, 50, 2, it was working",
        "200, 700, 2, it was waiting for a CPU",
        "50, 10, 600, it was reading from disk (600 major page faults",
        "50, 10, 0, it was stopped or blocked"
    })
    void shouldNameWhatTookMostOfAStallOfOneSecond(long cpuMs, long queuedMs, long faults, String expected) {
        StallCause cause = new StallCause(() -> usage, 0);
        cause.onTick(0);
        usage = new ThreadUsage(
                usage.cpuNs() + cpuMs * MS, usage.runQueueNs() + queuedMs * MS, 3 + faults, 4096 + faults * 4096);
        String text = cause.describe(1000 * MS);
        assertTrue(text.startsWith(expected), text);
    }
}
