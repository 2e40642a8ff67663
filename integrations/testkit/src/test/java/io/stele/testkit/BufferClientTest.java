package io.stele.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.client.BufferClient;
import io.stele.client.BufferCodec;
import io.stele.client.BufferEvent;
import io.stele.client.BufferReply;
import io.stele.client.BufferRequest;
import io.stele.client.BufferWatch;
import io.stele.client.Bytes;
import io.stele.client.ClientContext;
import io.stele.client.ClientStatistics;
import io.stele.client.ClientView;
import io.stele.client.CodecException;
import io.stele.client.Compare.Relation;
import io.stele.client.DeleteOptions;
import io.stele.client.GetOptions;
import io.stele.client.GetResult;
import io.stele.client.KeyValue;
import io.stele.client.Op;
import io.stele.client.PutOptions;
import io.stele.client.SteleClient;
import io.stele.client.SteleException;
import io.stele.client.WatchOptions;
import io.stele.protocol.codec.ErrorCode;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The buffer API gives the same answers as the futures. */
@Timeout(120)
final class BufferClientTest {
    private static final BufferCodec<String> ASCII = new BufferCodec<>() {
        @Override
        public int maxLength(String value) {
            return 8;
        }

        @Override
        public int encode(String value, MutableDirectBuffer buffer, int offset) {
            return buffer.putStringWithoutLengthAscii(offset, value);
        }

        @Override
        public String decode(DirectBuffer buffer, int offset, int length) {
            return buffer.getStringWithoutLengthAscii(offset, length);
        }
    };

    private static EmbeddedStele stele;

    private final Proxy proxy = new Proxy(stele.endpoints());
    private final SteleClient client = SteleClient.connect(
            new ClientContext().endpoints(proxy.endpoint()).inFlightMax(16).requestTimeout(Duration.ofMinutes(1)));
    private BufferClient buffers = client.newBufferClient();

    BufferClientTest() throws IOException {}

    @BeforeAll
    static void start() {
        stele = EmbeddedStele.start();
    }

    @AfterAll
    static void stop() {
        stele.close();
    }

    @AfterEach
    void close() {
        CloseHelper.closeAll(client, proxy);
    }

    private static DirectBuffer text(String text) {
        return BufferClient.wrap(Bytes.of(text).toArray());
    }

    private static List<KeyValue> pairs(BufferReply reply) {
        List<KeyValue> pairs = new ArrayList<>();
        while (reply.hasNextPair()) {
            pairs.add(reply.nextPair().copy());
        }
        return pairs;
    }

    private <T> T call(BufferRequest request, Function<BufferReply, T> reader) {
        List<T> results = new ArrayList<>();
        request.send(7);
        assertEquals(7, pollOne(reply -> results.add(reader.apply(reply))));
        return results.get(0);
    }

    /** Returns the token. */
    private long pollOne(Consumer<BufferReply> reader) {
        AtomicLong polled = new AtomicLong();
        BufferClient.Handler handler = new BufferClient.Handler() {
            @Override
            public void onReply(long token, BufferReply reply) {
                polled.set(token);
                reader.accept(reply);
            }

            @Override
            public void onFailure(long token, SteleException failure) {
                throw failure;
            }
        };
        do {
            assertTrue(buffers.await(1, TimeUnit.MINUTES)); // also returns for a watch
        } while (buffers.poll(handler, 1) == 0);
        return polled.get();
    }

    @Test
    void shouldReadShortAndLongResultsLikeTheFutures() {
        SplittableRandom random = new SplittableRandom(1);
        GetOptions prefix = GetOptions.DEFAULT.withPrefix();
        for (int i = 0; i < 40; i++) {
            byte[] key = {'x', 'r', (byte) random.nextInt(-3, 1), (byte) random.nextInt(-3, 1)};
            byte[] value = new byte[random.nextInt(random.nextBoolean() ? 600 : 200_000)];
            random.nextBytes(value);
            long revision = call(
                    buffers.tryClaim().put(BufferClient.wrap(key), 1, 3, BufferClient.wrap(value), 0, value.length),
                    BufferReply::revision);
            KeyValue stored =
                    client.blocking().get(Bytes.of(key).from(1)).pairs().get(0);
            assertEquals(Bytes.of(value), stored.value());
            assertEquals(revision, stored.modRevision());

            int length = random.nextInt(1, 4);
            Bytes start = Bytes.of(Arrays.copyOfRange(key, 1, 1 + length));
            GetResult expected = client.blocking().get(start, GetOptions.DEFAULT.withRange(start.prefixEnd()));
            assertEquals(
                    List.of(expected.count(), expected.pairs()),
                    call(
                            buffers.tryClaim().get(BufferClient.wrap(key), 1, length, prefix),
                            reply -> List.of(reply.count(), pairs(reply))));
        }
        assertEquals(
                client.blocking().get(Bytes.of("r"), prefix).pairs(),
                call(
                        buffers.tryClaim()
                                .delete(
                                        text("r"),
                                        0,
                                        1,
                                        DeleteOptions.DEFAULT.withPrefix().withPrevious()),
                        BufferClientTest::pairs));
        assertEquals(new ClientStatistics(0, 0, 0, 0, 0), client.statistics());
    }

    @Test
    void shouldRunEitherBranchOfATransaction() {
        DirectBuffer key = text("t");
        for (String expected : List.of("true 0 1 new", "false 1 1 new")) {
            BufferRequest txn = buffers.tryClaim()
                    .txn()
                    .ifVersion(key, 0, 1, Relation.EQUAL, 0)
                    .put(key, 0, 1, "new", ASCII, PutOptions.DEFAULT)
                    .get(key, 0, 1)
                    .orElse()
                    .get(key, 0, 1)
                    .get(key, 0, 1);
            assertEquals(expected, call(txn, reply -> {
                StringBuilder seen = new StringBuilder().append(reply.succeeded());
                while (reply.nextResult()) {
                    seen.append(' ').append(reply.count());
                }
                return seen + " " + reply.nextPair().copy().value();
            }));
        }
        BufferRequest swap = buffers.tryClaim().txn().ifValue(key, 0, 1, Relation.EQUAL, text("new"), 0, 3);
        swap.putInPlace(key, 0, 1, 3, PutOptions.DEFAULT).putByte(1, (byte) 'x');
        assertTrue(call(swap, BufferReply::succeeded));
        assertEquals(Optional.of("\0x\0"), client.kv().typed(ASCII).get("t").join());
    }

    @Test
    void shouldCompareTheCreateRevisionAndTheLease() {
        DirectBuffer key = text("c");
        long lease = client.blocking().grant(600).leaseId();
        long created = client.blocking().put("c", "1").header().revision();
        client.blocking().put(Bytes.of("c"), Bytes.of("2"), PutOptions.DEFAULT.withLease(lease));
        for (long difference = -1; difference <= 1; difference++) {
            BufferRequest txn =
                    buffers.tryClaim().txn().ifCreateRevision(key, 0, 1, Relation.EQUAL, created + difference);
            assertEquals(difference == 0, call(txn, BufferReply::succeeded));
            txn = buffers.tryClaim().txn().ifLease(key, 0, 1, Relation.LESS, lease + difference);
            assertEquals(difference > 0, call(txn, BufferReply::succeeded));
        }
    }

    @Test
    void shouldSelectTheKeysOfANamespaceLikeTheFutures() {
        List<Bytes> keys = new ArrayList<>(List.of(Bytes.EMPTY));
        for (byte[] key : new byte[][] {{0}, {'a'}, {'a', -1}, {'b'}, {-1}, {-1, -1}}) {
            keys.add(Bytes.of(key));
        }
        client.blocking().put("m", "before the namespaces");
        client.blocking().put("o", "after the namespaces");
        ClientView outer = client.namespace(Bytes.of("n"));
        for (ClientView view : List.of(outer.namespace(Bytes.of(new byte[] {-1})), outer.namespace(Bytes.of("a")))) {
            buffers = view.newBufferClient();
            for (Bytes key : keys.subList(1, keys.size())) {
                DirectBuffer bytes = BufferClient.wrap(key.toArray());
                call(buffers.tryClaim().put(bytes, 0, key.length(), bytes, 0, key.length()), BufferReply::revision);
                assertEquals(key, view.blocking().get(key).pairs().get(0).value());
            }
            for (Bytes key : keys) {
                List<GetOptions> ranges =
                        new ArrayList<>(List.of(GetOptions.DEFAULT.withPrefix(), GetOptions.DEFAULT.withFromKey()));
                if (!key.isEmpty()) {
                    ranges.add(GetOptions.DEFAULT);
                    keys.subList(1, keys.size()).forEach(end -> ranges.add(GetOptions.DEFAULT.withRange(end)));
                }
                DirectBuffer bytes = BufferClient.wrap(Bytes.of("x").plus(key).toArray());
                for (GetOptions range : ranges) {
                    assertEquals(
                            view.blocking().get(key, range).pairs(),
                            call(buffers.tryClaim().get(bytes, 1, key.length(), range), BufferClientTest::pairs));
                }
            }
        }
        DeleteOptions all = DeleteOptions.DEFAULT.withFromKey();
        assertEquals(6, call(buffers.tryClaim().delete(text(""), 0, 0, all), BufferReply::count));
        assertEquals(
                6,
                outer.blocking()
                        .get(Bytes.EMPTY, GetOptions.DEFAULT.withPrefix())
                        .count());
        assertTrue(client.blocking().value("o").isPresent(), "a future's request has no namespace of a buffer's");
    }

    @Test
    void shouldHideTheNamespaceInTransactionsAndEvents() {
        buffers = client.namespace(Bytes.of("app/")).newBufferClient();
        BufferWatch watch =
                buffers.watch(Bytes.EMPTY, WatchOptions.DEFAULT.withFromKey().withPrevious());
        watch.created().join();
        client.blocking().put("app0", "outside");
        client.blocking().put("app/k", "old");
        DirectBuffer key = text("k");
        List<String> seen = new ArrayList<>();
        Consumer<BufferEvent> events = event -> seen.add(describe(event.pair().copy())
                + (event.hasPrevious() ? " after " + describe(event.previous().copy()) : ""));
        assertThrows(IllegalArgumentException.class, () -> buffers.tryClaim().get(key, 0, 0));
        assertThrows(IllegalArgumentException.class, () -> buffers.tryClaim().put(key, 0, 0, key, 0, 1));
        assertThrows(
                IllegalArgumentException.class, () -> buffers.tryClaim().txn().ifLease(key, 0, 0, Relation.EQUAL, 0));
        assertThrows(IllegalArgumentException.class, () -> buffers.watch(Bytes.EMPTY, WatchOptions.DEFAULT));

        BufferRequest txn = buffers.tryClaim()
                .txn()
                .ifValue(key, 0, 1, Relation.EQUAL, text("old"), 0, 3)
                .put(key, 0, 1, "new", ASCII, PutOptions.DEFAULT.withPrevious())
                .get(key, 0, 1);
        call(txn, reply -> {
            while (reply.nextResult()) {
                seen.add(describe(reply.nextPair().copy()));
            }
            return seen;
        });
        pollUntil(() -> seen.size() == 4, () -> watch.poll(events, 1));
        assertEquals(List.of("k=old", "k=new", "k=old", "k=new after k=old"), seen);
    }

    private static String describe(KeyValue pair) {
        return pair.key() + "=" + pair.value();
    }

    private void pollUntil(BooleanSupplier isDone, Runnable poll) {
        while (!isDone.getAsBoolean()) {
            assertTrue(buffers.await(1, TimeUnit.MINUTES));
            poll.run();
        }
    }

    @Test
    void shouldReportProgressAndTheConnectionInOrderWithTheEvents() throws InterruptedException {
        Set<String> seen = new LinkedHashSet<>();
        BufferWatch.Listener listener = new BufferWatch.Listener() {
            @Override
            public void onProgress(long revision) {
                seen.add("progress " + revision);
            }

            @Override
            public void onDisconnected() {
                seen.add("disconnected");
            }

            @Override
            public void onReconnected() {
                seen.add("reconnected");
            }
        };
        BufferWatch watch = buffers.watch(Bytes.of("p"), WatchOptions.DEFAULT.withPrefix());
        Runnable poll =
                () -> watch.poll(event -> seen.add(event.pair().copy().key().utf8()), listener, 1);
        long first = watch.created().join() + 1;
        assertEquals(first, watch.nextRevision());
        watch.requestProgress();
        pollUntil(() -> seen.remove("progress " + (first - 1)), poll);
        assertFalse(buffers.await(0, TimeUnit.SECONDS));

        client.kv().txn().then(Op.put("p1", ""), Op.put("p2", "")).commit().join();
        client.blocking().put("q", "");
        assertTrue(buffers.await(1, TimeUnit.MINUTES));
        do {
            watch.requestProgress();
            Thread.sleep(1);
        } while (client.statistics().watchLag() > 0);
        assertEquals(first, watch.nextRevision(), "the events have arrived, but have not been polled");
        poll.run();
        assertEquals(Set.of("p1"), seen);
        assertEquals(first, watch.nextRevision(), "a part of the revision has been polled");
        pollUntil(() -> seen.size() == 3, poll);
        assertEquals(first + 2, watch.nextRevision());

        proxy.cut();
        pollUntil(watch::isDisconnected, poll);
        try (SteleClient other = SteleClient.connect(
                new ClientContext().endpoints(stele.endpoints()).connectTimeout(Duration.ofMinutes(1)))) {
            other.blocking().put("p3", "");
            other.blocking().put("p4", "");
        }
        proxy.forwardTo(stele.endpoints());
        pollUntil(() -> seen.contains("p3"), poll);
        assertEquals(
                List.of("p1", "p2", "progress " + (first + 1), "disconnected", "reconnected", "p3"), List.copyOf(seen));
        assertFalse(watch.isDisconnected());
        watch.close();
        assertEquals(first + 3, watch.nextRevision(), "closing has dropped the last event");
    }

    @Test
    void shouldNeverSendAHalfWrittenRequest() {
        DirectBuffer key = text("h");
        BufferRequest request = buffers.tryClaim();
        assertThrows(
                CodecException.class, () -> request.put(key, 0, 1, "beyond its maximum", ASCII, PutOptions.DEFAULT));
        assertThrows(IllegalStateException.class, () -> request.send(1));
        assertThrows(IllegalStateException.class, () -> buffers.tryClaim().send(1));
        assertThrows(
                IllegalStateException.class,
                () -> buffers.tryClaim().get(key, 0, 1).get(key, 0, 1));
        assertThrows(IndexOutOfBoundsException.class, () -> buffers.tryClaim().get(key, 0, 2));

        assertFalse(call(buffers.tryClaim().get(key, 0, 1), BufferReply::hasNextPair));
        assertEquals(
                ErrorCode.INVALID_ARGUMENT,
                assertThrows(SteleException.class, () -> call(buffers.tryClaim().get(key, 0, 0), BufferReply::count))
                        .code());
    }

    @Test
    void shouldApplyAndReportEachWriteOnceAcrossLostConnections() {
        DirectBuffer key = text("once");
        Set<Long> tokens = new HashSet<>();
        for (int sent = 0; tokens.size() < 500; ) {
            BufferRequest request = sent < 500 ? buffers.tryClaim() : null;
            if (request == null) {
                assertTrue(tokens.add(pollOne(reply -> {})));
                continue;
            }
            request.put(key, 0, 4, key, 0, 4).send(sent++);
            assertTrue(buffers.pendingCount() <= 16);
            if (sent % 50 == 0) {
                proxy.cut();
                proxy.forwardTo(stele.endpoints());
            }
        }
        assertEquals(500, client.blocking().get("once").pairs().get(0).version());
    }

    @Test
    void shouldDeliverEachEventOnceToAThreadThatPollsLate() {
        BufferWatch watch =
                buffers.watch(Bytes.of("w"), WatchOptions.DEFAULT.withPrefix().withPrevious());
        watch.created().join();
        Bytes value = Bytes.of(new byte[200_000]);
        List<String> expected = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            long revision = client.blocking()
                    .commit(new Op.Txn(
                            List.of(),
                            List.of(Op.put(Bytes.of("w1"), value), Op.put(Bytes.of("w2"), value)),
                            List.of()))
                    .header()
                    .revision();
            expected.add("w1 " + revision + " false " + i);
            expected.add("w2 " + revision + " true " + i);
        }
        assertTrue(client.statistics().watchLag() > 0, "the events exceed the watch's buffer");

        List<String> seen = new ArrayList<>();
        while (seen.size() < expected.size() && buffers.await(1, TimeUnit.MINUTES)) {
            watch.poll(
                    event -> seen.add(event.pair().copy().key() + " "
                            + event.pair().modRevision() + " " + event.isLastOfRevision() + " "
                            + (event.hasPrevious() ? event.previous().version() : 0)),
                    3);
        }
        assertEquals(expected, seen);
        client.close();
        assertThrows(SteleException.class, () -> {
            while (buffers.await(1, TimeUnit.MINUTES)) {
                assertEquals(0, watch.poll(event -> {}, 1));
            }
        });
    }
}
