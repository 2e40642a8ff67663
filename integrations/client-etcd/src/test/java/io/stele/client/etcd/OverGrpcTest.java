package io.stele.client.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.client.BlockingClient;
import io.stele.client.Bytes;
import io.stele.client.ClusterState;
import io.stele.client.DeleteOptions;
import io.stele.client.GetOptions;
import io.stele.client.GetResult;
import io.stele.client.Member;
import io.stele.client.MemberListResult;
import io.stele.client.Outcome;
import io.stele.client.PutOptions;
import io.stele.client.PutResult;
import io.stele.client.StatusResult;
import io.stele.client.SteleClient;
import io.stele.client.SteleException;
import io.stele.client.WatchEvent;
import io.stele.client.WatchEvents;
import io.stele.client.WatchOptions;
import io.stele.client.recipes.PrefixCache;
import io.stele.protocol.ApiError;
import io.stele.protocol.codec.ErrorCode;
import io.stele.testkit.EmbeddedStele;
import io.stele.testkit.SteleExtension;
import io.stele.transport.platform.FreePorts;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The client's features over gRPC. The script {@code etcd-client} runs them against etcd too. */
@ExtendWith(SteleExtension.class)
final class OverGrpcTest {
    private static final String LONG_VALUE = "v".repeat(512 * 1024);

    private Proxy proxy;
    private SteleClient client;

    @BeforeEach
    void connect(EmbeddedStele server) throws IOException {
        proxy = new Proxy(server.endpoints());
        client = proxy.connect();
    }

    @AfterEach
    void close() {
        CloseHelper.closeAll(client, proxy);
    }

    private static SteleException failure(CompletableFuture<?> result) {
        return assertThrows(SteleException.class, () -> BlockingClient.await(result));
    }

    @Test
    void shouldKeepPipelinedRequestsOnTheSameKeysInOrder() {
        List<CompletableFuture<GetResult>> reads = new ArrayList<>();
        for (int i = 1; i <= 50; i++) {
            var unusedDelete = client.kv().delete(Bytes.of("order/"), DeleteOptions.DEFAULT.withPrefix());
            var unusedGrant = client.lease().grant(i, 3600);
            var unusedPut = client.kv().put(Bytes.of("order/k"), Bytes.EMPTY, PutOptions.DEFAULT.withLease(i));
            reads.add(client.kv().get("order/k"));
        }
        for (int i = 1; i <= 50; i++) {
            assertEquals(i, reads.get(i - 1).join().first().lease());
        }
        assertTrue(client.lease().list().join().leaseIds().contains(50L));
    }

    @Test
    void shouldSayWhatEtcdLacks() {
        Bytes key = Bytes.of("k");
        for (CompletableFuture<?> result : List.of(
                client.kv().get(key, GetOptions.DEFAULT.withSelector("a=b")),
                client.watch(key, WatchOptions.DEFAULT.withSelector("a=b"), new Recorder())
                        .created(),
                client.index().list(),
                client.cluster().addAutoPromoted(List.of("http://127.0.0.1:1")),
                client.maintenance().diagnostics())) {
            assertEquals(ErrorCode.UNIMPLEMENTED, failure(result).code());
            assertTrue(failure(result).getMessage().startsWith("stele: etcd "));
        }
        assertEquals(
                Optional.empty(), client.kv().timed().get(key).join().header().timings());
    }

    @Test
    void shouldRejectOnlyTheRequestThatIsTooLarge() throws Exception {
        Recorder other = Recorder.watch(client, "large", WatchOptions.DEFAULT);
        String text = LONG_VALUE.repeat(6);
        SteleException e = failure(client.kv().put("large", text));
        assertEquals(ApiError.REQUEST_TOO_LARGE.text(), e.getMessage());
        assertEquals(Outcome.NOT_APPLIED, e.outcome());
        assertEquals(
                e.getMessage(),
                failure(client.watch().watch(text, new Recorder()).created()).getMessage());
        client.blocking().put("large", "small");
        assertEquals("small", other.nextValue());
    }

    @Test
    void shouldDeliverAFragmentedRevisionWholeAfterACutInsideIt(SteleClient direct) throws Exception {
        for (int i = 0; i < 10; i++) {
            direct.blocking().put("fragment/" + i, LONG_VALUE);
        }
        Bytes prefix = Bytes.of("fragment/");
        BlockingQueue<WatchEvents> batches = new LinkedBlockingQueue<>();
        proxy.budgets = () -> 7L * LONG_VALUE.length();
        client.watch(prefix, WatchOptions.DEFAULT.withPrefix().withPrevious(), batches::add, end -> {})
                .created()
                .join();
        proxy.budgets = () -> Long.MAX_VALUE;
        direct.blocking().delete(prefix, DeleteOptions.DEFAULT.withPrefix());
        assertEquals(10, batches.take().events().size());
        assertEquals(1, proxy.cutCount.get());
    }

    @Test
    void shouldPublishEventsAndTheEndOfAWatch() {
        long revision = client.blocking().put("published", "1").header().revision();
        CompletableFuture<WatchEvent> first = new CompletableFuture<>();
        CompletableFuture<Void> ended = new CompletableFuture<>();
        client.watchPublisher("published", WatchOptions.DEFAULT.withStartRevision(revision))
                .subscribe(new Flow.Subscriber<>() {
                    @Override
                    public void onSubscribe(Flow.Subscription subscription) {
                        subscription.request(1);
                    }

                    @Override
                    public void onNext(WatchEvent event) {
                        first.complete(event);
                    }

                    @Override
                    public void onError(Throwable failure) {
                        ended.completeExceptionally(failure);
                    }

                    @Override
                    public void onComplete() {
                        ended.complete(null);
                    }
                });
        assertEquals(revision, first.join().pair().modRevision());
        client.close();
        assertEquals(SteleException.Status.CANCELLED, failure(ended).status());
    }

    @Test
    @Tag("slow")
    void shouldNotReadAheadOfASlowListenerOrHandler(SteleClient direct) throws Exception {
        Bytes prefix = Bytes.of("slow/");
        int count = 48;
        long half = (long) count * LONG_VALUE.length() / 2;
        CompletableFuture<Void> released = new CompletableFuture<>();
        Semaphore delivered = new Semaphore(0);
        client.watch(
                        prefix,
                        WatchOptions.DEFAULT.withPrefix(),
                        batch -> {
                            released.join();
                            delivered.release(batch.events().size());
                        },
                        end -> {})
                .created()
                .join();
        for (int i = 0; i < count; i++) {
            client.blocking().put("slow/" + i, LONG_VALUE);
        }
        long whileBlocked = proxy.responseBytes.get();
        released.complete(null);
        delivered.acquire(count);
        assertTrue(whileBlocked < half, whileBlocked + " bytes");

        proxy.responseBytes.set(0);
        List<Long> received = new ArrayList<>();
        client.kv().stream(prefix, GetOptions.DEFAULT.withPrefix(), pair -> {
                    received.add(proxy.responseBytes.get());
                    direct.blocking().delete(prefix, DeleteOptions.DEFAULT.withPrefix());
                })
                .join();
        assertEquals(count, received.size());
        assertTrue(received.get(0) < half, received.get(0) + " bytes");
    }

    @Test
    void shouldEndACompactedWatchAndAdvanceAnIdleCache() {
        try (PrefixCache cache = PrefixCache.open(client, "idle/").join()) {
            client.blocking().put("busy", "1");
            long revision = client.blocking().put("busy", "2").header().revision();
            cache.awaitRevision(revision).join();
            client.blocking().compact(revision, true);
            Recorder late = new Recorder();
            client.watch(Bytes.of("busy"), WatchOptions.DEFAULT.withStartRevision(revision - 1), late);
            assertEquals(revision, late.end.join().compactRevision());
        }
    }

    @Test
    void shouldAdministerTheMember() {
        StatusResult status = client.maintenance().status().join();
        Member member = client.cluster().members().join().members().get(0);
        assertEquals(member.id(), status.header().memberId());
        assertEquals(ClusterState.CONNECTED, client.clusterState());
        assertEquals(List.of(), client.maintenance().alarms().join().alarms());
        assertNotEquals(0, client.maintenance().hashKv(0).join().hash());
        AtomicLong length = new AtomicLong();
        client.maintenance()
                .snapshot((buffer, offset, piece, remaining) -> length.addAndGet(piece))
                .join();
        assertEquals(32, length.get() % 512, "a snapshot ends with its SHA-256");
    }

    @Test
    @Tag("slow")
    void shouldChangeMembersAndLeaveAMemberWithoutALeader() throws Exception {
        try (EmbeddedStele cluster = EmbeddedStele.start(2);
                Proxy first = new Proxy(cluster.endpoint(0));
                SteleClient user = first.connect()) {
            Recorder watch = Recorder.watch(user, "k", WatchOptions.DEFAULT);
            cluster.stop(1);
            watch.disconnected.join();
            CompletableFuture<PutResult> put = user.kv().put("k", "once"); // refused, and so safe to repeat
            cluster.restartStopped();
            put.join();
            assertEquals("once", watch.nextValue());

            List<String> urls = List.of("http://127.0.0.1:" + FreePorts.find(1)[0]);
            MemberListResult added = user.cluster().add(urls, true).join();
            assertEquals(new Member(added.changed().id(), "", urls, List.of(), true), added.changed());
            assertEquals(
                    2,
                    user.cluster().remove(added.changed().id()).join().members().size());
        }
    }
}
