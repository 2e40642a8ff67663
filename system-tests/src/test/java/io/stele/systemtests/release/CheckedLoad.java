package io.stele.systemtests.release;

import io.stele.client.Bytes;
import io.stele.client.ClientContext;
import io.stele.client.Compare;
import io.stele.client.GetOptions;
import io.stele.client.GetResult;
import io.stele.client.KeyValue;
import io.stele.client.Op;
import io.stele.client.Outcome;
import io.stele.client.Permission;
import io.stele.client.PutOptions;
import io.stele.client.SteleClient;
import io.stele.client.SteleException;
import io.stele.client.TxnResult;
import io.stele.client.WatchEnd;
import io.stele.client.WatchEvent;
import io.stele.client.WatchEvents;
import io.stele.client.WatchListener;
import io.stele.client.WatchOptions;
import io.stele.protocol.codec.CompareResult;
import io.stele.protocol.codec.ErrorCode;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A client process that notices a lost or repeated write at once. Each writer advances a counter by compare-and-swap,
 * adding one key and deleting an old one in the same transaction. A watch must see every step, and a lease must live.
 *
 * <p>For each line of input it waits for more writes and prints the number acknowledged. At the end of input it checks
 * the keys on every member. Any failure ends the process with exit code 1.
 *
 * <p>A failed write is a failure too, until the line {@link #OUTAGE} announces that the members will be killed. On the
 * line {@link #HAND_OVER} it prints each writer's count and exits, so that another release's client can go on.
 *
 * <p>It uses only the API that the clients of all releases have.
 */
public final class CheckedLoad {
    static final String OUTAGE = "outage";
    static final String HAND_OVER = "hand over";

    private static final int WRITERS = 4;
    private static final int KEYS_KEPT = 500;
    private static final int WRITES_PER_STEP = 200;
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final long TIMEOUT_NS = TimeUnit.MINUTES.toNanos(1);
    private static final long LEASE_SECONDS = 30;
    private static final Set<ErrorCode> TRANSIENT = EnumSet.of(ErrorCode.UNAVAILABLE, ErrorCode.DEADLINE_EXCEEDED);

    private final SteleClient client;
    private final String name;
    private final AtomicLongArray acknowledged = new AtomicLongArray(WRITERS);
    private final AtomicLongArray watched = new AtomicLongArray(WRITERS);
    private volatile boolean isStopping;
    private volatile boolean expectsOutage;
    private boolean isSuccessor;

    private CheckedLoad(SteleClient client, String name) {
        this.client = client;
        this.name = name;
    }

    /** Arguments: a name for its keys, the endpoints, and optionally the counts that another process has printed. */
    public static void main(String[] args) throws Exception {
        Thread.setDefaultUncaughtExceptionHandler((thread, e) -> fail(e));
        try (SteleClient client =
                SteleClient.connect(new ClientContext().endpoints(args[1]).cluster(true))) {
            CheckedLoad load = new CheckedLoad(client, args[0]);
            if (args.length > 2) {
                load.takeOver(args[2].split(",", -1));
            }
            load.run(args[1].split(",", -1));
        }
    }

    private void takeOver(String[] counts) {
        isSuccessor = true;
        for (int writer = 0; writer < WRITERS; writer++) {
            acknowledged.set(writer, Long.parseLong(counts[writer]));
        }
    }

    private void handOver() {
        System.out.println(IntStream.range(0, WRITERS)
                .mapToObj(writer -> Long.toString(acknowledged.get(writer)))
                .collect(Collectors.joining(",")));
        Runtime.getRuntime().halt(0);
    }

    private void run(String[] endpoints) throws Exception {
        long leaseId = client.lease().grant(LEASE_SECONDS).join().leaseId();
        client.lease().keepAlive(leaseId, why -> check(isStopping || expectsOutage, "lost its lease: " + why));
        client.kv()
                .put(Bytes.of(name + "/leased"), Bytes.EMPTY, PutOptions.DEFAULT.withLease(leaseId))
                .join();
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < WRITERS; i++) {
            int writer = i;
            client.watch(counter(writer), WatchOptions.DEFAULT.withStartRevision(1), new WatchListener() {
                @Override
                public void onEvents(WatchEvents batch) {
                    for (WatchEvent event : batch.events()) {
                        check(
                                event.pair().version() == watched.incrementAndGet(writer),
                                "watched a gap before " + event);
                    }
                }

                @Override
                public void onEnd(WatchEnd end) {
                    check(isStopping, "its watch has ended: " + end);
                }
            });
            threads.add(new Thread(() -> write(writer)));
        }
        threads.forEach(Thread::start);
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            if (line.equals(HAND_OVER)) {
                handOver();
            }
            expectsOutage |= line.equals(OUTAGE);
            long target = total(acknowledged) + WRITES_PER_STEP;
            await("more writes and their events", () -> total(watched) >= target);
            writeOtherState(name + target);
            System.out.println(total(acknowledged));
        }
        isStopping = true;
        for (Thread thread : threads) {
            thread.join();
        }
        await("the last events", () -> total(watched) == total(acknowledged));
        for (String endpoint : endpoints) {
            verify(endpoint);
        }
    }

    private void write(int writer) {
        boolean mayBeApplied = isSuccessor;
        while (!isStopping || mayBeApplied) {
            long count = acknowledged.get(writer);
            try {
                TxnResult result = client.kv()
                        .txn()
                        .when(Compare.version(counter(writer), CompareResult.EQUAL, count))
                        .then(
                                Op.put(counter(writer), Bytes.EMPTY),
                                Op.put(item(writer, count), value(writer, count)),
                                Op.delete(item(writer, count - KEYS_KEPT)))
                        .otherwise(Op.get(counter(writer)))
                        .commit()
                        .join();
                if (!result.succeeded()) {
                    KeyValue found = ((GetResult) result.results().get(0)).first();
                    check(
                            mayBeApplied && found != null && found.version() == count + 1,
                            "found " + found + " after " + count + " acknowledged writes");
                }
                acknowledged.incrementAndGet(writer);
                mayBeApplied = false;
            } catch (CompletionException e) {
                if (!expectsOutage
                        || !(e.getCause() instanceof SteleException cause)
                        || !TRANSIENT.contains(cause.code())) {
                    throw e;
                }
                mayBeApplied |= cause.outcome() != Outcome.NOT_APPLIED;
            }
            LockSupport.parkNanos(PAUSE_NS);
        }
    }

    /** The state digest also covers users, expiring leases and the error replies that sessions remember. */
    private void writeOtherState(String unique) {
        Bytes key = Bytes.of(unique);
        client.auth().addUserWithoutPassword(unique).join();
        client.auth().addRole(unique).join();
        client.auth().grantRole(unique, unique).join();
        client.auth()
                .grantPermission(unique, new Permission(Permission.Type.READ, key.toArray(), new byte[0]))
                .join();
        long leaseId = client.lease().grant(5).join().leaseId();
        client.kv().put(key, key, PutOptions.DEFAULT.withLease(leaseId)).join();
        client.kv()
                .put(key, key, PutOptions.DEFAULT.withIgnoreLease().withPrevious())
                .join();
        String error = client.kv()
                .put(key, key, PutOptions.DEFAULT.withLease(1))
                .handle((result, e) -> String.valueOf(e))
                .join();
        check(error.contains("lease not found"), "put a key with an unknown lease: " + error);
    }

    private void verify(String endpoint) {
        try (SteleClient member =
                SteleClient.connect(new ClientContext().endpoints(endpoint).cluster(false))) {
            check(member.kv().get(name + "/leased").join().count() == 1, "misses its leased key on " + endpoint);
            for (int writer = 0; writer < WRITERS; writer++) {
                List<Bytes> expected = new ArrayList<>();
                for (long i = Math.max(0, acknowledged.get(writer) - KEYS_KEPT); i < acknowledged.get(writer); i++) {
                    expected.add(value(writer, i));
                }
                List<KeyValue> found = member.kv()
                        .get(counter(writer).plus("/"), GetOptions.DEFAULT.withPrefix())
                        .join()
                        .pairs();
                check(
                        found.stream().map(KeyValue::value).toList().equals(expected),
                        "found wrong keys of writer " + writer + " on " + endpoint);
            }
        }
    }

    private Bytes counter(int writer) {
        return Bytes.of(name + "/" + writer);
    }

    private Bytes item(int writer, long number) {
        return counter(writer).plus(String.format(Locale.ROOT, "/%09d", number));
    }

    /** Compressible values of every size class. Most are small, because the history is never compacted. */
    private Bytes value(int writer, long number) {
        int length = number % KEYS_KEPT == 0
                ? 200_000
                : switch ((int) (number % 50)) {
                    case 1 -> 10_000;
                    case 2 -> 3_000;
                    case 3, 4, 5 -> 1_000;
                    default -> 100;
                };
        String text = item(writer, number).utf8();
        return Bytes.of(text.repeat(length / text.length()));
    }

    private void await(String what, BooleanSupplier condition) throws InterruptedException {
        long startNs = System.nanoTime();
        while (!condition.getAsBoolean()) {
            check(System.nanoTime() - startNs < TIMEOUT_NS, "timed out waiting for " + what);
            Thread.sleep(50);
        }
    }

    private static long total(AtomicLongArray counts) {
        return IntStream.range(0, WRITERS).mapToLong(counts::get).sum();
    }

    private void check(boolean condition, String problem) {
        if (!condition) {
            fail(new AssertionError("the " + name + " client " + problem));
        }
    }

    /** Does not throw, because the client library would catch an exception from a listener. */
    private static void fail(Throwable failure) {
        failure.printStackTrace();
        Runtime.getRuntime().halt(1);
    }
}
