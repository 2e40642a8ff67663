package io.stele.gateway.grpc;

import static java.util.concurrent.TimeUnit.HOURS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.gateway.grpc.Keepalive.Action;
import io.stele.transport.server.port.FrontEndSettings;
import org.junit.jupiter.api.Test;

/** The defaults: clients may ping every 5 s; the server pings after 2 h and waits 20 s. */
class KeepaliveTest {
    private final Keepalive keepalive = new Keepalive(FrontEndSettings.DEFAULT, 0);

    @Test
    void shouldPingASilentClientAndDisconnectItIfItStaysSilent() {
        keepalive.onRead(HOURS.toNanos(1));
        assertEquals(Action.WAIT, keepalive.onTimer(HOURS.toNanos(2)));
        assertEquals(HOURS.toNanos(1), keepalive.delayNs(HOURS.toNanos(2)));
        assertEquals(Action.PING, keepalive.onTimer(HOURS.toNanos(3)));
        assertEquals(SECONDS.toNanos(20), keepalive.delayNs(HOURS.toNanos(3)));
        keepalive.onRead(HOURS.toNanos(3));
        assertEquals(Action.WAIT, keepalive.onTimer(HOURS.toNanos(3) + SECONDS.toNanos(20)));
        assertEquals(Action.PING, keepalive.onTimer(HOURS.toNanos(5)));
        assertEquals(Action.CLOSE, keepalive.onTimer(HOURS.toNanos(5) + SECONDS.toNanos(20)));
    }

    @Test
    void shouldAllowPingsAtTheMinimumIntervalAndTwoEarlyOnes() {
        for (int second = 0; second <= 100; second += 5) {
            assertTrue(keepalive.onPing(SECONDS.toNanos(second), true));
        }
        assertTrue(keepalive.onPing(SECONDS.toNanos(101), true));
        assertTrue(keepalive.onPing(SECONDS.toNanos(102), true));
        assertFalse(keepalive.onPing(SECONDS.toNanos(103), true));
    }
}
