package io.stele.transport.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class ReplayWindowTest {
    @Test
    void shouldAcceptEachRecentNumberOnce() {
        Random random = new Random(1);
        ReplayWindow window = new ReplayWindow();
        TreeSet<Long> seen = new TreeSet<>();
        seen.add(0L);
        for (int i = 0; i < 100_000; i++) {
            int ahead = random.nextInt(500) == 0 ? 3 * ReplayWindow.LENGTH : 100;
            long sequence = seen.last() - ReplayWindow.LENGTH - 50 + random.nextInt(ReplayWindow.LENGTH + ahead);
            boolean isNew = sequence > Math.max(0, seen.last() - ReplayWindow.LENGTH) && seen.add(sequence);
            assertEquals(isNew, window.isNew(sequence), "step " + i);
            if (isNew) {
                window.add(sequence);
            }
        }
    }
}
