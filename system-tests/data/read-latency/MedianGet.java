package latency;

import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Executors;
import io.stele.client.ClientContext;
import io.stele.client.SteleClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * {@code MedianGet ENDPOINTS FILE PUTS_PER_SECOND}: writes the median time of single linearizable gets, in
 * microseconds. The same client writes other keys at that rate meanwhile.
 */
public final class MedianGet {
    /** The client connects to the other members during its first reads. */
    private static final int WARM_UP_COUNT = 30;

    private static final int COUNT = 31;
    private static final int PAUSE_MS = 50;

    /** The members compile their code for puts in this time. */
    private static final int LOAD_WARM_UP_MS = 8000;

    private MedianGet() {}

    public static void main(String[] args) throws IOException, InterruptedException {
        int rate = Integer.parseInt(args[2]);
        AtomicLong storedCount = new AtomicLong();
        ScheduledExecutorService writer = Executors.newSingleThreadScheduledExecutor();
        try (SteleClient client = SteleClient.connect(new ClientContext().endpoints(args[0]))) {
            long revision = client.kv().put("key", "value").join().header().revision();
            if (rate > 0) {
                var unused = writer.scheduleAtFixedRate(
                        () -> client.kv().put("other", "value").thenRun(storedCount::incrementAndGet),
                        0,
                        TimeUnit.SECONDS.toNanos(1) / rate,
                        TimeUnit.NANOSECONDS);
                Thread.sleep(LOAD_WARM_UP_MS);
            }
            long startNs = System.nanoTime();
            storedCount.set(0);
            long[] timesNs = new long[COUNT];
            for (int i = -WARM_UP_COUNT; i < COUNT; i++) {
                long beginNs = System.nanoTime();
                if (client.kv().get("key").join().first().modRevision() != revision) {
                    throw new IllegalStateException("the get did not return the put");
                }
                if (i >= 0) {
                    timesNs[i] = System.nanoTime() - beginNs;
                    Thread.sleep(PAUSE_MS);
                }
            }
            long reached = storedCount.get() * TimeUnit.SECONDS.toNanos(1) / (System.nanoTime() - startNs);
            if (reached < rate * 9L / 10) {
                throw new IllegalStateException("the cluster stored only " + reached + " puts a second");
            }
            Arrays.sort(timesNs);
            Files.writeString(Path.of(args[1]), Long.toString(timesNs[COUNT / 2] / 1000));
        } finally {
            writer.shutdownNow();
        }
    }
}
