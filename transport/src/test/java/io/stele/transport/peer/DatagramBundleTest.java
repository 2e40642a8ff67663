package io.stele.transport.peer;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class DatagramBundleTest {
    private static final int MTU = 1184;

    private final List<Integer> lengths = new ArrayList<>();
    private final ByteArrayOutputStream sent = new ByteArrayOutputStream();
    private final UnsafeBuffer heartbeat = packet(32);
    private final UnsafeBuffer status = packet(36);
    private boolean isSocketFull;
    private final DatagramBundle bundle = new DatagramBundle(MTU, (payload, at, length) -> {
        if (!isSocketFull) {
            lengths.add(length);
            byte[] bytes = new byte[length];
            payload.get(at, bytes);
            sent.writeBytes(bytes);
        }
        return !isSocketFull;
    });

    @Test
    void shouldSendEachPacketThatItTookOnceAndInOrder() {
        Random random = new Random(1);
        ByteArrayOutputStream taken = new ByteArrayOutputStream();
        for (int i = 0; i < 2000; i++) {
            UnsafeBuffer packet = packet(Math.min(MTU, 32 + random.nextInt(1500)));
            random.nextBytes(packet.byteArray());
            isSocketFull = random.nextInt(4) == 0;
            if (bundle.add(packet)) {
                taken.writeBytes(packet.byteArray());
            } else {
                assertTrue(isSocketFull);
            }
            if (random.nextInt(3) == 0) {
                bundle.flush(0);
                assertTrue(isSocketFull || sent.size() == taken.size());
            }
        }
        isSocketFull = false;
        bundle.flush(0);
        assertArrayEquals(taken.toByteArray(), sent.toByteArray());
    }

    @Test
    void shouldSendRepeatsWithTheNextPacket() {
        repeatAll();
        bundle.flush(1);
        bundle.add(packet(64));
        bundle.flush(2);
        bundle.flush(DatagramBundle.WAIT_NS_MAX);
        assertEquals(List.of(64 + 2 * (32 + 36)), lengths);
    }

    @Test
    void shouldSendRepeatsOnTimeWhenEveryDatagramIsFull() {
        repeatAll();
        bundle.add(packet(MTU));
        bundle.flush(DatagramBundle.WAIT_NS_MAX - 1);
        bundle.add(packet(MTU));
        bundle.flush(DatagramBundle.WAIT_NS_MAX);
        assertEquals(List.of(MTU, MTU, 2 * (32 + 36)), lengths);
    }

    /** The follower's fast election waits for the refusal of this datagram. */
    @Test
    void shouldCountTheWaitOfARepeatFromTheLastNews() {
        long waitNs = DatagramBundle.WAIT_NS_MAX;
        assertFalse(bundle.defer(StreamKind.BULK, heartbeat, 0));
        bundle.add(packet(64));
        bundle.flush(0);
        assertTrue(bundle.defer(StreamKind.BULK, heartbeat, waitNs - 1));
        bundle.flush(waitNs - 1);
        assertEquals(List.of(64), lengths);
        bundle.flush(waitNs);
        assertEquals(List.of(64, 32), lengths);

        assertTrue(bundle.defer(StreamKind.BULK, heartbeat, 2 * waitNs));
        bundle.flush(3 * waitNs - 1);
        assertEquals(List.of(64, 32), lengths, "between idle members, a repeat waits for the other repeats");
        bundle.flush(3 * waitNs);
        assertEquals(List.of(64, 32, 32), lengths);
    }

    @Test
    void shouldDeferNeitherNewsNorALateRepeat() {
        repeatAll();
        status.putInt(20, 4096);
        assertFalse(bundle.defer(StreamKind.BULK, status, 1));
        assertFalse(bundle.defer(StreamKind.BULK, heartbeat, DatagramBundle.REPEAT_INTERVAL_NS_MAX));
    }

    private void repeatAll() {
        for (StreamKind kind : StreamKind.values()) {
            for (UnsafeBuffer packet : List.of(heartbeat, status)) {
                assertFalse(bundle.defer(kind, packet, 0));
                assertTrue(bundle.defer(kind, packet, 0));
            }
        }
    }

    private static UnsafeBuffer packet(int length) {
        return new UnsafeBuffer(new byte[length]);
    }
}
