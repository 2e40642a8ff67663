package io.stele.node.platform;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DescriptorBudgetTest {
    @ParameterizedTest
    @CsvSource({"1024, 540", "256, 16", "65536, 10000", "unlimited, 10000"})
    void shouldKeepDescriptorsForTheNode(String limit, int clients) {
        String limits = "Max processes   77   77   processes\nMax open files   " + limit + "   524288   files\n";
        assertEquals(clients, DescriptorBudget.clientSockets(10_000, limits, 100));
    }

    @Test
    void shouldKnowTheLimitWithoutProc(@TempDir Path empty) {
        assertEquals(16, DescriptorBudget.clientSockets(10_000, empty, Integer.MAX_VALUE));
    }
}
