package io.stele.gateway.service;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.stele.gateway.etcdserverpb.WatchCreateRequest;
import io.stele.gateway.etcdserverpb.WatchRequest;
import io.stele.gateway.port.UnreadResponses;
import io.stele.gateway.wire.WireMessage;
import io.stele.protocol.ApiError;
import io.stele.protocol.ReplySplitter;
import io.stele.protocol.codec.MessageHeaderEncoder;
import io.stele.protocol.codec.WatchCanceledReplyEncoder;
import io.stele.protocol.codec.WatchCreatedReplyEncoder;
import io.stele.transport.server.connection.ClientLinkContext;
import io.stele.transport.server.limit.ClientBudget;
import io.stele.transport.server.port.Caller;
import java.util.concurrent.CompletableFuture;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Watches that a member refuses or ends. The test plays the member. */
@Timeout(60)
class RefusedWatchesTest extends PlayedMember {

    private final CompletableFuture<Status> failure = new CompletableFuture<>();

    RefusedWatchesTest() {
        super(new ClientLinkContext(), 1);
    }

    /** Clients give up a cancelled watch, but retry on another member if the stream is UNAVAILABLE. */
    @Test
    void shouldSendWatchersToAnotherMember() throws Exception {
        WatchRequest request = WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")))
                .build();
        thread.execute(() -> new WatchCall(calls, new Failure()).onRequest(request));
        assertFailure(Status.Code.UNAVAILABLE, "etcdserver: unhealthy cluster");
    }

    @Test
    void shouldSendKeyWaitersToAnotherMember() throws Exception {
        thread.execute(() -> new KeyWait(calls, Caller.ANONYMOUS, ClientBudget.UNCHARGED, failure::complete)
                .start(ByteString.copyFromUtf8("k"), ByteString.EMPTY, 1, change -> {}));
        assertFailure(Status.Code.UNAVAILABLE, "etcdserver: unhealthy cluster");
    }

    @Test
    void shouldRefuseTooManyStreams() throws Exception {
        ClientBudget.Holder holder = new ClientBudget(40_000).open(null);
        for (int i = 0; i < 10; i++) {
            thread.execute(() -> new KeyWait(calls, Caller.ANONYMOUS, holder, failure::complete)
                    .start(ByteString.copyFromUtf8("k"), ByteString.EMPTY, 1, change -> {}));
        }
        thread.submit(() -> {}).get(); // no response was sent yet
        assertFailure(Status.Code.RESOURCE_EXHAUSTED, ApiError.TOO_MANY_WATCHES.text());
    }

    private void assertFailure(Status.Code code, String description) throws Exception {
        while (!failure.isDone()) {
            link.poll(this, 10);
            link.flush();
        }
        assertEquals(code, failure.get().getCode());
        assertEquals(description, failure.get().getDescription());
    }

    // ---- the member

    /** Every request is a watch, which is created and then ended at once. */
    @Override
    public void onRequest(long connectionId, DirectBuffer buffer, int offset, int length) {
        ExpandableArrayBuffer reply = new ExpandableArrayBuffer();
        MessageHeaderEncoder header = new MessageHeaderEncoder();
        WatchCreatedReplyEncoder created = new WatchCreatedReplyEncoder().wrapAndApplyHeader(reply, 0, header);
        created.correlationId(ReplySplitter.correlationId(buffer, offset))
                .revision(1)
                .raftTerm(1)
                .watchId(0);
        created.flags().clear();
        link.send(connectionId, reply, 0, created.limit());
        WatchCanceledReplyEncoder canceled = new WatchCanceledReplyEncoder().wrapAndApplyHeader(reply, 0, header);
        canceled.correlationId(0).revision(1).raftTerm(1).watchId(0).compactRevision(0);
        canceled.flags().clear().partial(true);
        canceled.reason(ApiError.UNHEALTHY.text());
        link.send(connectionId, reply, 0, canceled.limit());
    }

    /** Records only the final status. */
    private final class Failure extends StubSink {
        private boolean isCreated;

        @Override
        public void send(WireMessage message) {
            message.close();
            if (isCreated) {
                end();
            }
            isCreated = true;
        }

        @Override
        public void end() {
            failure.complete(Status.OK);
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
            return null; // no response is long enough to need one
        }
    }
}
