package io.stele.perf.crash;

import static io.stele.perf.crash.RegisterClient.key;
import static io.stele.perf.crash.RegisterClient.number;

import io.stele.client.Bytes;
import io.stele.client.ClientContext;
import io.stele.client.SteleClient;
import io.stele.perf.load.BenchException;
import io.stele.perf.load.Pacing;
import io.stele.perf.load.Schedule;
import io.stele.perf.load.Supervisor;
import io.stele.perf.option.Subcommand;
import io.stele.perf.process.ClusterClients;
import io.stele.perf.process.Leader;
import io.stele.perf.process.LocalCluster;
import io.stele.perf.process.MemberHosts;
import io.stele.perf.process.ProcessCluster;
import io.stele.perf.process.WriteGaps;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Repeatedly injects faults into a cluster of processes under load, and checks the client's history: no acknowledged
 * write is lost or applied twice, every read is linearizable, and no request fails.
 *
 * <p>Each key has one writer, which writes 1, 2, 3, ... and waits for each acknowledgement. Reads run concurrently.
 * {@link RegisterHistory} and {@link RegisterClient} have the rules. A client repeats a read that is older than what it
 * has seen, which would hide a stale one. So other clients than the writing one make the linearizable reads.
 */
@Command(
        name = "crash",
        description = {
            "Starts a cluster, injects faults under load, and prints for how long writes stopped.",
            "Exits with 1 if a write was lost or applied twice, a read was stale, or a request failed."
        })
public final class CrashCommand extends Subcommand {
    /** A fault. It hits the leader unless stated otherwise. */
    enum Fault {
        /** SIGKILL and a restart. */
        KILL,
        /** SIGSTOP, then SIGCONT well after the election. */
        PAUSE,
        /** SIGTERM and a restart, which clients should not notice. */
        RESTART,
        /** A rolling restart: the same for each member in turn. */
        ROLL,
        /** A partition from the peers, but not from the client. */
        CUT,
        /** Incoming peer traffic is dropped. */
        CUT_IN,
        /** Outgoing peer traffic is dropped. */
        CUT_OUT,
        /** A follower restarts with flipped bits in its WAL or page file. */
        ROT,
        /** A compaction of the whole history. */
        COMPACT,
        /** Reads of new keys make each member's key index grow. */
        GROW,
        /** A follower is paused until it needs a snapshot, and is read while it installs that. */
        SNAPSHOT
    }

    private static final int KEYS = 32;
    private static final int VIOLATIONS_SHOWN = 20;
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final int FAULT_DELAY_MS_MIN = 100;
    private static final int FAULT_DELAY_MS_MAX = 600;
    private static final int PAUSE_MS = 2_500;

    /**
     * The longest pause between a key's requests. It leaves CPU time for a starting member on a small machine. The
     * pause is random, so that requests do not arrive in bursts.
     */
    private static final int THINK_TIME_MS_MAX = 20;

    private static final int AFTER_KILL_MS = 1_500;
    private static final Bytes FIRST_KEY = Bytes.of("cluster-crash-loop");

    @Option(names = "--rounds", description = "Number of faults. Default: ${DEFAULT-VALUE}")
    private int rounds = 200;

    @Option(names = "--seed", description = "Seed of the faults' times. Default: taken from the clock and printed")
    private long seed = System.nanoTime();

    @Option(
            names = "--checkpoint-bytes",
            description = "The node's checkpoint interval; keep it small so that kills hit checkpoints.")
    private long checkpointBytes = 4 * 1024 * 1024;

    @Option(names = "--members", description = "Cluster size; faults hit the leader. Default: ${DEFAULT-VALUE}")
    private int members = 3;

    @Option(names = "--faults", split = ",", description = "Faults to apply in rotation, from ${COMPLETION-CANDIDATES}")
    private List<Fault> faults = List.of(Fault.KILL);

    @Option(names = "--rest", paramLabel = "TIME", description = "Extra pause between faults. Default: none")
    private Duration rest = Duration.ZERO;

    @Option(names = "--flag", description = "An extra server flag, such as --election-timeout=300")
    private List<String> serverFlags = List.of();

    @Option(
            names = "--namespaces",
            description = "Prefix of the network namespaces for CUT faults; see system-tests/scripts/partitions.")
    private String namespaces;

    private final RegisterHistory[] histories =
            Stream.generate(RegisterHistory::new).limit(KEYS).toArray(RegisterHistory[]::new);
    private final Queue<String> violations = new ConcurrentLinkedQueue<>();
    private final AtomicLong acknowledged = new AtomicLong();
    private final AtomicLong reads = new AtomicLong();
    private MemberHosts hosts;
    private SplittableRandom random;
    private WriteGaps gaps;

    @Override
    public Integer call() throws IOException, InterruptedException {
        require(members > 0 && rounds > 0, "--members and --rounds must be positive");
        require(rounds >= faults.size(), "--rounds must be at least the number of --faults, so that each is injected");
        hosts = new MemberHosts(namespaces);
        random = new SplittableRandom(seed);
        List<String> flags = new ArrayList<>(
                List.of("--checkpoint-bytes=" + checkpointBytes, "--wal-segment-bytes=" + 4 * 1024 * 1024));
        flags.addAll(serverFlags);
        print("crash loop with seed " + seed);
        try (LocalCluster cluster = new LocalCluster(members, flags, hosts)) {
            gaps = cluster.gaps();
            check(cluster.processes());
            violations.stream().limit(VIOLATIONS_SHOWN).forEach(violation -> print("VIOLATION " + violation));
            print(gaps.count() + " faults of " + faults + ", " + acknowledged + " acknowledged writes, " + reads
                    + " reads, "
                    + violations.size() + " violations; no write for ms: median " + gaps.percentileMs(0.5) + ", p90 "
                    + gaps.percentileMs(0.9) + ", p99 " + gaps.percentileMs(0.99) + ", max " + gaps.percentileMs(1));
            if (violations.isEmpty()) {
                cluster.onPassed();
            }
        }
        return violations.isEmpty() ? 0 : 1;
    }

    private void check(ProcessCluster cluster) throws InterruptedException {
        try (SteleClient client = ClusterClients.connect(cluster, TIMEOUT);
                SteleClient second = ClusterClients.connect(cluster, TIMEOUT);
                SteleClient third = ClusterClients.connect(cluster, TIMEOUT)) {
            RegisterClient writer = registers(client);
            List<RegisterClient> readers = List.of(registers(second), registers(third));
            Queue<Supplier<CompletableFuture<Void>>> idle = new ConcurrentLinkedQueue<>();
            IntStream.range(0, KEYS).forEach(key -> {
                idle.add(() -> write(writer, key));
                idle.add(() -> read(writer, readers, key));
            });
            Future<?> injected = Pacing.beside(() -> injectAll(cluster, client));
            try {
                var load = new Supervisor.Load(0, "a request failed", (number, dueNs) -> takeTurn(idle));
                new Supervisor().offer(Schedule.until(idle.size(), 0, injected::isDone), load);
            } catch (BenchException e) {
                violations.add(e.getMessage());
            }
            Pacing.join(injected, "cannot inject a fault");
            verifyAll(client);
            stopAll(cluster);
        }
    }

    /** Each writer and reader has one request under way. One whose request has failed takes no further turn. */
    private static CompletableFuture<?> takeTurn(Queue<Supplier<CompletableFuture<Void>>> idle) {
        Supplier<CompletableFuture<Void>> actor = idle.remove();
        long thinkTimeUs = ThreadLocalRandom.current().nextLong(TimeUnit.MILLISECONDS.toMicros(THINK_TIME_MS_MAX));
        return new CompletableFuture<Void>()
                .completeOnTimeout(null, thinkTimeUs, TimeUnit.MICROSECONDS)
                .thenCompose(none -> actor.get())
                .thenRun(() -> idle.add(actor));
    }

    private void injectAll(ProcessCluster cluster, SteleClient client) throws IOException, InterruptedException {
        for (int round = 0; round < rounds && violations.isEmpty(); round++) {
            Thread.sleep(rest.toMillis() + random.nextInt(FAULT_DELAY_MS_MIN, FAULT_DELAY_MS_MAX));
            gaps.begin();
            String what = inject(cluster, client, faults.get(round % faults.size()), round);
            awaitWrite(client);
            gaps.end();
            print((round + 1) + " of " + rounds + " " + what + ": " + gaps.describeLast() + "; " + acknowledged
                    + " writes, " + reads + " reads, " + violations.size() + " violations");
        }
    }

    /** One more write, because the gap that is still open when a fault ends may be the longest. */
    private void awaitWrite(SteleClient client) {
        try {
            client.kv().put(FIRST_KEY, FIRST_KEY).join();
            gaps.onAcknowledged();
        } catch (CompletionException e) {
            violations.add("a write right after a fault failed: " + e.getCause());
        }
    }

    /** The member that the fault hits, or -1 for all. */
    private int victim(Fault fault, int round, int leader) {
        return switch (fault) {
            case KILL, PAUSE, RESTART, CUT, CUT_IN, CUT_OUT -> leader;
            case ROLL -> round % members;
            case ROT, SNAPSHOT -> (leader + 1) % members;
            case COMPACT, GROW -> -1;
        };
    }

    /** Returns a description of the fault. */
    private String inject(ProcessCluster cluster, SteleClient client, Fault fault, int round)
            throws IOException, InterruptedException {
        Leader leader = Leader.await(cluster);
        int victim = victim(fault, round, leader.member());
        String what = fault + (victim < 0 ? " of all members" : " of m" + victim);
        switch (fault) {
            case KILL -> {
                cluster.node(victim).kill();
                Thread.sleep(AFTER_KILL_MS); // the other members run without it
                leader.awaitSuccessor(cluster);
                cluster.start(victim);
            }
            case PAUSE -> {
                cluster.node(victim).pause(true);
                Thread.sleep(PAUSE_MS);
                leader.awaitSuccessor(cluster);
                cluster.node(victim).pause(false);
            }
            case RESTART, ROLL -> {
                what += stop(cluster, victim);
                cluster.start(victim);
            }
            case CUT, CUT_IN, CUT_OUT -> {
                hosts.cut(victim, fault != Fault.CUT_OUT, fault != Fault.CUT_IN);
                Thread.sleep(PAUSE_MS);
                leader.awaitSuccessor(cluster);
                hosts.heal(victim);
            }
            case ROT -> {
                what += stop(cluster, victim) + ", " + BitRot.inject(cluster.dataDirectory(victim), random);
                cluster.start(victim);
            }
            case COMPACT -> StoreChurn.compact(client.kv());
            case GROW -> growIndexes(cluster, round);
            case SNAPSHOT -> forceSnapshot(cluster, client, victim);
        }
        return what;
    }

    private void growIndexes(ProcessCluster cluster, int round) throws IOException, InterruptedException {
        for (int i = 0; i < cluster.count(); i++) {
            try (SteleClient member = connect(cluster, i)) {
                RegisterClient reader = registers(member);
                long hitsBefore = StoreChurn.hitCount(cluster, i);
                StoreChurn.growIndex(member.kv(), round, turn -> reader.read((int) (turn % KEYS), turn % 3 > 0));
                long deadlineNs = System.nanoTime() + TIMEOUT.toNanos();
                while (StoreChurn.hitCount(cluster, i) == hitsBefore) {
                    if (System.nanoTime() - deadlineNs > 0) {
                        throw new BenchException("the I/O threads of member " + i + " have answered no read");
                    }
                    readAll(reader, true);
                }
            }
        }
    }

    private void forceSnapshot(ProcessCluster cluster, SteleClient client, int victim)
            throws IOException, InterruptedException {
        long countBefore = StoreChurn.snapshotCount(cluster);
        cluster.node(victim).pause(true);
        StoreChurn.outrunLog(client.kv());
        cluster.node(victim).pause(false);
        long deadlineNs = System.nanoTime() + TIMEOUT.toNanos();
        try (SteleClient member = connect(cluster, victim)) { // the other clients avoid a member that lags
            RegisterClient reader = registers(member);
            while (StoreChurn.snapshotCount(cluster) == countBefore) {
                if (System.nanoTime() - deadlineNs > 0) {
                    throw new BenchException("member " + victim + " has installed no snapshot");
                }
                readAll(reader, true);
            }
            readAll(reader, false);
        }
    }

    private static void readAll(RegisterClient reader, boolean isSerializable) {
        IntStream.range(0, KEYS)
                .mapToObj(key -> reader.read(key, isSerializable))
                .toList()
                .forEach(CompletableFuture::join);
    }

    private static SteleClient connect(ProcessCluster cluster, int member) {
        return SteleClient.connect(
                new ClientContext().endpoints(cluster.endpoint(member)).requestTimeout(TIMEOUT));
    }

    private RegisterClient registers(SteleClient client) {
        return new RegisterClient(client.kv(), histories, violations::add);
    }

    private String stop(ProcessCluster cluster, int victim) throws InterruptedException {
        long beginNs = System.nanoTime();
        int exitCode = cluster.node(victim).stop();
        if (exitCode != 0) {
            violations.add("member " + victim + " stopped with exit code " + exitCode);
        }
        return ", gone after " + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beginNs) + " ms";
    }

    private void verifyAll(SteleClient client) {
        for (int key = 0; key < KEYS; key++) {
            long number = number(client.kv().get(key(key)).join().first());
            if (number != histories[key].acknowledged()) {
                violations.add(key(key) + ": " + number + " in the end, but " + histories[key].acknowledged()
                        + " was acknowledged last");
            }
        }
    }

    private void stopAll(ProcessCluster cluster) throws InterruptedException {
        for (int i = 0; i < cluster.count(); i++) {
            int exitCode = cluster.node(i).stop();
            if (exitCode != 0) {
                violations.add("member " + i + " stopped with exit code " + exitCode + " in the end");
            }
        }
    }

    private CompletableFuture<Void> write(RegisterClient writer, int key) {
        return writer.write(key).thenRun(() -> {
            acknowledged.incrementAndGet();
            gaps.onAcknowledged();
        });
    }

    private CompletableFuture<Void> read(RegisterClient writer, List<RegisterClient> readers, int key) {
        ThreadLocalRandom choices = ThreadLocalRandom.current();
        boolean isSerializable = choices.nextInt(3) == 0;
        RegisterClient reader =
                isSerializable && choices.nextBoolean() ? writer : readers.get(choices.nextInt(readers.size()));
        return reader.read(key, isSerializable).thenRun(reads::incrementAndGet);
    }
}
