package io.stele.perf.fleet;

import com.sun.management.UnixOperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.Optional;

/** Finds the limits of the generator's own host, so that they are not taken for the server's. */
final class GeneratorHost {
    static final String ADVICE = ": run several generators, and merge their reports";

    private GeneratorHost() {}

    /** Says so if this process cannot open so many more sockets. */
    static Optional<String> lacksDescriptors(long sockets) {
        if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix) {
            long free = unix.getMaxFileDescriptorCount() - unix.getOpenFileDescriptorCount();
            if (sockets > free) {
                return Optional.of("the fleet needs " + sockets + " file descriptors, and the generator has " + free
                        + " left" + ADVICE);
            }
        }
        return Optional.empty();
    }

    /** Begins a connection to each endpoint, because the clients' own failures do not tell the cause by a type. */
    static Optional<String> cannotDial(List<String> endpoints) {
        for (String endpoint : endpoints) {
            try (SocketChannel socket = SocketChannel.open()) {
                socket.configureBlocking(false);
                if (!hasPort(socket, endpoint)) {
                    return Optional.of("the generator's host has no local port left for " + endpoint
                            + ": run generators on several hosts, and merge their reports");
                }
            } catch (IOException e) {
                return Optional.of("the generator cannot open another socket (" + e.getMessage() + ")" + ADVICE);
            }
        }
        return Optional.empty();
    }

    private static boolean hasPort(SocketChannel socket, String endpoint) {
        int colon = endpoint.lastIndexOf(':');
        try {
            socket.connect(new InetSocketAddress(
                    endpoint.substring(0, Math.max(0, colon)), Integer.parseInt(endpoint.substring(colon + 1))));
            return true;
        } catch (IOException | IllegalArgumentException e) {
            return !(e instanceof BindException); // the clients report any other cause
        }
    }
}
