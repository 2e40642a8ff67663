package io.stele.systemtests.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.systemtests.SmallNode;
import io.stele.systemtests.bench.BenchOutput;
import io.stele.testkit.EmbeddedStele;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Concurrent large lists against a real server. */
@Tag("slow")
final class ListsEndToEndTest {
    private static final int KEYS = 1_000;
    private static final int VALUE_LENGTH = 3_000;

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldServeConcurrentLists(boolean stream) throws Exception {
        try (EmbeddedStele server = SmallNode.start(directory)) {
            BenchOutput output = BenchOutput.of(
                    "lists --lists=8 --puts=100 --alone=100ms --context=none --keys=" + KEYS + " --value-size="
                            + VALUE_LENGTH + (stream ? " --stream" : "") + " --endpoints=" + SmallNode.address(server));

            assertEquals(8, output.count("lists"));
            assertTrue(output.count("resident") > 0);
        }
    }
}
