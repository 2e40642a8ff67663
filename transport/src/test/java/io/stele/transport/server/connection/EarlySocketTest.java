package io.stele.transport.server.connection;

import static io.stele.transport.peer.Ports.freePort;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class EarlySocketTest {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldAcceptAClientThatConnectedBeforeTheLinkExisted(boolean usesEpoll) throws IOException {
        int port = freePort();
        ClientLinkContext context = listeningEarly(port).useEpoll(usesEpoll);
        try (Socket client = new Socket(LOOPBACK, port);
                NettyClientLink link = new NettyClientLink(context)) {
            assertArrayEquals(new int[] {client.getPort()}, link.ports());
            context.closeEarlySockets();
            System.gc(); // the JDK's channel is unreachable now, and its descriptor must stay open
            client.shutdownOutput();
            client.getInputStream().readAllBytes(); // returns once the link has accepted and closed the connection
            new Socket(LOOPBACK, port).close();
        }
        assertThrows(ConnectException.class, () -> new Socket(LOOPBACK, port).close());
    }

    @Test
    void shouldReleaseThePortIfNoLinkIsMade() throws IOException {
        int port = freePort();
        listeningEarly(port).closeEarlySockets();
        assertThrows(ConnectException.class, () -> new Socket(LOOPBACK, port).close());
    }

    @Test
    void shouldLeaveItToTheLinkToReportATakenPort() throws IOException {
        try (ServerSocket taken = new ServerSocket(0, 1, LOOPBACK)) {
            ClientLinkContext context = listeningEarly(taken.getLocalPort());
            assertThrows(UncheckedIOException.class, () -> new NettyClientLink(context).close());
        }
    }

    private static ClientLinkContext listeningEarly(int port) {
        InetSocketAddress address = new InetSocketAddress(LOOPBACK, port);
        ClientLinkContext context = new ClientLinkContext().address(address);
        context.listenEarly(address);
        return context;
    }
}
