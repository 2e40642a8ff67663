package io.stele.systemtests.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stele.systemtests.SmallNode;
import io.stele.testkit.EmbeddedStele;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The space run against a real server. It checks that space is released, not how fast. */
@Timeout(300)
@Tag("slow")
final class SpaceRunTest {
    @TempDir
    private Path directory;

    @Test
    void shouldReleaseDiskSpaceWithoutDefragmentation() throws Exception {
        try (EmbeddedStele server = SmallNode.start(directory)) {
            // The page file never has less than a region of 8 MiB, 16 times what is live here.
            BenchOutput output =
                    BenchOutput.of("space --keys=5000 --overwrites=8 --in-flight=64 --rate=5 --ratio=40 --within=240s"
                            + " --data-dir=" + directory + " --endpoints=" + SmallNode.address(server));

            output.assertHas("live bytes after");
            assertEquals(
                    10,
                    output.text()
                            .lines()
                            .filter(line -> line.contains("operations in"))
                            .count());
        }
    }
}
