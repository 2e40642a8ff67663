package io.stele.node.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Watches of many connections share their passes over the history. Costs are counted in steps, and never timed. */
class SharedCatchUpTest {
    private static final int BATCH_EVENTS = 32;
    private static final int REVISIONS = 6400;
    private static final int STEPS_PER_PASS = REVISIONS / BATCH_EVENTS;

    /** Every so many revisions, one of the watched keys changes. */
    private static final int WATCHED_INTERVAL = 400;

    @AutoClose
    private final WatchFixture fixture = new WatchFixture(new WatchLimits().batch(64 * 1024, BATCH_EVENTS, 64 * 1024));

    private final TreeMap<Long, String> watchedChanges = new TreeMap<>();

    private void writeHistory() {
        for (int i = 1; i <= REVISIONS; i++) {
            boolean isWatched = i % WATCHED_INTERVAL == 0;
            String key = isWatched ? "config/" + i / WATCHED_INTERVAL % 4 : "status/" + i % 100;
            fixture.put(key, "v".repeat(200));
            if (isWatched) {
                watchedChanges.put(fixture.machine.revision(), key);
            }
        }
    }

    /** With a budget of one byte, a call takes one step. */
    private boolean step() {
        return fixture.deliver() + fixture.hub.catchUp(1, fixture.nowNs) > 0;
    }

    private int stepsUntilIdle() {
        int count = 0;
        while (step()) {
            assertTrue(++count < 100 * STEPS_PER_PASS, "the catch-up does not end");
        }
        return count;
    }

    private Set<Long> revisions(long connectionId) {
        return fixture.watch(connectionId, 1).revisions.keySet();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void shouldReadTheHistoryAFewTimesForAnyNumberOfWatches(long seed) {
        writeHistory();
        Random random = new Random(seed);
        Map<Long, Set<Long>> expected = new TreeMap<>();
        for (long id = 1; id <= 1000; id++) {
            long start = 2L + random.nextInt(random.nextBoolean() ? 3 : REVISIONS);
            String key = random.nextBoolean() ? "config/" : "config/" + random.nextInt(4);
            fixture.create(id, 1, key, key.endsWith("/") ? "config0" : "", start);
            Map<Long, String> wanted = new TreeMap<>(watchedChanges.tailMap(start));
            wanted.values().removeIf(changed -> !changed.startsWith(key));
            expected.put(id, wanted.keySet());
            if (random.nextInt(5) == 0) {
                step();
            }
        }
        int count = stepsUntilIdle();
        assertTrue(count <= 4 * STEPS_PER_PASS, count + " steps");
        expected.forEach((id, revisions) -> assertEquals(revisions, revisions(id), "connection " + id));
        assertEquals(0, fixture.hub.sessionsBehind());
    }

    @Test
    void shouldFinishEachWatchWhileOthersKeepArriving() {
        writeHistory();
        int waitMax = 3 * STEPS_PER_PASS;
        for (long id = 1; id <= 3L * waitMax; id++) {
            fixture.create(id, 1, "config/", "config0", 2);
            step();
            if (id > waitMax) {
                assertEquals(watchedChanges.keySet(), revisions(id - waitMax), "connection " + (id - waitMax));
            }
        }
    }

    @Test
    void shouldServeASlightlyLateWatchDuringALongPass() {
        writeHistory();
        for (long id = 2; id <= 100; id++) {
            fixture.create(id, 1, "config/", "config0", 2);
        }
        step();
        fixture.create(1, 1, "config/", "config0", fixture.machine.revision());
        for (int i = 0; i < 20; i++) {
            step();
        }
        assertEquals(Set.of(fixture.machine.revision()), revisions(1));
    }

    @Test
    void shouldLeaveSlowReadersBehind() {
        writeHistory();
        Random random = new Random(1);
        for (long id = 1; id <= 600; id++) {
            fixture.create(id, 1, "config/", "config0", 2);
            WatchFixture.Connection connection = fixture.connection(id);
            if (id % 2 == 0) {
                connection.takesFrame = () -> {
                    connection.hasCapacity = random.nextInt(3) > 0;
                    return true;
                };
            }
        }
        int count = stepsUntilIdle();
        assertTrue(count <= STEPS_PER_PASS + 20, count + " steps");
        for (long id = 1; id <= 600; id += 2) {
            assertEquals(watchedChanges.keySet(), revisions(id));
        }
        assertTrue(fixture.hub.sessionsBehind() > 256, "more than one cycle polls");
        while (fixture.hub.sessionsBehind() > 0) {
            fixture.connections.values().forEach(connection -> connection.hasCapacity = true);
            assertTrue(stepsUntilIdle() > 0);
        }
        for (long id = 2; id <= 600; id += 2) {
            assertEquals(watchedChanges.keySet(), revisions(id));
        }
    }

    /** The link refuses the frames although each connection has capacity, because their shared limit is reached. */
    @Test
    void shouldLetTheNodeSleepWhileAllFramesAreRefused() {
        writeHistory();
        for (long id = 1; id <= 600; id++) {
            fixture.create(id, 1, "config/1", "", 2);
            fixture.create(id, 2, "config/2", "", 2);
            fixture.connection(id).takesFrame = () -> false;
        }
        stepsUntilIdle();
        stepsUntilIdle();
        assertEquals(600, fixture.hub.sessionsBehind());
        fixture.connections.values().forEach(connection -> connection.takesFrame = () -> true);
        stepsUntilIdle();
        assertEquals(0, fixture.hub.sessionsBehind());
    }

    @Test
    void shouldSendABurstToEachOfManyConnectionsInOneFrame() {
        int connectionCount = 17_000;
        for (long id = 1; id <= connectionCount; id++) {
            fixture.create(id, 1, "k", "", 0);
        }
        for (int i = 0; i < 8; i++) {
            fixture.put("k", "v");
        }
        fixture.catchUp();
        for (long id = 1; id <= connectionCount; id++) {
            assertEquals(8, revisions(id).size());
            assertEquals(2, fixture.received(id).frameCount, "the reply to its creation, and the events");
        }
    }
}
