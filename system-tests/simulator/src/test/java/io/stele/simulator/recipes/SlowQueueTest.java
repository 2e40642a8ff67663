package io.stele.simulator.recipes;

import static io.stele.simulator.recipes.Events.MS;
import static io.stele.simulator.recipes.Events.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.client.Bytes;
import io.stele.client.recipes.WorkQueue;
import io.stele.simulator.recipes.SimProcess.Contract;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A worker on a slow network gives up at each point of a reservation. The next attempt has the right number. */
final class SlowQueueTest {
    private static final Duration TTL = Duration.ofSeconds(6);

    private enum End {
        TIMEOUT,
        CANCELLATION,
        CLOSE,
        OUTAGE
    }

    @ParameterizedTest
    @EnumSource
    void shouldCountOnlyWhatAWorkerGot(End end) {
        for (int step = 0; step < 24; step++) {
            Events events = new Events(step);
            Store store = new Store(events);
            SimProcess fast = new SimProcess(events, store, "fast");
            SimProcess slow = new SimProcess(
                    events, store, "slow", step % 2 == 0 ? Contract.STELE : Contract.ETCD, Duration.ofSeconds(10));
            WorkQueue queue = new WorkQueue(slow.client, "q");
            slow.join(queue.put(Bytes.of("job")));
            slow.slowDown(150 * MS, 5 * SECOND);
            long atNs = step * 90L * MS;
            var call = queue.tryReserve(TTL, end == End.TIMEOUT ? Duration.ofNanos(atNs) : Duration.ofSeconds(3));
            events.runUntil(() -> false, atNs);
            switch (end) {
                case TIMEOUT -> {}
                case CANCELLATION -> call.cancel(false);
                case CLOSE -> slow.closeClient();
                case OUTAGE -> slow.cutOff(20 * SECOND);
            }
            var job = slow.join(call.exceptionally(ended -> Optional.empty()));
            job.ifPresent(WorkQueue.Reservation::close);
            events.runUntil(() -> false, SECOND);

            var next = fast.join(new WorkQueue(fast.client, "q").reserve(TTL));
            boolean mayBeUncounted = end == End.OUTAGE && next.attempts() == 1;
            assertEquals(job.isEmpty() || mayBeUncounted ? 1 : 2, next.attempts(), "step " + step);
            assertTrue(fast.join(next.acknowledge()));
            assertEquals(List.of(), store.under("q/"), "step " + step);
        }
    }
}
