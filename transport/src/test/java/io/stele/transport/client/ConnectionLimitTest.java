package io.stele.transport.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ConnectionLimitTest {
    private final List<AcceptedSocket> evicted = new ArrayList<>();
    private ConnectionLimit limit = new ConnectionLimit(10, 10, 1);
    private int port;

    private AcceptedSocket admit(ConnectionLimit.Share listener, String host) {
        InetSocketAddress remote = new InetSocketAddress(host, ++port);
        AcceptedSocket slot = limit.admit(
                listener,
                new EmbeddedChannel() {
                    @Override
                    public SocketAddress remoteAddress() {
                        return remote;
                    }
                },
                evicted::add);
        if (slot != null) {
            limit.onRegistered(slot);
        }
        return slot;
    }

    private AcceptedSocket admitUser(ConnectionLimit.Share listener, String host) {
        AcceptedSocket slot = admit(listener, host);
        limit.onAuthenticated(slot.address);
        return slot;
    }

    @Test
    void shouldBoundOpenSocketsIncludingRefusedOnes() {
        ConnectionLimit.Share listener = limit.addListener();
        AcceptedSocket last = null;
        for (int i = 0; i < 10 + ConnectionLimit.REFUSALS_MAX; i++) {
            last = admitUser(listener, "127.0.0.1");
            assertEquals(i < 10, last.refusal == null);
        }
        assertNull(admit(listener, "127.0.0.1"));
        limit.leave(last);
        assertNotNull(admit(listener, "127.0.0.1"));
        assertEquals(List.of(), evicted);
    }

    @Test
    void shouldEvictTheOldestUnauthenticatedConnectionOfTheLargestAddress() {
        ConnectionLimit.Share listener = limit.addListener();
        admit(listener, "127.0.0.1");
        admitUser(listener, "127.0.0.2");
        List<AcceptedSocket> idle = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            idle.add(admit(listener, "127.0.0.2"));
        }
        assertNull(admit(listener, "127.0.0.3").refusal);
        assertNull(admit(listener, "127.0.0.2").refusal);
        assertEquals(idle.subList(0, 2), evicted);
        evicted.forEach(limit::leave);
        assertEquals(10, limit.count());
    }

    @Test
    void shouldEvictWithinAnAddressThatIsAtItsLimit() {
        limit = new ConnectionLimit(10, 2, 1);
        ConnectionLimit.Share listener = limit.addListener();
        admit(listener, "127.0.0.2");
        admitUser(listener, "127.0.0.1");
        AcceptedSocket idle = admit(listener, "127.0.0.1");
        assertNull(admitUser(listener, "127.0.0.1").refusal);
        assertEquals("the limit of 2 connections for one address is reached", admit(listener, "127.0.0.1").refusal);
        assertEquals(List.of(idle), evicted);
    }

    @Test
    void shouldKeepAReserveForEachListener() {
        limit = new ConnectionLimit(100, 100, 2);
        ConnectionLimit.Share flooded = limit.addListener();
        ConnectionLimit.Share other = limit.addListener();
        for (int i = 0; i <= 90; i++) {
            assertEquals(i < 90, admitUser(flooded, "127.0.0.1").refusal == null);
        }
        for (int i = 0; i <= 10; i++) {
            assertEquals(i < 10, admitUser(other, "127.0.0.1").refusal == null);
        }
    }

    @Test
    void shouldBoundLongTokensAndStillTakeOrdinaryOnes() {
        String large = "t".repeat(3 << 20);
        assertTrue(limit.replaceToken("", large));
        assertFalse(limit.replaceToken("", large));
        assertTrue(limit.replaceToken("", "t".repeat(1000)));
        assertTrue(limit.replaceToken(large, ""));
        assertTrue(limit.replaceToken("", large));
    }
}
