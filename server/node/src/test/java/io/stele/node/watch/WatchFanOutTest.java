package io.stele.node.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.machine.model.Request;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Events for many connections are encoded once. */
class WatchFanOutTest {
    private static final int CONNECTIONS = 20;
    private static final String LONG_VALUE = "v".repeat(200_000);

    @Test
    void shouldEncodeALongEventOnceWithAndOnceWithoutItsPreviousValue() {
        try (WatchFixture fixture = new WatchFixture()) {
            fixture.put("k", LONG_VALUE);
            for (int id = 1; id <= CONNECTIONS; id++) {
                fixture.create(id, 1, "k", "", 0, id % 2 == 0 ? "previous" : "progress");
            }
            fixture.isPacing = true;
            fixture.putAndDeliver("k", LONG_VALUE);
            assertEquals(CONNECTIONS, fixture.hub.sessionsBehind());
            assertEquals(0, fixture.hub.catchUp(Integer.MAX_VALUE, 0), "paced connections cost no step");

            fixture.isPacing = false;
            fixture.catchUp();
            for (int id = 1; id <= CONNECTIONS; id++) {
                assertEquals(
                        id % 2 == 0,
                        fixture.watch(id, 1).revisions.get(3L).get(0).previous() != null);
            }
            assertEquals(2, fixture.sharedEvents.size());
            assertEquals(0, fixture.pool.bytes(), "nothing is kept once all are synced");
        }
    }

    @Test
    void shouldNotShareAPreviousValueThatWasCompactedMeanwhile() {
        try (WatchFixture fixture = new WatchFixture()) {
            fixture.put("k", "old");
            fixture.create(1, 1, "k", "", 0, "previous");
            fixture.create(2, 1, "k", "", 0, "previous");
            fixture.connection(2).hasCapacity = false;
            fixture.putAndDeliver("k", LONG_VALUE);
            fixture.apply(new Request.Compact(3));
            fixture.connection(2).hasCapacity = true;
            fixture.catchUp();
            assertNotNull(fixture.watch(1, 1).revisions.get(3L).get(0).previous());
            assertNull(fixture.watch(2, 1).revisions.get(3L).get(0).previous());
        }
    }

    @Test
    @Tag("slow")
    void shouldShareTheFramesOfALongDeletionBetweenConnectionsAtDifferentPositions() {
        int keyCount = 5000;
        try (WatchFixture fixture = new WatchFixture()) {
            for (int i = 0; i < keyCount; i++) {
                fixture.put("k/" + (10_000 + i), "v");
            }
            for (int id = 1; id <= CONNECTIONS; id++) {
                fixture.create(id, 1, "k/", "k0", 0, "previous");
                int[] frames = {0};
                int refusedAt = id;
                fixture.connection(id).takesFrame = () -> ++frames[0] != refusedAt;
            }
            long revision = fixture.machine.revision() + 1;
            fixture.apply(Request.deleteRange("k/", "k0"));
            fixture.catchUp();
            List<Received.Event> first = fixture.watch(1, 1).revisions.get(revision);
            assertEquals(keyCount, first.size());
            for (int id = 2; id <= CONNECTIONS; id++) {
                assertEquals(first, fixture.watch(id, 1).revisions.get(revision));
            }
            int count = fixture.sharedEvents.size();
            assertTrue(count >= 10 && count <= 40, count + " distinct frames");
        }
    }
}
