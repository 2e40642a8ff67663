package io.stele.client.etcd;

import io.stele.client.ClientContext;
import io.stele.client.SteleClient;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.agrona.CloseHelper;

/** A loopback proxy that makes Stele look like etcd, by closing connections that are not gRPC's. It injects faults. */
final class Proxy implements AutoCloseable {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    /** How many more connections in Stele's protocol are closed. */
    final AtomicInteger rejectionsLeft = new AtomicInteger(Integer.MAX_VALUE);

    final AtomicInteger cutCount = new AtomicInteger();
    final AtomicLong responseBytes = new AtomicLong();

    /** Gives each direction of a new connection the number of bytes after which it is cut. */
    volatile LongSupplier budgets = () -> Long.MAX_VALUE;

    private final ServerSocket listener = new ServerSocket(0, 50, LOOPBACK);
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private final Set<Socket> muted = ConcurrentHashMap.newKeySet();
    private final URI target;

    Proxy(String targetUrl) throws IOException {
        target = URI.create(targetUrl);
        start(listener, () -> {
            while (true) {
                Socket client = listener.accept();
                sockets.add(client);
                start(client, () -> serve(client));
            }
        });
    }

    String endpoint() {
        return target.getScheme() + "://127.0.0.1:" + listener.getLocalPort();
    }

    /** With timeouts that a slow machine does not reach. */
    ClientContext context() {
        return new ClientContext()
                .endpoints(endpoint())
                .connectTimeout(Duration.ofMinutes(1))
                .requestTimeout(Duration.ofMinutes(1));
    }

    SteleClient connect() {
        return SteleClient.connect(context());
    }

    /** The open connections still carry requests, but no responses. */
    void dropResponses() {
        muted.addAll(sockets);
    }

    void cut() {
        CloseHelper.closeAll(List.copyOf(sockets));
    }

    @Override
    public void close() throws IOException {
        listener.close();
        cut();
    }

    private void serve(Socket client) throws IOException {
        byte[] first = new byte[16 * 1024];
        int length = Math.max(0, client.getInputStream().read(first));
        String text = new String(first, 0, length, StandardCharsets.ISO_8859_1);
        boolean isGrpc = text.startsWith("PRI") || text.contains("\0\3\2h2"); // HTTP/2's preface, or its ALPN list
        if (!isGrpc && rejectionsLeft.getAndDecrement() > 0) {
            return;
        }
        try (Socket server = new Socket(LOOPBACK, target.getPort())) {
            server.getOutputStream().write(first, 0, length);
            start(client, () -> pump(server, client, responseBytes));
            pump(client, server, new AtomicLong());
        }
    }

    private void pump(Socket from, Socket to, AtomicLong counter) throws IOException {
        to.setTcpNoDelay(true);
        byte[] buffer = new byte[16 * 1024];
        long budget = budgets.getAsLong();
        for (int length; (length = from.getInputStream().read(buffer)) >= 0; budget -= length) {
            counter.addAndGet(length);
            if (!muted.contains(to)) {
                to.getOutputStream().write(buffer, 0, (int) Math.min(length, budget));
            }
            if (length >= budget) {
                cutCount.incrementAndGet();
                return;
            }
        }
    }

    interface Task {
        void run() throws IOException;
    }

    static void start(Closeable socket, Task task) {
        Thread thread = new Thread(
                () -> {
                    try (socket) {
                        task.run();
                    } catch (IOException e) {
                        // Either end has gone, which the other one sees next.
                    }
                },
                "proxy");
        thread.setDaemon(true);
        thread.start();
    }
}
