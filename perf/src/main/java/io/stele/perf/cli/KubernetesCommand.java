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
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.HdrHistogram.Histogram;
import org.agrona.CloseHelper;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code stele-bench kubernetes}: the requests of an API server, to one server or to two in turns. */
@Command(
        name = "kubernetes",
        description = {
            "Replays kube-apiserver's request patterns over gRPC and verifies every list and event.",
            "With --peer-endpoints, the two servers alternate in each phase.",
            "Exits with 1 if the server at --endpoints returned wrong data."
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
            names = "--peer-endpoints",
            paramLabel = "HOST:PORT",
            converter = EndpointConverter.class,
            description = "A second server to compare with. Default: none")
    private String peer;

    @Option(
            names = "--pid",
            paramLabel = "PID",
            description = "Server process, for memory figures. Default: the local process on that port")
    private long pid;

    @Option(names = "--peer-pid", paramLabel = "PID", description = "Like --pid, for the second server.")
    private long peerPid;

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

    private record Replay(ObjectPlan plan, Supervisor supervisor) {}

    @Override
    int run() throws IOException, InterruptedException {
        require(
                objects >= WARM_UP_PART && watchers >= 0 && inFlight > 0 && limit > 0 && lists >= 0 && valueSize >= 16,
                "counts and lengths must be positive");
        requirePrefix("--prefix", prefix);
        AccessOptions.Connection cluster = access.connection();
        endpoint = cluster.endpoints().get(0);
        Access login = peer == null ? cluster.access() : access.toAccess();
        List<String> servers = peer == null ? List.of(endpoint) : List.of(endpoint, peer);
        StoreFootprint measured = KubernetesRun.footprint(prefix, objects, valueSize);
        StoreFootprint warmUp =
                KubernetesRun.footprint(StoreFootprint.newPrefix(prefix), objects / WARM_UP_PART, valueSize);
        List<AutoCloseable> opened = new ArrayList<>();
        Closeable cleanUp = () -> CloseHelper.closeAll(opened);
        try (cleanUp) {
            List<ServerMemory> memories = new ArrayList<>();
            List<Replay> plans = new ArrayList<>();
            List<Replay> warmUps = new ArrayList<>();
            for (String server : servers) {
                Target target = closedFirst(
                        opened, console().open("etcd", new AccessOptions.Connection(List.of(server), login)));
                print(server + " is " + target.describe());
                plans.add(plan(closedFirst(opened, reserve(target, measured)), objects));
                warmUps.add(plan(closedFirst(opened, reserve(target, warmUp)), objects / WARM_UP_PART));
                memories.add(closedFirst(opened, ServerMemory.of(server.equals(peer) ? peerPid : pid, server)));
            }
            replay(warmUps, servers, login, memories);
            if (isStopped(warmUps)) {
                printValidity(warmUps);
                return 1;
            }
            memories.forEach(ServerMemory::reset);
            List<KubernetesResult> results = replay(plans, servers, login, memories);
            print(servers, results);
            if (!compacts) {
                print("The run did not compact. " + Reservation.WHOLE_STORE_FLAG + " allows that on a test cluster.");
            }
            printValidity(plans);
            return !isStopped(plans) && results.get(0).differences().isEmpty() ? 0 : 1;
        }
    }

    private static <T extends AutoCloseable> T closedFirst(List<AutoCloseable> opened, T resource) {
        opened.add(0, resource);
        return resource;
    }

    private Replay plan(Reservation reservation, int count) {
        ObjectPlan plan = new ObjectPlan(
                reservation.prefix(),
                count,
                valueSize,
                watchers,
                inFlight,
                limit,
                lists,
                reservation.lease(0),
                compacts);
        return new Replay(plan, supervisor(reservation));
    }

    private static boolean isStopped(List<Replay> plans) {
        return plans.stream().anyMatch(each -> each.supervisor().isStopped());
    }

    private void printValidity(List<Replay> plans) {
        Findings findings = new Findings(spec.name(), Map.of());
        plans.forEach(each -> findings.add(each.supervisor()));
        findings.print(out());
    }

    private static List<KubernetesResult> replay(
            List<Replay> plans, List<String> servers, Access login, List<ServerMemory> memories)
            throws InterruptedException {
        List<KubernetesRun> runs = new ArrayList<>();
        try {
            for (int i = 0; i < servers.size(); i++) {
                Replay each = plans.get(i);
                runs.add(new KubernetesRun(each.plan(), servers.get(i), login, memories.get(i), each.supervisor()));
            }
            for (KubernetesRun.Phase phase : KubernetesRun.Phase.values()) {
                for (KubernetesRun run : runs) {
                    run.run(phase);
                    if (isStopped(plans)) {
                        return runs.stream().map(KubernetesRun::result).toList();
                    }
                }
            }
            return runs.stream().map(KubernetesRun::finish).toList();
        } finally {
            runs.forEach(KubernetesRun::close);
        }
    }

    private void print(List<String> servers, List<KubernetesResult> results) {
        List<String> heading = new ArrayList<>(List.of(Figures.count(objects) + " objects of " + valueSize + " B"));
        heading.addAll(servers);
        Set<String> names = new LinkedHashSet<>();
        results.forEach(result -> result.times().forEach((name, times) -> {
            if (times.getTotalCount() > 0) {
                names.add(name);
            }
        }));
        List<List<String>> rows = new ArrayList<>();
        for (String name : names) {
            rows.add(row(results, name + " p50 / p99 / max", result -> times(result, name)));
        }
        rows.add(row(results, "resident memory, max", result -> Figures.bytes(result.residentBytes())));
        rows.add(row(results, "held memory, max", result -> Figures.bytes(result.heldBytes())));
        rows.add(row(results, "paged lists expired", result -> Figures.count(result.expiredLists())));
        rows.add(row(results, "differences", result -> Figures.count(result.differenceCount())));
        out().print(TextTable.format(heading, rows));
        for (int i = 0; i < servers.size(); i++) {
            for (String difference : results.get(i).differences()) {
                print("DIFFERENCE " + servers.get(i) + ": " + difference);
            }
        }
        out().flush();
    }

    private static List<String> row(
            List<KubernetesResult> results, String name, Function<KubernetesResult, String> cell) {
        List<String> row = new ArrayList<>(List.of(name));
        results.forEach(result -> row.add(cell.apply(result)));
        return row;
    }

    private static String times(KubernetesResult result, String name) {
        Histogram times = result.times().get(name);
        if (times == null || times.getTotalCount() == 0) {
            return "-";
        }
        Double rate = result.rates().get(name);
        return (rate == null ? "" : Figures.count(Math.rint(rate)) + "/s, ")
                + Figures.time(times.getValueAtPercentile(PERCENT_MEDIAN)) + " / "
                + Figures.time(times.getValueAtPercentile(PERCENT_TAIL)) + " / " + Figures.time(times.getMaxValue());
    }
}
