package io.stele.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.client.Bytes;
import io.stele.client.GetOptions;
import io.stele.client.SteleClient;
import io.stele.client.recipes.WorkQueue;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The attempts, delays and dead letters of a work queue. */
@ExtendWith(SteleExtension.class)
final class FailingItemsTest {
    private static final Duration TTL = Duration.ofMinutes(1);

    @Test
    @Tag("slow")
    void shouldServeOtherItemsWhileOneIsDelayed(SteleClient client) {
        WorkQueue queue = new WorkQueue(client, "delays");
        queue.put(Bytes.of("bad")).join();
        queue.put(Bytes.of("good")).join();
        WorkQueue.Reservation bad = queue.reserve(TTL).join();
        assertThrows(IllegalArgumentException.class, () -> bad.release(Duration.ofSeconds(-1)));
        CompletableFuture<Void> delayed = bad.release(Duration.ofHours(1));
        bad.close();
        delayed.join();
        assertFalse(
                client.kv().txn().when(bad.isStillReserved()).commit().join().succeeded());
        assertFalse(bad.acknowledge().join());

        queue.reserve(TTL).join().release(Duration.ofMillis(1)).join();
        WorkQueue.Reservation good = queue.reserve(TTL).join();
        assertEquals("good", good.item().utf8());
        assertEquals(2, good.attempts());
        assertTrue(good.acknowledge().join());
        assertEquals(Optional.empty(), queue.tryReserve(TTL, Duration.ZERO).join());
    }

    @Test
    void shouldMoveAnItemToTheDeadLettersAfterItsLastAttempt(SteleClient client) {
        WorkQueue queue = new WorkQueue(client, "letters").withMaxAttempts(2);
        List<String> failing = List.of("released", "crashed", "rejected");
        failing.forEach(item -> queue.put(Bytes.of(item)).join());
        for (int attempt = 0; attempt < 2; attempt++) {
            queue.reserve(TTL).join().release().join();
        }
        for (int attempt = 0; attempt < 2; attempt++) {
            client.blocking().delete(queue.reserve(TTL).join().isStillReserved().key());
        }
        assertTrue(queue.reserve(TTL).join().deadLetter().join());

        assertEquals(Optional.empty(), queue.tryReserve(TTL, Duration.ZERO).join());
        failing.forEach(item -> assertEquals(item, consume(queue.deadLetters()).utf8()));
        assertEquals(
                0,
                client.blocking()
                        .get(Bytes.of("letters/"), GetOptions.DEFAULT.withPrefix())
                        .count());
    }

    @Test
    void shouldReserveEachItemOnceFromAServerThatAllowsFewOperations() throws Exception {
        try (EmbeddedStele stele = EmbeddedStele.start(1, "--max-txn-ops=12");
                SteleClient client = stele.connect()) {
            WorkQueue queue = new WorkQueue(client, "small");
            IntStream.range(0, 30).forEach(i -> queue.put(Bytes.of("item " + i)).join());
            assertEquals(
                    30,
                    Stream.generate(() -> queue.reserve(TTL)).limit(30).toList().stream()
                            .map(job -> job.join().item())
                            .distinct()
                            .count());
        }
    }

    @Test
    void shouldTakeTheLongestItemThroughEveryStateAndPassALongerOne() throws Exception {
        try (EmbeddedStele stele = EmbeddedStele.start(1, "--max-request-bytes=8192");
                SteleClient client = stele.connect()) {
            WorkQueue queue = new WorkQueue(client, "long").withMaxAttempts(2);
            Bytes longest = putLongest(queue::put);
            queue.reserve(TTL).join().release().join();
            queue.reserve(TTL).join().release().join();
            WorkQueue.Reservation dead = queue.deadLetters().reserve(TTL).join();
            assertEquals(1, dead.attempts());
            assertTrue(dead.deadLetter().join());
            assertEquals(longest, consume(queue.deadLetters().deadLetters()));

            Bytes key = Bytes.of("long/00000/~0"); // as if it were from before the limit was lowered
            Bytes tooLong = putLongest(value -> client.kv().put(key, value));
            queue.put(Bytes.of("next")).join();
            for (int attempt = 0; attempt < 2; attempt++) {
                client.blocking()
                        .delete(queue.reserve(TTL).join().isStillReserved().key());
            }
            assertEquals("next", queue.reserve(TTL).join().item().utf8());
            assertEquals(tooLong, client.blocking().get(key).first().value());
        }
    }

    private static Bytes consume(WorkQueue queue) {
        WorkQueue.Reservation job = queue.reserve(TTL).join();
        assertTrue(job.acknowledge().join());
        return job.item();
    }

    private static Bytes putLongest(Function<Bytes, CompletableFuture<?>> put) {
        for (int length = 8200; ; length -= 4) {
            Bytes value = Bytes.of(new byte[length]);
            if (put.apply(value).handle((stored, refusal) -> refusal == null).join()) {
                assertTrue(length < 8200, "the server has a higher limit");
                return value;
            }
        }
    }
}
