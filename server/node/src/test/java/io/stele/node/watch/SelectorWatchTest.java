package io.stele.node.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.machine.AuthRequests;
import io.stele.machine.FeatureLevel;
import io.stele.machine.index.IndexRequests;
import io.stele.machine.index.LabelWorkload;
import io.stele.machine.index.Selection;
import io.stele.machine.model.Reply;
import io.stele.machine.model.Request;
import io.stele.protocol.ApiError;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class SelectorWatchTest {
    private static final String WEB = "{\"l\":{\"app\":\"web\"}}";
    private static final String DB = "{\"l\":{\"app\":\"db\"}}";

    @Test
    void shouldReportKeysThatEnterChangeAndLeave() {
        try (WatchFixture fixture = indexed(new WatchLimits())) {
            watch(fixture, 1, 1, "app=web", 0);
            watch(fixture, 1, 2, "!app", 0);
            watch(fixture, 1, 3, "app=web", 0, "noPut");
            watch(fixture, 1, 4, "app=web", 0, "noDelete");
            List.of(DB, WEB, WEB, "bad", WEB).forEach(value -> fixture.put("a/k", value));
            fixture.apply(Request.delete("a/k"));
            fixture.catchUp();
            assertEquals(
                    List.of("3 entered", "4", "5 left", "6 entered", "7 left deleted"), events(fixture.watch(1, 1)));
            assertEquals(List.of("5 entered", "6 left"), events(fixture.watch(1, 2)));
            assertEquals(List.of("5 left", "7 left deleted"), events(fixture.watch(1, 3)));
            assertEquals(List.of("3 entered", "4", "6 entered"), events(fixture.watch(1, 4)));
        }
    }

    @Test
    void shouldNeedTheStateBeforeItsFirstEvent() {
        try (WatchFixture fixture = indexed(new WatchLimits())) {
            fixture.put("a/k", WEB);
            watch(fixture, 1, 1, "app=web", 0);
            fixture.put("a/k", DB);
            watch(fixture, 2, 1, "app=web", 2);
            fixture.apply(new Request.Compact(3));
            fixture.sweep();
            watch(fixture, 3, 1, "app=web", 3);
            fixture.deliver();
            fixture.sweep();
            fixture.catchUp();
            assertEquals(List.of("3 left"), events(fixture.watch(1, 1)), "a synced watch holds the history back");
            assertEquals(4, fixture.watch(2, 1).compactRevision);
            assertEquals(4, fixture.watch(3, 1).compactRevision);
        }
    }

    @Test
    void shouldEndWithItsIndexAndRefuseWithoutOne() {
        try (WatchFixture fixture = indexed(new WatchLimits())) {
            watch(fixture, 1, 1, "app", 0);
            watch(fixture, 1, 2, "app in", 0);
            fixture.create(1, 3, "a/", "a0", 0);
            IndexRequests.apply(fixture.machine, IndexRequests.drop("a"));
            watch(fixture, 1, 4, "app", 0);
            IndexRequests.apply(fixture.machine, IndexRequests.create("a", "a/"));
            fixture.catchUp();
            assertEquals("stele: the index was dropped: a", fixture.watch(1, 1).reason);
            assertFalse(fixture.watch(1, 3).isCanceled);
            assertEquals(0, fixture.hub.selectorWatchCount());
            List<String> errors = fixture.received(1).errors;
            assertTrue(errors.get(0).startsWith(ApiError.SELECTOR_INVALID.text()), errors.toString());
            assertTrue(errors.get(1).startsWith(ApiError.RANGE_NOT_INDEXED.text()), errors.toString());
        }
    }

    /** With slow readers, a small event log, past start revisions and compaction. */
    @Test
    @Tag("slow")
    void shouldEqualAFilteredWatchOfEverything() {
        int eventCount = 0;
        for (int seed = 1; seed <= Integer.getInteger("seeds", 8); seed++) {
            try {
                eventCount += compareWithFilteredWatch(new Random(seed));
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("seed " + seed, e);
            }
        }
        assertTrue(eventCount > 2000, eventCount + " events");
    }

    private record Opened(long connectionId, long watchId, long start, LabelWorkload.Filter filter) {}

    private static int compareWithFilteredWatch(Random random) {
        WatchLimits small = new WatchLimits()
                .logBytes(1024 << random.nextInt(8))
                .slices(2, 512 << random.nextInt(4), 1 + random.nextInt(20))
                .batch(512 << random.nextInt(5), 1 + random.nextInt(20), 256 << random.nextInt(5));
        small.sharedReceiversMin = 1;
        LabelWorkload workload = new LabelWorkload(random);
        List<Opened> opened = new ArrayList<>();
        try (WatchFixture fixture = indexed(small);
                WatchFixture reference = new WatchFixture()) {
            reference.create(1, 1, "a/", "a0", 0);
            for (int step = 0; step < 1500; step++) {
                int choice = random.nextInt(100);
                long revision = fixture.machine.revision();
                long connectionId = random.nextInt(3);
                if (choice < 60) {
                    Request write = workload.write();
                    fixture.apply(write);
                    reference.apply(write);
                } else if (choice < 63) {
                    long start = Math.max(2, revision + 3 - random.nextInt(40));
                    Opened one = new Opened(connectionId, step + 1, start, workload.filter());
                    watch(
                            fixture,
                            connectionId,
                            one.watchId,
                            one.filter.text(),
                            start,
                            choice == 60 ? "previous" : "leader");
                    opened.add(one);
                } else if (choice < 64) {
                    fixture.apply(new Request.Compact(revision - random.nextInt(30)));
                    fixture.sweep();
                } else if (choice < 70) {
                    fixture.connection(connectionId).hasCapacity = random.nextInt(4) > 0;
                    fixture.connection(connectionId).takesFrame = () -> random.nextInt(5) > 0;
                } else {
                    fixture.nowNs += 1_000_000;
                    fixture.deliver();
                    fixture.hub.catchUp(2048, fixture.nowNs);
                }
            }
            fixture.connections.values().forEach(connection -> {
                connection.hasCapacity = true;
                connection.takesFrame = () -> true;
            });
            fixture.catchUp();
            reference.catchUp();
            return opened.stream()
                    .mapToInt(one -> verify(one, fixture, reference.watch(1, 1), workload))
                    .sum();
        }
    }

    private static int verify(Opened one, WatchFixture fixture, Received.Watch everything, LabelWorkload workload) {
        Map<String, Reply.Pair> pairs = new HashMap<>();
        List<Received.Event> expected = new ArrayList<>();
        for (Received.Event event : all(everything)) {
            Reply.Pair after = event.isDeletion() ? null : event.pair();
            boolean matched =
                    workload.matches(one.filter, pairs.put(event.pair().key(), after));
            boolean matches = workload.matches(one.filter, after);
            if (event.pair().mod() >= one.start && (matched || matches)) {
                expected.add(new Received.Event(event.pair(), event.isDeletion(), null, !matched, !matches));
            }
        }
        Received.Watch watch = fixture.watch(one.connectionId, one.watchId);
        List<Received.Event> got = all(watch).stream()
                .map(event ->
                        new Received.Event(event.pair(), event.isDeletion(), null, event.hasEntered(), event.hasLeft()))
                .toList();
        assertTrue(!watch.isCanceled || watch.compactRevision > Math.max(one.start, watch.bookmark), one.filter.text());
        assertEquals(watch.isCanceled ? expected.subList(0, got.size()) : expected, got, one.filter.text());
        return got.size();
    }

    private static List<Received.Event> all(Received.Watch watch) {
        return watch.revisions.values().stream().flatMap(List::stream).toList();
    }

    private static List<String> events(Received.Watch watch) {
        return all(watch).stream()
                .map(event -> event.pair().mod()
                        + (event.hasEntered() ? " entered" : "")
                        + (event.hasLeft() ? " left" : "")
                        + (event.isDeletion() ? " deleted" : ""))
                .toList();
    }

    private static WatchFixture indexed(WatchLimits limits) {
        WatchFixture fixture = new WatchFixture(limits);
        IndexRequests.apply(fixture.machine, AuthRequests.level(FeatureLevel.INDEXES));
        IndexRequests.apply(fixture.machine, IndexRequests.create("a", "a/"));
        return fixture;
    }

    private static void watch(
            WatchFixture fixture, long connectionId, long watchId, String selector, long start, String... options) {
        Selection selection = IndexRequests.selection(fixture.machine, "a/", "a0", selector);
        fixture.create(connectionId, watchId, "a/", "a0", selection, start, options);
    }
}
