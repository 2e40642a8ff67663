package io.stele.client.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.client.BlockingClient;
import io.stele.client.Bytes;
import io.stele.client.ClientView;
import io.stele.client.Counter;
import io.stele.client.GetOptions;
import io.stele.client.GetResult;
import io.stele.client.KeyValue;
import io.stele.client.KvClient;
import io.stele.client.PutOptions;
import io.stele.client.PutResult;
import io.stele.client.SteleClient;
import io.stele.client.UnknownOutcomeException;
import io.stele.client.etcd.Http2Relay.Fault;
import io.stele.client.internal.EtcdTransport;
import io.stele.client.internal.Network;
import io.stele.client.recipes.Barrier;
import io.stele.client.recipes.DistributedLock;
import io.stele.client.recipes.Election;
import io.stele.client.recipes.LeaseSession;
import io.stele.client.recipes.WorkQueue;
import io.stele.testkit.EmbeddedStele;
import io.stele.testkit.SteleExtension;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What proxies and their networks do to the connections of gRPC. */
@ExtendWith(SteleExtension.class)
@Tag("slow")
@Tag("long")
final class BehindProxyTest {
    private static final Duration TTL = Duration.ofMinutes(2);

    @Test
    void shouldApplyPipelinedWritesOnceAndInOrderAcrossGoaways(EmbeddedStele server) throws Exception {
        try (Http2Relay relay = new Http2Relay(0, server.endpoints());
                SteleClient client = SteleClient.connect(relay.context())) {
            AtomicInteger calls = new AtomicInteger();
            relay.faults = (method, open) ->
                    method.equals("Put") && calls.incrementAndGet() % 37 == 0 ? Fault.GOAWAY : Fault.NONE;
            List<CompletableFuture<PutResult>> puts = new ArrayList<>();
            for (int i = 0; i < 400; i++) {
                puts.add(client.kv().put(Bytes.of("order/" + i % 8), Bytes.EMPTY, PutOptions.DEFAULT.withPrevious()));
            }
            for (int i = 0; i < puts.size(); i++) {
                KeyValue previous = puts.get(i).join().previous();
                assertEquals(i / 8, previous == null ? 0 : previous.version());
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"LOSE_REQUEST", "LOSE_RESPONSE", "LOSE_LAST_RESPONSE"})
    void shouldRepeatAReadBeforeTheWritesThatFollowIt(Fault fault, EmbeddedStele server) throws Exception {
        try (Http2Relay relay = new Http2Relay(0, server.endpoints());
                SteleClient client = SteleClient.connect(relay.context())) {
            AtomicInteger calls = new AtomicInteger();
            relay.faults =
                    (method, open) -> method.equals("Range") && calls.incrementAndGet() % 3 == 0 ? fault : Fault.NONE;
            List<CompletableFuture<GetResult>> reads = new ArrayList<>();
            for (int i = 0; i < 20; i++) {
                var unused = client.kv().put("read/" + fault, "v" + i);
                reads.add(client.kv().get("read/" + fault));
            }
            for (int i = 0; i < reads.size(); i++) {
                assertEquals("v" + i, reads.get(i).join().first().value().utf8());
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"LOSE_REQUEST", "LOSE_RESPONSE"})
    void shouldCompleteRecipesWhicheverOfTheirWritesIsReset(Fault fault, EmbeddedStele server) throws Exception {
        try (Http2Relay relay = new Http2Relay(0, server.endpoints());
                SteleClient client = SteleClient.connect(relay.context())) {
            AtomicInteger left = new AtomicInteger();
            relay.faults = (method, open) ->
                    method.matches("Txn|LeaseGrant|LeaseRevoke") && left.decrementAndGet() == 0 ? fault : Fault.NONE;
            for (int write = 1; ; write++) {
                ClientView view = client.namespace(Bytes.of(fault + "/" + write + "/"));
                new WorkQueue(view, "jobs").put(Bytes.of("job")).join();
                left.set(write);
                useRecipes(view);
                if (left.getAndSet(0) > 0) {
                    return;
                }
            }
        }
    }

    private static void useRecipes(ClientView client) {
        LeaseSession session = LeaseSession.open(client, TTL.toSeconds()).join();
        DistributedLock lock = new DistributedLock(session, "lock");
        lock.lock();
        try {
            assertTrue(lock.isValid());
        } finally {
            lock.unlock();
        }
        assertTrue(
                new WorkQueue(client, "jobs").reserve(TTL).join().acknowledge().join());
        Election.Leadership term =
                new Election(client, "leader").campaign(session, Bytes.of("a")).join();
        term.proclaim(Bytes.of("b")).join();
        term.resign().join();
        Barrier barrier = new Barrier(client, "gate");
        barrier.hold().join();
        barrier.release().join();
        assertEquals(
                List.of(),
                client.blocking()
                        .get(Bytes.EMPTY, GetOptions.DEFAULT.withPrefix())
                        .pairs());
        session.revoke().join();
    }

    @Test
    void shouldRepeatAnUpdateButNeverApplyItTwice(EmbeddedStele server) throws Exception {
        try (Http2Relay relay = new Http2Relay(0, server.endpoints());
                SteleClient client = SteleClient.connect(relay.context())) {
            AtomicReference<Fault> next = new AtomicReference<>(Fault.NONE);
            relay.faults = (method, open) -> method.equals("Txn") ? next.getAndSet(Fault.NONE) : Fault.NONE;
            Counter counter = client.kv().counter("counter");
            counter.increment().join();
            next.set(Fault.LOSE_REQUEST);
            assertEquals(2, counter.increment().join());
            next.set(Fault.LOSE_RESPONSE);
            assertThrows(UnknownOutcomeException.class, () -> BlockingClient.await(counter.increment()));
            assertEquals(3, counter.get().join());
        }
    }

    /** The response has at least 120 frames, and so takes twice the timeout. */
    @Test
    void shouldWaitForAResponseWhileItArrives(EmbeddedStele server, SteleClient direct) throws Exception {
        direct.blocking().put("long/a", "x".repeat(1_000_000));
        direct.blocking().put("long/b", "x".repeat(1_000_000));
        try (Http2Relay relay = new Http2Relay(0, server.endpoints());
                SteleClient client = SteleClient.connect(relay.context())) {
            relay.framePauseNs = TimeUnit.MILLISECONDS.toNanos(67);
            KvClient kv = client.kv().withTimeout(Duration.ofSeconds(4));
            assertEquals(
                    2,
                    kv.get(Bytes.of("long/"), GetOptions.DEFAULT.withPrefix())
                            .join()
                            .pairs()
                            .size());
        }
    }

    @Test
    void shouldConnectToAHostWhoseNameIsNotValidInAUri(EmbeddedStele server) throws Exception {
        InetAddress host = InetAddress.getByAddress("shop_etcd", new byte[] {127, 0, 0, 1});
        var address = new InetSocketAddress(host, URI.create(server.endpoints()).getPort());
        CompletableFuture<String> outcome = new CompletableFuture<>();
        GrpcTransport transport = new GrpcTransport();
        try {
            transport.open(
                    new EtcdTransport.Target(address, "shop_etcd:2379", null, TTL.toNanos(), false),
                    transport,
                    new Network.Receiver() {
                        @Override
                        public void onOpen(Network.Link link, Network.Server identity) {
                            outcome.complete("open");
                        }

                        @Override
                        public void onReply(DirectBuffer buffer, int offset, int length) {}

                        @Override
                        public boolean onGoodbye(String text) {
                            return false;
                        }

                        @Override
                        public void onClosed(String text) {
                            outcome.complete(text);
                        }
                    });
            assertEquals("open", outcome.join());
        } finally {
            transport.close();
        }
    }
}
