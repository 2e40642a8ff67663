package io.stele.machine.index;

import static io.stele.machine.index.IndexRequests.build;
import static io.stele.machine.index.IndexRequests.drop;
import static io.stele.machine.index.IndexRequests.purge;
import static io.stele.machine.index.IndexRequests.select;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.machine.AuthRequests;
import io.stele.machine.FeatureLevel;
import io.stele.machine.MachineFixture;
import io.stele.machine.MachineRestore;
import io.stele.machine.ReceivedState;
import io.stele.machine.StateCheck;
import io.stele.machine.model.Reply;
import io.stele.machine.model.Request;
import io.stele.machine.record.MachineLimits;
import io.stele.machine.record.MemberRecord;
import io.stele.machine.record.TreeIds;
import io.stele.protocol.ApiError;
import io.stele.storage.file.UnsupportedVersionException;
import io.stele.storage.page.BTree;
import io.stele.storage.page.PageStoreContext;
import io.stele.storage.page.cursor.Cursor;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class IndexTest {
    private static final int ROWS_PER_SLICE = 50;

    @AutoClose
    private final MachineFixture fixture = new MachineFixture(new MachineLimits().selectStepsPerSlice(ROWS_PER_SLICE));

    IndexTest() {
        apply(AuthRequests.level(FeatureLevel.INDEXES));
    }

    @Test
    void shouldShowProgressAndCountUnparsableValuesAcrossARestart() {
        for (int i = 0; i < 10; i++) {
            put("p/" + i, "app", "web");
        }
        fixture.ask(Request.put("p/bad", "not json"));
        assertNull(apply(IndexRequests.create("pods", "p/")));
        assertNull(apply(IndexRequests.create("empty", "q/")));
        apply(build(8));
        fixture.checkpointAndRestart();
        assertEquals(List.of("empty READY 0/0 0", "pods BUILDING 4/11 0"), list());
        assertEquals(10, count("app=web"));
        apply(build(100));
        assertEquals(List.of("empty READY 0/0 0", "pods READY 11/11 1"), list());
        assertEquals(1, count("!app"));
        put("p/bad", "app", "web");
        assertEquals("pods READY 11/11 0", list().get(1));
        fixture.check();
    }

    @Test
    void shouldNameTheCauseOfEachRefusal() {
        assertNull(apply(IndexRequests.create("pods", "p/")));
        assertRefused("index already exists: \"pods\"", IndexRequests.create("pods", "q/"));
        assertRefused("another index: \"pods\" has \"p/\"", IndexRequests.create("b", "p/a"));
        assertRefused("another index: \"pods\" has \"p/\"", IndexRequests.create("b", ""));
        assertRefused("the name \"a\\x0ab\" must", IndexRequests.create("a\nb", "q/"));
        assertRefused("the name \"\" must", IndexRequests.create("", "q/"));
        assertRefused("the prefix is longer than 1024 bytes", IndexRequests.create("b", "q".repeat(5000)));
        assertRefused("must be empty or begin with a slash", IndexRequests.create("b", "q/", 1, "labels"));
        assertRefused("~ must be followed by 0 or 1", IndexRequests.create("b", "q/", 1, "/a~"));
        assertRefused("pointer is longer than 512 bytes", IndexRequests.create("b", "q/", 1, "/".repeat(513)));
        assertRefused("takes no labels pointer", IndexRequests.create("b", "q/", 2, "/l"));
        assertRefused("must be json or kubernetes", IndexRequests.create("b", "q/", 0, ""));
        assertRefused("index not found: \"b\"", drop("b"));
        DirectBuffer unknown = IndexRequests.create("b", "q/", 3, "");
        assertEquals(
                ApiError.INDEX_FORMAT_UNKNOWN, fixture.machine().checks().validate(unknown, 0, unknown.capacity()));
        assertThrows(UnsupportedVersionException.class, () -> apply(unknown));

        assertEquals(
                "stele: no index covers the key range: \"p/\" to \"p1\";"
                        + " create an index whose prefix contains all of it",
                ((Reply.Refusal) read(select("p/", "p1", "a")).finish()).text());
        assertEquals(
                "stele: invalid label selector: expected a label key, found the end",
                ((Reply.Refusal) read(select("p/", "p0", "a,")).finish()).text());
    }

    @Test
    void shouldReuseAnIdOnlyAfterItsEntriesArePurged() {
        for (int i = 1; i <= IndexDescriptor.ID_MAX; i++) {
            assertNull(apply(IndexRequests.create("i" + i, i + "/")));
            put(i + "/a", "app", "web");
        }
        assertNull(apply(drop("i255")));
        assertRefused("too many indexes: the limit is 255", IndexRequests.create("more", "255/"));
        apply(purge(100));
        assertNull(apply(IndexRequests.create("more", "255/")));
        apply(build(100));
        assertEquals(1, ((Reply.Range) read(select("255/", "2550", "app=web")).finish()).count());
        fixture.check();
    }

    /** A slice has a fixed number of steps, so one slice proves that the query did not walk the keys. */
    @Test
    void shouldReadOnlyTheKeysThatPostingsName() {
        apply(IndexRequests.create("pods", "p/"));
        for (int i = 0; i < 2000; i++) {
            put("p/" + i, "state", "pending");
            String rare = i % 400 == 0 ? ",\"canary\":\"" + i + "\"" : "";
            fixture.ask(Request.put("p/" + i, "{\"l\":{\"state\":\"done\",\"id\":\"" + i + "\"" + rare + "}}"));
        }
        Map<String, Integer> counts = Map.of(
                "id=7",
                1,
                "state=done,id in (1,2,x)",
                2,
                "canary",
                5,
                "state=done,canary>400",
                3,
                "state=pending",
                0,
                "id,canary",
                5,
                "id=7,!canary",
                1);
        counts.forEach((selector, count) -> {
            SelectReader reader = read(select("p/", "p0", selector));
            assertEquals((long) count, ((Reply.Range) reader.finish()).count(), selector);
            assertEquals(1, reader.sliceCount(), selector);
        });
        assertEquals(1, slices(select("p/", "p0", "state=done", 0, 10, IndexRequests.SKIP_COUNT)));
        assertEquals(0, fixture.machine().indexes().queries().scannedCount());
        assertTrue(slices(select("p/", "p0", "!state")) >= 2000 / ROWS_PER_SLICE);
        assertEquals(2000, count("id"), "more values than are merged");
        assertEquals(2, fixture.machine().indexes().queries().scannedCount());
    }

    @Test
    void shouldWriteNothingWhenTheLabelsStayOrTheKeyIsOutside() {
        apply(IndexRequests.create("pods", "p/"));
        put("p/a", "app", "web");
        List<String> entries = entries();
        put("p/a", "app", "web");
        put("p", "app", "web");
        put("p0", "app", "web");
        assertEquals(entries, entries());
    }

    @Test
    void shouldBoundTheEntriesOfAKeyWithManyLabelsOrALongName() {
        apply(IndexRequests.create("all", ""));
        String labels =
                IntStream.range(0, 5000).mapToObj(i -> "\"n" + i + "\":\"v\"").collect(Collectors.joining(","));
        fixture.ask(Request.put("p/many", "{\"l\":{" + labels + "}}"));
        fixture.ask(Request.put("p/" + "k".repeat(31_998), "{\"l\":{\"a\":\"v\",\"n4999\":\"v\"}}"));
        IndexCatalog catalog = fixture.machine().indexes().catalog();
        assertEquals(2, catalog.oversizedCount(catalog.all().get(0)));
        assertEquals(5, entries().size());
        assertEquals(2, count("n4999=v"));
        assertEquals(1, count("!a"));
        fixture.check();
    }

    @Test
    void shouldFindEachKindOfDamageInACheckAndInAReceivedState() {
        apply(IndexRequests.create("pods", "p/"));
        put("p/a", "app", "db");
        put("p/a", "app", "web");
        BTree tree = fixture.store().tree(TreeIds.INDEXES);
        assertNull(received());
        List<String> expected = List.of(
                "digest differs",
                "change marker of revision 3 is missing",
                "missing from the index",
                "posting is missing");
        for (int i = 0; i < expected.size(); i++) {
            Cursor cursor = tree.cursor();
            cursor.first();
            for (int skipped = 0; skipped < i; skipped++) {
                cursor.next();
            }
            UnsafeBuffer key = new UnsafeBuffer(cursor.key().toByteArray());
            UnsafeBuffer value = new UnsafeBuffer(cursor.value().toByteArray());
            boolean isCounted = cursor.counted();
            tree.remove(key, 0, key.capacity());
            String problems = StateCheck.run(fixture.machine()).toString();
            assertTrue(problems.contains(expected.get(i)), problems);
            assertNotNull(received());
            tree.put(key, 0, key.capacity(), value, 0, value.capacity(), isCounted);
        }
        fixture.check();
    }

    @Test
    void shouldSurviveARestoreWithLaterRevisions() {
        apply(IndexRequests.create("pods", "p/"));
        put("p/a", "app", "db");
        put("p/a", "app", "web");
        MachineRestore.begin(fixture.store(), List.of(new MemberRecord(1, "a", List.of(), List.of())), 1000, true);
        fixture.checkpointAndRestart();
        fixture.settle();
        put("p/b", "app", "web");
        assertEquals(2, count("app=web"));
        assertEquals(5, entries().size(), "the marker is compacted");
        fixture.check();
    }

    @Test
    void shouldChargeOnlyIndexedDeletionsForIndexPages() {
        apply(IndexRequests.create("pods", "p/"));
        put("p/a", "app", "web");
        assertEquals(0, removalBytes(Request.deleteRange("a", "p/")));
        assertEquals(0, removalBytes(Request.deleteRange("p0", "\0")));
        assertTrue(removalBytes(Request.delete("p/a")) > 0);
        assertTrue(removalBytes(Request.deleteRange("a", "z")) > 0);
        fixture.ask(new Request.LeaseGrant(1, 60));
        fixture.ask(Request.put("a", "", 1));
        fixture.ask(Request.put("z", "", 1));
        assertEquals(0, removalBytes(new Request.LeaseRevoke(1)));
        fixture.ask(Request.put("p/b", "", 1));
        assertTrue(removalBytes(new Request.LeaseRevoke(1)) > 0);
    }

    private long removalBytes(Request request) {
        DirectBuffer encoded = AuthRequests.of(request);
        return fixture.machine().indexes().removalBytes(encoded, 0, encoded.capacity(), 1);
    }

    private String received() {
        ReceivedState state = new ReceivedState(fixture.store());
        for (int treeId = 0; treeId < PageStoreContext.TREE_COUNT; treeId++) {
            Cursor cursor = fixture.store().tree(treeId).cursor();
            for (boolean on = cursor.first(); on; on = cursor.next()) {
                ExpandableArrayBuffer entry = new ExpandableArrayBuffer();
                int keyLength = cursor.key().length();
                entry.putBytes(0, cursor.key().toByteArray());
                entry.putBytes(keyLength, cursor.value().toByteArray());
                state.onEntry(
                        treeId, entry, 0, keyLength, keyLength, cursor.value().length());
            }
        }
        return state.problem(fixture.machine().appliedIndex(), fixture.machine().appliedTerm());
    }

    private List<String> entries() {
        List<String> entries = new ArrayList<>();
        Cursor cursor = fixture.store().tree(TreeIds.INDEXES).cursor();
        for (boolean on = cursor.first(); on; on = cursor.next()) {
            entries.add(Arrays.toString(cursor.key().toByteArray())
                    + Arrays.toString(cursor.value().toByteArray()));
        }
        return entries;
    }

    private void assertRefused(String cause, DirectBuffer request) {
        String error = apply(request);
        assertTrue(error != null && error.contains(cause), error);
    }

    private String apply(DirectBuffer request) {
        return IndexRequests.apply(fixture.machine(), request);
    }

    private void put(String key, String name, String value) {
        fixture.ask(Request.put(key, "{\"l\":{\"" + name + "\":\"" + value + "\"}}"));
    }

    private SelectReader read(DirectBuffer request) {
        return new SelectReader(fixture.machine(), request, Integer.MAX_VALUE);
    }

    private long count(String selector) {
        return ((Reply.Range) read(select("p/", "p0", selector)).finish()).count();
    }

    private int slices(DirectBuffer request) {
        SelectReader reader = read(request);
        reader.finish();
        return reader.sliceCount();
    }

    private List<String> list() {
        fixture.startRead(IndexRequests.list(), 1);
        return IndexRequests.describe(fixture.encoder.buffer());
    }
}
