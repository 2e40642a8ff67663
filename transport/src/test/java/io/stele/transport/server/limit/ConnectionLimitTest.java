package io.stele.transport.server.limit;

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
    private final ClientBudget budget = new ClientBudget(1 << 24);
    private ConnectionLimit limit = new ConnectionLimit(10, 10, 1, budget);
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
        ConnectionLimit.Share listener = limit.addListener(false);
        AcceptedSocket last = null;
        for (int i = 0; i < 10 + ConnectionLimit.REFUSALS_MAX; i++) {
            last = admitUser(listener, "127.0.0." + i);
            assertEquals(i < 10, last.refusal == null);
        }
        assertNull(admit(listener, "127.0.0.1"));
        limit.leave(last);
        assertNotNull(admit(listener, "127.0.0.1"));
        assertEquals(List.of(), evicted);
    }

    @Test
    void shouldEvictTheOldestUnauthenticatedConnectionOfTheLargestAddress() {
        ConnectionLimit.Share listener = limit.addListener(false);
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
        limit = new ConnectionLimit(10, 2, 1, budget);
        ConnectionLimit.Share listener = limit.addListener(false);
        admit(listener, "127.0.0.2");
        admitUser(listener, "127.0.0.1");
        AcceptedSocket idle = admit(listener, "127.0.0.1");
        assertNull(admitUser(listener, "127.0.0.1").refusal);
        assertEquals("the limit of 2 connections for one address is reached", admit(listener, "127.0.0.1").refusal);
        assertEquals(List.of(idle), evicted);
    }

    @Test
    void shouldCountAnIpv6NetworkAsOneAddressWhileItHasConnections() {
        limit = new ConnectionLimit(10, 1, 1, budget);
        ConnectionLimit.Share listener = limit.addListener(false);
        AcceptedSocket first = admitUser(listener, "2001:db8::1");
        assertNotNull(admitUser(listener, "2001:db8::ffff:1").refusal);
        assertNull(admitUser(listener, "2001:db8:1::1").refusal);
        limit.leave(first);
        assertNull(admitUser(listener, "2001:db8::2").refusal);
    }

    @Test
    void shouldGiveUnauthenticatedConnectionsOnlyOneShareForTheirPartialRequests() {
        MemoryAccount account = new MemoryAccount(6400, 64_000, () -> false);
        PartialBudget partial = new PartialBudget(account, 1000);
        ConnectionLimit.Share listener = limit.addListener(false);
        AcceptedSocket first = admit(listener, "127.0.0.1");
        PartialBudget.Holder flooding = partial.open(first.channel, () -> {});
        PartialBudget.Holder other = partial.open(admit(listener, "127.0.0.2").channel, () -> {});
        assertTrue(flooding.tryHold(4900) && other.tryHold(1000));
        assertFalse(flooding.tryHold(4901) || other.tryHold(2000));

        limit.onAuthenticated(first);
        assertTrue(flooding.tryHold(40_000) && other.tryHold(4900));
        flooding.release(40_000);
        other.release(4900);
        assertEquals(0, account.bytes());
    }

    @Test
    void shouldLeavePlacesToTheOtherListeners() {
        limit = new ConnectionLimit(100, 100, 2, budget);
        ConnectionLimit.Share flooded = limit.addListener(false);
        ConnectionLimit.Share other = limit.addListener(false);
        for (int i = 0; i <= 88; i++) {
            assertEquals(i < 88, admitUser(flooded, "127.0.0." + i).refusal == null);
        }
        for (int i = 0; i <= 11; i++) {
            assertEquals(i < 11, admitUser(other, "127.0.0." + i).refusal == null);
        }
    }

    @Test
    void shouldLetOneAddressTakeNearlyAllAndKeepTheRestForOthers() {
        limit = new ConnectionLimit(1600, Integer.MAX_VALUE, 1, budget);
        ConnectionLimit.Share listener = limit.addListener(false);
        AcceptedSocket loggingIn = admit(listener, "127.0.0.2");
        for (int i = 0; i < 1410; i++) {
            assertEquals(i < 1400, admitUser(listener, "127.0.0.1").refusal == null, "connection " + i);
        }
        assertNull(loggingIn.refusal);
        assertNull(admitUser(listener, "127.0.0.3").refusal);
        assertEquals(List.of(), evicted);
    }

    @Test
    void shouldRefuseConnectionsThatTheHeapCannotHold() {
        limit = new ConnectionLimit(10_000, 10_000, 1, budget);
        ConnectionLimit.Share listener = limit.addListener(true);
        List<AcceptedSocket> sockets = new ArrayList<>();
        do {
            sockets.add(admitUser(listener, "127.0.0.1"));
        } while (sockets.get(sockets.size() - 1).refusal == null);
        assertTrue(sockets.get(sockets.size() - 1).refusal.contains("--max-client-bytes"));
        sockets.add(admitUser(listener, "127.0.0.2"));
        assertNull(sockets.get(sockets.size() - 1).refusal);
        sockets.forEach(limit::leave);
        assertEquals(0, budget.bytes());
    }
}
