package io.stele.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.stele.client.recipes.PrefixCache;
import io.stele.transport.HeapBuffer;
import io.stele.transport.RequestFrame;
import io.stele.transport.codec.ErrorCode;
import io.stele.transport.codec.MessageHeaderEncoder;
import io.stele.transport.codec.PutRequestDecoder;
import io.stele.transport.codec.ServerHelloEncoder;
import io.stele.transport.socket.FrameDescriptor;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteOrder;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Release 0.1.0 closes the connection on a selector, so the client must refuse to send one. */
@Timeout(60)
final class OldServerTest {
    private static final int FRAME_LENGTH_MAX = 4096;
    private static final Bytes PREFIX = Bytes.of("svc/");

    private final List<Socket> accepted = new CopyOnWriteArrayList<>();

    /** Completes the handshake with schema version 1, and answers no request, not even one for a session. */
    private void greet(ServerSocket listener) {
        HeapBuffer buffer = new HeapBuffer();
        int end = new ServerHelloEncoder()
                .wrapAndApplyHeader(buffer, Integer.BYTES, new MessageHeaderEncoder())
                .wireVersion(1)
                .clusterId(1)
                .memberId(0xab)
                .frameLengthMax(FRAME_LENGTH_MAX)
                .inFlightMax(1)
                .serverVersion("0.1.0")
                .memberName("old")
                .limit();
        buffer.putInt(0, end - Integer.BYTES, ByteOrder.LITTLE_ENDIAN);
        try {
            while (true) {
                Socket socket = listener.accept();
                accepted.add(socket);
                new DataInputStream(socket.getInputStream()).readFully(new byte[FrameDescriptor.PREFACE_LENGTH]);
                socket.getOutputStream().write(buffer.byteArray(), 0, end);
            }
        } catch (IOException e) {
            if (!listener.isClosed()) {
                throw new UncheckedIOException(e);
            }
        }
    }

    @Test
    void shouldSendNoTraceContext() throws IOException {
        try (ServerSocket listener = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
            new Thread(() -> greet(listener), "old-server").start();
            ClientContext context = new ClientContext()
                    .endpoints("127.0.0.1:" + listener.getLocalPort())
                    .exactlyOnce(false);
            try (SteleClient client = SteleClient.connect(new ObservationsTest.Recorder().bind(context));
                    Socket socket = accepted.get(0)) {
                var unused = client.kv().put("k", "v");
                DataInputStream in = new DataInputStream(socket.getInputStream());
                HeapBuffer frame;
                do {
                    frame = new HeapBuffer(in.readNBytes(Integer.reverseBytes(in.readInt())));
                } while (RequestFrame.templateId(frame, 0) != PutRequestDecoder.TEMPLATE_ID);
                assertNull(RequestFrame.refusal(frame, 0, frame.capacity()));
            }
        }
    }

    @Test
    void shouldNameTheMemberToUpgrade() throws IOException {
        try (ServerSocket listener = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
            new Thread(() -> greet(listener), "old-server").start();
            try (SteleClient client = SteleClient.connect(new ClientContext()
                    .endpoints("127.0.0.1:" + listener.getLocalPort())
                    .exactlyOnce(false))) {
                GetOptions selected = GetOptions.DEFAULT.withPrefix().withSelector("app=web");
                WatchOptions watched = WatchOptions.DEFAULT.withPrefix().withSelector("app=web");
                for (CompletableFuture<?> call : List.of(
                        client.kv().get(PREFIX, selected),
                        client.kv().page(PREFIX, selected.withLimit(1)),
                        client.kv().stream(PREFIX, selected, pair -> {}),
                        client.namespace(PREFIX).kv().get(PREFIX, selected),
                        client.watch(PREFIX, watched, events -> {}).created(),
                        PrefixCache.open(client, "svc/", "app=web"),
                        client.index().create(IndexDefinition.kubernetes("pods", "svc/")),
                        client.index().list(),
                        client.index().drop("pods"))) {
                    SteleException error = assertThrows(SteleException.class, () -> BlockingClient.await(call));
                    assertEquals(ErrorCode.UNIMPLEMENTED, error.code());
                    assertEquals(Outcome.NOT_APPLIED, error.outcome());
                    assertEquals(
                            "stele: the server does not support label indexes and selectors: member ab runs release"
                                    + " 0.1.0; upgrade it to 0.2.0 or newer",
                            error.getMessage());
                }

                Watch tooLong = client.watch().watch("k".repeat(FRAME_LENGTH_MAX), events -> {});
                assertEquals(
                        "etcdserver: request is too large",
                        assertThrows(SteleException.class, () -> BlockingClient.await(tooLong.created()))
                                .getMessage());
            }
        } finally {
            for (Socket socket : accepted) {
                socket.close();
            }
        }
    }
}
