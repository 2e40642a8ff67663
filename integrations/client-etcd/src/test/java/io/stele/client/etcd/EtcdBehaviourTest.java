package io.stele.client.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.Metadata;
import io.grpc.Status;
import io.stele.client.BlockingClient;
import io.stele.client.Bytes;
import io.stele.client.Outcome;
import io.stele.client.PutResult;
import io.stele.client.RequestTracer;
import io.stele.client.SteleClient;
import io.stele.client.SteleException;
import io.stele.client.UnknownOutcomeException;
import io.stele.client.WatchEvent;
import io.stele.client.WatchOptions;
import io.stele.client.recipes.PrefixCache;
import io.stele.client.recipes.WorkQueue;
import io.stele.gateway.etcdserverpb.AuthGrpc;
import io.stele.gateway.etcdserverpb.KVGrpc;
import io.stele.gateway.etcdserverpb.LeaseGrpc;
import io.stele.gateway.etcdserverpb.LeaseTimeToLiveResponse;
import io.stele.gateway.etcdserverpb.MaintenanceGrpc;
import io.stele.gateway.etcdserverpb.RangeResponse;
import io.stele.gateway.etcdserverpb.ResponseHeader;
import io.stele.gateway.etcdserverpb.StatusResponse;
import io.stele.gateway.etcdserverpb.TxnResponse;
import io.stele.gateway.etcdserverpb.WatchGrpc;
import io.stele.gateway.etcdserverpb.WatchResponse;
import io.stele.gateway.mvccpb.Event;
import io.stele.gateway.mvccpb.KeyValue;
import io.stele.protocol.ApiError;
import io.stele.protocol.codec.ErrorCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What etcd does only in some releases or in a race, and Stele's gateway never. */
final class EtcdBehaviourTest {
    private final ScriptedEtcd etcd = new ScriptedEtcd();

    @AfterEach
    void close() {
        etcd.close();
    }

    private static WatchResponse.Builder response(long watchId, long revision) {
        return WatchResponse.newBuilder().setWatchId(watchId).setHeader(ScriptedEtcd.header(revision));
    }

    private static Event.Builder put(String key, long revision) {
        return Event.newBuilder()
                .setKv(KeyValue.newBuilder()
                        .setKey(ByteString.copyFromUtf8(key))
                        .setModRevision(revision));
    }

    private static Status status(ApiError error) {
        return Status.fromCodeValue(error.code().value()).withDescription(error.text());
    }

    @Test
    void shouldRepeatAWriteOnlyAfterErrorsThatPrecedeTheProposal() throws Exception {
        var puts = etcd.queue(KVGrpc.getPutMethod());
        SteleClient client = etcd.start("3.5.21", context -> context);
        for (Status open : List.of(
                status(ApiError.TIMEOUT),
                status(ApiError.TIMEOUT_LEADER_LOST),
                status(ApiError.LEADER_CHANGED),
                status(ApiError.STOPPED),
                status(ApiError.NO_SPACE),
                Status.CANCELLED,
                Status.INTERNAL,
                Status.OK)) {
            CompletableFuture<PutResult> put = client.kv().put("k", "v");
            puts.take().fail(status(ApiError.NO_LEADER));
            puts.take().fail(status(ApiError.TOO_MANY_REQUESTS));
            puts.take().fail(open);
            assertThrows(UnknownOutcomeException.class, () -> BlockingClient.await(put));
            assertNull(puts.poll(), open.toString());
        }
    }

    @Test
    void shouldNoticeARollbackWhileAProxyKeepsTheConnection() throws Exception {
        AtomicInteger revision = new AtomicInteger(9);
        etcd.on(
                KVGrpc.getRangeMethod(),
                call -> call.answer(RangeResponse.newBuilder()
                        .setHeader(ScriptedEtcd.header(revision.get()))
                        .build()));
        etcd.on(
                LeaseGrpc.getLeaseTimeToLiveMethod(),
                call -> call.answer(LeaseTimeToLiveResponse.getDefaultInstance()));
        SteleClient client = etcd.start("3.7.1", context -> context);
        client.blocking().get("k");
        revision.set(3);
        client.blocking().get("k");
        while (client.restoreCount() == 0) {
            Thread.sleep(1);
        }
        assertEquals(1, client.restoreCount());
    }

    @Test
    void shouldSendNoFurtherWriteToAProxyThatHasLostItsServer() throws Exception {
        Status badGateway = Status.UNAVAILABLE.withDescription("HTTP status code 502\n<html>");
        var puts = etcd.queue(KVGrpc.getPutMethod());
        AtomicInteger handshakes = new AtomicInteger();
        etcd.on(MaintenanceGrpc.getStatusMethod(), call -> {
            handshakes.incrementAndGet();
            call.answer(StatusResponse.newBuilder()
                    .setHeader(ScriptedEtcd.header(1))
                    .build());
        });
        SteleClient client = etcd.start(context -> context);
        CompletableFuture<PutResult> lost = client.kv().put("k", "1");
        var unused = client.kv().put("k", "2");
        puts.take().fail(badGateway);
        assertEquals(
                "the proxy got no response from etcd: HTTP status code 502",
                assertThrows(UnknownOutcomeException.class, () -> BlockingClient.await(lost))
                        .getMessage());
        assertEquals("2", puts.take().request().getValue().toStringUtf8());
        assertEquals(2, handshakes.get());
    }

    @ParameterizedTest
    @CsvSource({"3.4.23,4", "3.4.31,9", "3.5.12,4", "3.5.13,9", "3.7.1,9"})
    void shouldBelieveProgressOnlyFromReleasesThatSendTheEventsFirst(String version, long expected) throws Exception {
        etcd.on(WatchGrpc.getWatchMethod(), received -> {
            boolean isCreation = received.request().hasCreateRequest();
            received.call()
                    .sendMessage(response(isCreation ? 1 : -1, 9)
                            .setCreated(isCreation)
                            .build());
        });
        SteleClient client = etcd.start(version, context -> context);
        Recorder.watch(client, "k", WatchOptions.DEFAULT.withStartRevision(5));
        long reached;
        do {
            reached = client.watch().requestProgress().join().revision();
        } while (reached < expected);
        assertEquals(expected, reached);
    }

    @Test
    void shouldNotApplyOvertakenProgressToANewWatch() throws Exception {
        var requests = etcd.queue(WatchGrpc.getWatchMethod());
        SteleClient client = etcd.start("3.7.1", context -> context);
        Recorder first = new Recorder();
        client.watch().watch("a", first);
        var stream = requests.take().call();
        stream.sendMessage(response(1, 9).setCreated(true).build());
        var unused = client.watch().requestProgress();
        assertTrue(requests.take().request().hasProgressRequest());
        Recorder second = new Recorder();
        client.watch(Bytes.of("b"), WatchOptions.DEFAULT.withStartRevision(5), second);
        while (!requests.take().request().hasCreateRequest()) {
            // a periodic progress request
        }
        stream.sendMessage(response(2, 9).setCreated(true).build());
        stream.sendMessage(response(-1, 9).build());
        stream.sendMessage(
                response(2, 10).addEvents(put("b", 6)).addEvents(put("b", 10)).build());
        assertEquals(6, second.events.take().pair().modRevision());

        stream.sendMessage(
                response(1, 11).addEvents(put("a", 9)).addEvents(put("a", 11)).build());
        assertEquals(11, first.events.take().pair().modRevision(), "events begin after the creation's revision");
    }

    @Test
    void shouldAdvanceACacheWithoutProgressAndStillReportLateEvents() throws Exception {
        var requests = etcd.queue(WatchGrpc.getWatchMethod());
        etcd.on(
                KVGrpc.getRangeMethod(),
                range -> range.answer(RangeResponse.newBuilder()
                        .setHeader(ScriptedEtcd.header(range.request().getKeysOnly() ? 9 : 4))
                        .build()));
        BlockingQueue<WatchEvent> reported = new LinkedBlockingQueue<>();
        PrefixCache cache = PrefixCache.open(etcd.start("3.4.23", context -> context), "", reported::add)
                .join();
        var stream = requests.take().call();
        stream.sendMessage(response(1, 4).setCreated(true).build());
        cache.awaitRevision(9).join();

        stream.sendMessage(response(1, 9).addEvents(put("k", 5)).build());
        assertEquals(5, reported.take().pair().modRevision());
        assertEquals(new PrefixCache.Snapshot(9, new TreeMap<>()), cache.snapshot());
        stream.sendMessage(response(1, 9)
                .addEvents(put("k", 6).setType(Event.EventType.DELETE))
                .build());
        assertEquals(5, reported.take().previous().modRevision());
    }

    /** The user may read exactly the watched prefix, or more. */
    @ParameterizedTest
    @CsvSource({"a0", "z"})
    void shouldKeepTheProxyFromCoalescingWatches(String permittedEnd) throws Exception {
        var order = ByteString.unsignedLexicographicalComparator();
        Map<Long, ByteString> ends = new ConcurrentHashMap<>();
        AtomicInteger nextId = new AtomicInteger();
        etcd.on(WatchGrpc.getWatchMethod(), received -> {
            ByteString end = received.request().getCreateRequest().getRangeEnd();
            if (received.request().hasCancelRequest()) {
                ends.remove(received.request().getCancelRequest().getWatchId());
            } else if (order.compare(end, ByteString.copyFromUtf8(permittedEnd)) > 0) {
                received.call()
                        .sendMessage(response(-1, 0)
                                .setCreated(true)
                                .setCanceled(true)
                                .setCancelReason(ApiError.PERMISSION_DENIED.text())
                                .build());
            } else if (received.request().hasCreateRequest()) {
                long id = nextId.getAndIncrement();
                ends.put(id, end);
                received.call().sendMessage(response(id, 1).setCreated(true).build());
                Stream.of(put("a/", 2), put("a0", 3), put("a/~~", 4), put("a/last", 5))
                        .filter(event -> order.compare(event.getKv().getKey(), end) < 0)
                        .forEach(event -> received.call()
                                .sendMessage(response(id, 5).addEvents(event).build()));
            }
        });
        SteleClient client = etcd.start("3.7.1", context -> context);
        for (int i = 0; i < 3; i++) {
            List<WatchEvent> events = Recorder.watch(client, "a/", WatchOptions.DEFAULT.withPrefix())
                    .until("a/last");
            assertEquals(
                    List.of("a/", "a/~~"),
                    events.stream().map(event -> event.pair().key().utf8()).toList());
        }
        assertEquals(3, Set.copyOf(ends.values()).size());
        assertTrue(ends.values().stream().noneMatch(ByteString.copyFromUtf8("a0")::equals));
    }

    @Test
    void shouldSeeAnExpiredTokenBehindADeniedWatch() throws Exception {
        var requests = etcd.queue(WatchGrpc.getWatchMethod());
        etcd.on(KVGrpc.getRangeMethod(), range -> range.fail(status(ApiError.INVALID_AUTH_TOKEN)));
        AtomicInteger logins = new AtomicInteger();
        SteleClient client = etcd.start("3.5.0", context -> context.token(() -> "t" + logins.incrementAndGet()));
        client.watch().watch("k", new Recorder());
        String reason = "rpc error: code = PermissionDenied desc = etcdserver: permission denied";
        requests.take()
                .call()
                .sendMessage(response(-1, 1)
                        .setCreated(true)
                        .setCanceled(true)
                        .setCancelReason(reason)
                        .build());
        assertEquals("t2", entry(requests.take().metadata(), "token"));
    }

    @Test
    @Tag("slow")
    void shouldCompleteThousandsOfQueuePutsThatHaveOvertakenTheFirst() throws Exception {
        int count = 5000;
        var reads = etcd.queue(KVGrpc.getRangeMethod());
        TxnResponse stored = TxnResponse.newBuilder()
                .setHeader(ScriptedEtcd.header(1))
                .setSucceeded(true)
                .build();
        etcd.on(KVGrpc.getTxnMethod(), txn -> txn.answer(stored));
        SteleClient client =
                etcd.start("3.7.1", context -> context.inFlightMax(2 * count).requestTimeout(Duration.ofHours(1)));
        WorkQueue queue = new WorkQueue(client, "q");
        RangeResponse empty =
                RangeResponse.newBuilder().setHeader(ScriptedEtcd.header(1)).build();
        List<CompletableFuture<Void>> puts = new ArrayList<>(List.of(queue.put(Bytes.EMPTY)));
        var first = reads.take();
        for (int i = 0; i < count; i++) {
            puts.add(queue.put(Bytes.EMPTY));
        }
        for (int i = 0; i < count; i++) {
            reads.take().answer(empty);
        }
        first.answer(empty);
        CompletableFuture.allOf(puts.toArray(CompletableFuture<?>[]::new)).get();
    }

    @Test
    void shouldPassTheTraceContextOn() throws Exception {
        RequestTracer.Span span = new RequestTracer.Span() {
            @Override
            public String traceparent() {
                return "00-0123456789abcdef0123456789abcdef-00000000000000aa-01";
            }

            @Override
            public void end(SteleException failure) {}
        };
        var puts = etcd.queue(KVGrpc.getPutMethod());
        var unused = etcd.start("3.7.1", context -> context.tracer(operation -> span))
                .kv()
                .put("k", "v");
        assertEquals(span.traceparent(), entry(puts.take().metadata(), "traceparent"));
    }

    private static String entry(Metadata metadata, String name) {
        return metadata.get(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER));
    }

    @Test
    void shouldReportTheRevisionOfTheClusterWhenALaggingMemberAnswers() throws Exception {
        etcd.on(KVGrpc.getRangeMethod(), range -> range.fail(status(ApiError.PERMISSION_DENIED)));
        etcd.on(
                KVGrpc.getTxnMethod(),
                txn -> txn.answer(TxnResponse.newBuilder()
                        .setHeader(ScriptedEtcd.header(9))
                        .build()));
        etcd.on(
                LeaseGrpc.getLeaseTimeToLiveMethod(),
                query -> query.answer(LeaseTimeToLiveResponse.newBuilder()
                        .setHeader(ScriptedEtcd.header(3))
                        .build()));
        SteleClient client = etcd.start("3.6.0", context -> context);
        assertEquals(9, client.blocking().timeToLive(0, false).header().revision());
    }

    @Test
    void shouldNotCreateAUserWhosePasswordWouldBeEmpty() throws Exception {
        var additions = etcd.queue(AuthGrpc.getUserAddMethod());
        var added = etcd.start("3.4.45", context -> context).auth().addUser("app", "secret");
        SteleException e = assertThrows(SteleException.class, () -> BlockingClient.await(added));
        assertEquals("stele: etcd 3.4.45 does not accept a hashed password; set it with etcdctl", e.getMessage());
        assertNull(additions.poll());
    }

    @Test
    void shouldRestoreTheCodeOfAnErrorFromTheProxy() throws Exception {
        etcd.on(
                KVGrpc.getPutMethod(),
                put -> put.fail(Status.UNKNOWN.withDescription(ApiError.LEASE_NOT_FOUND.text())));
        SteleClient client = etcd.start("3.7.1", context -> context);
        SteleException e =
                assertThrows(SteleException.class, () -> client.blocking().put("k", "v"));
        assertEquals(ErrorCode.NOT_FOUND, e.code());
        assertEquals(Outcome.NOT_APPLIED, e.outcome());
    }

    @Test
    void shouldConnectThroughTheProxyWhenTheStatusNeedsALogin() throws Exception {
        etcd.on(MaintenanceGrpc.getStatusMethod(), call -> call.fail(status(ApiError.PERMISSION_DENIED)));
        etcd.on(
                WatchGrpc.getWatchMethod(),
                received -> received.call()
                        .sendMessage(response(-1, 0)
                                .clearHeader()
                                .setCreated(true)
                                .setCanceled(true)
                                .build()));
        etcd.on(
                KVGrpc.getTxnMethod(),
                txn -> txn.answer(TxnResponse.newBuilder()
                        .setHeader(ScriptedEtcd.header(1))
                        .build()));
        etcd.on(
                KVGrpc.getRangeMethod(),
                range -> range.answer(RangeResponse.newBuilder()
                        .setHeader(ScriptedEtcd.header(1))
                        .build()));
        SteleClient client = etcd.start(context -> context.token(() -> "t"));
        assertEquals(1, client.kv().get("k").join().header().clusterId());
    }

    @Test
    void shouldNotBelieveTheRevisionInAHeaderThatTheProxyMadeUp() throws Exception {
        etcd.on(
                WatchGrpc.getWatchMethod(),
                received -> received.call()
                        .sendMessage(WatchResponse.newBuilder()
                                .setCreated(received.request().hasCreateRequest())
                                .setCanceled(received.request().hasCancelRequest())
                                .setHeader(ResponseHeader.newBuilder().setRevision(50))
                                .build()));
        SteleClient client = etcd.start("3.4.23", context -> context);
        assertEquals(
                1,
                client.watch(Bytes.of("k"), WatchOptions.DEFAULT.withStartRevision(50), new Recorder())
                        .created()
                        .join());
    }
}
