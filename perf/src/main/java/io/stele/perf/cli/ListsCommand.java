package io.stele.perf.cli;

import io.stele.perf.guard.Reservation;
import io.stele.perf.guard.StoreFootprint;
import io.stele.perf.lists.ListsPlan;
import io.stele.perf.lists.ListsResult;
import io.stele.perf.lists.ListsRun;
import io.stele.perf.load.Permit;
import io.stele.perf.load.Supervisor;
import io.stele.perf.load.Target;
import io.stele.perf.option.LengthConverter;
import io.stele.perf.platform.ServerMemory;
import io.stele.perf.report.Figures;
import io.stele.perf.report.Findings;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code stele-bench lists}: what many big lists at once cost the server, and the puts beside them. */
@Command(
        name = "lists",
        description = {
            "Measures memory and put latency during many concurrent large lists over gRPC.",
            "Exits with 1 if a list failed or differed in length from the first."
        })
final class ListsCommand extends GuardedCommand {
    private static final long ALONE_MS = 5_000;
    private static final int KEY_LENGTH = 26;

    @Option(
            names = "--endpoints",
            paramLabel = "HOST:PORT",
            converter = EndpointConverter.class,
            description = "The server to measure. " + AccessOptions.ENDPOINTS_DEFAULT)
    private String endpoint;

    @Option(
            names = "--pid",
            paramLabel = "PID",
            description = "Server process, for memory figures. Default: the local process on that port")
    private long pid;

    @Option(names = "--lists", paramLabel = "N", description = "Concurrent lists. Default: ${DEFAULT-VALUE}")
    private int lists = 50;

    @Option(names = "--keys", paramLabel = "N", description = "Keys per list. Default: ${DEFAULT-VALUE}")
    private int keys = 50_000;

    @Option(
            names = "--value-size",
            paramLabel = "BYTES",
            converter = LengthConverter.class,
            description = "Size of each value. Default: 3000")
    private int valueSize = 3_000;

    @Option(names = "--stream", description = "Use RangeStream instead of Range.")
    private boolean stream;

    @Option(names = "--puts", paramLabel = "N", description = "Background puts per second. Default: ${DEFAULT-VALUE}")
    private int puts = 200;

    @Mixin
    private AccessOptions access;

    @Override
    int run() {
        require(lists > 0 && keys > 0 && valueSize > 0 && puts > 0, "counts and lengths must be positive");
        AccessOptions.Connection cluster = access.connection();
        endpoint = cluster.endpoints().get(0);
        double bytes = (double) keys * Permit.storedBytes(KEY_LENGTH, valueSize)
                + 2.0 * ALONE_MS / 1000 * puts * Permit.storedBytes(KEY_LENGTH, ListsRun.PUT_LENGTH);
        StoreFootprint footprint = StoreFootprint.under("lists/", "(listed|beside)/\\d+", 0, bytes)
                .withKeys((long) keys + ListsRun.PUT_KEYS, KEY_LENGTH);
        try (Target target = console().open("etcd", cluster);
                Reservation reservation = reserve(target, footprint);
                ServerMemory memory = ServerMemory.of(pid, endpoint)) {
            print(target.describe());
            ListsPlan plan = new ListsPlan(reservation.prefix(), keys, valueSize, lists, stream, puts, ALONE_MS);
            Supervisor supervisor = supervisor(reservation);
            Findings findings = report(ListsRun.run(plan, endpoint, cluster.access(), memory, supervisor));
            findings.add(supervisor);
            findings.print(out());
            return findings.isClean() ? 0 : 1;
        }
    }

    private Findings report(ListsResult result) {
        Findings findings = new Findings("lists", Map.of());
        findings.figure(
                "lists",
                Figures.count(result.listTimes().getTotalCount()) + " of " + Figures.bytes(result.listBytes())
                        + " at once; " + Findings.times(result.listTimes()));
        findings.figure("puts alone", Findings.times(result.putsBefore()));
        findings.figure("puts beside", Findings.times(result.putsBeside()));
        findings.figure("resident", grown(result.residentBefore(), result.residentMax()));
        findings.figure("held", grown(result.heldBefore(), result.heldMax()));
        if (result.wrongLists() > 0) {
            findings.violations(List.of(result.wrongLists() + " lists were wrong: " + result.firstWrong()));
        }
        return findings;
    }

    private static String grown(long before, long most) {
        return Figures.bytes(before) + " before, " + Figures.bytes(most) + " at most: + "
                + Figures.bytes(most - before);
    }
}
