package io.stele.systemtests.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.stele.harness.Program;
import io.stele.perf.cli.BenchCommand;
import io.stele.perf.cli.Console;
import io.stele.perf.load.Access;
import io.stele.perf.load.EarlyStop;
import io.stele.perf.load.Store;
import io.stele.perf.load.Target;
import io.stele.perf.process.ProcessCluster;
import io.stele.perf.target.Targets;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A load that would fill an etcd stops in time. Skipped where no etcd is installed. */
@Tag("slow")
class EtcdQuotaTest {
    @ParameterizedTest
    @CsvSource({"32000000, --key-size=8000 --value-size=8 --rate=500", "8000000, --value-size=1MB"})
    void shouldStayBelowTheQuota(long quota, String flags, @TempDir Path directory) throws Exception {
        assumeTrue(Program.isOnPath("etcd"), "no etcd is installed");
        try (ProcessCluster etcd =
                new ProcessCluster(Program.of("etcd"), directory, 1, List.of("--quota-backend-bytes=" + quota))) {
            etcd.startAll();
            StringWriter output = new StringWriter();
            PrintWriter writer = new PrintWriter(output, true);
            String command = "put --no-estimate --warm-up=0 --total=9999 --endpoints=" + etcd.endpoint(0) + " " + flags;
            BenchCommand.commandLine(new Console(Targets::open, writer, writer, false))
                    .execute(command.split(" ", -1));
            assertTrue(output.toString().contains(EarlyStop.OUT_OF_SPACE.text()), output.toString());
            try (Target target = Targets.open("etcd", List.of(etcd.endpoint(0)), Access.PLAINTEXT, 1, 1)) {
                Store store = target.store();
                store.compact(); // commits the backend, whose size is then current
                assertTrue(store.space().fileLength() < quota, store.space().toString());
                store.put("app", "accepted");
                assertEquals(List.of("app"), store.keys("\0", "~", 2));
            }
        }
    }
}
