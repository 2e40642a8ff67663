package io.stele.storage.file;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

/** The script {@code systemd-hosts hardened} has the real filters. */
class SystemCallFilterTest {
    static final class Killed {
        private Killed() {}

        public static void main(String[] args) {
            Runtime.getRuntime().halt(159);
        }
    }

    @Test
    void shouldAllowOnlyACallThatTheChildSurvives() {
        assertTrue(SystemCallFilter.succeeds(Mincore.Trial.class));
        assertFalse(SystemCallFilter.succeeds(Killed.class));
    }
}
