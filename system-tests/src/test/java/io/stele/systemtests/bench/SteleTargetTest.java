package io.stele.systemtests.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stele.perf.load.Access;
import io.stele.perf.load.Completion;
import io.stele.perf.load.LoadClient;
import io.stele.perf.load.Target;
import io.stele.perf.target.Targets;
import io.stele.systemtests.SmallNode;
import io.stele.testkit.EmbeddedStele;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class SteleTargetTest {
    private static final int COUNT = 3000;
    private static final int LENGTH = 10_000;

    private final ConcurrentLinkedQueue<String> failures = new ConcurrentLinkedQueue<>();
    private final CountDownLatch open = new CountDownLatch(COUNT);

    /** Each put starts the next one of its chain, on the network thread. */
    private final class Chain implements Completion {
        private final LoadClient loadClient;
        private final byte[] key;
        private int left;

        Chain(LoadClient loadClient, int number, int length) {
            this.loadClient = loadClient;
            key = ("chain" + number).getBytes(StandardCharsets.US_ASCII);
            left = length;
        }

        void next() {
            if (left-- > 0) {
                loadClient.put(key, new byte[LENGTH], 0, LENGTH, this);
            }
        }

        @Override
        public void onSuccess(long keyCount, long bytes) {
            open.countDown();
            next();
        }

        @Override
        public void onFailure(String reason) {
            failures.add(reason);
            open.countDown();
            next();
        }
    }

    @Test
    @Tag("slow")
    void shouldBeSlowAndNotRefusedWhenTheLoadIsMoreThanAConnectionTakes(@TempDir Path directory)
            throws InterruptedException {
        try (EmbeddedStele server = SmallNode.start(directory);
                Target target = Targets.open("stele", List.of(SmallNode.address(server)), Access.PLAINTEXT, 1, 1);
                LoadClient loadClient = target.connect()) {
            for (int i = 0; i < COUNT / 3; i++) {
                new Chain(loadClient, i, 3).next();
            }
            open.await();
            assertEquals(List.of(), List.copyOf(failures));
        }
    }
}
