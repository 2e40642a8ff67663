package io.stele.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** A loopback TCP proxy that a test can cut, or point at another server. */
final class Proxy implements AutoCloseable {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    private final ServerSocket listener = new ServerSocket(0, 50, LOOPBACK);
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();

    /** 0 while connections are refused. */
    private int targetPort;

    Proxy(String target) throws IOException {
        forwardTo(target);
        start(this::accept);
    }

    String endpoint() {
        return "127.0.0.1:" + listener.getLocalPort();
    }

    synchronized void forwardTo(String target) {
        cut();
        targetPort = URI.create(target).getPort();
    }

    synchronized void cut() {
        targetPort = 0;
        sockets.forEach(this::close);
    }

    @Override
    public void close() throws IOException {
        listener.close();
        cut();
    }

    private void accept() {
        while (!listener.isClosed()) {
            try {
                link(listener.accept());
            } catch (IOException e) {
                // The listener was closed, or the target is down: the client sees its connection end.
            }
        }
    }

    private synchronized void link(Socket client) throws IOException {
        Socket server = null;
        try {
            server = targetPort == 0 ? null : new Socket(LOOPBACK, targetPort);
        } finally {
            if (server == null) {
                client.close();
            }
        }
        if (server != null) {
            pump(client, server);
            pump(server, client);
        }
    }

    private void pump(Socket from, Socket to) {
        sockets.add(from);
        start(() -> {
            try {
                to.setTcpNoDelay(true);
                from.getInputStream().transferTo(to.getOutputStream());
            } catch (IOException e) {
                // Either end has gone, which the other one sees next.
            }
            close(from);
            close(to);
        });
    }

    private void close(Socket socket) {
        sockets.remove(socket);
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void start(Runnable task) {
        Thread thread = new Thread(task, "proxy");
        thread.setDaemon(true);
        thread.start();
    }
}
