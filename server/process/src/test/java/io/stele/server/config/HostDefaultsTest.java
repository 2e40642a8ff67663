package io.stele.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.settings.ConfigException;
import io.stele.settings.ThreadingMode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HostDefaultsTest {
    /** The serial collector reports the launcher's largest heap as 247 MiB. */
    @ParameterizedTest
    @CsvSource({"2, 247, 0", "3, 247, 0", "4, 247, 2", "8, 247, 4", "64, 247, 8", "64, 8192, 8", "64, 99, 3"})
    void shouldFollowTheCoresAndTheMemory(int cores, long heapMib, int count) {
        assertEquals(count, HostDefaults.ioThreads(ThreadingMode.SHARED, cores, heapMib << 20));
    }

    @Test
    void shouldRefuseThreadsThatSpinOnTooFewCores() {
        ConfigException refusal =
                assertThrows(ConfigException.class, () -> HostDefaults.requireCores(ThreadingMode.DEDICATED, 3));
        assertTrue(refusal.getMessage().contains("at least 4 cores, but this process may use 3"));
        HostDefaults.requireCores(ThreadingMode.DEDICATED, 4);
        HostDefaults.requireCores(ThreadingMode.SHARED, 1);
    }

    @Test
    void shouldLeaveTheSocketsToANodeThreadThatSpins() {
        assertEquals(0, HostDefaults.ioThreads(ThreadingMode.DEDICATED, 16, 247L << 20));
    }

    @ParameterizedTest
    @CsvSource({"8192, 256", "2048, 256", "200, 25", "4, 1"})
    void shouldFitTheKeyIndexIntoASmallContainer(long directMib, long indexMib) {
        assertEquals(indexMib << 20, HostDefaults.keyIndexBytes(directMib << 20));
    }
}
