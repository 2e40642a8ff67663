package io.stele.testkit.process;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;

/** Finds free loopback ports below the usual ephemeral range, so that a stopped member gets its ports back. */
final class Ports {
    private static final int LOWEST = 20_000;
    private static final int ABOVE_HIGHEST = 32_768;
    private static final int ATTEMPTS_MAX = 10_000;

    private Ports() {}

    static int[] find(int count) {
        int[] ports = ThreadLocalRandom.current()
                .ints(ATTEMPTS_MAX, LOWEST, ABOVE_HIGHEST)
                .distinct()
                .filter(Ports::isFree)
                .limit(count)
                .toArray();
        if (ports.length < count) {
            throw new IllegalStateException("cannot find " + count + " free loopback ports above " + LOWEST);
        }
        return ports;
    }

    private static boolean isFree(int port) {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        try (ServerSocket tcp = new ServerSocket(port, 1, loopback);
                DatagramSocket udp = new DatagramSocket(port, loopback)) {
            return tcp.isBound() && udp.isBound();
        } catch (IOException e) {
            return false;
        }
    }
}
