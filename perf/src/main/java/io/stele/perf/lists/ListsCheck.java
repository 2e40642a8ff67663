package io.stele.perf.lists;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.stele.gateway.etcdserverpb.RangeRequest;
import io.stele.perf.check.Check;
import io.stele.perf.guard.StoreFootprint;
import io.stele.perf.load.BenchException;
import io.stele.perf.load.Completion;
import io.stele.perf.load.Histograms;
import io.stele.perf.load.LoadClient;
import io.stele.perf.load.Pacing;
import io.stele.perf.load.Permit;
import io.stele.perf.load.Reason;
import io.stele.perf.load.Schedule;
import io.stele.perf.load.Supervisor;
import io.stele.perf.load.Target;
import io.stele.perf.load.Watcher;
import io.stele.perf.option.LengthConverter;
import io.stele.perf.option.Usage;
import io.stele.perf.platform.ServerMemory;
import io.stele.perf.report.Figures;
import io.stele.perf.report.Findings;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures concurrent large lists, and the latency of puts beside them. Each must have the length of the first. */
@Command(
        name = "lists",
        description = {
            "Measures memory and put latency during many concurrent large lists over gRPC.",
            "Exits with 1 if a list failed or differed in length from the first."
        })
public final class ListsCheck extends Check {
    private static final int KEY_LENGTH = 26;
    private static final int PUT_LENGTH = 256;
    private static final int PUT_KEYS = 1_000;
    private static final int LOAD_IN_FLIGHT = 64;
    private static final int WINDOW = 1 << 20;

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

    @Option(names = "--alone", paramLabel = "TIME", description = "Length of the puts before the lists. Default: 5s")
    private Duration alone = Duration.ofSeconds(5);

    private final Histogram before = Pacing.latencies();
    private final Histogram beside = Pacing.latencies();
    private final Histogram times = Pacing.latencies();

    /** A list that a stop has cut short is not wrong. */
    private final Queue<String> wrong = new ConcurrentLinkedQueue<>();

    private LoadClient kv;
    private ServerMemory memory;
    private long expected;
    private long residentBefore;
    private long heldBefore;

    @Override
    public List<String> protocols() {
        return List.of("etcd");
    }

    @Override
    public void checkOptions(int members) {
        Usage.require(lists > 0 && keys > 0 && valueSize > 0 && puts > 0, "counts and lengths must be positive");
    }

    @Override
    public StoreFootprint footprint(Target target) {
        double bytes = (double) keys * Permit.storedBytes(KEY_LENGTH, valueSize)
                + 2.0 * (double) alone.toSeconds() * puts * Permit.storedBytes(KEY_LENGTH, PUT_LENGTH);
        return StoreFootprint.under("lists/", "(listed|beside)/\\d+", 0, bytes)
                .withKeys((long) keys + PUT_KEYS, KEY_LENGTH);
    }

    /** Loads the keys, then measures puts alone and beside the lists. */
    @Override
    protected void offer() throws InterruptedException {
        memory = closeLater(ServerMemory.at(subject.endpoints().get(0)));
        kv = closeLater(openLink(0)).client(); // the puts must not wait for the threads that read the lists
        byte[] value = new byte[valueSize];
        new Random(1).nextBytes(value);
        Supervisor.Request put = (i, dueNs) -> put(String.format(Locale.ROOT, "listed/%08d", i), value);
        supervisor.offer(Schedule.closed(LOAD_IN_FLIGHT, keys), loadOf(put, value));
        expected = Pacing.await(list());
        if (expected < (long) keys * valueSize) {
            throw new BenchException("a list had only " + expected + " bytes");
        }
        putDuring(
                "puts alone",
                before,
                () -> new CompletableFuture<Void>().completeOnTimeout(null, alone.toMillis(), TimeUnit.MILLISECONDS));
        memory.reset();
        residentBefore = memory.residentMax();
        heldBefore = memory.heldMax();
        putDuring(
                "lists",
                beside,
                () -> CompletableFuture.allOf(
                        Stream.generate(this::checkedList).limit(lists).toArray(CompletableFuture<?>[]::new)));
    }

    private CompletableFuture<?> checkedList() {
        long beginNs = System.nanoTime();
        return list().orTimeout(lists * Pacing.REPLY_SECONDS_MAX, TimeUnit.SECONDS) // they may be served in turn
                .handle((length, thrown) -> {
                    long ns = System.nanoTime() - beginNs;
                    times.recordValue(thrown == null ? Histograms.clamped(ns) : Histograms.failed(ns));
                    if (thrown != null || length != expected) {
                        wrong.add(
                                thrown != null
                                        ? Reason.of(thrown)
                                        : "it had " + length + " bytes instead of " + expected);
                    }
                    return null;
                });
    }

    /** Lists all keys over a new connection, and gives the bytes of the response. */
    private CompletableFuture<Long> list() {
        ManagedChannel channel = subject.access()
                .loadChannel(subject.endpoints().get(0))
                .flowControlWindow(WINDOW)
                .build();
        closeLater(channel::shutdownNow);
        String listed = subject.prefix() + "listed/";
        var request = RangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(listed))
                .setRangeEnd(ByteString.copyFrom(Watcher.end(listed).toArray()));
        return BigLists.ask(channel, request.build(), stream);
    }

    /** The activity begins with the first put, so that no part of it goes unobserved. */
    private void putDuring(String name, Histogram latencies, Supplier<CompletableFuture<Void>> activity)
            throws InterruptedException {
        byte[] value = new byte[PUT_LENGTH];
        CompletableFuture<Void> begun = new CompletableFuture<>();
        CompletableFuture<Void> over = begun.thenComposeAsync(none -> activity.get());
        Supervisor.Request put = (i, dueNs) -> {
            begun.complete(null);
            return put("beside/" + i % PUT_KEYS, value)
                    .thenRun(() -> latencies.recordValue(Histograms.clamped(System.nanoTime() - dueNs)));
        };
        supervisor.measure(name, Schedule.until(Pacing.PACED_IN_FLIGHT_MAX, puts, over::isDone), loadOf(put, value));
        Pacing.await(over); // throws if it could not begin
    }

    private static Supervisor.Load loadOf(Supervisor.Request put, byte[] value) {
        return new Supervisor.Load(Permit.storedBytes(KEY_LENGTH, value.length), "a put failed", put);
    }

    private CompletableFuture<?> put(String name, byte[] value) {
        byte[] key = (subject.prefix() + name).getBytes(StandardCharsets.UTF_8);
        return Completion.future(done -> kv.put(key, value, 0, value.length, done))
                .orTimeout(Pacing.REPLY_SECONDS_MAX, TimeUnit.SECONDS);
    }

    @Override
    protected void report(Findings findings) {
        findings.figure(
                "lists",
                Figures.count(times.getTotalCount()) + " of " + Figures.bytes(expected) + " at once; "
                        + Findings.times(times));
        findings.latency("puts alone", before);
        findings.latency("puts beside", beside);
        if (residentBefore > 0) {
            findings.figure("resident", grown(residentBefore, memory.residentMax()));
            findings.figure("held", grown(heldBefore, memory.heldMax()));
        }
        if (!wrong.isEmpty()) {
            findings.violation(wrong.size() + " lists were wrong: " + wrong.peek());
        }
    }

    private static String grown(long before, long most) {
        return Figures.bytes(before) + " before, " + Figures.bytes(most) + " at most: + "
                + Figures.bytes(most - before);
    }
}
