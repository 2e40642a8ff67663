package io.stele.transport.peer;

import static io.stele.transport.peer.SimulatedPath.DATAGRAM;
import static io.stele.transport.peer.SimulatedPath.MS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.Random;
import java.util.stream.IntStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** The congestion control on simulated paths. */
class BulkSenderTest {
    private static final int MIB = 1024 * 1024;

    static IntStream seeds() {
        return IntStream.range(0, 60);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    @Tag("slow")
    void shouldFillANarrowLinkWithoutFloodingIt(int seed) {
        Random random = new Random(seed * 0x9E3779B97F4A7C15L);
        int mbit = pick(random, 2, 5, 20, 50);
        int roundTripMs = pick(random, 1, 10, 50, 100);
        SimulatedPath path = new SimulatedPath(seed, mbit, roundTripMs, 1024 * pick(random, 16, 32, 128, 512, 4096));
        path.loss = pick(random, 0, 0, 1) / 100.0;
        path.isPolicer = mbit >= 20 && random.nextInt(3) == 0;
        SimulatedPath.Stream[] streams = new SimulatedPath.Stream[pick(random, 1, 2, 4)];
        Arrays.setAll(streams, i -> path.new Stream());

        double seconds =
                path.transfer(6 * MIB / streams.length, streams) + path.transfer(6 * MIB / streams.length, streams);

        double offered = path.offeredBytes / (12.0 * MIB);
        double used = 12.0 * MIB / seconds / path.bytesPerSecond;
        String result = mbit + " Mbit/s, " + roundTripMs + " ms: offered " + offered + ", used " + used;
        assertTrue(offered < 1.5 && used > 0.4, result);
    }

    /** With a fixed window, Aeron repairs one gap per round trip. */
    @ParameterizedTest
    @CsvSource({"50, 0.001", "50, 0.01", "200, 0.01", "10, 0.03", "50, 0.05", "50, 0.1", "50, 0.2"})
    void shouldNotTakeRandomLossForCongestion(int roundTripMs, double loss) {
        for (int seed = 0; seed < 3; seed++) {
            SimulatedPath path = new SimulatedPath(seed, 1000, roundTripMs, MIB);
            path.loss = loss;

            double roundTrips = path.transfer(8 * MIB, path.new Stream()) * 1000 / roundTripMs;

            double gaps = 8 * MIB * loss / DATAGRAM;
            assertTrue(roundTrips < 16 + gaps, "seed " + seed + ": " + roundTrips + " round trips");
            assertTrue(path.offeredBytes < 8 * MIB * 1.05 / (1 - loss), "seed " + seed + ": " + path.offeredBytes);
        }
    }

    @Test
    void shouldNotTakeABusyReceiverForAQueue() {
        SimulatedPath path = new SimulatedPath(1, 10_000, 1, MIB);
        SimulatedPath.Stream stream = path.new Stream();
        path.transfer(DATAGRAM, stream);
        path.loss = 0.01;
        path.readIntervalNs = 20 * MS;

        double seconds = path.transfer(20 * MIB, stream);

        assertTrue(seconds < 1.5, seconds + " s");
    }

    @ParameterizedTest
    @CsvSource({"1, 2", "2, 2", "4, 8"})
    void shouldPingLessOftenOnANearPath(int roundTripMs, int pingsPerWindow) {
        SimulatedPath path = new SimulatedPath(1, 10_000, roundTripMs, MIB);
        SimulatedPath.Stream stream = path.new Stream();
        int appendsPerWindow = 8;
        int windowCount = 10;

        for (int i = 0; i < windowCount * appendsPerWindow; i++) {
            double seconds = path.transfer(CongestionWindow.BYTES_INITIAL / appendsPerWindow, stream);
            assertTrue(seconds < roundTripMs / 1000.0, "append " + i + " has waited: " + seconds + " s");
            path.pause(2 * path.roundTripNs);
        }

        assertEquals(pingsPerWindow * windowCount, path.pingCount);
    }

    @Test
    void shouldSendAWholeWindowWithinARoundTripOnAFarLink() {
        SimulatedPath path = new SimulatedPath(1, 1000, 100, 4 * MIB);
        SimulatedPath.Stream stream = path.new Stream();
        path.transfer(8 * MIB, stream);

        assertEquals(2.0, path.transfer(20 * MIB, stream), 0.2);
    }

    @Test
    void shouldFollowALinkThatNarrowsFailsAndWidens() {
        SimulatedPath path = new SimulatedPath(1, 1000, 20, 256 * 1024);
        SimulatedPath.Stream stream = path.new Stream();
        double wideSeconds = path.transfer(20 * MIB, stream);

        path.bytesPerSecond /= 100;
        path.queueBytes = 32 * 1024;
        path.offeredBytes = 0;
        path.after(3000 * MS, () -> path.loss = 1);
        path.after(6000 * MS, () -> path.loss = 0);
        double narrowSeconds = path.transfer(10 * MIB, stream);
        assertTrue(narrowSeconds < 14 && path.offeredBytes < 15 * MIB, narrowSeconds + " s, " + path.offeredBytes);

        path.bytesPerSecond *= 100;
        path.queueBytes = 256 * 1024;
        path.transfer(20 * MIB, stream);
        assertTrue(path.transfer(20 * MIB, stream) < 1.2 * wideSeconds);
    }

    @Test
    void shouldIgnoreRepliesThatNameNothingItHasSent() {
        Random random = new Random(1);
        SimulatedPath path = new SimulatedPath(1, 20, 50, 128 * 1024);
        SimulatedPath.Stream stream = path.new Stream();
        for (int i = 0; i < 3000; i++) {
            path.after(i * MS, () -> {
                byte[] echo = new byte[LinkFrameDescriptor.LENGTH];
                random.nextBytes(echo);
                stream.sender.onEcho(new UnsafeBuffer(echo), path.nowNs, path.nowNs);
                stream.sender.onNak(random.nextInt(), random.nextInt() >> 12 << 4, random.nextInt());
            });
        }

        assertTrue(path.transfer(6 * MIB, stream) < 4);
    }

    @ParameterizedTest
    @CsvSource({"1, 500, 1", "1, 10000, 3", "50, 500, 2", "50, 2000, 3"})
    void shouldNotTakeReorderingForLoss(int roundTripMs, int jitterUs, int secondsMax) {
        for (int seed = 0; seed < 3; seed++) {
            SimulatedPath path = new SimulatedPath(seed, 1000, roundTripMs, 2 * MIB);
            path.jitterNs = jitterUs * 1000L;

            double seconds = path.transfer(10 * MIB, path.new Stream());

            assertTrue(seconds < secondsMax, "seed " + seed + ": " + seconds + " s");
        }
    }

    @Test
    void shouldNotFloodANarrowLinkThatReorders() {
        for (int seed = 0; seed < 3; seed++) {
            SimulatedPath path = new SimulatedPath(seed, 20, 50, 128 * 1024);
            path.jitterNs = 2 * MS;

            path.transfer(6 * MIB, path.new Stream());

            assertTrue(path.offeredBytes < 12 * MIB, "seed " + seed + ": " + path.offeredBytes);
        }
    }

    @Test
    void shouldNotKeepThePaceOfAReceiverThatWasPaused() {
        SimulatedPath path = new SimulatedPath(1, 1000, 1, MIB);
        SimulatedPath.Stream stream = path.new Stream();
        path.readIntervalNs = 8000 * MS;
        path.transfer(DATAGRAM, stream);
        path.readIntervalNs = 1;
        path.transfer(4 * DATAGRAM, stream);
        path.transfer(DATAGRAM, stream); // the late echo has arrived

        double seconds = path.transfer(MIB, stream);

        assertTrue(seconds < 0.1, seconds + " s");
    }

    private static int pick(Random random, int... values) {
        return values[random.nextInt(values.length)];
    }
}
