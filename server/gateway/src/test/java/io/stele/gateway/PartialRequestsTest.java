package io.stele.gateway;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.netty.util.internal.PlatformDependent;
import io.stele.gateway.etcdserverpb.RangeRequest;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;

/**
 * Hundreds of clients each send all but the end of a large request. Memory stays bounded, other clients are served, and
 * no client waits forever.
 */
@TestInstance(Lifecycle.PER_CLASS)
@Tag("slow")
class PartialRequestsTest {
    private static final int CLIENTS = 300;
    private static final int REQUEST_LENGTH = 1_400_000;
    /** Without a bound it is {@code CLIENTS * REQUEST_LENGTH}, 420 MB. */
    private static final long MEMORY_MAX = 320L << 20;
    /** After this many rounds without progress, each with another client's call, the server has stopped reading. */
    private static final int QUIET_ROUNDS = 10;

    @AutoClose
    private final TestNode node = TestNode.temporary();

    @Test
    void shouldBoundTheMemoryOfPartialJsonRequests() throws IOException {
        byte[] key = "A".repeat(REQUEST_LENGTH).getBytes(StandardCharsets.US_ASCII);
        byte[] body = bytes("{\"key\":\"", key, "\"}");
        byte[] request = bytes(
                "POST /v3/kv/range HTTP/1.1\r\nHost: x\r\nConnection: close\r\nContent-Length: " + body.length
                        + "\r\n\r\n",
                body,
                "");
        exercise(request, "HTTP/1.1 200");
    }

    @Test
    void shouldBoundTheMemoryOfPartialGrpcRequests() throws IOException {
        byte[] message = RangeRequest.newBuilder()
                .setKey(ByteString.copyFrom(new byte[REQUEST_LENGTH]))
                .build()
                .toByteArray();
        ByteBuffer data = ByteBuffer.allocate(5 + message.length);
        data.put((byte) 0).putInt(message.length).put(message);
        ByteArrayOutputStream request = new ByteArrayOutputStream();
        request.writeBytes("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        request.writeBytes(RawHttp2.encode(RawHttp2.SETTINGS, 0, 0, new byte[0]));
        request.writeBytes(RawHttp2.encode(RawHttp2.HEADERS, RawHttp2.END_HEADERS, 1, RawHttp2.REQUEST));
        data.flip();
        while (data.hasRemaining()) {
            byte[] piece = new byte[Math.min(16_000, data.remaining())];
            data.get(piece);
            request.writeBytes(RawHttp2.encode(RawHttp2.DATA, data.hasRemaining() ? 0 : 1, 1, piece));
        }
        exercise(request.toByteArray(), "grpc-status");
    }

    private void exercise(byte[] request, String answer) throws IOException {
        node.assertServes();
        long before = PlatformDependent.usedDirectMemory();
        long most = 0;
        List<Sender> senders = new ArrayList<>();
        try {
            for (int i = 0; i < CLIENTS; i++) {
                senders.add(new Sender(node.port(), request));
            }
            for (int quiet = 0; quiet < QUIET_ROUNDS; quiet++) {
                for (Sender sender : senders) {
                    if (sender.send(request.length - 1)) {
                        quiet = 0;
                    }
                }
                node.assertServes();
                most = Math.max(most, PlatformDependent.usedDirectMemory() - before);
            }
            long kept = most;
            assertTrue(kept < MEMORY_MAX, () -> "bytes of direct memory taken: " + kept);

            // Every second client disconnects. The others finish and get a response, unless they were closed as
            // stalled.
            for (int i = 0; i < CLIENTS; i += 2) {
                senders.get(i).close();
            }
            int ended = 0;
            while (ended < CLIENTS / 2) {
                ended = 0;
                for (int i = 1; i < CLIENTS; i += 2) {
                    senders.get(i).send(request.length);
                    ended += senders.get(i).hasEnded(answer) ? 1 : 0;
                }
                node.assertServes();
            }
        } finally {
            for (Sender sender : senders) {
                sender.close();
            }
        }
    }

    private static byte[] bytes(String head, byte[] middle, String tail) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        bytes.writeBytes(head.getBytes(StandardCharsets.US_ASCII));
        bytes.writeBytes(middle);
        bytes.writeBytes(tail.getBytes(StandardCharsets.US_ASCII));
        return bytes.toByteArray();
    }

    /** A client that sends as much as its socket accepts, without blocking. */
    private static final class Sender implements AutoCloseable {
        private final SocketChannel socket;
        private final ByteBuffer request;
        private final ByteBuffer read = ByteBuffer.allocateDirect(16 * 1024);
        private final StringBuilder received = new StringBuilder();
        private boolean isHungUp;

        Sender(int port, byte[] request) throws IOException {
            this.request = ByteBuffer.wrap(request);
            socket = SocketChannel.open(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            socket.configureBlocking(false);
        }

        /** Returns whether the socket accepted any bytes. */
        boolean send(int end) {
            int length = Math.min(end - request.position(), 64 * 1024);
            if (length == 0 || isHungUp) {
                return false;
            }
            request.limit(request.position() + length);
            try {
                return socket.write(request) > 0;
            } catch (IOException e) {
                isHungUp = true;
                return false;
            }
        }

        /** Whether the response has arrived, or the server has closed the connection. */
        boolean hasEnded(String answer) {
            read.clear();
            try {
                int length = isHungUp ? 0 : socket.read(read);
                isHungUp |= length < 0;
                received.append(StandardCharsets.ISO_8859_1.decode(read.flip()));
            } catch (IOException e) {
                isHungUp = true;
            }
            return isHungUp || received.indexOf(answer) >= 0;
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }
}
