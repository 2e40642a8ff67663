package io.stele.gateway.grpc;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** A client on a narrow link, in simulated time. As in gRPC's clients, its streams take turns with one frame each. */
class UploadPaceTest {
    private static final long TICK_NS = MILLISECONDS.toNanos(10);
    private static final int FRAME_LENGTH = 16 * 1024;
    private static final int FRAMES_PER_SECOND = 100;

    private static final class Upload {
        private final long beganNs;
        private final long timeoutNs;
        private int missingFrames;

        Upload(long beganNs, long timeoutNs, int frameCount) {
            this.beganNs = beganNs;
            this.timeoutNs = timeoutNs;
            missingFrames = frameCount;
        }
    }

    private final UploadPace pace = new UploadPace(0);
    private final ArrayDeque<Upload> turns = new ArrayDeque<>();
    private boolean reportsMisses = true;
    private long nowNs;
    private int arrivedCount;
    private int refusedCount;
    private int lateCount;

    @ParameterizedTest
    @CsvSource({"1, 3, 3, 2000", "2, 10, 3, 2000", "3, 2, 1, 1000", "4, 3, 20, 5000", "5, 5, 2, 500"})
    void shouldKeepTheLinkUsefulAndThenRefuseNothing(long seed, int times, int frameCount, int timeoutMs) {
        long timeoutNs = MILLISECONDS.toNanos(timeoutMs);
        SplittableRandom random = new SplittableRandom(seed);
        offer(random, times, frameCount, timeoutNs, 5 * timeoutNs);
        arrivedCount = 0;

        offer(random, times, frameCount, timeoutNs, 10 * timeoutNs);

        double useful = (double) arrivedCount * frameCount * TICK_NS / (10 * timeoutNs);
        assertTrue(useful > 0.9, "useful share " + useful);
        offer(random, 0, frameCount, timeoutNs, 2 * timeoutNs);
        refusedCount = 0;
        for (long burstNs = 0; burstNs < timeoutNs * 9 / 10; burstNs += frameCount * TICK_NS) {
            start(timeoutNs, frameCount);
        }
        assertEquals(0, refusedCount);
        assertEquals(GrpcServer.FLOW_CONTROL_WINDOW, pace.window(nowNs));
    }

    @ParameterizedTest
    @MethodSource("lastingOverloads")
    void shouldLetNoWriteExpireInALastingOverload(long seed, int times, int frameCount, int timeoutMs) {
        long timeoutNs = MILLISECONDS.toNanos(timeoutMs);
        SplittableRandom random = new SplittableRandom(seed);
        offer(random, times, frameCount, timeoutNs, 5 * timeoutNs);
        lateCount = 0;

        offer(random, times, frameCount, timeoutNs, 100 * timeoutNs);

        assertEquals(0, lateCount);
    }

    static Stream<Arguments> lastingOverloads() {
        return LongStream.range(0, 10)
                .boxed()
                .flatMap(seed -> Stream.of(
                        Arguments.of(seed, 3, 3, 2000),
                        Arguments.of(seed, 10, 3, 2000),
                        Arguments.of(seed, 2, 1, 1000),
                        Arguments.of(seed, 3, 20, 5000),
                        Arguments.of(seed, 5, 2, 500),
                        Arguments.of(seed, 10, 8, 3000)));
    }

    /** The control. */
    @Test
    void shouldDeliverNothingInTimeWithoutRefusals() {
        reportsMisses = false;
        SplittableRandom random = new SplittableRandom(1);
        offer(random, 3, 3, SECONDS.toNanos(2), SECONDS.toNanos(10));
        arrivedCount = 0;
        offer(random, 3, 3, SECONDS.toNanos(2), SECONDS.toNanos(10));
        assertEquals(0, arrivedCount);
    }

    @Test
    void shouldShrinkTheWindowAndRefuseNoMorePatientCaller() {
        offer(new SplittableRandom(1), 3, 3, SECONDS.toNanos(2), SECONDS.toNanos(6));

        refusedCount = 0;
        for (int i = 0; i < 100; i++) {
            start(i % 2 == 0 ? SECONDS.toNanos(3) : GrpcHeaders.NO_TIMEOUT, 3);
        }

        assertEquals(0, refusedCount);
        assertTrue(pace.window(nowNs) < FRAMES_PER_SECOND * FRAME_LENGTH / 3, "more than a sixth of the timeout");
        assertFalse(pace.tryAwait(SECONDS.toNanos(2), nowNs));
    }

    /** The link is wide, so only the window limits the client: to half of it in each round trip. */
    @ParameterizedTest
    @CsvSource({"20, 100", "100, 1000", "200, 1000", "300, 2000", "500, 10000"})
    void shouldNotKeepADistantClientSlowAfterAMiss(int roundTripMs, int timeoutMs) {
        long timeoutNs = MILLISECONDS.toNanos(timeoutMs);
        long roundTripNs = MILLISECONDS.toNanos(roundTripMs);
        pace.onSettingsAcknowledged(roundTripNs);
        for (nowNs = roundTripNs; nowNs < 3 * timeoutNs + 10 * roundTripNs; nowNs += roundTripNs) {
            pace.onAbandoned(timeoutNs, timeoutNs, nowNs);
            assertTrue(pace.tryAwait(timeoutNs, nowNs));
            pace.onWaitEnded();
            pace.onRead(pace.window(nowNs) / 2);
        }
        pace.onAbandoned(timeoutNs, timeoutNs, nowNs);
        assertEquals(GrpcServer.FLOW_CONTROL_WINDOW, pace.window(nowNs));
    }

    @Test
    void shouldTakeAnEarlyCancellationForNoMiss() {
        long timeoutNs = SECONDS.toNanos(2);
        pace.onAbandoned(timeoutNs, timeoutNs / 3, nowNs);
        for (int i = 0; i < 1000; i++) {
            assertTrue(pace.tryAwait(timeoutNs, nowNs));
        }
    }

    /** It is in time once nothing is refused. */
    @Test
    void shouldStopRefusingALoaderThatReplacesEachRefusedWrite() {
        long timeoutNs = SECONDS.toNanos(2);
        pace.onAbandoned(timeoutNs, timeoutNs, nowNs);
        while (nowNs < 40 * timeoutNs) {
            refusedCount = nowNs < 3 * timeoutNs ? 0 : refusedCount;
            for (int i = turns.size(); i < 40; i++) {
                start(timeoutNs, 3);
            }
            tick();
        }
        assertEquals(0, refusedCount);
        assertEquals(0, lateCount);
    }

    private void offer(SplittableRandom random, int times, int frameCount, long timeoutNs, long durationNs) {
        long endNs = nowNs + durationNs;
        for (long dueNs = nowNs; nowNs < endNs; tick()) {
            for (; times > 0 && dueNs <= nowNs; dueNs += random.nextLong(2L * frameCount * TICK_NS / times)) {
                start(timeoutNs, frameCount);
            }
        }
    }

    private void start(long timeoutNs, int frameCount) {
        if (pace.tryAwait(timeoutNs, nowNs)) {
            turns.add(new Upload(nowNs, timeoutNs, frameCount));
        } else {
            refusedCount++;
        }
    }

    private void tick() {
        nowNs += TICK_NS;
        turns.removeIf(this::expires);
        Upload next = turns.poll();
        if (next != null) {
            pace.onRead(FRAME_LENGTH);
            if (--next.missingFrames > 0) {
                turns.add(next);
            } else {
                pace.onArrived();
                pace.onWaitEnded();
                arrivedCount++;
            }
        }
    }

    private boolean expires(Upload upload) {
        if (nowNs - upload.beganNs < upload.timeoutNs) {
            return false;
        }
        if (reportsMisses) {
            pace.onAbandoned(upload.timeoutNs, nowNs - upload.beganNs, nowNs);
        }
        pace.onWaitEnded();
        lateCount++;
        return true;
    }
}
