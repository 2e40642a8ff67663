package io.stele.transport.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class RefusalLogTest {
    private final List<String> lines = new ArrayList<>();
    private long seconds;
    private final RefusalLog log = new RefusalLog(lines::add, () -> TimeUnit.SECONDS.toNanos(seconds));

    @Test
    void shouldStayQuietThroughRestartsButReportWhatPersists() {
        log.addPeer(2, "member b (2)");
        for (; seconds < 100; seconds += 10) {
            log.onRefused(PeerRefusal.UNCONFIRMED_BOOT_ID, 2, 1);
        }
        assertEquals(List.of(), lines);

        for (; seconds < 120; seconds++) {
            log.onRefused(PeerRefusal.PLAINTEXT, 2, 1);
        }
        assertEquals(List.of("rejected 6 frames from member b (2): " + PeerRefusal.PLAINTEXT.text()), lines);
    }

    @Test
    void shouldReportTheFirstAlteredFrameAndLimitTheRest() {
        for (int sender = 1; sender < 100; sender++) {
            log.onRefused(PeerRefusal.NOT_AUTHENTIC, sender, 1);
        }
        assertEquals(1, lines.size());
    }
}
