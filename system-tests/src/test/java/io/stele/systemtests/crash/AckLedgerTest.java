package io.stele.systemtests.crash;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import org.junit.jupiter.api.Test;

final class AckLedgerTest {
    @Test
    void shouldReportLostAndInventedWrites() {
        AckLedger ledger = new AckLedger(1);
        assertEquals(1, ledger.onSend(0));
        ledger.onAcknowledged(0, 1);
        assertEquals(2, ledger.onSend(0));
        assertNotNull(ledger.verify(0, 0), "lost");
        assertNull(ledger.verify(0, 1), "the unanswered write did not happen");
        assertNull(ledger.verify(0, 2), "it did happen");
        assertNotNull(ledger.verify(0, 3), "never sent");
        ledger.settle(0, 2);
        assertNotNull(ledger.verify(0, 1));
    }
}
