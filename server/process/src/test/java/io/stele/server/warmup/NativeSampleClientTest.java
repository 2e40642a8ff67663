package io.stele.server.warmup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.stele.machine.kv.ReplyEncoder;
import io.stele.machine.request.RequestType;
import io.stele.protocol.ApiError;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.codec.ProbeRequestDecoder;
import io.stele.transport.frontend.SampleRequests;
import io.stele.transport.socket.FrameDescriptor;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** The sample load must take the paths that the Java client's requests take. */
final class NativeSampleClientTest {
    private static final long SESSION_ID = 77;
    private static final long FIRST_CORRELATION_ID = 2;
    private static final int KIND_COUNT = SampleRequests.Kind.values().length;

    private final NativeSampleClient client = new NativeSampleClient(1);
    private final ByteArrayOutputStream replies = new ByteArrayOutputStream();
    private final ByteArrayOutputStream sent = new ByteArrayOutputStream();

    @Test
    void shouldProbeAndWriteWithinASession() throws IOException {
        addHandshake();
        addReply(reply -> reply.openSession(0, 1, SESSION_ID, 128));
        for (int i = 0; i < KIND_COUNT; i++) {
            long correlationId = FIRST_CORRELATION_ID + i;
            addReply(reply -> reply.put(correlationId, 1, false));
        }
        client.open(new ByteArrayInputStream(replies.toByteArray()), sent);
        sent.reset();

        assertEquals(KIND_COUNT, client.call(KIND_COUNT));

        assertEquals(
                List.of("probe", "PUT 77/1", "RANGE", "RANGE", "TXN 77/2", "DELETE_RANGE 77/3", "LEASE_GRANT 77/4"),
                sentRequests());
    }

    @Test
    void shouldFailWithoutASession() {
        addHandshake();
        addReply(reply -> reply.error(ApiError.NO_LEADER, 0, 1));

        IOException failure = assertThrows(
                IOException.class, () -> client.open(new ByteArrayInputStream(replies.toByteArray()), sent));

        assertEquals("the server refused to open a session", failure.getMessage());
    }

    /** The client skips the server's first frame. */
    private void addHandshake() {
        addReply(reply -> reply.closeSession(0, 1));
    }

    private void addReply(Consumer<ReplyEncoder> content) {
        ReplyEncoder reply = new ReplyEncoder();
        reply.reset();
        content.accept(reply);
        UnsafeBuffer frame = new UnsafeBuffer(new byte[FrameDescriptor.LENGTH_LENGTH + reply.length()]);
        frame.putInt(0, reply.length(), ByteOrder.LITTLE_ENDIAN);
        frame.putBytes(FrameDescriptor.LENGTH_LENGTH, reply.buffer(), 0, reply.length());
        replies.writeBytes(frame.byteArray());
    }

    private List<String> sentRequests() {
        UnsafeBuffer frames = new UnsafeBuffer(sent.toByteArray());
        List<String> requests = new ArrayList<>();
        int at = 0;
        while (at < frames.capacity()) {
            int length = frames.getInt(at, ByteOrder.LITTLE_ENDIAN);
            at += FrameDescriptor.LENGTH_LENGTH;
            requests.add(describe(new MessageSequence().first(frames, at, length)));
            at += length;
        }
        return requests;
    }

    private static String describe(MessageSequence request) {
        if (request.templateId() == ProbeRequestDecoder.TEMPLATE_ID) {
            return "probe";
        }
        RequestType type = RequestType.of(request.buffer(), request.messageOffset());
        return type.effect().isDeduplicated()
                ? type.name() + " " + request.sessionId() + "/" + request.sessionSequence()
                : type.name();
    }
}
