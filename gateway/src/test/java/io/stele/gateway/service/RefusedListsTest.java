package io.stele.gateway.service;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.stele.gateway.etcdserverpb.RangeRequest;
import io.stele.gateway.port.UnreadResponses;
import io.stele.gateway.wire.WireMessage;
import io.stele.transport.ReplySplitter;
import io.stele.transport.SendResult;
import io.stele.transport.client.ClientLinkContext;
import io.stele.transport.codec.KeyValueEncoder;
import io.stele.transport.codec.MessageHeaderEncoder;
import io.stele.transport.codec.RangeReplyEncoder;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Lists that exceed the memory or connection limits. The test plays the member. */
@Timeout(120)
class RefusedListsTest extends PlayedMember {
    private static final int LISTS_MAX = 10;
    private static final int VALUE_LENGTH = 900_000;

    private final CompletableFuture<Status> failure = new CompletableFuture<>();
    private final ExpandableArrayBuffer part = new ExpandableArrayBuffer(VALUE_LENGTH + 256);
    private long asker;
    private int partLength;

    RefusedListsTest() {
        super(new ClientLinkContext().connectionsMax(LISTS_MAX), 1);
    }

    @Test
    void shouldRefuseAListThatExceedsOneResponse() throws Exception {
        list();
        long sentBytes = 0;
        while (!failure.isDone() && sentBytes < 2L * RangeCall.LENGTH_MAX) {
            link.poll(this, 10);
            if (partLength > 0 && link.send(asker, part, 0, partLength) == SendResult.QUEUED) {
                sentBytes += partLength;
            }
            link.flush();
        }
        assertFailure(
                Status.Code.RESOURCE_EXHAUSTED,
                "stele: range response exceeds 256 MiB; page with a limit or use RangeStream");
    }

    @Test
    void shouldRefuseTooManyConcurrentLists() throws Exception {
        for (int i = 0; i <= LISTS_MAX; i++) {
            list();
        }
        assertFailure(Status.Code.UNKNOWN, "etcdserver: too many requests");
    }

    private void list() {
        RangeRequest request = RangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("a"))
                .setRangeEnd(ByteString.copyFromUtf8("b"))
                .build();
        thread.execute(() -> new RangeCall(calls, new Failure()).start(request));
    }

    private void assertFailure(Status.Code code, String description) throws Exception {
        Status status = failure.get(60, TimeUnit.SECONDS);
        assertEquals(code, status.getCode());
        assertEquals(description, status.getDescription());
    }

    // ---- the member

    /** Replies with one long pair, flagged as partial. */
    @Override
    public void onRequest(long connectionId, DirectBuffer buffer, int offset, int length) {
        MessageHeaderEncoder header = new MessageHeaderEncoder();
        RangeReplyEncoder reply = new RangeReplyEncoder().wrapAndApplyHeader(part, 0, header);
        reply.correlationId(ReplySplitter.correlationId(buffer, offset))
                .revision(2)
                .raftTerm(1);
        reply.kvCount(1).count(0).flags().clear().partial(true);
        KeyValueEncoder pair = new KeyValueEncoder().wrapAndApplyHeader(part, reply.limit(), header);
        pair.createRevision(2).modRevision(2).version(1).lease(0);
        pair.putKey(new byte[] {'a'}, 0, 1).putValue(new byte[VALUE_LENGTH], 0, VALUE_LENGTH);
        asker = connectionId;
        partLength = pair.limit();
    }

    /** Records only the failure. */
    private final class Failure extends StubSink {
        @Override
        public void send(WireMessage message) {
            throw new AssertionError("there was no end");
        }

        @Override
        public void end() {
            throw new AssertionError("there was no end");
        }

        @Override
        public void fail(Status status) {
            failure.complete(status);
        }

        @Override
        public boolean isOver() {
            return failure.isDone();
        }

        @Override
        public UnreadResponses.Reservation reservation() {
            throw new AssertionError("nothing is sent");
        }
    }
}
