package io.stele.transport.client;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Counts the connections of each remote address. IPv6 addresses count by their /64 prefix, because a host can choose
 * the rest freely.
 */
final class AddressCounts {
    private static final int NETWORK_BYTES = 8;

    private final ConcurrentHashMap<InetAddress, Integer> counts = new ConcurrentHashMap<>();

    /** The key under which an address is counted, or null for an unknown address, which is not counted. */
    static InetAddress key(SocketAddress remote) {
        if (!(remote instanceof InetSocketAddress socketAddress)) {
            return null;
        }
        InetAddress address = socketAddress.getAddress();
        if (!(address instanceof Inet6Address)) {
            return address;
        }
        byte[] bytes = address.getAddress();
        Arrays.fill(bytes, NETWORK_BYTES, bytes.length, (byte) 0);
        try {
            return InetAddress.getByAddress(bytes);
        } catch (UnknownHostException e) {
            throw new AssertionError("an address of " + bytes.length + " bytes", e);
        }
    }

    /** Counts a connection, and returns the address's new total. */
    int add(InetAddress key) {
        return key == null ? 0 : counts.merge(key, 1, Integer::sum);
    }

    int count(InetAddress key) {
        return key == null ? 0 : counts.getOrDefault(key, 0);
    }

    void remove(InetAddress key) {
        if (key != null) {
            counts.computeIfPresent(key, (address, count) -> count == 1 ? null : count - 1);
        }
    }
}
