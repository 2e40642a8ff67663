package io.stele.systemtests.crash;

import io.stele.client.Bytes;
import io.stele.client.ClientContext;
import io.stele.client.GetResult;
import io.stele.client.SteleClient;
import io.stele.harness.Program;
import io.stele.perf.load.BenchException;
import io.stele.perf.load.Reason;
import io.stele.perf.process.ServerProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Repeatedly kills a node under load with SIGKILL, restarts it on the same data directory, and checks every
 * acknowledged write. The page cache survives a process crash, so this tests recovery but not fsync.
 */
final class CrashLoop {
    private static final int KEYS = 5_000;
    private static final int IN_FLIGHT = 128;
    private static final int VALUE_LENGTH_MAX = 2_000;
    private static final int KILL_AFTER_MS_MIN = 20;
    private static final int KILL_AFTER_MS_MAX = 700;
    private static final int TIMEOUT_S = 60;

    private final Path directory;
    private final SplittableRandom random;
    private final List<String> flags;
    private final Consumer<String> progress;
    private final AckLedger ledger = new AckLedger(KEYS);

    /**
     * Prepares a loop.
     *
     * @param directory holds the node's data and log
     * @param seed of keys, lengths and kill times
     * @param flags of the server, beside its directory and port
     * @param progress receives a line per round
     */
    CrashLoop(Path directory, long seed, List<String> flags, Consumer<String> progress) {
        this.directory = directory;
        this.flags = flags;
        this.progress = progress;
        random = new SplittableRandom(seed);
    }

    /** Runs the rounds and returns the violations. */
    List<String> run(int rounds) throws IOException, InterruptedException {
        List<String> violations = new ArrayList<>();
        for (int round = 1; round <= rounds && violations.isEmpty(); round++) {
            try (ServerProcess node = start()) {
                verify(node, violations);
                loadAndKill(node);
            }
            progress.accept("round " + round + " of " + rounds + ": " + ledger.acknowledgedCount()
                    + " acknowledged writes, " + violations.size() + " violations");
        }
        try (ServerProcess node = start()) {
            verify(node, violations);
            if (node.stop() != 0) {
                violations.add("the node did not stop with exit code 0");
            }
        }
        return violations;
    }

    /** Writes acknowledged in all rounds. */
    long acknowledgedCount() {
        return ledger.acknowledgedCount();
    }

    private ServerProcess start() throws IOException, InterruptedException {
        List<String> arguments = new ArrayList<>(
                List.of("--data-dir=" + directory.resolve("data"), "--listen-client-urls=http://127.0.0.1:0"));
        arguments.addAll(flags);
        return ServerProcess.start(Program.stele(), arguments, directory.resolve("node.log"));
    }

    private void loadAndKill(ServerProcess node) throws InterruptedException {
        AtomicBoolean stopped = new AtomicBoolean();
        Semaphore slots = new Semaphore(IN_FLIGHT);
        SplittableRandom writerRandom = random.split();
        int killAfterMs = random.nextInt(KILL_AFTER_MS_MIN, KILL_AFTER_MS_MAX);
        try (SteleClient client = connect(node)) {
            Thread writer = new Thread(() -> write(client, writerRandom, slots, stopped), "crash-writer");
            long acknowledgedBefore = ledger.acknowledgedCount();
            writer.start();
            while (ledger.acknowledgedCount() == acknowledgedBefore) { // the first write of a cold JVM is slow
                Thread.sleep(1);
            }
            writer.join(killAfterMs); // the random time of the kill
            node.kill();
            stopped.set(true);
            slots.release();
            writer.join();
        }
    }

    private void write(SteleClient client, SplittableRandom keys, Semaphore slots, AtomicBoolean stopped) {
        // Each key has one write in flight, because two could be applied in either order.
        AtomicBoolean[] busy = new AtomicBoolean[KEYS];
        for (int i = 0; i < KEYS; i++) {
            busy[i] = new AtomicBoolean();
        }
        while (!stopped.get()) {
            slots.acquireUninterruptibly();
            int key = keys.nextInt(KEYS);
            if (stopped.get() || !busy[key].compareAndSet(false, true)) {
                slots.release();
                continue;
            }
            long number = ledger.onSend(key);
            CompletableFuture<?> put = client.kv().put(key(key), value(number, keys.nextInt(VALUE_LENGTH_MAX)));
            var unused = put.whenComplete((result, failure) -> {
                if (failure == null) {
                    ledger.onAcknowledged(key, number);
                    busy[key].set(false);
                }
                slots.release(); // a failed write's outcome is unknown: its key stays out of use until the restart
            });
        }
    }

    private void verify(ServerProcess node, List<String> violations) throws InterruptedException {
        try (SteleClient client = connect(node)) {
            List<CompletableFuture<GetResult>> reads = new ArrayList<>();
            for (int key = 0; key < KEYS; key++) {
                reads.add(client.kv().get(key(key)));
            }
            for (int key = 0; key < KEYS; key++) {
                GetResult result = reads.get(key).get(TIMEOUT_S, TimeUnit.SECONDS);
                long number = result.pairs().isEmpty()
                        ? 0
                        : number(result.pairs().get(0).value());
                String violation = ledger.verify(key, number);
                if (violation != null) {
                    violations.add(violation);
                }
                ledger.settle(key, number);
            }
        } catch (ExecutionException | TimeoutException e) {
            throw new BenchException("cannot read back after a restart: " + Reason.of(e), e);
        }
    }

    private static SteleClient connect(ServerProcess node) {
        return SteleClient.connect(new ClientContext()
                .endpoints(node.endpoint())
                .connectionCount(1)
                .inFlightMax(2 * KEYS)
                .connectTimeout(Duration.ofSeconds(TIMEOUT_S))
                .requestTimeout(Duration.ofSeconds(TIMEOUT_S)));
    }

    private static Bytes key(int key) {
        return Bytes.of(String.format(Locale.ROOT, "crash/%06d", key));
    }

    /** The number in decimal, then dots up to the length. */
    private static Bytes value(long number, int length) {
        StringBuilder text = new StringBuilder().append(number).append('|');
        while (text.length() < length) {
            text.append('.');
        }
        return Bytes.of(text.toString());
    }

    private static long number(Bytes value) {
        String text = new String(value.toArray(), StandardCharsets.US_ASCII);
        return Long.parseLong(text.substring(0, text.indexOf('|')));
    }
}
