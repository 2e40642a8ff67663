package io.stele.node.read;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.node.queue.Envelope;
import io.stele.node.queue.TestEnvelopes;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class LinearizableReadsTest {

    private final LinearizableReads reads = new LinearizableReads(100);
    private final List<String> events = new ArrayList<>();
    private int cost = 1;
    private final LinearizableReads.Server server = new LinearizableReads.Server() {
        @Override
        public int serve(Envelope request) {
            events.add("serve " + TestEnvelopes.describe(request));
            return cost;
        }

        @Override
        public void drop(Envelope request) {
            events.add("drop " + TestEnvelopes.describe(request));
        }

        @Override
        public void expire(Envelope request) {
            events.add("expire " + TestEnvelopes.describe(request));
        }
    };

    private void add(long connectionId, String request) {
        reads.add(TestEnvelopes.envelope(connectionId, 0, request), 0);
    }

    @Test
    void shouldServeABatchOnceItIsConfirmedAndApplied() {
        add(1, "a");
        add(2, "bb");
        long first = reads.closeBatch(0);
        assertFalse(reads.wantsClosing());
        assertEquals(0, reads.serve(Long.MAX_VALUE, server), "not confirmed");
        reads.onConfirmed(first, 7, 0);
        assertEquals(0, reads.serve(6, server), "not applied");
        assertEquals(2, reads.serve(7, server));
        assertEquals(List.of("serve 1 a", "serve 2 bb"), events);
        assertEquals(0, reads.waitingCount());
    }

    /** After an outage any number of reads may be waiting. */
    @Test
    void shouldServeABoundedNumberPerCycle() {
        int count = LinearizableReads.SERVED_PER_CYCLE + 7;
        for (int i = 0; i < count; i++) {
            add(i, "r");
        }
        reads.onConfirmed(reads.closeBatch(0), 7, 0);
        assertEquals(LinearizableReads.SERVED_PER_CYCLE, reads.serve(7, server));
        assertEquals(7, reads.serve(7, server));
        assertEquals(count, events.stream().distinct().count());
    }

    @Test
    void shouldGatherReadsWhileManyBatchesWait() {
        for (int i = 0; i < LinearizableReads.BATCHES_MAX; i++) {
            add(1, "r");
            assertTrue(reads.wantsClosing());
            reads.closeBatch(0);
        }
        add(1, "r");
        assertFalse(reads.wantsClosing());
        reads.onConfirmed(100, 7, 0);
        assertEquals(1, reads.serve(7, server));
        assertTrue(reads.wantsClosing());
    }

    @Test
    void shouldKeepTheOrderOfBatchesWhicheverIsConfirmedFirst() {
        add(1, "old");
        long first = reads.closeBatch(0);
        add(1, "new");
        long second = reads.closeBatch(0);
        assertTrue(second > first, "ids are never used again");
        reads.onConfirmed(second, 5, 0);
        assertEquals(0, reads.serve(9, server));
        reads.onConfirmed(first, 4, 0);
        assertEquals(2, reads.serve(9, server));
        assertEquals(List.of("serve 1 old", "serve 1 new"), events);
    }

    @Test
    void shouldFailDroppedReads() {
        add(1, "x");
        long id = reads.closeBatch(0);
        reads.onDropped(id, server);
        reads.onConfirmed(id, 1, 0);
        assertEquals(0, reads.serve(9, server));
        assertEquals(List.of("drop 1 x"), events);
    }

    @Test
    void shouldTimeOutReadsThatAreNeverConfirmed() {
        add(1, "early");
        long early = reads.closeBatch(1000);
        add(2, "late");
        long late = reads.closeBatch(1001);
        assertEquals(0, reads.expire(999, server));
        assertEquals(1, reads.expire(1000, server));
        reads.onConfirmed(early, 1, 0);
        reads.onConfirmed(late, 1, 0);
        assertEquals(1, reads.serve(9, server));
        assertEquals(List.of("expire 1 early", "serve 2 late"), events);
    }

    @Test
    void shouldNotServeACancelledRead() {
        addWithId(1, 7);
        addWithId(2, 7);
        addWithId(2, 8);
        assertNotNull(reads.remove(2, 7));
        assertNull(reads.remove(2, 7), "only once");
        long id = reads.closeBatch(0);
        assertNotNull(reads.remove(2, 8));
        assertNull(reads.remove(3, 7));
        reads.onConfirmed(id, 1, 0);
        reads.serve(1, server);
        assertEquals(1, events.size());
        assertTrue(events.get(0).startsWith("serve 1 "));
    }

    private boolean addWithId(long connectionId, long correlationId) {
        return reads.add(TestEnvelopes.envelope(connectionId, correlationId, "r".repeat(84)), 0);
    }

    @Test
    void shouldRefuseReadsBeyondTheLimitAndReleaseTheirMemory() {
        int count = 0;
        while (addWithId(1, count)) {
            reads.closeBatch(0);
            count++;
            assertTrue(count <= LinearizableReads.BYTES_MAX / 100);
        }
        assertTrue(count > 10_000, "refused after " + count);
        assertEquals(count, reads.expire(0, server));
        assertTrue(reads.freeCount() <= LinearizableReads.FREE_MAX);
        assertTrue(addWithId(1, 1));
    }

    @Test
    void shouldReuseBatchesWithoutMixingThem() {
        for (int round = 0; round < 100; round++) {
            add(round, "r" + round);
            reads.onConfirmed(reads.closeBatch(0), round, 0);
            assertEquals(1, reads.serve(round, server));
            assertEquals("serve " + round + " r" + round, events.get(round));
        }
    }

    @Test
    void shouldServeSlowReadsOneAtATime() {
        cost = 1_000_000;
        add(1, "a");
        add(2, "b");
        reads.onConfirmed(reads.closeBatch(0), 7, 0);
        reads.serve(7, server);
        assertEquals(List.of("serve 1 a"), events);
        reads.serve(7, server);
        assertEquals(List.of("serve 1 a", "serve 2 b"), events);
    }
}
