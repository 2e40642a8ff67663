package io.stele.transport.dial;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.stele.protocol.HeapBuffer;
import io.stele.protocol.codec.ClientHelloEncoder;
import io.stele.protocol.codec.MessageHeaderEncoder;
import io.stele.protocol.codec.SetCredentialsEncoder;
import io.stele.protocol.codec.SetTimeoutEncoder;
import io.stele.transport.socket.FrameDescriptor;
import java.util.Arrays;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/** Encodes what a client sends to open a connection and to change its settings. */
final class ClientHandshake {
    private ClientHandshake() {}

    static DirectBuffer setCredentials(String token) {
        MutableDirectBuffer message = new HeapBuffer();
        byte[] bytes = token.getBytes(UTF_8);
        SetCredentialsEncoder encoder =
                new SetCredentialsEncoder().wrapAndApplyHeader(message, 0, new MessageHeaderEncoder());
        encoder.putCredentials(bytes, 0, bytes.length);
        return new HeapBuffer(Arrays.copyOf(message.byteArray(), encoder.limit()));
    }

    static DirectBuffer setTimeout(long timeoutMs, long spentMs, long intervalMs) {
        HeapBuffer message =
                new HeapBuffer(new byte[MessageHeaderEncoder.ENCODED_LENGTH + SetTimeoutEncoder.BLOCK_LENGTH]);
        new SetTimeoutEncoder()
                .wrapAndApplyHeader(message, 0, new MessageHeaderEncoder())
                .timeoutMs(timeoutMs)
                .spentMs(spentMs)
                .intervalMs(Math.min(intervalMs, Integer.MAX_VALUE));
        return message;
    }

    static ByteBuf clientHello(ByteBufAllocator allocator, int frameLengthMax, String clientName, String token) {
        MutableDirectBuffer message = new HeapBuffer();
        MessageHeaderEncoder header = new MessageHeaderEncoder();
        ClientHelloEncoder encoder = new ClientHelloEncoder().wrapAndApplyHeader(message, 0, header);
        message.putByte(encoder.limit(), (byte) 1); // asks for the member's timeline
        encoder.limit(encoder.limit() + 1);
        header.blockLength(ClientHelloEncoder.BLOCK_LENGTH + 1);
        encoder.wireVersion(ClientHelloEncoder.SCHEMA_VERSION).frameLengthMax(frameLengthMax);
        byte[] credentials = token.getBytes(UTF_8);
        encoder.clientName(clientName).putCredentials(credentials, 0, credentials.length);
        ByteBuf bytes = allocator.directBuffer();
        bytes.writeBytes(FrameDescriptor.preface().byteArray());
        return bytes.writeIntLE(encoder.limit()).writeBytes(message.byteArray(), 0, encoder.limit());
    }
}
