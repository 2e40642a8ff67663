package io.stele.node.platform;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ReaderThreadsTest {
    private static final int READS = 50;

    @ParameterizedTest
    @ValueSource(ints = {0, 2, 100})
    void shouldRunEachReadOnceHoweverManyThreadsTheHostAllows(int allowedCount) throws InterruptedException {
        AtomicInteger threadCount = new AtomicInteger();
        ThreadFactory threads = task -> {
            if (threadCount.incrementAndGet() > allowedCount) {
                throw new OutOfMemoryError("unable to create native thread");
            }
            return new Thread(task);
        };
        AtomicInteger runCount = new AtomicInteger();
        CountDownLatch ended = new CountDownLatch(READS);

        try (ReaderThreads readers = new ReaderThreads(threads, Wakeable.NEVER_ASLEEP)) {
            for (int i = 0; i < READS; i++) {
                readers.execute(() -> {
                    runCount.incrementAndGet();
                    ended.countDown();
                });
            }
            ended.await();
        }

        assertEquals(READS, runCount.get());
    }
}
