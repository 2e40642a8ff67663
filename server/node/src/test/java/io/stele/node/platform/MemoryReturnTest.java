package io.stele.node.platform;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class MemoryReturnTest {
    private static final long SECOND_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long INTERVAL_SECONDS = MemoryReturn.INTERVAL_NS / SECOND_NS;

    @Test
    void shouldReturnWhatEachBurstLeftAndNeverPauseASteadyOrBusyMember() {
        for (long seed = 0; seed < 200; seed++) {
            Random random = new Random(seed);
            Model process = new Model();
            for (int burst = 0; burst < 10; burst++) {
                process.run(INTERVAL_SECONDS, 1.0, 0);
                int returnCount = process.returnCount;
                process.run(random.nextInt(100), 1.0, random.nextInt(4 << 20));
                assertEquals(returnCount, process.returnCount, "paused under load, seed " + seed);

                process.run(2 * INTERVAL_SECONDS, random.nextDouble() / 4, 0);
                assertTrue(process.garbageBytes < MemoryReturn.GROWTH_BYTES_MIN, "not returned, seed " + seed);
                assertTrue(process.returnCount <= returnCount + 1, "paused twice, seed " + seed);

                returnCount = process.returnCount;
                process.run(random.nextInt(1000), random.nextDouble() / 4, 0);
                assertEquals(returnCount, process.returnCount, "paused without growth, seed " + seed);
            }
        }
    }

    @Test
    void shouldNotCollectAgainForMemoryThatIsInUse() {
        Model process = new Model();
        process.run(INTERVAL_SECONDS, 0.1, 0);
        assertEquals(1, process.returnCount, "what the start has left");
        process.liveBytes += 200 << 20;
        process.run(100 * INTERVAL_SECONDS, 0.1, 0);
        assertEquals(2, process.returnCount);
    }

    @Test
    void shouldClearOnlyTheDiscardedRangeOfAFile(@TempDir Path directory) throws IOException {
        assumeTrue(LinuxPageCache.INSTANCE.load(true), "needs Linux and JNA");
        int step = 64 * 1024;
        byte[] bytes = new byte[3 * step];
        new Random(1).nextBytes(bytes);
        Path file = Files.write(directory.resolve("buffer"), bytes);

        try (var open = LinuxMemory.INSTANCE.open(file)) {
            open.discard(step, step);
            open.allocate(0, 4L * step);
        }

        Arrays.fill(bytes, step, 2 * step, (byte) 0);
        assertArrayEquals(bytes, Files.readAllBytes(file));
        assertTrue(LinuxMemory.INSTANCE.anonymousBytes() > 1 << 20);
    }

    @Test
    void shouldReadHowLongItsThreadsHaveWaited() {
        assumeTrue(Files.exists(Path.of("/proc/thread-self/schedstat")), "needs the scheduler's statistics");
        assertTrue(ThreadScheduling.runQueueNs() > 0);
    }

    private static final class Model implements MemoryReturn.Usage {
        private long liveBytes = 100 << 20;
        private long garbageBytes;
        private long nowNs;
        private long cpuNs;
        private int returnCount;
        private final MemoryReturn memory = new MemoryReturn(this, 0);

        void run(long seconds, double cores, long garbageBytesPerSecond) {
            for (long second = 0; second < seconds; second++) {
                nowNs += SECOND_NS;
                cpuNs += (long) (cores * SECOND_NS);
                garbageBytes += garbageBytesPerSecond;
                memory.poll(nowNs);
            }
        }

        @Override
        public long cpuNs() {
            return cpuNs;
        }

        @Override
        public long residentBytes() {
            return liveBytes + garbageBytes;
        }

        @Override
        public void giveBack() {
            garbageBytes = 0;
            returnCount++;
        }
    }
}
