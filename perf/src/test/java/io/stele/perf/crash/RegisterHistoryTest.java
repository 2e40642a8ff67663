package io.stele.perf.crash;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import org.junit.jupiter.api.Test;

final class RegisterHistoryTest {
    @Test
    void shouldReportNonLinearizableReads() {
        RegisterHistory history = new RegisterHistory();
        assertEquals(1, history.onSend());
        long early = history.onRead();
        history.onAcknowledged(1);
        assertNull(history.check("k", early, 0, 0), "it began before the write was acknowledged");
        assertNotNull(history.check("k", history.onRead(), 0, 0), "stale");
        assertEquals(2, history.onSend());
        assertNull(history.check("k", history.onRead(), 2, 2), "under way");
        assertNotNull(history.check("k", history.onRead(), 1, 1), "a client has already read 2");
        assertNotNull(history.check("k", history.onRead(), 2, 3), "done twice");
        assertNotNull(history.check("k", history.onRead(), 3, 3), "never sent");
    }
}
