package io.stele.perf.kubernetes;

import io.stele.perf.check.Check;
import io.stele.perf.guard.Reservation;
import io.stele.perf.guard.StoreFootprint;
import io.stele.perf.load.Permit;
import io.stele.perf.load.Target;
import io.stele.perf.option.LengthConverter;
import io.stele.perf.option.Usage;
import io.stele.perf.platform.ServerMemory;
import io.stele.perf.report.Figures;
import io.stele.perf.report.Findings;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** A {@link KubernetesRun} on the first endpoint, after one of a tenth of its size that warms both sides up. */
@Command(
        name = "kubernetes",
        description = {
            "Replays kube-apiserver's request patterns over gRPC and verifies every list and event.",
            "Exits with 1 if the server returned wrong data."
        })
public final class KubernetesCheck extends Check {
    private static final int WARM_UP_PART = 10;
    private static final String WARM_UP = "warm-up/";
    private static final int NAME_LENGTH_MAX = 30;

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

    private ServerMemory memory;
    private KubernetesRun run;

    @Override
    public List<String> protocols() {
        return List.of("etcd");
    }

    @Override
    public void checkOptions(int members) {
        Usage.require(
                objects >= WARM_UP_PART && watchers >= 0 && inFlight > 0 && limit > 0 && lists >= 0 && valueSize >= 16,
                "counts and lengths must be positive");
        Usage.prefix("--prefix", prefix);
    }

    /** Each object is created and updated once. */
    @Override
    public StoreFootprint footprint(Target target) {
        int count = objects + objects / WARM_UP_PART;
        int keyLength = prefix.length() + NAME_LENGTH_MAX;
        String shape = "(" + WARM_UP + ")?((pods|events)/default/object-\\d{8}|" + KubernetesRun.COMPACT_KEY + ")";
        double bytes = 2.0 * count * Permit.storedBytes(keyLength, valueSize);
        return new StoreFootprint(prefix, false, shape, 2 * KubernetesRun.leaseCount(objects), bytes, count, keyLength);
    }

    @Override
    protected void offer() throws InterruptedException {
        memory = closeLater(ServerMemory.at(subject.endpoints().get(0)));
        replay(subject.prefix() + WARM_UP, objects / WARM_UP_PART, 0);
        if (!supervisor.isStopped() && !run.hasDifferences()) {
            supervisor.endWarmUp();
            memory.reset();
            replay(subject.prefix(), objects, KubernetesRun.leaseCount(objects));
        }
    }

    private void replay(String directory, int count, int firstLease) throws InterruptedException {
        var plan = new KubernetesRun.Plan(
                directory,
                count,
                valueSize,
                watchers,
                inFlight,
                limit,
                lists,
                subject.permit().lease(firstLease),
                compacts);
        try (KubernetesRun current =
                new KubernetesRun(plan, subject.endpoints().get(0), subject.access(), supervisor)) {
            run = current;
            List.of(KubernetesRun.Phase.values()).forEach(run::run);
            run.verify();
        }
    }

    @Override
    protected void report(Findings findings) {
        if (run != null) {
            run.report(findings);
        }
        findings.figure("resident memory, max", Figures.bytes(memory.residentMax()));
        findings.figure("held memory, max", Figures.bytes(memory.heldMax()));
        if (!compacts) {
            findings.figure(
                    "note",
                    "The run did not compact. " + Reservation.WHOLE_STORE_FLAG + " allows that on a test cluster.");
        }
    }
}
