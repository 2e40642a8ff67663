package io.stele.systemtests.commands;

import static io.stele.systemtests.commands.Commands.assertUndamaged;
import static io.stele.systemtests.commands.Commands.with;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.stele.harness.Program;
import io.stele.perf.process.ProcessCluster;
import io.stele.samples.LoadTree;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The sample LoadTree stores a directory while its member is killed, and reads every file back. */
@Tag("slow")
@Tag("long")
final class LoadTreeTest {
    private static final int FILE_COUNT = 3000;

    @Test
    void shouldKeepEveryFileThroughAKill(@TempDir Path work) throws Exception {
        Path tree = createFiles(work.resolve("tree"));
        Path record = Files.createFile(work.resolve("acknowledged"));
        Path output = work.resolve("loader.log");
        Program loadTree = Program.java(LoadTree.class.getName());
        try (ProcessCluster cluster = ProcessCluster.start(work, 1, List.of())) {
            List<String> flags = List.of("--endpoints", cluster.endpoint(0), "--patience", "120", tree.toString());
            Process loader = loadTree.builder(with(flags, "--acknowledged", record.toString()))
                    .redirectErrorStream(true)
                    .redirectOutput(output.toFile())
                    .start();
            try {
                while (loader.isAlive() && Files.readAllLines(record).size() < FILE_COUNT / 3) {
                    Thread.sleep(5);
                }
                cluster.node(0).kill();
                List<String> acknowledged = Files.readAllLines(record);
                assertTrue(acknowledged.size() >= FILE_COUNT / 3, Files.readString(output));
                cluster.start(0);
                assertEquals(0, loader.waitFor(), Files.readString(output));
                // The loader never repeats an acknowledged put, so a lost one is still missing.
                for (List<String> scope : List.of(with(flags, "--acknowledged", record.toString()), flags)) {
                    Program.Result verified = loadTree.run(with(scope, "--verify"));
                    assertEquals(0, verified.exitCode(), verified.output());
                }
                assertEquals(FILE_COUNT, Files.readAllLines(record).size());
                cluster.stop();
                assertUndamaged(cluster.dataDirectory(0));
                assumeTrue(acknowledged.size() < FILE_COUNT, "the load ended before the kill");
            } finally {
                loader.destroyForcibly().waitFor();
            }
        }
    }

    /** Lengths of all magnitudes, from empty to 1 MiB. */
    private static Path createFiles(Path tree) throws Exception {
        Random random = new Random(1);
        for (int i = 0; i < FILE_COUNT; i++) {
            byte[] content = new byte[i % 200 == 0 ? 1 << 20 : random.nextInt(1 << random.nextInt(19))];
            random.nextBytes(content);
            Files.write(Files.createDirectories(tree.resolve("d" + i % 30)).resolve("file " + i), content);
        }
        return tree;
    }
}
