package io.stele.gateway;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.grpc.Status;
import io.stele.protocol.RequestFrame;
import io.stele.protocol.codec.BusyDecoder;
import io.stele.protocol.codec.ClientHelloEncoder;
import io.stele.protocol.codec.ErrorReplyDecoder;
import io.stele.protocol.codec.GoodbyeDecoder;
import io.stele.protocol.codec.MessageHeaderDecoder;
import io.stele.protocol.codec.MessageHeaderEncoder;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** One connection of the native protocol, written by hand so that any message of the schema can be sent. */
final class NativeCalls implements AutoCloseable {
    private static final int TIMEOUT_MS = 30_000;

    private final Socket socket;

    NativeCalls(int port, String token) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(TIMEOUT_MS);
        socket.setTcpNoDelay(true);
        socket.getOutputStream().write("STELE\0\1\n".getBytes(UTF_8));
        ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        ClientHelloEncoder hello = new ClientHelloEncoder()
                .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .wireVersion(MessageHeaderEncoder.SCHEMA_VERSION)
                .frameLengthMax(1 << 22)
                .clientName("test")
                .putCredentials(token.getBytes(UTF_8), 0, token.length());
        assertEquals(Status.OK, exchange(Arrays.copyOf(buffer.byteArray(), hello.limit())));
    }

    /** The status of the first reply. */
    Status call(byte[] request) throws IOException {
        request[MessageHeaderEncoder.ENCODED_LENGTH] = 1; // the correlation ID
        return exchange(request);
    }

    /** The text with which the member ends the connection in response to a request. */
    String goodbye(byte[] request) throws IOException {
        return new GoodbyeDecoder()
                .wrapAndApplyHeader(send(request), 0, new MessageHeaderDecoder())
                .text();
    }

    private UnsafeBuffer send(byte[] frame) throws IOException {
        socket.getOutputStream()
                .write(ByteBuffer.allocate(Integer.BYTES + frame.length)
                        .order(LITTLE_ENDIAN)
                        .putInt(frame.length)
                        .put(frame)
                        .array());
        DataInputStream in = new DataInputStream(socket.getInputStream());
        UnsafeBuffer reply;
        do { // a slow member says that it is busy, which is no reply
            reply = new UnsafeBuffer(in.readNBytes(Integer.reverseBytes(in.readInt())));
        } while (RequestFrame.templateId(reply, 0) == BusyDecoder.TEMPLATE_ID);
        return reply;
    }

    private Status exchange(byte[] frame) throws IOException {
        UnsafeBuffer reply = send(frame);
        assertNotEquals(GoodbyeDecoder.TEMPLATE_ID, RequestFrame.templateId(reply, 0));
        if (RequestFrame.templateId(reply, 0) != ErrorReplyDecoder.TEMPLATE_ID) {
            return Status.OK;
        }
        ErrorReplyDecoder error = new ErrorReplyDecoder().wrapAndApplyHeader(reply, 0, new MessageHeaderDecoder());
        return Status.fromCodeValue(error.code().value()).withDescription(error.text());
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
