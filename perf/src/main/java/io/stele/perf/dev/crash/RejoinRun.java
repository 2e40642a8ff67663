package io.stele.perf.dev.crash;

import io.stele.client.Bytes;
import io.stele.client.ClientContext;
import io.stele.client.SteleClient;
import io.stele.perf.load.BenchException;
import io.stele.perf.load.Pacing;
import io.stele.perf.load.Schedule;
import io.stele.perf.platform.ServerMemory;
import io.stele.perf.process.ClusterClients;
import io.stele.perf.process.ProcessCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.HdrHistogram.Histogram;

/** Measures put latency while a member that has missed more than the retained log restarts and catches up. */
public final class RejoinRun {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final long REJOIN_MAX_NS = TimeUnit.MINUTES.toNanos(10);
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final String INSTALLED = "installed the snapshot";
    private static final int LOAD_IN_FLIGHT = 64;
    private static final String PREFIX = "state/";

    private final RejoinPlan plan;
    private final Path directory;
    private final Consumer<String> progress;

    public RejoinRun(RejoinPlan plan, Path directory, Consumer<String> progress) {
        this.plan = plan;
        this.directory = directory;
        this.progress = progress;
    }

    /** Starts a cluster in the directory and measures it. */
    public RejoinResult run(List<String> flags) throws IOException, InterruptedException {
        try (ProcessCluster cluster = ProcessCluster.start(directory, plan.members(), flags);
                SteleClient client = ClusterClients.connect(cluster, TIMEOUT)) {

            byte[] bytes = new byte[plan.valueLength()];
            new Random(1).nextBytes(bytes);
            Bytes value = Bytes.of(bytes);
            progress.accept("loading " + plan.valuesBefore() + " values");
            load(client, 0, plan.valuesBefore(), value);
            progress.accept("puts with all members");
            Histogram whole = puts(client, phase());
            int away = follower(cluster, client);
            cluster.node(away).kill();
            progress.accept("member " + away + " is killed, and misses " + (plan.values() - plan.valuesBefore())
                    + " more of them");
            load(client, plan.valuesBefore(), plan.values(), value);
            progress.accept("puts with one member down");
            Histogram without = puts(client, phase());
            progress.accept("restarting the member");
            int leader = cluster.leader(client);
            long beginNs = System.nanoTime();
            CompletableFuture<Long> start = CompletableFuture.supplyAsync(() -> start(cluster, away, beginNs));
            Histogram starting = puts(client, start);
            progress.accept("the member is ready and is catching up");
            CompletableFuture<RejoinResult.Rejoined> back =
                    CompletableFuture.supplyAsync(() -> rejoin(cluster, client, away, leader, beginNs, start.join()));
            Histogram receiving = puts(client, back);
            boolean isEqual = isEqual(cluster, client);
            long stateBytes = Files.size(cluster.dataDirectory(away).resolve("pages"));
            cluster.stop();
            return new RejoinResult(
                    whole, without, starting, receiving, back.join(), stateBytes, isBySnapshot(away), isEqual);
        }
    }

    private Histogram puts(SteleClient client, Future<?> over) throws InterruptedException {
        Bytes value = Bytes.of("v".repeat(256));
        Schedule paced = Schedule.until(Pacing.PACED_IN_FLIGHT_MAX, plan.putsPerSecond(), over);
        return Pacing.puts(paced, i -> client.kv().put(Bytes.of("paced/" + i % 1_000), value))
                .all();
    }

    private static void load(SteleClient client, long from, long to, Bytes value) throws InterruptedException {
        Pacing.puts(
                Schedule.closed(LOAD_IN_FLIGHT, to - from), i -> client.kv().put(Bytes.of(PREFIX + (from + i)), value));
    }

    private static SteleClient connect(String endpoints) {
        return SteleClient.connect(
                new ClientContext().endpoints(endpoints).followLeader(true).requestTimeout(TIMEOUT));
    }

    private static int follower(ProcessCluster cluster, SteleClient client) {
        int leader = cluster.leader(client);
        if (leader < 0) {
            throw new BenchException("the cluster has no leader");
        }
        return (leader + 1) % cluster.count();
    }

    private CompletableFuture<Void> phase() {
        long endNs = System.nanoTime() + plan.phase().toNanos();
        return CompletableFuture.runAsync(() -> Pacing.waitUntil(endNs));
    }

    private static long start(ProcessCluster cluster, int away, long beginNs) {
        try {
            cluster.start(away);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new BenchException("interrupted while the member restarted", e);
        }
        return System.nanoTime() - beginNs;
    }

    /** Returns when the member has reached the revision that the cluster had when the member became ready. */
    private static RejoinResult.Rejoined rejoin(
            ProcessCluster cluster, SteleClient client, int away, int leader, long beginNs, long startNs) {
        long wanted = revision(client);

        try (SteleClient ofMember = connect(cluster.endpoint(away));
                ServerMemory ofLeader = ServerMemory.of(cluster.node(leader).pid());
                ServerMemory ofAway = ServerMemory.of(cluster.node(away).pid())) {
            while (revision(ofMember) < wanted) {
                if (System.nanoTime() - beginNs > REJOIN_MAX_NS) {
                    throw new BenchException("the member is not up to date after "
                            + TimeUnit.NANOSECONDS.toMinutes(REJOIN_MAX_NS) + " minutes");
                }

                LockSupport.parkNanos(POLL_NS);
            }
            return new RejoinResult.Rejoined(
                    startNs, System.nanoTime() - beginNs, ofLeader.heldMax(), ofAway.heldMax());
        }
    }

    private static long revision(SteleClient client) {
        return client.maintenance().status().join().header().revision();
    }

    /** Whether all members report the same HashKV at one revision. */
    private static boolean isEqual(ProcessCluster cluster, SteleClient client) {
        long revision = revision(client);
        Set<Long> hashes = new HashSet<>();
        for (int i = 0; i < cluster.count(); i++) {
            try (SteleClient ofMember = connect(cluster.endpoint(i))) {
                ofMember.kv().get(Bytes.of(PREFIX + 0)).join(); // linearizable, so the member has applied that revision
                hashes.add(ofMember.maintenance().hashKv(revision).join().hash());
            }
        }
        return hashes.size() == 1;
    }

    /** Whether the leader has logged that the member installed a snapshot. */
    private boolean isBySnapshot(int away) throws IOException {
        for (int i = 0; i < plan.members(); i++) {
            Path log = directory.resolve("m" + i + ".log");
            if (i != away && Files.exists(log) && Files.readString(log).contains(INSTALLED)) {
                return true;
            }
        }
        return false;
    }
}
