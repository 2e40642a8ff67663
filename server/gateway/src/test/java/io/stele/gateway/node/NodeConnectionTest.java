package io.stele.gateway.node;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.Status;
import io.stele.gateway.etcdserverpb.PutRequest;
import io.stele.gateway.port.Budgets;
import io.stele.gateway.service.PlayedMember;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.ReplySplitter;
import io.stele.protocol.RequestFrame;
import io.stele.protocol.codec.ErrorCode;
import io.stele.protocol.codec.ErrorReplyEncoder;
import io.stele.protocol.codec.MessageHeaderDecoder;
import io.stele.protocol.codec.MessageHeaderEncoder;
import io.stele.protocol.codec.PutRequestDecoder;
import io.stele.protocol.codec.StatusRequestDecoder;
import io.stele.transport.server.connection.ClientLinkContext;
import io.stele.transport.server.limit.HeldWriters;
import io.stele.transport.server.limit.MemoryAccount;
import io.stele.transport.server.port.Caller;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Callers share a connection to the node, and some of their handlers throw. The test plays the node. */
@Timeout(60)
class NodeConnectionTest extends PlayedMember {
    private static final ReplyHandler NO_REPLY = new ReplyHandler() {
        @Override
        public void onReply(MessageSequence reply) {
            throw new AssertionError("the node does not reply");
        }

        @Override
        public void onFailure(Status status) {
            assertEquals(Status.Code.UNAVAILABLE, status.getCode(), "only the end of the test fails a request");
        }
    };

    private final NodeConnection connection =
            new NodeConnection(link, thread, new MemoryAccount(64 << 20), Budgets.unlogged());
    private final List<String> results = new CopyOnWriteArrayList<>();
    /** The connection ID and correlation ID of each request. */
    private final List<long[]> requests = new ArrayList<>();

    private final List<byte[]> frames = new ArrayList<>();

    NodeConnectionTest() {
        super(new ClientLinkContext().requestBytesMax(16 << 20), 1);
    }

    private void call(String name, boolean fails) throws InterruptedException {
        ReplyHandler handler = new ReplyHandler() {
            @Override
            public void onReply(MessageSequence reply) {
                throw new AssertionError("the node only refuses");
            }

            @Override
            public void onFailure(Status status) {
                results.add(name + " " + status.getCode());
                if (fails) {
                    throw new IllegalStateException("I do not understand");
                }
            }
        };
        thread.submit(() -> connection.call(Caller.ANONYMOUS, new RequestWriter().status(), handler))
                .sync();
    }

    private void callAll() throws InterruptedException {
        for (int i = 0; i < 3; i++) {
            call("failing " + i, true);
            call("patient " + i, false);
        }
        while (requests.size() < 6) {
            link.poll(this, 10);
        }
    }

    private void awaitResults(int count) {
        while (results.size() < count) {
            link.poll(this, 10);
        }
    }

    @Test
    void shouldDeliverAllRepliesThoughSomeHandlersThrow() throws Exception {
        callAll();
        ExpandableArrayBuffer reply = new ExpandableArrayBuffer();
        for (long[] request : requests) {
            ErrorReplyEncoder error = new ErrorReplyEncoder().wrapAndApplyHeader(reply, 0, new MessageHeaderEncoder());
            error.correlationId(request[1]).revision(0).raftTerm(0).code(ErrorCode.NOT_FOUND);
            error.flags().clear();
            error.text("no");
            link.send(request[0], reply, 0, error.limit());
            link.flush();
        }
        awaitResults(9);
        assertEquals(
                3,
                results.stream()
                        .filter(line -> line.matches("patient . NOT_FOUND"))
                        .count(),
                results.toString());
        assertEquals(1, link.openCount(), "the connection is as good as before");
    }

    @Test
    void shouldFailAllRequestsWhenTheConnectionCloses() throws Exception {
        callAll();
        link.close(requests.get(0)[0], 1, "over");
        awaitResults(6);
        assertEquals(
                3,
                results.stream()
                        .filter(line -> line.matches("patient . UNAVAILABLE"))
                        .count(),
                results.toString());
    }

    /** The node does not poll meanwhile, so the ring fills and the later requests wait. */
    @ParameterizedTest
    @ValueSource(ints = {1_500_000, 12_000_000})
    void shouldCopyABorrowedValueBeforeItReturns(int lengthMax) throws Exception {
        int count = 40_000_000 / lengthMax;
        ByteBuffer borrowed = ByteBuffer.allocateDirect(lengthMax);
        RequestWriter writer = new RequestWriter();
        for (int i = 0; i < count; i++) {
            borrowed.clear().position(i).put(value(i, lengthMax)).flip().position(i);
            PutRequest put = PutRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8("key " + i))
                    .setValue(UnsafeByteOperations.unsafeWrap(borrowed))
                    .build();
            thread.submit(() -> connection.call(Caller.ANONYMOUS, writer.putHead(put), put.getValue(), NO_REPLY))
                    .sync();
        }
        borrowed.clear().put(new byte[lengthMax]);

        while (frames.size() < count) {
            link.poll(this, 10);
        }
        for (int i = 0; i < count; i++) {
            PutRequestDecoder put = new PutRequestDecoder()
                    .wrapAndApplyHeader(new UnsafeBuffer(frames.get(i)), 0, new MessageHeaderDecoder());
            byte[] key = new byte[put.keyLength()];
            put.getKey(key, 0, key.length);
            byte[] value = new byte[put.valueLength()];
            put.getValue(value, 0, value.length);
            assertEquals("key " + i, new String(key, StandardCharsets.UTF_8));
            assertArrayEquals(value(i, lengthMax), value);
            assertEquals(frames.get(i).length, put.limit());
        }
    }

    /** The heavy client sends more than may wait, and the long puts of the light one find the node's queue full. */
    @Test
    void shouldSendOtherRequestsPastTheWritesOfAClientThatIsHeldBack() throws Exception {
        Caller heavy = new Caller("heavy", "", "10.0.0.1:1", false);
        Caller light = heavy.withToken("light");
        link.holdBack(new HeldWriters(Set.of("heavy"), Set.of()));
        List<String> heavyKeys = new ArrayList<>();
        for (int i = 0; i < 70; i++) {
            if (put(heavy, "heavy " + i)) {
                heavyKeys.add("heavy " + i);
            }
        }
        assertTrue(heavyKeys.size() > 50 && heavyKeys.size() < 64, heavyKeys.size() + " puts of 1 MiB wait");
        List<String> lightKeys =
                IntStream.range(0, 18).mapToObj(i -> "light " + i).toList();
        for (String key : lightKeys) {
            assertTrue(put(light, key), key);
        }
        assertEquals(lightKeys, takePuts(lightKeys.size()));

        thread.submit(() -> connection.call(heavy, new RequestWriter().status(), NO_REPLY))
                .sync();
        assertEquals(StatusRequestDecoder.TEMPLATE_ID, RequestFrame.templateId(takeRequest(), 0));

        link.holdBack(HeldWriters.NONE);
        assertEquals(heavyKeys, takePuts(heavyKeys.size()));
    }

    /** Returns whether the put was accepted. */
    private boolean put(Caller caller, String key) throws Exception {
        PutRequest put = PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(UnsafeByteOperations.unsafeWrap(new byte[1 << 20]))
                .build();
        ReplyHandler handler = new ReplyHandler() {
            @Override
            public void onReply(MessageSequence reply) {
                throw new AssertionError("the node does not reply");
            }

            @Override
            public void onFailure(Status status) {
                results.add(key + " " + status.getDescription());
            }
        };
        long correlationId = thread.submit(
                        () -> connection.call(caller, new RequestWriter().putHead(put), put.getValue(), handler))
                .get();
        assertEquals(correlationId == 0, results.contains(key + " etcdserver: too many requests"));
        return correlationId != 0;
    }

    private List<String> takePuts(int count) {
        List<String> keys = new ArrayList<>();
        while (keys.size() < count) {
            var put = new PutRequestDecoder().wrapAndApplyHeader(takeRequest(), 0, new MessageHeaderDecoder());
            byte[] key = new byte[put.keyLength()];
            put.getKey(key, 0, key.length);
            keys.add(new String(key, StandardCharsets.UTF_8));
        }
        return keys;
    }

    private DirectBuffer takeRequest() {
        while (frames.isEmpty()) {
            link.poll(this, 10);
        }
        return new UnsafeBuffer(frames.remove(0));
    }

    private static byte[] value(int number, int lengthMax) {
        byte[] value = new byte[number == 0 ? 0 : lengthMax - number];
        Arrays.fill(value, (byte) number);
        return value;
    }

    // ---- the node

    @Override
    public void onRequest(long connectionId, DirectBuffer buffer, int offset, int length) {
        byte[] frame = new byte[length];
        buffer.getBytes(offset, frame);
        frames.add(frame);
        requests.add(new long[] {connectionId, ReplySplitter.correlationId(buffer, offset)});
    }
}
