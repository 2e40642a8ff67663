package io.stele.perf.cli;

import io.stele.perf.guard.Reservation;
import io.stele.perf.guard.StoreFootprint;
import io.stele.perf.kubernetes.KubernetesResult;
import io.stele.perf.kubernetes.KubernetesRun;
import io.stele.perf.kubernetes.ObjectPlan;
import io.stele.perf.load.Access;
import io.stele.perf.load.Supervisor;
import io.stele.perf.load.Target;
import io.stele.perf.option.LengthConverter;
import io.stele.perf.platform.ServerMemory;
import io.stele.perf.report.Figures;
import io.stele.perf.report.Findings;
import io.stele.perf.report.TextTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code stele-bench kubernetes}: the requests of an API server. */
@Command(
        name = "kubernetes",
        description = {
            "Replays kube-apiserver's request patterns over gRPC and verifies every list and event.",
            "Exits with 1 if the server returned wrong data."
        })
final class KubernetesCommand extends GuardedCommand {
    private static final int WARM_UP_PART = 10;
    private static final double PERCENT_MEDIAN = 50;
    private static final double PERCENT_TAIL = 99;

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

    @Option(names = "--objects", paramLabel = "N", description = "Number of objects. Default: ${DEFAULT-VALUE}")
    private int objects = 50_000;

    @Option(
            names = "--value-size",
            paramLabel = "BYTES",
            converter = LengthConverter.class,
            description = "Size of each object. Default: 3000")
    private int valueSize = 3_000;

    @Option(names = "--watchers", paramLabel = "N", description = "Number of pod watchers. Default: ${DEFAULT-VALUE}")
    private int watchers = 4;

    @Option(names = "--in-flight", paramLabel = "N", description = "Concurrent writes. Default: ${DEFAULT-VALUE}")
    private int inFlight = 64;

    @Option(names = "--limit", paramLabel = "N", description = "Objects per page. Default: ${DEFAULT-VALUE}")
    private int limit = 500;

    @Option(
            names = "--lists",
            paramLabel = "N",
            description = "Repetitions of each kind of list. Default: ${DEFAULT-VALUE}")
    private int lists = 5;

    @Option(
            names = "--prefix",
            paramLabel = "TEXT",
            description = "Key prefix, which must hold no keys. Default: ${DEFAULT-VALUE}")
    private String prefix = "/registry/";

    @Option(
            names = Reservation.WHOLE_STORE_FLAG,
            description = "Compact as the API server does, which discards the history of every key in the store.")
    private boolean compacts;

    @Mixin
    private AccessOptions access;

    @Override
    int run() throws InterruptedException {
        require(
                objects >= WARM_UP_PART && watchers >= 0 && inFlight > 0 && limit > 0 && lists >= 0 && valueSize >= 16,
                "counts and lengths must be positive");
        requirePrefix("--prefix", prefix);
        AccessOptions.Connection cluster = access.connection();
        endpoint = cluster.endpoints().get(0);
        int few = objects / WARM_UP_PART;
        try (Target target =
                console().open("etcd", new AccessOptions.Connection(List.of(endpoint), cluster.access()))) {
            print(endpoint + " is " + target.describe());
            try (Reservation measured = reserve(target, KubernetesRun.footprint(prefix, objects, valueSize));
                    Reservation warmUp =
                            reserve(target, KubernetesRun.footprint(StoreFootprint.newPrefix(prefix), few, valueSize));
                    ServerMemory memory = ServerMemory.of(pid, endpoint)) {
                Supervisor warming = supervisor(warmUp);
                replay(plan(warmUp, few), cluster.access(), memory, warming);
                if (warming.isStopped()) {
                    printValidity(warming);
                    return 1;
                }
                memory.reset();
                Supervisor supervisor = supervisor(measured);
                KubernetesResult result = replay(plan(measured, objects), cluster.access(), memory, supervisor);
                print(result);
                printValidity(supervisor);
                return !supervisor.isStopped() && result.differences().isEmpty() ? 0 : 1;
            }
        }
    }

    private ObjectPlan plan(Reservation reservation, int count) {
        return new ObjectPlan(
                reservation.prefix(),
                count,
                valueSize,
                watchers,
                inFlight,
                limit,
                lists,
                reservation.lease(0),
                compacts);
    }

    private void printValidity(Supervisor supervisor) {
        Findings findings = new Findings(spec.name(), Map.of());
        findings.add(supervisor);
        findings.print(out());
    }

    /** Once the run has stopped, the remaining phases and the final checks do nothing. */
    private KubernetesResult replay(ObjectPlan plan, Access login, ServerMemory memory, Supervisor supervisor)
            throws InterruptedException {
        try (KubernetesRun run = new KubernetesRun(plan, endpoint, login, memory, supervisor)) {
            for (KubernetesRun.Phase phase : KubernetesRun.Phase.values()) {
                run.run(phase);
            }
            return run.finish();
        }
    }

    private void print(KubernetesResult result) {
        List<List<String>> rows = new ArrayList<>();
        result.times().forEach((name, times) -> {
            if (times.getTotalCount() > 0) {
                rows.add(List.of(
                        name + " p50 / p99 / max", times(times, result.rates().get(name))));
            }
        });
        rows.add(List.of("resident memory, max", Figures.bytes(result.residentBytes())));
        rows.add(List.of("held memory, max", Figures.bytes(result.heldBytes())));
        rows.add(List.of("paged lists expired", Figures.count(result.expiredLists())));
        rows.add(List.of("differences", Figures.count(result.differenceCount())));
        out().print(TextTable.format(
                List.of(Figures.count(objects) + " objects of " + valueSize + " B", endpoint), rows));
        result.differences().forEach(difference -> print("DIFFERENCE " + endpoint + ": " + difference));
        if (!compacts) {
            print("The run did not compact. " + Reservation.WHOLE_STORE_FLAG + " allows that on a test cluster.");
        }
    }

    /** The rate may be null. */
    private static String times(Histogram times, Double rate) {
        return (rate == null ? "" : Figures.count(Math.rint(rate)) + "/s, ")
                + Figures.time(times.getValueAtPercentile(PERCENT_MEDIAN)) + " / "
                + Figures.time(times.getValueAtPercentile(PERCENT_TAIL)) + " / " + Figures.time(times.getMaxValue());
    }
}
