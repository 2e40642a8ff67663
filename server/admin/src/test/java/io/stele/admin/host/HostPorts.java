package io.stele.admin.host;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/** Finds the four consecutive ports of a host, below those that the kernel and the other tests choose from. */
public final class HostPorts {
    private static final int COUNT = 4;
    private static final AtomicInteger NEXT =
            new AtomicInteger(5000 + (int) (ProcessHandle.current().pid() % 30) * 100);

    private HostPorts() {}

    /** The first of them. */
    public static int free() {
        return IntStream.generate(() -> NEXT.getAndAdd(COUNT))
                .filter(first -> IntStream.range(first, first + COUNT).allMatch(HostPorts::isFree))
                .findFirst()
                .orElseThrow();
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return socket.isBound();
        } catch (IOException e) {
            return false;
        }
    }
}
