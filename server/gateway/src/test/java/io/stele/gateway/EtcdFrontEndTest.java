package io.stele.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.stele.gateway.etcdserverpb.KVGrpc;
import io.stele.gateway.etcdserverpb.PutRequest;
import io.stele.transport.frontend.FrontEndContext;
import io.stele.transport.server.connection.ClientLinkContext;
import io.stele.transport.server.connection.NettyClientLink;
import io.stele.transport.server.port.FrontEndSettings;
import io.stele.transport.server.port.PortUse;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The first gRPC connection, which can arrive while the gateway is still loading. */
class EtcdFrontEndTest {
    private static final byte[] NO_PROTOCOL = new byte[64];

    private final LinkedBlockingQueue<Runnable> loads = new LinkedBlockingQueue<>();
    private final InetSocketAddress anyPort = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

    /** The network thread may be the node thread, and a leader that loaded the gateway there would miss heartbeats. */
    @Test
    @Timeout(60)
    void shouldServeOthersWhileTheGatewayIsLoaded() throws Exception {
        EtcdFrontEnd frontEnd = new EtcdFrontEnd(loads::add);
        NettyClientLink link = new NettyClientLink(
                new ClientLinkContext().address(anyPort, PortUse.CLIENTS, frontEnd.protocols(PortUse.CLIENTS)));
        frontEnd.start(new FrontEndContext(
                link,
                1,
                2,
                "m",
                "3.6.0",
                1 << 20,
                1_000,
                FrontEndSettings.DEFAULT,
                line -> {},
                List::of,
                List.of(),
                () -> false,
                () -> false));
        ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", link.ports()[0])
                .usePlaintext()
                .build();
        try {
            var unknown = KVGrpc.getPutMethod().toBuilder()
                    .setFullMethodName("nobody/Knows")
                    .build();
            var answer = ClientCalls.futureUnaryCall(
                    channel.newCall(unknown, CallOptions.DEFAULT), PutRequest.getDefaultInstance());
            Runnable load = loads.poll(30, TimeUnit.SECONDS);
            assertNotNull(load, "somebody else has loaded it");
            shouldAnswer(link.ports()[0]);
            load.run();
            Throwable refusal = assertThrows(ExecutionException.class, answer::get);
            assertEquals(
                    Status.Code.UNIMPLEMENTED, Status.fromThrowable(refusal).getCode());
        } finally {
            channel.shutdownNow();
            frontEnd.close();
            link.close();
        }
    }

    @Test
    @Timeout(60)
    void shouldCloseAnHttp2ConnectionWhileTheMemberLacksItsState() throws Exception {
        AtomicBoolean lacksState = new AtomicBoolean(true);
        EtcdFrontEnd frontEnd = new EtcdFrontEnd(Runnable::run);
        try (NettyClientLink link = new NettyClientLink(new ClientLinkContext()
                        .address(anyPort, PortUse.CLIENTS, frontEnd.protocols(PortUse.CLIENTS)));
                frontEnd) {
            frontEnd.start(new FrontEndContext(
                    link,
                    1,
                    2,
                    "m",
                    "3.6.0",
                    1 << 20,
                    1_000,
                    FrontEndSettings.DEFAULT,
                    line -> {},
                    List::of,
                    List.of(),
                    lacksState::get,
                    () -> false));
            assertEquals(-1, answerToPreface(link.ports()[0]));
            lacksState.set(false);
            assertNotEquals(-1, answerToPreface(link.ports()[0]));
        }
    }

    private static int answerToPreface(int port) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.getOutputStream().write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            return socket.getInputStream().read();
        }
    }

    private static void shouldAnswer(int port) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.getOutputStream().write(NO_PROTOCOL);
            assertNotEquals(-1, socket.getInputStream().read(), "it says why it does not like this");
        }
    }
}
