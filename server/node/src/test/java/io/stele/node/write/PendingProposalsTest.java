package io.stele.node.write;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.node.queue.TestEnvelopes;
import org.junit.jupiter.api.Test;

final class PendingProposalsTest {
    @Test
    void shouldMatchEntriesByIndexAndTerm() {
        PendingProposals pending = new PendingProposals(4);
        assertFalse(pending.isNext(1, 1));
        pending.add(5, 2, TestEnvelopes.envelope(10, 100, ""), 0);
        pending.add(6, 2, TestEnvelopes.envelope(11, 101, ""), 0);
        assertFalse(pending.isNext(4, 2), "not proposed here");
        assertTrue(pending.isNext(5, 2));
        assertTrue(pending.removeOldest().is(10, 100));
        assertFalse(pending.isNext(6, 3), "another leader's entry");
        assertTrue(pending.isOvertaken(6, 3));
        assertTrue(pending.isOvertaken(7, 2));
        assertFalse(pending.isOvertaken(6, 2));
        pending.removeOldest();
        assertEquals(0, pending.count());
        assertFalse(pending.isOvertaken(9, 9));
    }

    @Test
    void shouldDropTheNewestProposals() {
        PendingProposals pending = new PendingProposals(4);
        for (int i = 5; i <= 7; i++) {
            pending.add(i, 2, TestEnvelopes.envelope(10 + i, 100 + i, ""), 0);
        }
        assertFalse(pending.ends(8));
        assertTrue(pending.ends(6));
        assertTrue(pending.removeNewest().is(17, 107));
        assertFalse(pending.ends(7));
        pending.add(7, 3, TestEnvelopes.envelope(20, 200, ""), 0);
        pending.removeOldest();
        assertEquals(2, pending.count());
        pending.removeNewest();
        pending.removeNewest();
        assertFalse(pending.ends(0));
    }

    @Test
    void shouldWrapAroundWithinItsCapacity() {
        PendingProposals pending = new PendingProposals(4);
        for (int i = 0; i < 4; i++) {
            pending.add(i, 1, TestEnvelopes.envelope(i, i, ""), 0);
        }
        assertTrue(pending.isFull());
        for (int i = 0; i < 100; i++) {
            assertTrue(pending.isNext(i, 1));
            assertEquals(i, pending.removeOldest().correlationId());
            assertFalse(pending.isFull());
            pending.add(i + 4, 1, TestEnvelopes.envelope(i + 4, i + 4, ""), 0);
        }
    }
}
