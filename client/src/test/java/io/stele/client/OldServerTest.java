package io.stele.client;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.protocol.HeapBuffer;
import io.stele.protocol.codec.MessageHeaderEncoder;
import io.stele.protocol.codec.ServerHelloEncoder;
import io.stele.transport.socket.FrameDescriptor;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteOrder;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class OldServerTest {
    private static final int FRAME_LENGTH_MAX = 4096;

    private final List<Socket> accepted = new CopyOnWriteArrayList<>();

    /** Completes the handshake as release 0.8.0 does. */
    private void greet(ServerSocket listener) {
        HeapBuffer buffer = new HeapBuffer();
        int end = new ServerHelloEncoder()
                .wrapAndApplyHeader(buffer, Integer.BYTES, new MessageHeaderEncoder())
                .wireVersion(5)
                .clusterId(1)
                .memberId(0xab)
                .frameLengthMax(FRAME_LENGTH_MAX)
                .inFlightMax(1)
                .serverVersion("0.8.0")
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
    void shouldSayThatTheServerNeedsAnUpgrade() throws IOException {
        try (ServerSocket listener = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
            new Thread(() -> greet(listener), "old-server").start();
            ClientContext context = new ClientContext().endpoints("127.0.0.1:" + listener.getLocalPort());
            String message = assertThrows(SteleException.class, () -> SteleClient.connect(context))
                    .getMessage();
            assertTrue(message.contains("the member runs release 0.8.0; upgrade it to 0.9.0 or newer"), message);
        } finally {
            for (Socket socket : accepted) {
                socket.close();
            }
        }
    }
}
