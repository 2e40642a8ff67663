package io.stele.gateway;

import static io.stele.gateway.Rpc.bytes;
import static io.stele.gateway.Rpc.compaction;
import static io.stele.gateway.Rpc.delete;
import static io.stele.gateway.Rpc.put;
import static io.stele.gateway.Rpc.putOp;
import static io.stele.gateway.Rpc.watch;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.stele.gateway.etcdserverpb.KVGrpc;
import io.stele.gateway.etcdserverpb.TxnRequest;
import io.stele.gateway.etcdserverpb.WatchCreateRequest;
import io.stele.gateway.etcdserverpb.WatchProgressRequest;
import io.stele.gateway.etcdserverpb.WatchRequest;
import io.stele.gateway.etcdserverpb.WatchResponse;
import io.stele.gateway.mvccpb.Event;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.io.TempDir;

@TestInstance(Lifecycle.PER_CLASS)
class WatchServiceTest {

    @AutoClose
    private final TestNode node = TestNode.temporary();

    private final KVGrpc.KVBlockingStub kv = node.kv();

    @Test
    void shouldReportPutsAndDeletionsWithPreviousValues() {
        WatchStream stream = new WatchStream(node.channel());
        WatchResponse created = stream.create(watchPrefix("seen/").setPrevKv(true));
        assertTrue(created.getCreated());
        assertEquals(0, created.getWatchId());
        assertTrue(created.getHeader().getRevision() > 0);
        long revision = node.put("seen/a", "1");
        node.put("seen/a", "2");
        var unused = kv.deleteRange(delete("seen/a", "").build());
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
        WatchStream stream = new WatchStream(node.channel());
        stream.create(watchPrefix("together/"));
        putMuch("together/");
        WatchResponse response = stream.next();
        assertEquals(20, response.getEventsCount());
        assertEquals(70_000, response.getEvents(19).getKv().getValue().size());
        assertFalse(response.getFragment());
    }

    /** etcd's client joins one watch's fragments, and drops events if another response comes between them. */
    @Test
    void shouldSendTheFragmentsOfAWatchConsecutively() {
        WatchStream stream = new WatchStream(node.channel());
        for (int watchId = 0; watchId < 4; watchId++) {
            stream.create(watchPrefix("fragments/").setWatchId(watchId).setFragment(watchId < 3));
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
                txn.addSuccess(putOp(put("pieces/" + j, new byte[1024])));
            }
            long revision = kv.txn(txn.build()).getHeader().getRevision();
            first = i == 0 ? revision : first;
        }
        WatchStream stream = new WatchStream(node.channel());
        stream.create(watchPrefix("pieces/").setStartRevision(first));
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
            txn.addSuccess(putOp(put(prefix + i, new byte[70_000])));
        }
        var unused = kv.txn(txn.build());
    }

    @Test
    void shouldReadHistory() {
        long revision = node.put("history/a", "1");
        node.put("history/a", "2");
        WatchStream stream = new WatchStream(node.channel());
        stream.create(watchPrefix("history/").setStartRevision(revision));
        assertEquals("1", stream.nextEvent().getKv().getValue().toStringUtf8());
        assertEquals("2", stream.nextEvent().getKv().getValue().toStringUtf8());
    }

    @Test
    void shouldReportACompactedRevision() {
        long gone = node.put("gone/a", "1");
        long kept = node.put("gone/a", "2");
        var unused = kv.compact(compaction(kept).build());
        WatchStream stream = new WatchStream(node.channel());
        assertTrue(stream.create(watchPrefix("gone/").setStartRevision(gone)).getCreated());
        WatchResponse canceled = stream.next();
        assertTrue(canceled.getCanceled());
        assertTrue(canceled.getCompactRevision() >= kept);
        assertEquals("", canceled.getCancelReason());
    }

    @Test
    void shouldRefuseInOneResponse() {
        WatchStream stream = new WatchStream(node.channel());
        WatchResponse response = stream.create(watch("b").setRangeEnd(bytes("a")));
        assertTrue(response.getCreated() && response.getCanceled());
        assertEquals(-1, response.getWatchId());
        assertEquals("mvcc: watcher range is empty", response.getCancelReason());
        stream.create(watchPrefix("twice/").setWatchId(7));
        WatchResponse duplicate = stream.create(watchPrefix("twice/").setWatchId(7));
        assertTrue(duplicate.getCreated() && duplicate.getCanceled());
        assertEquals("mvcc: duplicate watch ID provided on the WatchStream", duplicate.getCancelReason());
    }

    @Test
    void shouldCancelAndReportProgress() {
        WatchStream stream = new WatchStream(node.channel());
        stream.create(watchPrefix("cancel/"));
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
        WatchStream stream = new WatchStream(node.channel());
        stream.requests.onNext(WatchRequest.newBuilder()
                .setProgressRequest(WatchProgressRequest.getDefaultInstance())
                .build()); // no such watch, so no response
        stream.request(watchPrefix("soon/").setWatchId(5));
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
        WatchStream stream;
        try (TestNode stops = new TestNode(directory)) {
            channel = NettyChannelBuilder.forAddress("127.0.0.1", stops.port())
                    .usePlaintext()
                    .build(); // not the node's own channel, which closes before the server
            stream = new WatchStream(channel);
            stream.create(watchPrefix("stop/"));
        }
        try {
            assertEquals(
                    Status.Code.UNAVAILABLE,
                    Status.fromThrowable(assertThrows(StatusRuntimeException.class, stream::next))
                            .getCode());
        } finally {
            channel.shutdownNow();
        }
    }

    private WatchCreateRequest.Builder watchPrefix(String prefix) {
        String end = prefix.substring(0, prefix.length() - 1) + (char) (prefix.charAt(prefix.length() - 1) + 1);
        return watch(prefix).setRangeEnd(bytes(end));
    }
}
