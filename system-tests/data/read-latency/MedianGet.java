package latency;

import io.stele.client.ClientContext;
import io.stele.client.SteleClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/** {@code MedianGet ENDPOINTS FILE}: writes the median time of single linearizable gets, in microseconds. */
public final class MedianGet {
    /** The client connects to the other members during its first reads. */
    private static final int WARM_UP_COUNT = 30;

    private static final int COUNT = 31;
    private static final int PAUSE_MS = 50;

    private MedianGet() {}

    public static void main(String[] args) throws IOException, InterruptedException {
        try (SteleClient client = SteleClient.connect(new ClientContext().endpoints(args[0]))) {
            long revision = client.kv().put("key", "value").join().header().revision();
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
            Arrays.sort(timesNs);
            Files.writeString(Path.of(args[1]), Long.toString(timesNs[COUNT / 2] / 1000));
        }
    }
}
