package io.stele.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.client.SteleException.Status;
import io.stele.client.internal.request.ClientMemory;
import io.stele.client.internal.watch.EventBuffer;
import io.stele.client.internal.watch.OpenWatch;
import io.stele.protocol.MessageSequence;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The watches of one {@link BufferClient} share an account, and wake its thread only if a poll has work to do. */
final class PolledWatchesTest {
    private static final int MEMORY_MAX = 1 << 20;

    private final SteleClient client =
            SteleClient.connect(new ModelCluster(3, 1).context().memoryMax(MEMORY_MAX));
    private final ClientMemory.Account account = client.core.dispatcher.budget.newAccount(this);
    private final Queue<EventBuffer> starved = new ArrayDeque<>();
    private final AtomicInteger readyCount = new AtomicInteger();
    private final MessageSequence events = new MessageSequence();

    private EventBuffer newBuffer() {
        return new EventBuffer(readyCount::addAndGet, account, starved, client.core.arrays, 1);
    }

    @Test
    void shouldThrowTheCodeOfARefusalWhateverItsText() {
        EventBuffer buffer = newBuffer();
        OpenWatch watch = new OpenWatch(client.watches, 1, Bytes.of("a"), WatchOptions.DEFAULT.fields, buffer);
        BufferWatch polled = new BufferWatch(new Watch(watch), buffer, 0);

        client.watches.refuse(watch, SteleException.of(Status.UNIMPLEMENTED, Outcome.NOT_APPLIED, "reworded"));

        SteleException failure = assertThrows(SteleException.class, () -> polled.poll(event -> {}, 1));
        assertEquals(Status.UNIMPLEMENTED, failure.status());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldSleepWhileAnIncompleteRevisionOfAnotherWatchHoldsTheMemory(boolean isOtherClosed) {
        EventBuffer other = newBuffer();
        other.add(WatchTest.frame(true, WatchTest.event("k".repeat(MEMORY_MAX), 1)), 0, 1);
        EventBuffer buffer = newBuffer();
        OpenWatch watch = new OpenWatch(client.watches, 1, Bytes.of("a"), WatchOptions.DEFAULT.fields, buffer);
        assertTrue(buffer.pauseIfFull(watch));

        assertFalse(buffer.take(events) || other.take(events));
        assertEquals(0, readyCount.get());

        if (isOtherClosed) {
            other.close();
        } else {
            other.add(WatchTest.frame(false), 0, 2);
            assertTrue(other.take(events));
            assertFalse(other.take(events));
        }
        assertFalse(buffer.pauseIfFull(watch), "the watch has resumed without a poll of its own");
        assertEquals(0, readyCount.get());
    }
}
