package io.stele.systemtests.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.perf.cli.BenchCommand;
import io.stele.perf.cli.Console;
import io.stele.perf.target.Targets;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Users keep their workload files, and compare a new release with the report of an old one. */
class ReleasedBenchTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @EnumSource(from = "V0_7_0")
    void shouldReadTheWorkloadFiles(Release release) throws Exception {
        release.unpack("bench.zip", directory);
        for (String name : List.of("configuration", "kubernetes", "locks", "ycsb-a", "ycsb-b", "ycsb-c")) {
            String output = bench("run", directory.resolve(name + ".yaml").toString(), "--dry-run");
            assertTrue(output.contains("operations: "), output);
        }
    }

    @ParameterizedTest
    @EnumSource(from = "V0_7_0")
    void shouldCompareAReport(Release release) throws Exception {
        release.unpack("bench.zip", directory);
        String report = directory.resolve("report").toString();
        String output = bench("compare", report, report);
        assertTrue(output.contains("PASS"), output);
    }

    private static String bench(String... arguments) {
        StringWriter text = new StringWriter();
        PrintWriter output = new PrintWriter(text, true);
        Console console = new Console(Targets::open, output, output, false);
        assertEquals(0, BenchCommand.commandLine(console).execute(arguments), text::toString);
        return text.toString();
    }
}
