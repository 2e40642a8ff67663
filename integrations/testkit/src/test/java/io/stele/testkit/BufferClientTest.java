package io.stele.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.client.BufferClient;
import io.stele.client.BufferCodec;
import io.stele.client.BufferReply;
import io.stele.client.BufferRequest;
import io.stele.client.BufferWatch;
import io.stele.client.Bytes;
import io.stele.client.ClientContext;
import io.stele.client.ClientStatistics;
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
import io.stele.transport.codec.ErrorCode;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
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
    private final BufferClient buffers = client.newBufferClient();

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
        assertTrue(buffers.await(1, TimeUnit.MINUTES));
        buffers.poll(
                new BufferClient.Handler() {
                    @Override
                    public void onReply(long token, BufferReply reply) {
                        polled.set(token);
                        reader.accept(reply);
                    }

                    @Override
                    public void onFailure(long token, SteleException failure) {
                        throw failure;
                    }
                },
                1);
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
