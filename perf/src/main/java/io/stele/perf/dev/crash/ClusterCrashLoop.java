package io.stele.perf.dev.crash;

import static io.stele.perf.dev.crash.RegisterClient.key;
import static io.stele.perf.dev.crash.RegisterClient.number;

import io.stele.client.Bytes;
import io.stele.client.ClientContext;
import io.stele.client.SteleClient;
import io.stele.perf.load.BenchException;
import io.stele.perf.process.ClusterClients;
import io.stele.perf.process.MemberHosts;
import io.stele.perf.process.ProcessCluster;
import io.stele.perf.process.ProcessPauses;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Repeatedly injects faults into a cluster of processes under load, and checks the client's history: no acknowledged
 * write is lost or applied twice, every read is linearizable, and no request fails.
 *
 * <p>Each key has one writer, which writes 1, 2, 3, ... and waits for each acknowledgement. Reads run concurrently.
 * {@link RegisterHistory} and {@link RegisterClient} have the rules. A client repeats a read that is older than what it
 * has seen, which would hide a stale one. So other clients than the writing one make the linearizable reads.
 */
public final class ClusterCrashLoop {
    /** A fault. It hits the leader unless stated otherwise. */
    public enum Fault {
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

    private final Path directory;
    private final MemberHosts hosts;
    private final int memberCount;
    private final SplittableRandom random;
    private final List<String> flags;
    private final Consumer<String> progress;
    private final RegisterHistory[] histories = new RegisterHistory[KEYS];
    private final ConcurrentLinkedQueue<String> violations = new ConcurrentLinkedQueue<>();
    private final AtomicLong acknowledged = new AtomicLong();
    private final AtomicLong reads = new AtomicLong();
    private final ProcessPauses pauses = ProcessPauses.watched();
    private final WriteGaps gaps = new WriteGaps(pauses, System::nanoTime);
    private final ScheduledExecutorService pacer = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread thread = new Thread(task, "crash-load");
        thread.setDaemon(true);
        return thread;
    });
    private volatile boolean isStopped;

    /**
     * Prepares a loop.
     *
     * @param directory holds the members' data and logs
     * @param seed of the fault times
     * @param flags of every member
     * @param progress receives a line per fault
     */
    public ClusterCrashLoop(
            Path directory,
            MemberHosts hosts,
            int memberCount,
            long seed,
            List<String> flags,
            Consumer<String> progress) {
        this.directory = directory;
        this.hosts = hosts;
        this.memberCount = memberCount;
        this.flags = flags;
        this.progress = progress;
        random = new SplittableRandom(seed);
        for (int i = 0; i < KEYS; i++) {
            histories[i] = new RegisterHistory();
        }
    }

    /** Injects the faults in turn, each after {@code rest}, and returns the violations. */
    public List<String> run(int rounds, List<Fault> faults, Duration rest) throws IOException, InterruptedException {
        try (pauses;
                ProcessCluster cluster = ProcessCluster.start(directory, memberCount, flags, hosts);
                SteleClient client = ClusterClients.connect(cluster, TIMEOUT);
                SteleClient second = ClusterClients.connect(cluster, TIMEOUT);
                SteleClient third = ClusterClients.connect(cluster, TIMEOUT)) {
            RegisterClient writer = registers(client);
            List<RegisterClient> readers = List.of(registers(second), registers(third));
            List<CompletableFuture<Void>> load = new ArrayList<>();
            for (int key = 0; key < KEYS; key++) {
                int register = key;
                load.add(repeat(() -> write(writer, register)));
                load.add(repeat(() -> read(writer, readers, register)));
            }
            for (int round = 0; round < rounds && violations.isEmpty(); round++) {
                Fault fault = faults.get(round % faults.size());
                Thread.sleep(rest.toMillis()
                        + random.nextInt(FAULT_DELAY_MS_MIN, FAULT_DELAY_MS_MAX)); // the random time of the fault
                gaps.begin();
                String what = inject(cluster, client, fault, round);
                awaitWrite(client);
                gaps.end();
                progress.accept((round + 1) + " of " + rounds + " " + what + ": " + gaps.describeLast() + "; "
                        + acknowledged.get() + " writes, " + reads.get() + " reads, " + violations.size()
                        + " violations");
            }
            isStopped = true;
            load.forEach(CompletableFuture::join);
            verifyAll(client);
            stopAll(cluster);
        } finally {
            pacer.shutdownNow();
        }
        return List.copyOf(violations);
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
        int known = leader < 0 ? random.nextInt(memberCount) : leader;
        return switch (fault) {
            case KILL, PAUSE, RESTART, CUT, CUT_IN, CUT_OUT -> known;
            case ROLL -> round % memberCount;
            case ROT, SNAPSHOT -> (known + 1) % memberCount;
            case COMPACT, GROW -> -1;
        };
    }

    /** Returns a description of the fault. */
    private String inject(ProcessCluster cluster, SteleClient client, Fault fault, int round)
            throws IOException, InterruptedException {
        int victim = victim(fault, round, cluster.leader(client));
        String what = fault + (victim < 0 ? " of all members" : " of m" + victim);
        switch (fault) {
            case KILL -> {
                cluster.node(victim).kill();
                Thread.sleep(AFTER_KILL_MS); // the other members run without it
                cluster.start(victim);
            }
            case PAUSE -> {
                cluster.node(victim).pause(true);
                Thread.sleep(PAUSE_MS);
                cluster.node(victim).pause(false);
            }
            case RESTART, ROLL -> {
                what += stop(cluster, victim);
                cluster.start(victim);
            }
            case CUT, CUT_IN, CUT_OUT -> {
                hosts.cut(victim, fault != Fault.CUT_OUT, fault != Fault.CUT_IN);
                Thread.sleep(PAUSE_MS);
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

    /** The number of completed faults. */
    public int faultCount() {
        return gaps.count();
    }

    public long acknowledgedCount() {
        return acknowledged.get();
    }

    public long readCount() {
        return reads.get();
    }

    /** The given percentile, from 0 to 1, of each fault's longest time without an acknowledged write. */
    public long gapMs(double share) {
        return gaps.percentileMs(share);
    }

    /** Repeats the request until the run ends or the request fails. */
    private CompletableFuture<Void> repeat(Supplier<CompletableFuture<Void>> turn) {
        CompletableFuture<Void> end = new CompletableFuture<>();
        repeat(turn, end);
        return end;
    }

    private void repeat(Supplier<CompletableFuture<Void>> turn, CompletableFuture<Void> end) {
        if (isStopped) {
            end.complete(null);
            return;
        }
        var unused = turn.get().whenComplete((nothing, failure) -> {
            if (failure != null) {
                violations.add(failure.toString());
                end.complete(null);
            } else {
                repeatLater(turn, end);
            }
        });
    }

    private void repeatLater(Supplier<CompletableFuture<Void>> turn, CompletableFuture<Void> end) {
        long thinkTimeUs = ThreadLocalRandom.current().nextLong(TimeUnit.MILLISECONDS.toMicros(THINK_TIME_MS_MAX));
        var unused = pacer.schedule(() -> repeat(turn, end), thinkTimeUs, TimeUnit.MICROSECONDS);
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
