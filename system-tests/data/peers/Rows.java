package peers;

import com.sun.management.ThreadMXBean;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.HdrHistogram.AtomicHistogram;
import org.HdrHistogram.Histogram;

/** The loads that every client runs. A failed request ends the process with 1. */
final class Rows {
    static final String[] KEYS = new String[Integer.getInteger("keys", 100_000)];
    static final byte[] VALUE = new byte[Integer.getInteger("size", 256)];

    private static final int SECONDS = Integer.getInteger("seconds", 6);
    private static final int ROUNDS = Integer.getInteger("rounds", 1);
    private static final int RATE = Integer.getInteger("rate", 1000);
    private static final int WARM_UP_SECONDS_MAX = Integer.getInteger("warmUp", 90);
    private static final int STEADY_RATE = Integer.getInteger("steadyRate", 20_000);
    private static final int STEADY_SECONDS = Integer.getInteger("steadySeconds", 300);
    private static final int INTERVAL_SECONDS = 5;
    private static final String ROWS = System.getProperty("rows", "(?!steady).*");

    /** Null for a store that keeps no history. */
    private static final String RETENTION = System.getProperty("retention");

    /** The first member's page file or database, or null. */
    private static final String FILE = System.getProperty("file");

    private static final int IN_FLIGHT = 256;
    private static final int IN_FLIGHT_MAX = 4096;
    private static final double KEPT_UP_SHARE = 0.95;
    private static final PrintStream OUT = System.out;

    /** The compilers are quiet once all of them together have used less than this share of a core for a while. */
    private static final double QUIET_SHARE = 0.02;

    private static final int QUIET_SECONDS = 3;

    private static final List<ProcessHandle> CLIENT = List.of(ProcessHandle.current());
    private static final List<ProcessHandle> SERVERS = Arrays.stream(
                    System.getProperty("servers").split(" "))
            .map(pid -> ProcessHandle.of(Long.parseLong(pid)).orElseThrow())
            .toList();

    private static boolean hasMeasured;

    static {
        ThreadLocalRandom.current().nextBytes(VALUE);
        Arrays.setAll(KEYS, i -> "/key-" + (1_000_000_000 + i));
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> fail(failure));
    }

    /** Sends requests until a time, and waits for the last. */
    interface Loop {
        void run(long endNs, Histogram latencies) throws InterruptedException;
    }

    /** Keeps requests in flight, of which some are puts and the others gets. A stale get may miss recent writes. */
    interface ClosedLoops {
        Loop of(int inFlight, int putPercent, boolean isStale);
    }

    /** Starts a request for the key of that number. */
    interface Call extends IntFunction<CompletableFuture<?>> {}

    /** Gets each request's latency, and the second of the load in which it was due. */
    private interface Timeline {
        void record(int dueSecond, long latencyNs);
    }

    private Rows() {}

    static void load(Call create) throws Exception {
        for (int from = 0; from < KEYS.length; from += IN_FLIGHT) {
            CompletableFuture<?>[] batch = new CompletableFuture<?>[Math.min(IN_FLIGHT, KEYS.length - from)];
            int first = from;
            Arrays.setAll(batch, i -> create.apply(first + i));
            CompletableFuture.allOf(batch).get(1, TimeUnit.MINUTES);
        }
    }

    /** Prints the rows of a client with futures, and ends the process. */
    static void measure(Call put, Call get, Call staleGet) throws IOException, InterruptedException {
        closedRows((inFlight, putPercent, isStale) -> {
            Call read = isStale ? staleGet : get;
            return chained(inFlight, i -> (isPut(putPercent) ? put : read).apply(i));
        });
        row("fixed-puts", atFixedRate(RATE, put));
        curve("curve-5", i -> (isPut(5) ? put : get).apply(i));
        steady("steady-" + STEADY_RATE, put);
        exit();
    }

    /** Prints the rows of the closed loops, and ends the process. */
    static void measure(ClosedLoops loops) throws IOException, InterruptedException {
        closedRows(loops);
        exit();
    }

    private static void closedRows(ClosedLoops loops) throws IOException, InterruptedException {
        row("puts", loops.of(IN_FLIGHT, 100, false));
        row("puts-4096", loops.of(IN_FLIGHT_MAX, 100, false));
        row("gets", loops.of(IN_FLIGHT, 0, false));
        row("mixed-5", loops.of(IN_FLIGHT, 5, false));
        row("mixed-50", loops.of(IN_FLIGHT, 50, false));
        row("stale-gets", loops.of(IN_FLIGHT, 0, true));
        row("one-get", loops.of(1, 0, false));
        row("one-stale-get", loops.of(1, 0, true));
        row("one-put", loops.of(1, 100, false));
    }

    private static void exit() {
        if (!hasMeasured) {
            throw new IllegalArgumentException("no row matches -Drows=" + ROWS);
        }
        System.exit(0);
    }

    static boolean isPut(int putPercent) {
        return ThreadLocalRandom.current().nextInt(100) < putPercent;
    }

    static int randomKey() {
        return ThreadLocalRandom.current().nextInt(KEYS.length);
    }

    static void requireWhole(int valueLength) {
        if (valueLength != VALUE.length) {
            throw new IllegalStateException("a value of " + valueLength + " bytes");
        }
    }

    private static Loop atFixedRate(long rate, Call call) {
        return atFixedRate(rate, IN_FLIGHT, call, (dueSecond, latencyNs) -> {});
    }

    /** A request's latency counts from the time at which it was due, so a stall also counts for those behind it. */
    private static Loop atFixedRate(long rate, int inFlightMax, Call call, Timeline timeline) {
        return (endNs, latencies) -> {
            Semaphore places = new Semaphore(inFlightMax);
            long beginNs = System.nanoTime();
            double intervalNs = 1e9 / rate;
            for (long i = 0; i * intervalNs < endNs - beginNs; i++) {
                long dueNs = beginNs + (long) (i * intervalNs);
                while (System.nanoTime() < dueNs) {
                    LockSupport.parkNanos(dueNs - System.nanoTime());
                }
                places.acquire();
                call.apply(randomKey()).whenComplete((result, failure) -> {
                    if (failure != null) {
                        fail(failure);
                    }
                    long latencyNs = System.nanoTime() - dueNs;
                    latencies.recordValue(latencyNs);
                    timeline.record((int) TimeUnit.NANOSECONDS.toSeconds(dueNs - beginNs), latencyNs);
                    places.release();
                });
            }
            places.acquire(inFlightMax);
        };
    }

    /** Each completion starts the next request. */
    private static Loop chained(int inFlight, Call call) {
        return (endNs, latencies) -> {
            CountDownLatch open = new CountDownLatch(inFlight);
            for (int i = 0; i < inFlight; i++) {
                next(call, endNs, latencies, open);
            }
            open.await();
        };
    }

    private static void next(Call call, long endNs, Histogram latencies, CountDownLatch open) {
        while (System.nanoTime() < endNs) {
            long sentNs = System.nanoTime();
            AtomicInteger arrivals = new AtomicInteger(); // the later one goes on, so the stack stays flat
            call.apply(randomKey()).whenComplete((result, failure) -> {
                if (failure != null) {
                    fail(failure);
                }
                latencies.recordValue(System.nanoTime() - sentNs);
                if (arrivals.incrementAndGet() == 2) {
                    next(call, endNs, latencies, open);
                }
            });
            if (arrivals.incrementAndGet() == 1) {
                return;
            }
        }
        open.countDown();
    }

    private static void fail(Throwable failure) {
        failure.printStackTrace();
        Runtime.getRuntime().halt(1);
    }

    private static void row(String name, Loop loop) throws IOException, InterruptedException {
        if (!name.matches(ROWS)) {
            return;
        }
        hasMeasured = true;
        Histogram latencies = newHistogram();
        String warmUp = warmUp(loop, latencies);
        for (int i = 0; i < ROUNDS; i++) {
            latencies.reset();
            round(name, loop, SECONDS, latencies, warmUp);
        }
    }

    /** Doubles a fixed rate until the store falls behind. Only the first rate has a warm-up. */
    private static void curve(String name, Call call) throws IOException, InterruptedException {
        if (!name.matches(ROWS)) {
            return;
        }
        hasMeasured = true;
        Histogram latencies = newHistogram();
        String warmUp = warmUp(atFixedRate(RATE, call), latencies);
        StringJoiner steps = newReport("steps");
        boolean hasKeptUp = true;
        for (long rate = RATE; hasKeptUp; rate *= 2) {
            latencies.reset();
            double achieved = round(name, atFixedRate(rate, call), SECONDS, latencies, warmUp);
            steps.add("{\"offered\": %s, \"achieved\": %s, \"p50Ns\": %s, \"p99Ns\": %s}"
                    .formatted(rate, achieved, latencies.getValueAtPercentile(50), latencies.getValueAtPercentile(99)));
            hasKeptUp = achieved >= KEPT_UP_SHARE * rate;
        }
        write("search.json", steps);
    }

    /** Holds one rate for minutes, and reports the latency of the requests that were due in each interval. */
    private static void steady(String name, Call call) throws IOException, InterruptedException {
        if (!name.matches(ROWS)) {
            return;
        }
        hasMeasured = true;
        Histogram latencies = newHistogram();
        Histogram[] intervals = new Histogram[(STEADY_SECONDS + INTERVAL_SECONDS - 1) / INTERVAL_SECONDS];
        Arrays.setAll(intervals, i -> newHistogram());
        Loop loop = atFixedRate(
                STEADY_RATE,
                IN_FLIGHT_MAX,
                call,
                (dueSecond, latencyNs) -> intervals[dueSecond / INTERVAL_SECONDS].recordValue(latencyNs));
        String warmUp = warmUp(loop, latencies);
        latencies.reset();
        Arrays.stream(intervals).forEach(Histogram::reset);
        round(name, loop, STEADY_SECONDS, latencies, warmUp);
        StringJoiner timeline = newReport("timeline");
        for (int i = 0; i < intervals.length; i++) {
            timeline.add("{\"atSeconds\": %s, \"p50Ns\": %s, \"p99Ns\": %s, \"maxNs\": %s}"
                    .formatted(
                            Math.min((i + 1) * INTERVAL_SECONDS, STEADY_SECONDS),
                            intervals[i].getValueAtPercentile(50),
                            intervals[i].getValueAtPercentile(99),
                            intervals[i].getMaxValue()));
        }
        write("timeline.json", timeline);
    }

    private static Histogram newHistogram() {
        return new AtomicHistogram(TimeUnit.HOURS.toNanos(1), 3);
    }

    /** JSON with an array of that name, which takes the added elements. */
    private static StringJoiner newReport(String array) {
        String retention = RETENTION == null ? "" : "\"retention\": \"" + RETENTION + "\", ";
        return new StringJoiner(",\n", "{" + retention + "\"" + array + "\": [\n", "\n]}\n");
    }

    private static void write(String file, StringJoiner report) throws IOException {
        Path directory = Path.of(System.getProperty("reports", "."), System.getProperty("name"));
        Files.writeString(Files.createDirectories(directory).resolve(file), report.toString());
    }

    /** Runs the load until the compilers of the servers and the client are quiet, and says how long that took. */
    private static String warmUp(Loop loop, Histogram latencies) throws IOException, InterruptedException {
        List<ProcessHandle> all =
                Stream.concat(SERVERS.stream(), CLIENT.stream()).toList();
        int seconds = 0;
        while (seconds < WARM_UP_SECONDS_MAX) {
            ThreadTimes compilers = ThreadTimes.ofCompilers(all);
            loop.run(System.nanoTime() + TimeUnit.SECONDS.toNanos(QUIET_SECONDS), latencies);
            seconds += QUIET_SECONDS;
            if (compilers.usedUs().sum() < QUIET_SHARE * TimeUnit.SECONDS.toMicros(QUIET_SECONDS)) {
                return seconds + " s";
            }
        }
        return seconds + " s, STILL COMPILING";
    }

    /** Prints one measurement, and returns its rate. */
    private static double round(String name, Loop loop, int seconds, Histogram latencies, String warmUp)
            throws IOException, InterruptedException {
        ThreadTimes threads = ThreadTimes.withoutCompilers(SERVERS);
        long serversUs = cpuUs(SERVERS);
        long clientUs = cpuUs(CLIENT);
        Map<Long, Long> allocated = allocatedBytes();
        long beginNs = System.nanoTime();
        loop.run(beginNs + TimeUnit.SECONDS.toNanos(seconds), latencies);
        double count = latencies.getTotalCount();
        double rate = count * 1e9 / (System.nanoTime() - beginNs);
        OUT.printf(
                Locale.ROOT,
                "%-14s %-14s %8.0f /s  p50 %7.3f ms  p99 %7.2f ms  p99.9 %7.2f ms  servers %7.1f us"
                        + "  client %6.1f us  %6.0f B  busiest server thread %6.1f us%s  warm-up %s%n",
                System.getProperty("name"),
                name,
                rate,
                latencies.getValueAtPercentile(50) / 1e6,
                latencies.getValueAtPercentile(99) / 1e6,
                latencies.getValueAtPercentile(99.9) / 1e6,
                (cpuUs(SERVERS) - serversUs) / count,
                (cpuUs(CLIENT) - clientUs) / count,
                allocatedSince(allocated) / count,
                threads.usedUs().max().orElseThrow() / count,
                FILE == null ? "" : "  file %5s MB".formatted(Files.size(Path.of(FILE)) / 1_000_000),
                warmUp);
        return rate;
    }

    private static long cpuUs(List<ProcessHandle> processes) {
        return processes.stream()
                .mapToLong(each -> each.info().totalCpuDuration().orElseThrow().toNanos() / 1000)
                .sum();
    }

    /** Includes the keys, futures and callbacks that this program allocates for each request. */
    private static Map<Long, Long> allocatedBytes() {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        return Arrays.stream(threads.getAllThreadIds())
                .boxed()
                .collect(Collectors.toMap(id -> id, id -> threads.getThreadAllocatedBytes(id)));
    }

    /** Leaves out the threads that have ended meanwhile. */
    private static long allocatedSince(Map<Long, Long> before) {
        return allocatedBytes().entrySet().stream()
                .mapToLong(thread -> Math.max(0, thread.getValue() - before.getOrDefault(thread.getKey(), 0L)))
                .sum();
    }
}
