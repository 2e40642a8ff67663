package io.stele.server.network;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.protocol.codec.GoodbyeReason;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class GoodbyeLogTest {
    private final List<String> lines = new ArrayList<>();
    private long nowNs;
    private final GoodbyeLog log = new GoodbyeLog(() -> nowNs, lines::add);

    @Test
    void shouldLogOneLineForManyClosesWithTheSameReason() {
        for (int i = 0; i < 1000; i++) {
            log.onGoodbye(GoodbyeReason.BAD_LENGTH, null, "length " + i);
            log.onGoodbye(GoodbyeReason.BAD_PREFACE, null, "bytes");
            log.onGoodbye(GoodbyeReason.CLOSING, null, "");
        }
        assertEquals(2, lines.size());
        nowNs = TimeUnit.SECONDS.toNanos(10);
        log.onGoodbye(GoodbyeReason.BAD_LENGTH, null, "length 7");
        assertEquals(3, lines.size());
        assertTrue(lines.get(2).contains("length 7 (999 similar"), lines.get(2));
    }

    @Test
    void shouldLogEachCauseOfATlsFailureUpToALimit() {
        for (int i = 0; i < 1000; i++) {
            log.onGoodbye(
                    GoodbyeReason.UNAUTHENTICATED,
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), 7),
                    "cause " + i / 10);
        }
        assertEquals(8, lines.size());
        assertEquals("closed the connection from 127.0.0.1:7: cause 1 (9 similar lines suppressed)", lines.get(1));
    }
}
