package io.stele.transport.server.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.UnpooledByteBufAllocator;
import io.stele.protocol.Requests;
import io.stele.protocol.codec.LeaseKeepAliveRequestEncoder;
import io.stele.protocol.codec.MessageHeaderEncoder;
import io.stele.protocol.codec.RangeRequestEncoder;
import io.stele.transport.server.limit.HeldWriters;
import io.stele.transport.server.port.Caller;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class IngressTest {
    private static final int LONG_FRAME_BYTES_MAX = 15_000;

    private final UnpooledByteBufAllocator allocator = new UnpooledByteBufAllocator(true);

    @AutoClose("free")
    private final Ingress ingress = new Ingress(8 * 1024, LONG_FRAME_BYTES_MAX, allocator);

    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
    private final ClientLinkContract.Recorder recorder = new ClientLinkContract.Recorder();

    @Test
    void shouldYieldNothingOnlyWhenItIsEmpty() {
        recorder.connected.add(1L);
        Random random = new Random(3);
        int offered = 0;
        for (int round = 0; round < 10_000; round++) {
            // Mostly single events, so that the ring's end often holds only padding.
            for (int i = random.nextInt(4) == 0 ? 3 : 1; i > 0; i--) {
                int length = Requests.put(buffer, 0, offered, "key", new byte[random.nextInt(900)]);
                offered += ingress.offerRequest(1, null, 0, 0, 0, buffer, length, Ingress.NO_TAIL) ? 1 : 0;
            }
            while (ingress.poll(recorder, 10) > 0) {
                assertTrue(recorder.correlationIds.size() <= offered);
            }
            assertEquals(offered, recorder.correlationIds.size());
        }
    }

    @Test
    void shouldRefuseWhenFullAndKeepTheOrder() {
        int length = Requests.put(buffer, 0, 1, "key", new byte[500]);
        recorder.connected.add(1L);
        int offered = 0;
        while (ingress.offerRequest(1, null, 0, 0, 0, buffer, length, Ingress.NO_TAIL)) {
            offered++;
            assertTrue(offered < 100);
        }
        assertTrue(ingress.poll(recorder, 1) == 1);
        assertTrue(ingress.offer(Ingress.DISCONNECTED, 1));
        while (ingress.poll(recorder, 10) > 0) {
            assertFalse(recorder.correlationIds.isEmpty());
        }
        assertEquals(offered, recorder.correlationIds.size());
        assertEquals(1, recorder.disconnected.size());
    }

    @Test
    void shouldQueueLongFramesWithinTheirBudgetAndInOrder() {
        recorder.connected.add(1L);
        assertTrue(ingress.offerRequest(
                1, null, 0, 0, 0, buffer, Requests.put(buffer, 0, 1, "key", new byte[20_000]), Ingress.NO_TAIL));
        assertTrue(ingress.offerRequest(
                1, null, 0, 0, 0, buffer, Requests.put(buffer, 0, 2, "key", new byte[1]), Ingress.NO_TAIL));
        int length = Requests.put(buffer, 0, 3, "key", new byte[20_000]);
        assertFalse(ingress.offerRequest(1, null, 0, 0, 0, buffer, length, Ingress.NO_TAIL));
        ingress.poll(recorder, 10);
        assertTrue(ingress.offerRequest(1, null, 0, 0, 0, buffer, length, Ingress.NO_TAIL));
        ingress.poll(recorder, 10);
        assertEquals(List.of(1L, 2L, 3L), recorder.correlationIds);
    }

    @Test
    void shouldHoldMemoryForLongFramesOnlyWhileTheyWait() {
        recorder.connected.add(1L);
        Random random = new Random(7);
        List<Long> accepted = new ArrayList<>();
        for (long id = 0; id < 5_000; id++) {
            int length =
                    Requests.put(buffer, 0, id, "key", new byte[random.nextInt(random.nextBoolean() ? 900 : 5000)]);
            if (ingress.offerRequest(1, null, 0, 0, 0, buffer, length, Ingress.NO_TAIL)) {
                accepted.add(id);
            }
            assertTrue(allocator.metric().usedDirectMemory() < LONG_FRAME_BYTES_MAX + 5100, "request " + id);
            if (random.nextInt(20) == 0) {
                ingress.poll(recorder, 1 + random.nextInt(30));
            }
        }
        while (ingress.poll(recorder, 10) > 0) {
            assertTrue(recorder.correlationIds.size() <= accepted.size());
        }
        assertEquals(accepted, recorder.correlationIds);
        assertEquals(0, allocator.metric().usedDirectMemory());
    }

    @Test
    void shouldHoldBackOnlyTheWritesOfTheHeldClients() {
        Requests.put(buffer, 0, 1, "key", new byte[1]);
        Caller heavy = new Caller("heavy", "", "10.0.0.1:1", false);
        long retryCount = ingress.retryCount();
        ingress.holdBack(new HeldWriters(Set.of("heavy"), Set.of("10.0.0.2")));

        assertTrue(ingress.retryCount() > retryCount);
        assertTrue(ingress.holdsBack(heavy, buffer, 0));
        assertTrue(ingress.holdsBack(new Caller("", "heavy", "10.0.0.3:1", false), buffer, 0));
        assertTrue(ingress.holdsBack(new Caller("", "", "10.0.0.2:7", false), buffer, 0));
        assertFalse(ingress.holdsBack(heavy.withToken("light"), buffer, 0));
        assertFalse(ingress.holdsBack(new Caller("light", "heavy", "10.0.0.20:1", false), buffer, 0));

        ingress.holdBack(HeldWriters.ALL);
        assertTrue(ingress.holdsBack(Caller.ANONYMOUS, buffer, 0));
        assertFalse(ingress.holdsBack(Caller.PROBE, buffer, 0));
        new LeaseKeepAliveRequestEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder());
        assertFalse(ingress.holdsBack(heavy, buffer, 0));
        new RangeRequestEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder());
        assertFalse(ingress.holdsBack(heavy, buffer, 0));
    }

    @Test
    void shouldBoundTheMemoryOfQueuedTokens() {
        recorder.connected.add(1L);
        Caller caller = Caller.ANONYMOUS.withToken("t".repeat(4 << 20));
        int length = Requests.put(buffer, 0, 1, "key", new byte[1]);
        assertTrue(ingress.offerRequest(1, caller, 0, 0, 0, buffer, length, Ingress.NO_TAIL));
        assertFalse(ingress.offerRequest(1, caller, 0, 0, 0, buffer, length, Ingress.NO_TAIL));
        assertTrue(ingress.offerRequest(1, null, 0, 0, 0, buffer, length, Ingress.NO_TAIL));
        ingress.poll(recorder, 10);
        assertTrue(ingress.offerRequest(1, caller, 0, 0, 0, buffer, length, Ingress.NO_TAIL));
    }
}
