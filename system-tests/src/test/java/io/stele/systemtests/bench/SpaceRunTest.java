package io.stele.systemtests.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.perf.dev.space.SpaceRun;
import io.stele.perf.load.Access;
import io.stele.perf.load.LoadKeys;
import io.stele.perf.load.LoadRunner;
import io.stele.perf.load.PhaseListener;
import io.stele.perf.load.Target;
import io.stele.perf.target.Targets;
import io.stele.systemtests.SmallNode;
import io.stele.testkit.EmbeddedStele;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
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
        LoadKeys keys = new LoadKeys("space/", 32, 5_000, 1024, 1);
        List<String> lines = new ArrayList<>();
        try (EmbeddedStele server = SmallNode.start(directory);
                Target target = Targets.open("stele", List.of(SmallNode.address(server)), Access.PLAINTEXT, 2, 1);
                LoadRunner runner = new LoadRunner(target, 2)) {
            // The page file never has less than a region of 8 MiB, 16 times what is live here.
            var plan = new SpaceRun.Plan(directory, 8, 64, 5, 40, 240, 1);
            SpaceRun.Outcome outcome = new SpaceRun(target, runner, keys, plan, PhaseListener.NONE, lines::add).run();
            assertTrue(outcome.reached(), String.join("\n", lines));
        }
        assertEquals(
                10,
                lines.stream().filter(line -> line.contains("operations in")).count());
    }
}
