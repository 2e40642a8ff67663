package io.stele.admin.lifecycle;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Answers one line of text with another on each TCP connection. The commands tell each other their state with it. */
public final class LineServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LineServer.class);
    private static final int LINE_LENGTH_MAX = 4_096;
    private static final int CONNECTION_COUNT_MAX = 32;
    private static final int TIMEOUT_MS = 2_000;

    private final AcceptLoop loop;

    /** The handler runs on several threads at once. */
    public LineServer(InetSocketAddress address, UnaryOperator<String> handler) throws IOException {
        try {
            loop = new AcceptLoop("command", address);
        } catch (IOException e) {
            throw new IOException("cannot listen on port " + address.getPort() + ": " + e.getMessage(), e);
        }
        loop.startQueueing(CONNECTION_COUNT_MAX, socket -> serve(socket, handler));
    }

    /** The reply of the server at this address; null if there is none, which is the usual state of these ports. */
    public static String ask(String host, int port, String request) {
        try {
            return call(host, port, request);
        } catch (IOException e) {
            LOG.debug("no reply from {}:{}: {}", host, port, e.toString());
            return null;
        }
    }

    static String call(String host, int port, String request) throws IOException {
        try (Socket socket = new Socket()) {
            socket.setSoTimeout(TIMEOUT_MS);
            socket.connect(new InetSocketAddress(host, port), TIMEOUT_MS);
            socket.getOutputStream().write((request + "\n").getBytes(UTF_8));
            return readLine(socket.getInputStream());
        }
    }

    int port() {
        return loop.port();
    }

    @Override
    public void close() throws IOException {
        loop.close();
    }

    private static void serve(Socket socket, UnaryOperator<String> handler) throws IOException {
        socket.setSoTimeout(TIMEOUT_MS);
        String reply = handler.apply(readLine(socket.getInputStream()));
        socket.getOutputStream().write((reply + "\n").getBytes(UTF_8));
    }

    private static String readLine(InputStream in) throws IOException {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0 || line.size() == LINE_LENGTH_MAX) {
                throw new EOFException("no line of at most " + LINE_LENGTH_MAX + " bytes");
            }
            line.write(next);
        }
        return line.toString(UTF_8);
    }
}
