package io.stele.gateway;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import io.stele.gateway.etcdserverpb.CompactionRequest;
import io.stele.gateway.etcdserverpb.DeleteRangeRequest;
import io.stele.gateway.etcdserverpb.KVGrpc;
import io.stele.gateway.etcdserverpb.PutRequest;
import io.stele.gateway.etcdserverpb.RequestOp;
import io.stele.gateway.etcdserverpb.TxnRequest;
import io.stele.gateway.etcdserverpb.WatchCancelRequest;
import io.stele.gateway.etcdserverpb.WatchCreateRequest;
import io.stele.gateway.etcdserverpb.WatchGrpc;
import io.stele.gateway.etcdserverpb.WatchProgressRequest;
import io.stele.gateway.etcdserverpb.WatchRequest;
import io.stele.gateway.etcdserverpb.WatchResponse;
import io.stele.gateway.mvccpb.Event;
import java.nio.file.Path;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.io.TempDir;

@TestInstance(Lifecycle.PER_CLASS)
class WatchServiceTest {
    private TestNode node;
    private KVGrpc.KVBlockingStub kv;

    @BeforeAll
    void start(@TempDir Path directory) {
        node = new TestNode(directory);
        kv = KVGrpc.newBlockingStub(node.channel());
    }

    @AfterAll
    void stop() {
        node.close();
    }

    @Test
    void shouldReportPutsAndDeletionsWithPreviousValues() {
        Stream stream = new Stream();
        WatchResponse created = stream.create(watch("seen/").setPrevKv(true));
        assertTrue(created.getCreated());
        assertEquals(0, created.getWatchId());
        assertTrue(created.getHeader().getRevision() > 0);
        long revision = put("seen/a", "1");
        put("seen/a", "2");
        var unused = kv.deleteRange(
                DeleteRangeRequest.newBuilder().setKey(bytes("seen/a")).build());
        Event first = stream.nextEvent();
        assertEquals(Event.EventType.PUT, first.getType());
        assertEquals(revision, first.getKv().getModRevision());
        assertFalse(first.hasPrevKv());
        Event second = stream.nextEvent();
        assertEquals("1", second.getPrevKv().getValue().toStringUtf8());
        Event third = stream.nextEvent();
        assertEquals(Event.EventType.DELETE, third.getType());
        assertEquals(0, third.getKv().getCreateRevision());
        assertEquals(revision + 2, third.getKv().getModRevision());
        assertEquals("2", third.getPrevKv().getValue().toStringUtf8());
    }

    @Test
    void shouldKeepTheEventsOfATransactionTogether() {
        Stream stream = new Stream();
        stream.create(watch("together/"));
        putMuch("together/");
        WatchResponse response = stream.next();
        assertEquals(20, response.getEventsCount());
        assertEquals(70_000, response.getEvents(19).getKv().getValue().size());
        assertFalse(response.getFragment());
    }

    /** etcd's client joins one watch's fragments, and drops events if another response comes between them. */
    @Test
    void shouldSendTheFragmentsOfAWatchConsecutively() {
        Stream stream = new Stream();
        for (int watchId = 0; watchId < 4; watchId++) {
            stream.create(watch("fragments/").setWatchId(watchId).setFragment(watchId < 3));
        }
        putMuch("fragments/");
        int fragments = 0;
        int[] events = new int[4];
        for (int whole = 0; whole < 4; whole++) {
            WatchResponse response = stream.next();
            long watchId = response.getWatchId();
            events[(int) watchId] += response.getEventsCount();
            while (response.getFragment()) {
                fragments++;
                response = stream.next();
                assertEquals(watchId, response.getWatchId());
                events[(int) watchId] += response.getEventsCount();
            }
        }
        assertArrayEquals(new int[] {20, 20, 20, 20}, events);
        assertTrue(fragments >= 3);
    }

    /** A revision's fragments are buffered in the gateway, and must not be joined with those of the next. */
    @Test
    void shouldNotJoinConsecutiveFragmentedRevisions() {
        int revisions = 50;
        int puts = 100;
        long first = 0;
        for (int i = 0; i < revisions; i++) {
            TxnRequest.Builder txn = TxnRequest.newBuilder();
            for (int j = 0; j < puts; j++) {
                txn.addSuccess(RequestOp.newBuilder()
                        .setRequestPut(PutRequest.newBuilder()
                                .setKey(bytes("pieces/" + j))
                                .setValue(ByteString.copyFrom(new byte[1024]))));
            }
            long revision = kv.txn(txn.build()).getHeader().getRevision();
            first = i == 0 ? revision : first;
        }
        Stream stream = new Stream();
        stream.create(watch("pieces/").setStartRevision(first));
        int events = 0;
        while (events < revisions * puts) {
            WatchResponse response = stream.next();
            events += response.getEventsCount();
            assertTrue(response.getSerializedSize() < 1024 * 1024, response.getEventsCount() + " events in one");
        }
        assertEquals(revisions * puts, events);
    }

    /** Puts 20 keys of 70 kB in one revision. */
    private void putMuch(String prefix) {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        for (int i = 0; i < 20; i++) {
            txn.addSuccess(RequestOp.newBuilder()
                    .setRequestPut(PutRequest.newBuilder()
                            .setKey(bytes(prefix + i))
                            .setValue(ByteString.copyFrom(new byte[70_000]))));
        }
        var unused = kv.txn(txn.build());
    }

    @Test
    void shouldReadHistory() {
        long revision = put("history/a", "1");
        put("history/a", "2");
        Stream stream = new Stream();
        stream.create(watch("history/").setStartRevision(revision));
        assertEquals("1", stream.nextEvent().getKv().getValue().toStringUtf8());
        assertEquals("2", stream.nextEvent().getKv().getValue().toStringUtf8());
    }

    @Test
    void shouldReportACompactedRevision() {
        long gone = put("gone/a", "1");
        long kept = put("gone/a", "2");
        var unused = kv.compact(CompactionRequest.newBuilder().setRevision(kept).build());
        Stream stream = new Stream();
        assertTrue(stream.create(watch("gone/").setStartRevision(gone)).getCreated());
        WatchResponse canceled = stream.next();
        assertTrue(canceled.getCanceled());
        assertTrue(canceled.getCompactRevision() >= kept);
        assertEquals("", canceled.getCancelReason());
    }

    @Test
    void shouldRefuseInOneResponse() {
        Stream stream = new Stream();
        WatchResponse response =
                stream.create(WatchCreateRequest.newBuilder().setKey(bytes("b")).setRangeEnd(bytes("a")));
        assertTrue(response.getCreated() && response.getCanceled());
        assertEquals(-1, response.getWatchId());
        assertEquals("mvcc: watcher range is empty", response.getCancelReason());
        stream.create(watch("twice/").setWatchId(7));
        WatchResponse duplicate = stream.create(watch("twice/").setWatchId(7));
        assertTrue(duplicate.getCreated() && duplicate.getCanceled());
        assertEquals("mvcc: duplicate watch ID provided on the WatchStream", duplicate.getCancelReason());
    }

    @Test
    void shouldCancelAndReportProgress() {
        Stream stream = new Stream();
        stream.create(watch("cancel/"));
        stream.requests.onNext(WatchRequest.newBuilder()
                .setProgressRequest(WatchProgressRequest.getDefaultInstance())
                .build());
        WatchResponse progress = stream.next();
        assertEquals(-1, progress.getWatchId());
        assertEquals(0, progress.getEventsCount());
        // The first request names no existing watch, and gets no response.
        stream.cancel(404);
        stream.cancel(0);
        WatchResponse canceled = stream.next();
        assertTrue(canceled.getCanceled());
        assertEquals(0, canceled.getWatchId());
    }

    @Test
    void shouldCancelAWatchWhoseCreationIsPending() {
        Stream stream = new Stream();
        stream.requests.onNext(WatchRequest.newBuilder()
                .setProgressRequest(WatchProgressRequest.getDefaultInstance())
                .build()); // no such watch, so no response
        stream.requests.onNext(WatchRequest.newBuilder()
                .setCreateRequest(watch("soon/").setWatchId(5))
                .build());
        stream.cancel(5);
        assertTrue(stream.next().getCreated());
        WatchResponse canceled = stream.next();
        assertTrue(canceled.getCanceled());
        assertEquals(5, canceled.getWatchId());
    }

    /** Clients resume a watch, on this member or another, only after this code. */
    @Test
    void shouldEndWatchesAsUnavailableWhenTheServerStops(@TempDir Path directory) throws Exception {
        ManagedChannel channel;
        Stream stream;
        try (TestNode stops = new TestNode(directory)) {
            channel = NettyChannelBuilder.forAddress("127.0.0.1", stops.port())
                    .usePlaintext()
                    .build(); // not the node's own channel, which closes before the server
            stream = new Stream(channel);
            stream.create(watch("stop/"));
        }
        try {
            assertEquals(Status.Code.UNAVAILABLE, stream.failure.get(30, TimeUnit.SECONDS));
        } finally {
            channel.shutdownNow();
        }
    }

    private WatchCreateRequest.Builder watch(String prefix) {
        String end = prefix.substring(0, prefix.length() - 1) + (char) (prefix.charAt(prefix.length() - 1) + 1);
        return WatchCreateRequest.newBuilder().setKey(bytes(prefix)).setRangeEnd(bytes(end));
    }

    private long put(String key, String value) {
        return kv.put(PutRequest.newBuilder()
                        .setKey(bytes(key))
                        .setValue(bytes(value))
                        .build())
                .getHeader()
                .getRevision();
    }

    private static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }

    /** A watch stream and its responses. */
    private final class Stream implements StreamObserver<WatchResponse> {
        private final BlockingQueue<WatchResponse> responses = new LinkedBlockingQueue<>();
        private final CompletableFuture<Status.Code> failure = new CompletableFuture<>();
        private final StreamObserver<WatchRequest> requests;
        private WatchResponse current = WatchResponse.getDefaultInstance();
        private int position;

        Stream() {
            this(node.channel());
        }

        Stream(ManagedChannel channel) {
            requests = WatchGrpc.newStub(channel).watch(this);
        }

        WatchResponse create(WatchCreateRequest.Builder request) {
            requests.onNext(WatchRequest.newBuilder().setCreateRequest(request).build());
            return next();
        }

        void cancel(long watchId) {
            requests.onNext(WatchRequest.newBuilder()
                    .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(watchId))
                    .build());
        }

        WatchResponse next() {
            try {
                WatchResponse response = responses.poll(30, TimeUnit.SECONDS);
                if (response == null) {
                    throw new AssertionError("nothing came");
                }
                return response;
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            }
        }

        Event nextEvent() {
            if (position == current.getEventsCount()) {
                current = next();
                position = 0;
            }
            return current.getEvents(position++);
        }

        @Override
        public void onNext(WatchResponse response) {
            responses.add(response);
        }

        @Override
        public void onError(Throwable cause) {
            failure.complete(Status.fromThrowable(cause).getCode());
        }

        @Override
        public void onCompleted() {
            // the test then fails on the missing response
        }
    }
}
