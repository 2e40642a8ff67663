package peers;

import com.sun.management.ThreadMXBean;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import org.HdrHistogram.AtomicHistogram;
import org.HdrHistogram.Histogram;

/** The closed loops that every client runs. A failed request ends the process with 1. */
final class Rows {
    static final String[] KEYS = new String[Integer.getInteger("keys", 100_000)];
    static final byte[] VALUE = new byte[Integer.getInteger("size", 256)];

    private static final int SECONDS = Integer.getInteger("seconds", 6);
    private static final int WARM_UP = Integer.getInteger("warmUp", 12);
    private static final String ROWS = System.getProperty("rows", ".*");
    private static final int IN_FLIGHT = 256;
    private static final PrintStream OUT = System.out;

    private static boolean hasMeasured;

    static {
        ThreadLocalRandom.current().nextBytes(VALUE);
        Arrays.setAll(KEYS, i -> "/key-" + (1_000_000_000 + i));
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> fail(failure));
    }

    /** Keeps requests in flight until a time, and waits for the last. */
    interface Loop {
        void run(int inFlight, long endNs, Histogram latencies) throws InterruptedException;
    }

    /** Starts a request for the key of that number. */
    interface Call extends IntFunction<CompletableFuture<?>> {}

    private Rows() {}

    static void load(Call create) throws Exception {
        for (int from = 0; from < KEYS.length; from += IN_FLIGHT) {
            CompletableFuture<?>[] batch = new CompletableFuture<?>[Math.min(IN_FLIGHT, KEYS.length - from)];
            int first = from;
            Arrays.setAll(batch, i -> create.apply(first + i));
            CompletableFuture.allOf(batch).get(1, TimeUnit.MINUTES);
        }
    }

    /** Prints the rows, and ends the process. A stale get may miss recent writes. */
    static void measure(Loop put, Loop get, Loop staleGet) throws IOException, InterruptedException {
        row("puts", IN_FLIGHT, put, WARM_UP);
        row("gets", IN_FLIGHT, get, WARM_UP);
        row("stale-gets", IN_FLIGHT, staleGet, WARM_UP / 3);
        row("one-put", 1, put, WARM_UP / 3);
        row("one-get", 1, get, WARM_UP / 3);
        row("one-stale-get", 1, staleGet, WARM_UP / 3);
        if (!hasMeasured) {
            throw new IllegalArgumentException("no row matches -Drows=" + ROWS);
        }
        System.exit(0);
    }

    static int randomKey() {
        return ThreadLocalRandom.current().nextInt(KEYS.length);
    }

    static void requireWhole(int valueLength) {
        if (valueLength != VALUE.length) {
            throw new IllegalStateException("a value of " + valueLength + " bytes");
        }
    }

    /** Each completion starts the next request. */
    static Loop chained(Call call) {
        return (inFlight, endNs, latencies) -> {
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

    private static void row(String name, int inFlight, Loop loop, int warmUp) throws IOException, InterruptedException {
        if (!name.matches(ROWS)) {
            return;
        }
        hasMeasured = true;
        Histogram latencies = new AtomicHistogram(TimeUnit.HOURS.toNanos(1), 3);
        loop.run(inFlight, System.nanoTime() + TimeUnit.SECONDS.toNanos(warmUp), latencies);
        latencies.reset();
        List<ProcessHandle> servers = Arrays.stream(
                        System.getProperty("servers").split(" "))
                .map(pid -> ProcessHandle.of(Long.parseLong(pid)).orElseThrow())
                .toList();
        List<ProcessHandle> client = List.of(ProcessHandle.current());
        Map<Path, Long> threadsUs = threadCpuUs(servers);
        long serversUs = cpuUs(servers);
        long clientUs = cpuUs(client);
        long allocated = allocatedBytes();
        long beginNs = System.nanoTime();
        loop.run(inFlight, beginNs + TimeUnit.SECONDS.toNanos(SECONDS), latencies);
        double count = latencies.getTotalCount();
        OUT.printf(
                Locale.ROOT,
                "%-14s %-14s %8.0f /s  p50 %7.3f ms  p99 %7.2f ms  servers %7.1f us  client %6.1f us  %6.0f B"
                        + "  busiest server thread %6.1f us%n",
                System.getProperty("name"),
                name,
                count * 1e9 / (System.nanoTime() - beginNs),
                latencies.getValueAtPercentile(50) / 1e6,
                latencies.getValueAtPercentile(99) / 1e6,
                (cpuUs(servers) - serversUs) / count,
                (cpuUs(client) - clientUs) / count,
                (allocatedBytes() - allocated) / count,
                largestIncrease(threadsUs, threadCpuUs(servers)) / count);
    }

    private static long largestIncrease(Map<Path, Long> before, Map<Path, Long> after) {
        return after.entrySet().stream()
                .mapToLong(each -> each.getValue() - before.getOrDefault(each.getKey(), 0L))
                .max()
                .orElseThrow();
    }

    /** Leaves out the JVM's compiler threads, for which no request waits. */
    private static Map<Path, Long> threadCpuUs(List<ProcessHandle> processes) throws IOException {
        Map<Path, Long> times = new HashMap<>();
        for (ProcessHandle process : processes) {
            try (DirectoryStream<Path> threads = Files.newDirectoryStream(Path.of("/proc/" + process.pid(), "task"))) {
                for (Path thread : threads) {
                    try {
                        if (!Files.readString(thread.resolve("comm")).contains("Compiler")) {
                            String fields = Files.readString(thread.resolve("schedstat"));
                            times.put(thread, Long.parseLong(fields.substring(0, fields.indexOf(' '))) / 1000);
                        }
                    } catch (IOException e) {
                        if (Files.exists(thread)) { // otherwise it has just ended
                            throw e;
                        }
                    }
                }
            }
        }
        return times;
    }

    private static long cpuUs(List<ProcessHandle> processes) {
        return processes.stream()
                .mapToLong(each -> each.info().totalCpuDuration().orElseThrow().toNanos() / 1000)
                .sum();
    }

    /** Includes the keys, futures and callbacks that this program allocates for each request. */
    private static long allocatedBytes() {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        return Arrays.stream(threads.getThreadAllocatedBytes(threads.getAllThreadIds()))
                .filter(bytes -> bytes > 0)
                .sum();
    }
}
