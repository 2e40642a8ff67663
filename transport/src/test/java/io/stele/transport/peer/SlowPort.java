package io.stele.transport.peer;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;

/** Relays TCP connections to another loopback port, each after a delay that begins with its first byte. */
final class SlowPort implements AutoCloseable {
    private final ServerSocket listener;
    private final AtomicInteger handshakeCount = new AtomicInteger();

    SlowPort(int port, int targetPort, Duration delay) throws IOException {
        listener = new ServerSocket(port, 0, InetAddress.getLoopbackAddress());
        untilClosed(() -> {
            while (true) {
                Socket client = listener.accept();
                untilClosed(() -> relay(client, targetPort, delay));
            }
        });
    }

    /** Connections that have sent something, unlike port checks. */
    int handshakeCount() {
        return handshakeCount.get();
    }

    private long relay(Socket client, int targetPort, Duration delay) throws IOException, InterruptedException {
        try (client) {
            int first = client.getInputStream().read();
            if (first < 0) {
                return 0;
            }
            handshakeCount.incrementAndGet();
            Thread.sleep(delay.toMillis());
            try (Socket target = new Socket(InetAddress.getLoopbackAddress(), targetPort)) {
                target.getOutputStream().write(first);
                untilClosed(() -> client.getInputStream().transferTo(target.getOutputStream()));
                return target.getInputStream().transferTo(client.getOutputStream());
            }
        }
    }

    /** The task ends with an exception when its socket is closed. */
    private static void untilClosed(Callable<Long> task) {
        Thread thread = new Thread(new FutureTask<>(task));
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
