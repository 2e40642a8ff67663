package io.stele.transport.platform;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Locale;
import java.util.NoSuchElementException;
import java.util.Scanner;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Finds unused loopback ports below the system's ephemeral range, so that a killed server's port is still free when it
 * restarts.
 */
public final class FreePorts {
    private static final Path GIVEN_BY_THE_SYSTEM = Path.of("/proc/sys/net/ipv4/ip_local_port_range");
    private static final int LOWEST = 20_000;
    private static final int ABOVE_HIGHEST = 32_768;
    private static final int ATTEMPTS = 10_000;

    private FreePorts() {}

    /** Finds {@code count} distinct ports, each free for TCP and for UDP. */
    public static int[] find(int count) {
        int[] ports = ThreadLocalRandom.current()
                .ints(ATTEMPTS, LOWEST, aboveHighest())
                .distinct()
                .filter(FreePorts::isFree)
                .limit(count)
                .toArray();
        if (ports.length < count) {
            throw new IllegalStateException("cannot find " + count + " free loopback ports above " + LOWEST);
        }
        return ports;
    }

    private static int aboveHighest() {
        try (Scanner range = new Scanner(GIVEN_BY_THE_SYSTEM, StandardCharsets.US_ASCII)) {
            return Math.max(LOWEST + 1_000, range.useLocale(Locale.ROOT).nextInt());
        } catch (IOException | NoSuchElementException e) {
            return ABOVE_HIGHEST;
        }
    }

    private static boolean isFree(int port) {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        try (ServerSocket tcp = new ServerSocket(port, 1, loopback);
                DatagramSocket udp = new DatagramSocket(new InetSocketAddress(loopback, port))) {
            return tcp.isBound() && udp.isBound();
        } catch (IOException e) {
            return false;
        }
    }
}
