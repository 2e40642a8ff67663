package io.stele.admin.lifecycle;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AcceptLoopTest {
    private final List<Socket> clients = new ArrayList<>();
    private final AtomicInteger servedCount = new AtomicInteger();
    private AcceptLoop loop;

    @BeforeEach
    void bind() throws IOException {
        loop = new AcceptLoop("test", new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    }

    @AfterEach
    void close() throws IOException {
        loop.close();
        CloseHelper.closeAll(clients);
    }

    @Test
    void shouldServeAQueuedConnectionOnceAnotherHasEnded() throws IOException {
        loop.startQueueing(1, this::serve);
        Socket first = connect();
        assertEquals(1, read(first));
        Socket second = connect();

        assertEquals(7, echo(first, 7));

        assertEquals(1, read(second));
    }

    @ParameterizedTest
    @CsvSource({"2, 8", "8, 2"})
    void shouldRefuseAConnectionBeyondEitherLimit(int connectionsMax, int perAddressMax) throws IOException {
        CompletableFuture<Socket> refused = new CompletableFuture<>();
        loop.startRefusing(connectionsMax, perAddressMax, refused::complete, this::serve);
        assertEquals(1, read(connect()));
        assertEquals(2, read(connect()));

        Socket third = connect();

        assertEquals(-1, read(third));
        assertEquals(third.getLocalPort(), refused.join().getPort());
    }

    @Test
    void shouldKeepConnectionsUntilTheyAreClosedToo() throws IOException {
        loop.startQueueing(2, this::serve);
        Socket first = connect();
        assertEquals(1, read(first));
        Socket second = connect();
        assertEquals(2, read(second));

        loop.close();
        assertEquals(7, echo(first, 7));

        loop.closeConnections();
        assertEquals(-1, read(second));
    }

    /** Sends the number of connections being served, and then echoes one byte. */
    private void serve(Socket socket) throws IOException {
        socket.getOutputStream().write(servedCount.incrementAndGet());
        socket.getOutputStream().write(read(socket));
        servedCount.decrementAndGet();
    }

    private Socket connect() throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), loop.port());
        clients.add(socket);
        return socket;
    }

    private static int echo(Socket socket, int value) throws IOException {
        socket.getOutputStream().write(value);
        return read(socket);
    }

    private static int read(Socket socket) throws IOException {
        return socket.getInputStream().read();
    }
}
