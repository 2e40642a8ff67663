package io.stele.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** A loopback TCP proxy that a test can cut, pause, or point at another server. */
final class Proxy implements AutoCloseable {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    private final ServerSocket listener = new ServerSocket(0, 50, LOOPBACK);
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();

    /** 0 while connections are refused. */
    private int targetPort;

    /** How many more writes of clients pass. Later ones wait, as in the socket of a stopped process. */
    private long writesLeft = Long.MAX_VALUE;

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

    synchronized void pauseAfter(long writes) {
        writesLeft = writes;
        notifyAll();
    }

    void resume() {
        pauseAfter(Long.MAX_VALUE);
    }

    private synchronized void awaitTurn() throws InterruptedException {
        while (writesLeft == 0) {
            wait();
        }
        writesLeft--;
    }

    @Override
    public void close() throws IOException {
        listener.close();
        resume();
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
            pump(client, server, true);
            pump(server, client, false);
        }
    }

    private void pump(Socket from, Socket to, boolean mayPause) {
        sockets.add(from);
        start(() -> {
            try {
                to.setTcpNoDelay(true);
                byte[] buffer = new byte[8192];
                for (int length; (length = from.getInputStream().read(buffer)) >= 0; ) {
                    if (mayPause) {
                        awaitTurn();
                    }
                    to.getOutputStream().write(buffer, 0, length);
                }
            } catch (IOException | InterruptedException e) {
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
