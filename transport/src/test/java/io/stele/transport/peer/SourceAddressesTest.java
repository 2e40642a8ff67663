package io.stele.transport.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.net.InetAddress;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SourceAddressesTest {
    /** Its addresses end in 1 or 2, and the routing table prefers 1. The first two bytes tell the interface. */
    private static final class FakeNetwork implements SourceAddresses.Network {
        @Override
        public InetAddress routedSource(InetAddress destination) {
            return ip(destination.getHostAddress().replaceAll("9$", "1"));
        }

        @Override
        public boolean canSend(InetAddress source, InetAddress destination) {
            return source.getHostAddress().matches(".*[012]");
        }

        @Override
        public boolean isOnOtherNetwork(InetAddress source, InetAddress routed) {
            return source.getAddress()[1] != routed.getAddress()[1];
        }
    }

    @ParameterizedTest
    @CsvSource({
        "an alias,                  10.0.0.2,          0.0.0.0,  10.0.0.9,  10.0.0.2",
        "a second IPv6 address,     10.0.0.2 fd00::2,  ::,       fd00::9,   fd00::2",
        "the routed address,        10.0.0.2 10.0.0.1, 0.0.0.0,  10.0.0.9,",
        "the peer's network,        10.1.0.2 10.0.0.2, 0.0.0.0,  10.0.0.9,  10.0.0.2",
        "only another network,      10.1.0.2,          0.0.0.0,  10.0.0.9,  10.1.0.2",
        "another family,            fd00::2,           ::,       10.0.0.9,",
        "NAT to a wildcard,         192.0.2.7,         0.0.0.0,  10.0.0.9,",
        "NAT to an alias,           192.0.2.7,         10.0.0.2, 10.0.0.9,  10.0.0.2",
        "a proxy on another network, 192.0.2.7,        10.1.0.2, 10.0.0.9,",
        "a name for loopback,       localhost,         0.0.0.0,  10.0.0.9,",
        "a peer behind a local proxy, 10.0.0.2,        0.0.0.0,  127.0.0.9,",
        "a name on another network, localhost,         0.0.0.0,  127.1.0.9,",
        "a name that is listened on, localhost,        127.0.0.1, 127.1.0.9, 127.0.0.1"
    })
    void shouldChooseTheAddressThatPeersExpect(
            String host, String advertised, String listened, String destination, String expected) {
        SourceAddresses sources = new SourceAddresses(urls(advertised), urls(listened), new FakeNetwork());
        sources.resolve();

        assertEquals(expected == null ? null : ip(expected), sources.choose(ip(destination)), host);
    }

    @Test
    void shouldFollowTheMemberList() {
        SourceAddresses sources = new SourceAddresses(urls("127.0.0.1"), urls("0.0.0.0"), new FakeNetwork());
        assertNull(sources.choose(ip("10.0.0.9")));

        sources.onListed(urls("10.0.0.2"));

        assertEquals(ip("10.0.0.2"), sources.choose(ip("10.0.0.9")));
    }

    private static List<PeerAddress> urls(String hosts) {
        return Stream.of(hosts.split(" "))
                .map(host -> new PeerAddress(host, 2380))
                .toList();
    }

    private static InetAddress ip(String literal) {
        return PeerTarget.literals(urls(literal)).get(0).address().getAddress();
    }
}
