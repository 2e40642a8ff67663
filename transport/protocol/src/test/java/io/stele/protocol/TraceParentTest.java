package io.stele.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.Arrays;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Test;

final class TraceParentTest {
    private static final String IDS = "-f123456789abcdef0000000000000001-80000000000000aa-";
    private static final TraceParent PARENT = new TraceParent(0xf123456789abcdefL, 1, 0x80000000000000aaL, true);

    @Test
    void shouldParseAndPrintTheHeader() {
        assertEquals("00" + IDS + "01", PARENT.toString());
        assertEquals(PARENT, TraceParent.parse("00" + IDS + "03"));
        assertEquals(PARENT, TraceParent.parse("01" + IDS + "01-later"));
        assertFalse(TraceParent.parse("00" + IDS + "02").isSampled());
    }

    @Test
    void shouldIgnoreInvalidHeaders() {
        for (String header : Arrays.asList(
                null,
                "",
                "00" + IDS + "0",
                "00" + IDS + "0A",
                "00" + IDS + "01-",
                "01" + IDS + "011",
                "ff" + IDS + "01",
                new TraceParent(0, 0, 1, true).toString(),
                new TraceParent(1, 1, 0, true).toString())) {
            assertNull(TraceParent.parse(header), header);
        }
    }

    @Test
    void shouldAcceptExactlyOneContextAfterARequest() {
        HeapBuffer put = new HeapBuffer();
        DirectBuffer frame = TracedFrame.of(put, 0, Requests.put(put, 0, 1, "key", new byte[3]), PARENT);
        DirectBuffer twice = TracedFrame.of(frame, 0, frame.capacity(), PARENT);

        assertEquals(PARENT, TracedFrame.parent(frame, frame.capacity()));
        for (int length = 0; length <= twice.capacity(); length++) {
            assertEquals(length == frame.capacity(), TracedFrame.isValid(twice, length), "length " + length);
        }
    }

    @Test
    void shouldNotTakeTheEndOfAValueForAContext() {
        HeapBuffer put = new HeapBuffer();
        byte[] context = TracedFrame.of(put, 0, 0, PARENT).byteArray();

        assertFalse(TracedFrame.isValid(put, Requests.put(put, 0, 1, "key", context)));
    }
}
