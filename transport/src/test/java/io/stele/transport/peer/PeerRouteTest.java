package io.stele.transport.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.exceptions.AeronException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** When a route opens its streams. The test controls the clock. */
class PeerRouteTest {
    private final List<Long> openedS = new ArrayList<>();
    private final List<String> said = new ArrayList<>();
    private long nowNs;
    private boolean hasWay = true;

    private final PeerLinkContext context = new PeerLinkContext().log(said::add);
    private final PeerRoute route = new PeerRoute(
            new PeerStream[] {stream(StreamKind.URGENT), stream(StreamKind.BULK)},
            this::open,
            context,
            Assertions::fail);

    private static PeerStream stream(StreamKind streamKind) {
        PeerKeys keys = new PeerKeys(false, () -> 0);
        keys.onUrls(false, false, 0);
        return new PeerStream(2, streamKind, new FrameSealer(new PeerIdentity(1, 1, 1)), new PieceNumberer(), keys);
    }

    private void start() {
        route.update("b", List.of(new PeerAddress("10.0.0.2", 2380)), nowNs);
        route.onTick(nowNs);
    }

    private void open(PeerStream[] streams, InetSocketAddress address) {
        openedS.add(TimeUnit.NANOSECONDS.toSeconds(nowNs));
        if (!hasWay) {
            throw new AeronException("no way to " + PeerTarget.endpoint(address));
        }
    }

    private void takeCareUntil(long seconds) {
        while (nowNs < TimeUnit.SECONDS.toNanos(seconds)) {
            nowNs += TimeUnit.MILLISECONDS.toNanos(100);
            route.onTick(nowNs);
        }
    }

    @Test
    @Timeout(60)
    void shouldBlameUdpWhenTheTcpPortIsOpen() throws InterruptedException {
        context.isTcpPortOpen = address -> true;
        start();

        for (int seconds = 1; said.stream().noneMatch(line -> line.contains("allow UDP")); seconds++) {
            takeCareUntil(seconds);
            Thread.sleep(1); // the port check runs on another thread
        }

        assertTrue(said.get(0).startsWith("member b (2) at 10.0.0.2:2380 has been unreachable"), said.get(0));
    }

    /** Each failure takes space in the driver's log, and the overflow would go to standard error. */
    @Test
    void shouldBackOffWhileThereIsNoRoute() {
        hasWay = false;
        start();
        takeCareUntil(21);
        assertEquals(List.of(0L, 5L, 10L, 15L, 20L), openedS);
        assertEquals(1, said.size());
        assertTrue(said.get(0).endsWith("no way to 10.0.0.2:2380"), said.get(0));
    }

    @Test
    @Timeout(60)
    void shouldKeepEncryptionAtAnAnnouncedAddressAndLeaveItOnAChallenge() throws InterruptedException {
        context.isTcpPortOpen = address -> address.getPort() == 9;
        List<PeerAddress> announced = List.of(new PeerAddress("10.0.0.12", 9, false));
        route.update("b", List.of(new PeerAddress("10.0.0.2", 2380, true)), nowNs);

        route.onAnnounced(announced, nowNs);
        while (route.target().address().getPort() != 9) {
            Thread.sleep(1); // the port check runs on another thread
            route.onTick(nowNs);
        }
        assertTrue(route.isSecure() && route.target().url().isSecure());

        route.onContested(nowNs);
        assertEquals(2380, route.target().address().getPort());
    }
}
