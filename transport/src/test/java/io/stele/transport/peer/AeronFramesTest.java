package io.stele.transport.peer;

import static io.aeron.protocol.HeaderFlyweight.HDR_TYPE_DATA;
import static io.aeron.protocol.HeaderFlyweight.HDR_TYPE_PAD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.protocol.DataHeaderFlyweight;
import java.util.Random;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class AeronFramesTest {
    private static final int TERM_LENGTH = PeerDriver.termLength(StreamKind.URGENT);

    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[1024]);

    @Test
    void shouldJoinOnlyAdjacentFramesOfOneTerm() {
        put(0, HDR_TYPE_DATA, 128, 64);
        put(128, HDR_TYPE_DATA, 33, 192);
        put(192, HDR_TYPE_PAD, TERM_LENGTH - 256, 256);
        put(224, HDR_TYPE_DATA, 0, 0);
        assertEquals(224, AeronFrames.packetLength(buffer, 0, 256));
        assertEquals(32, AeronFrames.packetLength(buffer, 224, 256));

        put(128, HDR_TYPE_DATA, 33, 224);
        assertEquals(128, AeronFrames.packetLength(buffer, 0, 256));
        put(128, HDR_TYPE_DATA, 33, 192).sessionId(6);
        assertEquals(128, AeronFrames.packetLength(buffer, 0, 256));
        put(128, HDR_TYPE_DATA, 33, 192).termId(6);
        assertEquals(128, AeronFrames.packetLength(buffer, 0, 256));
    }

    @Test
    void shouldRejectLengthsAndOffsetsOutsideTheDatagramOrTheTerm() {
        int[][] frames = {
            {HDR_TYPE_DATA, 129, 0},
            {HDR_TYPE_DATA, 31, 0},
            {HDR_TYPE_DATA, -64, 0},
            {HDR_TYPE_DATA, 64, 8},
            {HDR_TYPE_DATA, 64, -32},
            {HDR_TYPE_DATA, 64, TERM_LENGTH - 32},
            {HDR_TYPE_DATA, 0, TERM_LENGTH},
            {HDR_TYPE_DATA, Integer.MAX_VALUE, 0},
            {HDR_TYPE_PAD, TERM_LENGTH, 32},
            {HDR_TYPE_PAD, 0, 0},
            {99, 64, 0}
        };
        for (int[] frame : frames) {
            put(0, frame[0], frame[1], frame[2]);
            assertEquals(0, AeronFrames.packetLength(buffer, 0, 128), frame[1] + " at " + frame[2]);
        }
    }

    @Test
    void shouldStayWithinAnyDamagedDatagram() {
        Random random = new Random(2);
        for (int i = 0; i < 50_000; i++) {
            put(0, HDR_TYPE_DATA, 64, 0);
            put(64, HDR_TYPE_DATA, 64, 64);
            buffer.putByte(random.nextInt(2) * 64 + random.nextInt(24), (byte) random.nextInt());
            int end = random.nextInt(129);
            int length = AeronFrames.packetLength(new UnsafeBuffer(buffer, 0, end), 0, end);
            assertTrue(length >= 0 && length <= end, "step " + i);
        }
    }

    private DataHeaderFlyweight put(int at, int type, int length, int termOffset) {
        DataHeaderFlyweight header = new DataHeaderFlyweight();
        header.wrap(buffer, at, DataHeaderFlyweight.HEADER_LENGTH);
        header.version((short) 0).headerType(type).frameLength(length);
        return header.termOffset(termOffset).sessionId(5).streamId(1).termId(9);
    }
}
