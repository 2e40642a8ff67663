package io.stele.gateway.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.netty.channel.embedded.EmbeddedChannel;
import io.stele.gateway.etcdserverpb.WatchCreateRequest;
import io.stele.gateway.etcdserverpb.WatchRequest;
import io.stele.gateway.etcdserverpb.WatchResponse;
import io.stele.gateway.port.Budgets;
import io.stele.gateway.port.UnreadResponses;
import io.stele.gateway.wire.WireMessage;
import io.stele.protocol.ReplySplitter;
import io.stele.protocol.RequestFrame;
import io.stele.protocol.SendResult;
import io.stele.protocol.codec.MessageHeaderEncoder;
import io.stele.protocol.codec.WatchCanceledReplyEncoder;
import io.stele.protocol.codec.WatchCreateRequestDecoder;
import io.stele.protocol.codec.WatchCreatedReplyEncoder;
import io.stele.protocol.codec.WatchEventEncoder;
import io.stele.protocol.codec.WatchEventsEncoder;
import io.stele.transport.server.connection.ClientLinkContext;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A member sends revisions in fragments to streams that need them whole. The test plays the member. */
@Timeout(120)
class LongRevisionsTest extends PlayedMember {
    /** With this many threads, each gets 2 MB of the 128 MB budget. */
    private static final int THREADS = 64;

    private static final int STREAMS = 6;
    private static final int VALUE_LENGTH = 60_000;
    private static final int PIECES = 70;
    /** One revision, the budget, and the frames in flight on each stream. */
    private static final long BYTES_MAX = 10L << 20;

    private static final int LONG_VALUE_LENGTH = 900_000;

    private static final int QUEUE_BYTES_MAX = 256 * 1024;

    /** The connection of each watch, indexed by its ID. */
    private final List<Long> connections = new ArrayList<>();

    private final BlockingQueue<WatchResponse> received = new LinkedBlockingQueue<>();
    private final AtomicLong receivedBytes = new AtomicLong();
    private boolean isCanceled;

    LongRevisionsTest() {
        super(new ClientLinkContext().connectionQueueBytesMax(QUEUE_BYTES_MAX), THREADS);
    }

    @Test
    void shouldAssembleRevisionsOneAtATime() {
        for (int i = 0; i < STREAMS; i++) {
            watch(1);
        }
        int[] sent = new int[STREAMS];
        long sentBytes = 0;
        long most = 0;
        while (received.size() < STREAMS) {
            for (int i = 0; i < STREAMS; i++) {
                if (sent[i] < PIECES && send(VALUE_LENGTH, sent[i] < PIECES - 1, i)) {
                    sent[i]++;
                    sentBytes += VALUE_LENGTH;
                }
            }
            link.flush();
            most = Math.max(most, sentBytes - receivedBytes.get());
        }
        for (WatchResponse response : received) {
            assertEquals(PIECES, response.getEventsCount());
        }
        long kept = most;
        assertTrue(kept < BYTES_MAX, () -> "bytes kept: " + kept);
    }

    /** The second watch's revision is incomplete when the first one's is sent. */
    @Test
    void shouldServeTheWatchesOfOneStreamInTurn() throws Exception {
        watch(2);
        sendAll(PIECES, true, 0, 1);
        sendAll(1, false, 0);
        sendAll(PIECES, true, 1);
        sendAll(1, false, 1);
        assertEquals(PIECES + 1, received.take().getEventsCount());
        assertEquals(2 * PIECES + 1, received.take().getEventsCount());
    }

    @Test
    void shouldEndAWatchWhoseRevisionIsTooLong() {
        watch(1);
        while (received.isEmpty()) {
            if (!isCanceled) {
                var unused = send(LONG_VALUE_LENGTH, true, 0);
            }
            link.flush();
            link.poll(this, 10);
        }
        WatchResponse response = received.remove();
        assertTrue(response.getCanceled());
        assertEquals(
                "stele: the events of one revision exceed 192 MiB; list the keys again and restart the watch",
                response.getCancelReason());
    }

    /** Creates this many more watches on one stream. */
    private void watch(int count) {
        WatchRequest request = WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")))
                .build();
        thread.execute(() -> {
            WatchCall stream = new WatchCall(calls, new Reader());
            for (int i = 0; i < count; i++) {
                stream.onRequest(request);
            }
        });
        while (received.size() < count) {
            link.poll(this, 10);
            link.flush();
        }
        received.clear();
        receivedBytes.set(0);
    }

    // ---- the member

    private void sendAll(int pieces, boolean isFragment, int... watches) {
        for (int i = 0; i < pieces; i++) {
            while (!send(VALUE_LENGTH, isFragment, watches)) {
                link.flush();
            }
        }
        link.flush();
    }

    private boolean send(int valueLength, boolean isFragment, int... watches) {
        ExpandableArrayBuffer frame = new ExpandableArrayBuffer(valueLength + 256);
        MessageHeaderEncoder header = new MessageHeaderEncoder();
        WatchEventsEncoder events = new WatchEventsEncoder().wrapAndApplyHeader(frame, 0, header);
        events.correlationId(0).revision(2).raftTerm(1).eventCount(1).fragment((short) (isFragment ? 1 : 0));
        events.flags().clear().partial(true);
        ExpandableArrayBuffer ids = new ExpandableArrayBuffer();
        for (int i = 0; i < watches.length; i++) {
            ids.putLong(i * Long.BYTES, watches[i], ByteOrder.LITTLE_ENDIAN);
        }
        events.putWatchIds(ids, 0, watches.length * Long.BYTES);
        WatchEventEncoder event = new WatchEventEncoder().wrapAndApplyHeader(frame, events.limit(), header);
        event.createRevision(2).modRevision(2).version(1).lease(0).flags().clear();
        event.putKey(new byte[] {'k'}, 0, 1);
        event.putValue(new byte[valueLength], 0, valueLength);
        return link.send(connections.get(watches[0]), frame, 0, event.limit()) == SendResult.QUEUED;
    }

    @Override
    public void onRequest(long connectionId, DirectBuffer buffer, int offset, int length) {
        ExpandableArrayBuffer reply = new ExpandableArrayBuffer();
        MessageHeaderEncoder header = new MessageHeaderEncoder();
        long correlationId = ReplySplitter.correlationId(buffer, offset);
        if (RequestFrame.templateId(buffer, offset) == WatchCreateRequestDecoder.TEMPLATE_ID) {
            WatchCreatedReplyEncoder created = new WatchCreatedReplyEncoder().wrapAndApplyHeader(reply, 0, header);
            created.correlationId(correlationId).revision(1).raftTerm(1).watchId(connections.size());
            connections.add(connectionId);
            created.flags().clear();
            link.send(connectionId, reply, 0, created.limit());
        } else {
            isCanceled = true;
            WatchCanceledReplyEncoder canceled = new WatchCanceledReplyEncoder().wrapAndApplyHeader(reply, 0, header);
            canceled.correlationId(correlationId)
                    .revision(2)
                    .raftTerm(1)
                    .watchId(0)
                    .compactRevision(0);
            canceled.flags().clear();
            canceled.reason("");
            while (link.send(connectionId, reply, 0, canceled.limit()) != SendResult.QUEUED) {
                link.flush();
            }
        }
    }

    /** Reads one message at a time. */
    private final class Reader extends StubSink {
        private final UnreadResponses.Reservation responseBudget =
                Budgets.unread(1).open(new EmbeddedChannel()).open();
        private boolean isReady = true;
        private Runnable onReady;

        @Override
        public void send(WireMessage message) {
            isReady = false;
            thread.execute(() -> take(message));
        }

        private void take(WireMessage message) {
            receivedBytes.addAndGet(message.length());
            try (message) {
                received.add(WatchResponse.parseFrom(message));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            isReady = true;
            onReady.run();
        }

        @Override
        public void end() {
            throw new AssertionError("it goes on");
        }

        @Override
        public void fail(Status status) {
            throw new AssertionError(status);
        }

        @Override
        public boolean isOver() {
            return false;
        }

        @Override
        public boolean isReady() {
            return isReady;
        }

        @Override
        public void onReady(Runnable task) {
            onReady = task;
        }

        @Override
        public UnreadResponses.Reservation reservation() {
            return responseBudget;
        }
    }
}
