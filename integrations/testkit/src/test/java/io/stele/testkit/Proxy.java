package io.stele.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** A loopback TCP proxy that a test can cut, pause or point at another server, or have delay one request. */
final class Proxy implements AutoCloseable {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    private final ServerSocket listener = new ServerSocket(0, 50, LOOPBACK);
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();

    private final AtomicLong byteCount = new AtomicLong();

    private final AtomicLong acceptedCount = new AtomicLong();

    /** 0 while connections are refused. */
    private int targetPort;

    /** How many more writes of clients pass. Later ones wait, as in the socket of a stopped process. */
    private long writesLeft = Long.MAX_VALUE;

    /** Selects the write to delay; null if there is none to select. */
    private String delayedText;

    private int matchesLeft;

    /** The connection to the server that has the delayed write, until the server has answered. */
    private Socket delayed;

    private boolean isDelivering;

    Proxy(String target) throws IOException {
        forwardTo(target);
        start(this::accept);
    }

    String endpoint() {
        return "127.0.0.1:" + listener.getLocalPort();
    }

    /** The bytes that have arrived from either side. */
    long byteCount() {
        return byteCount.get();
    }

    long acceptedCount() {
        return acceptedCount.get();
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

    /** Lets some writes that contain the text pass, and stalls the connection of the next. Other connections work. */
    synchronized void delay(String text, int passing) {
        delayedText = text;
        matchesLeft = passing;
    }

    synchronized boolean isDelaying() {
        return delayed != null;
    }

    /**
     * Sends the delayed write, although its client may have left, and waits for the server's answer.
     *
     * @return false if the server's side closed the connection instead, so the write may not have arrived
     */
    synchronized boolean deliverDelayed() throws InterruptedException {
        isDelivering = true;
        notifyAll();
        while (delayed != null && !delayed.isClosed()) {
            wait();
        }
        return delayed == null;
    }

    private synchronized boolean isSelected(byte[] buffer, int length) {
        return delayedText != null
                && new String(buffer, 0, length, StandardCharsets.ISO_8859_1).contains(delayedText)
                && matchesLeft-- == 0;
    }

    private synchronized void writeLate(Socket server, byte[] buffer, int length)
            throws IOException, InterruptedException {
        delayed = server;
        while (!isDelivering && !listener.isClosed()) {
            wait();
        }
        server.getOutputStream().write(buffer, 0, length);
        while (delayed != null && !listener.isClosed()) {
            wait();
        }
    }

    /** A stalled connection drops replies: writing to a client that has left would close it. */
    private synchronized boolean dropsReply(Socket server) {
        boolean isStalled = server.equals(delayed);
        if (isStalled && isDelivering) {
            delayed = null;
            notifyAll();
        }
        return isStalled;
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
        acceptedCount.incrementAndGet();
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

    private void pump(Socket from, Socket to, boolean isFromClient) {
        sockets.add(from);
        start(() -> {
            try {
                to.setTcpNoDelay(true);
                byte[] buffer = new byte[8192];
                for (int length; (length = from.getInputStream().read(buffer)) >= 0; ) {
                    byteCount.addAndGet(length);
                    if (isFromClient) {
                        awaitTurn();
                    }
                    if (isFromClient && isSelected(buffer, length)) {
                        writeLate(to, buffer, length);
                    } else if (!dropsReply(from)) {
                        to.getOutputStream().write(buffer, 0, length);
                    }
                }
            } catch (IOException | InterruptedException e) {
                // Either end has gone, which the other one sees next.
            }
            close(from);
            close(to);
        });
    }

    private synchronized void close(Socket socket) {
        sockets.remove(socket);
        notifyAll();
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
