package io.stele.testkit;

import static io.stele.client.BlockingClient.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.stele.client.Bytes;
import io.stele.client.Codec;
import io.stele.client.CodecException;
import io.stele.client.Counter;
import io.stele.client.PutOptions;
import io.stele.client.SteleClient;
import io.stele.client.TypedKv;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

@Timeout(120)
@ExtendWith(SteleExtension.class)
final class TypedValuesTest {
    @Test
    void shouldCreateUpdateAndDeleteInANamespace(SteleClient client) {
        TypedKv<String> texts = client.namespace(Bytes.of("app/")).kv().typed(Codec.STRING);

        assertEquals("ab", await(texts.update("k", "a", text -> text + "b")));
        assertEquals("ab", await(texts.update("k", "", text -> text)));
        assertEquals(1, client.blocking().get("app/k").first().version());
        assertEquals(Optional.of("ab"), await(texts.get("k")));
        assertEquals(Optional.empty(), await(texts.compute("k", text -> Optional.empty())));
        assertEquals(Optional.empty(), await(texts.get("k")));
    }

    @Test
    void shouldKeepTheLeaseAndStartOverIfItEnds(SteleClient client) {
        TypedKv<Long> numbers = client.kv().typed(Codec.LONG);
        long lease = client.blocking().grant(600).leaseId();
        await(numbers.put(Bytes.of("leased"), 5L, PutOptions.DEFAULT.withLease(lease)));

        assertEquals(6, await(client.kv().counter("leased").increment()));
        assertEquals(lease, client.blocking().get("leased").first().lease());
        assertEquals(1, await(numbers.update("leased", 0L, number -> {
            if (number == 6) {
                client.blocking().revoke(lease);
            }
            return number + 1;
        })));
    }

    @Test
    void shouldWriteNothingWhenTheCodecOrTheFunctionFails(SteleClient client) {
        TypedKv<String> texts = client.kv().typed(Codec.STRING);
        Counter full = client.kv().counter("full");
        await(full.add(Long.MAX_VALUE));
        long revision = client.blocking()
                .put(Bytes.of("binary"), Bytes.of(new byte[] {-1}))
                .header()
                .revision();

        assertThrows(ArithmeticException.class, () -> await(full.increment()));
        assertThrows(
                CodecException.class, () -> await(client.kv().counter("binary").increment()));
        assertThrows(CodecException.class, () -> await(texts.update("full", "", text -> null)));
        assertEquals(
                "cannot decode the value of key \"binary\" at revision " + revision,
                assertThrows(CodecException.class, () -> await(texts.update("binary", "", text -> text + "!")))
                        .getMessage());
        assertEquals(revision, client.blocking().get("full").header().revision());
    }

    @Test
    void shouldConvertTextAndBytesWithoutACheckedException() {
        Codec<Duration> codec = Codec.ofText(Duration::toString, Duration::parse);

        assertEquals(Bytes.of("PT1M"), codec.toBytes(Duration.ofMinutes(1)));
        assertEquals(
                Optional.of(Duration.ofMinutes(1)),
                Optional.of(Bytes.of("PT1M")).map(codec::fromBytes));
        assertThrows(CodecException.class, () -> codec.fromBytes(Bytes.of("soon")));
        assertThrows(CodecException.class, () -> Codec.STRING.fromBytes(Bytes.of(new byte[] {-1})));
        assertThrows(CodecException.class, () -> codec.toBytes(null));
    }

    @Test
    void shouldRunOneClientsUpdatesInOrderAndLetCallbacksWait(SteleClient client) {
        Counter counter = client.kv().withTimeout(Duration.ofHours(1)).counter("n");
        List<CompletableFuture<Long>> calls =
                Stream.generate(counter::increment).limit(50).toList();
        CompletableFuture<Long> nested = counter.increment().thenApply(last -> await(counter.increment()));

        for (int i = 0; i < calls.size(); i++) {
            assertEquals(i + 1, await(calls.get(i)));
        }
        assertEquals(52, await(nested));
        assertEquals(52, await(counter.get()));
    }
}
