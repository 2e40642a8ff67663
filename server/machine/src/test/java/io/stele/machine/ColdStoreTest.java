package io.stele.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.machine.history.Compactor.Urgency;
import io.stele.machine.index.IndexRequests;
import io.stele.machine.kv.SlicedRead;
import io.stele.machine.model.Reply;
import io.stele.machine.model.Request;
import io.stele.machine.model.RequestGenerator;
import io.stele.machine.record.MemberRecord;
import io.stele.protocol.codec.CompareResult;
import io.stele.storage.page.io.Fetch;
import io.stele.storage.page.io.PageCachePolicy;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Dry runs find every block that an operation reads, and change no result. After a restart each first use of a block
 * asks the disk, which counts those that were not cached.
 */
final class ColdStoreTest {
    private static final int KEYS = 1200;
    private static final int SLICE_BYTES = 16 * 1024;

    @AutoClose
    private final MachineFixture cold = new MachineFixture().withExtents();

    @AutoClose
    private final MachineFixture warm = new MachineFixture().withExtents();

    private long nowNs;
    private long blockingReads;

    @Test
    @Tag("slow")
    void shouldReadNoBlockThatItsDryRunHasNotFetched() {
        fill();
        long old = cold.machine().revision() - KEYS / 2;
        Request.Compare holds = new Request.Compare(key(40), "", 0, 1, 0, "");
        Request.Compare fails = new Request.Compare(key(700), "", 3, 0, 0, "other");
        List<Request> requests = List.of(
                Request.get(key(1)),
                Request.get(key(502)),
                Request.get("absent"),
                Request.rangeAt(key(9), "", old),
                Request.range(key(100), key(400)),
                Request.rangeAt(key(500), key(800), old),
                Request.limited(key(900), "z", 20),
                Request.put(key(3), "new"),
                Request.put("absent", "new"),
                Request.put(key(11), "leased", 7),
                new Request.Put(key(604), "new", 0, true, false, false),
                new Request.Put(key(805), "", 0, false, true, false),
                new Request.DeleteRange(key(300), "", true),
                new Request.DeleteRange(key(1000), key(1100), true),
                Request.put(key(1050), "again"),
                new Request.Txn(List.of(holds), List.of(Request.put(key(77), "a"), Request.get(key(950))), List.of()),
                new Request.Txn(List.of(fails), List.of(), List.of(Request.sorted(key(200), key(260), 5, 2, 4))),
                new Request.LeaseRevoke(7));
        for (Request request : requests) {
            evictAll();
            assertTrue(await(fetch -> cold.fetch(request, fetch)) > 0, "" + request);
            assertEquals(warm.ask(request), cold.ask(request), "" + request);
            assertNoBlockingRead("" + request);
        }
    }

    @Test
    void shouldFetchAnIndexedValueWithoutTheTrees() {
        fill();
        Request get = Request.get(key(2));
        for (MachineFixture fixture : List.of(cold, warm)) {
            fixture.ask(Request.put(key(2), "x".repeat(5000)));
        }
        evictAll();
        assertTrue(await(fetch -> cold.fetch(get, fetch)) > 1);
        cold.ask(get);

        evictAll(false);

        assertEquals(1, await(fetch -> cold.fetch(get, fetch)));
        assertEquals(warm.ask(get), cold.ask(get));
        assertNoBlockingRead("the second get");
    }

    @Test
    void shouldListTheMembersWithoutTheDisk() {
        MemberRecord kept = new MemberRecord(1, "a", List.of("http://a:2380"), List.of());
        cold.machine().members().begin(List.of(kept, new MemberRecord(2, "b", List.of("http://b:2380"), List.of())));
        cold.machine().members().keepOnly(1, List.of());
        evictAll();

        assertEquals(List.of(kept), cold.machine().members().members());
        assertEquals(kept, cold.machine().members().member(1));
        assertTrue(cold.machine().members().wasRemoved(2));
        assertNoBlockingRead("the member list");
    }

    @Test
    void shouldFetchEachSliceOfAList() {
        fill();
        long old = cold.machine().revision() - KEYS / 2;
        for (Request request :
                List.of(Request.range("a", "z"), Request.rangeAt("a", "z", old), Request.sorted("a", "z", 0, 2, 3))) {
            evictAll();
            await(fetch -> cold.fetch(request, fetch));
            SlicedRead scan = cold.startRead(request, SLICE_BYTES);
            evictAll(false);
            int roundCount = readSlices(scan);
            assertNoBlockingRead("" + request);
            assertTrue(roundCount > 0 && roundCount < KEYS / 20, roundCount + " rounds for " + request);
        }
    }

    @Test
    void shouldFetchEachSliceOfATransactionsComparisons() {
        fill();
        List<Request.Compare> compares = Stream.of(3, 2, 4, 3)
                .map(target -> new Request.Compare("a", "z", target, CompareResult.NOT_EQUAL.value(), -1, "other"))
                .toList();
        Request txn = new Request.Txn(compares, List.of(), List.of());
        evictAll();
        await(fetch -> cold.fetch(txn, fetch));
        SlicedRead read = cold.startRead(txn, SLICE_BYTES);
        evictAll(false);
        assertTrue(readSlices(read) > 0);
        assertTrue(((Reply.Txn) cold.decodeReply()).succeeded());
        assertNoBlockingRead("the comparisons");
    }

    @Test
    void shouldFetchWhatALabelQueryAndAnIndexedPutRead() {
        IndexRequests.apply(cold.machine(), IndexRequests.create("pods", "key"));
        IndexRequests.apply(cold.machine(), IndexRequests.build(10));
        for (int i = 0; i < KEYS; i++) {
            cold.ask(Request.put(key(i * 7 % KEYS), labelled(i)));
        }
        for (String selector : List.of("app=a1", "app!=a1")) {
            DirectBuffer select = IndexRequests.select("key", "kez", selector);
            evictAll();
            await(fetch -> cold.machine().reads().fetch(select, 0, select.capacity(), SLICE_BYTES, fetch));
            readSlices(cold.startRead(select, SLICE_BYTES));
            assertNoBlockingRead(selector);
        }
        for (Request write : List.of(Request.put(key(5), labelled(4711)), Request.delete(key(800)))) {
            evictAll();
            await(fetch -> cold.fetch(write, fetch));
            cold.ask(write);
            assertNoBlockingRead("" + write);
        }
    }

    @Test
    void shouldFetchWhatTheSweepReads() {
        fill();
        cold.ask(Request.deleteRange(key(100), key(300)));
        cold.ask(Request.put("last", ""));
        cold.ask(new Request.Compact(cold.machine().revision(), true));
        evictAll();
        Sweep sweep = cold.machine().sweep();
        assertFalse(sweep.fetch(8, Urgency.PROMPT, new Fetch()));
        while (sweep.isCompacting()) {
            await(fetch -> sweep.fetch(8, Urgency.PROMPT, fetch));
            sweep.doBackgroundWork(8);
        }
        assertNoBlockingRead("the sweep");
        cold.check();
    }

    @Test
    @Tag("slow")
    void shouldAnswerAsAWarmStoreDoes() {
        for (long seed = 1; seed <= 3; seed++) {
            Random random = new Random(seed);
            RequestGenerator generator = new RequestGenerator(seed, 150, 5);
            evictAll();
            for (int i = 0; i < 1500; i++) {
                Request request = generator.next(warm.machine().revision());
                cold.disk.evict(random.nextLong(), random.nextDouble());
                cold.disk.failLoads(random.nextInt(8) / 7);
                poll();
                cold.fetch(generator.next(warm.machine().revision()), new Fetch()); // an entry that is never committed
                await(fetch -> cold.fetch(request, fetch));
                assertEquals(warm.ask(request), cold.ask(request), "seed " + seed + " request " + i);
                await(fetch -> cold.machine().sweep().fetch(4, Urgency.PROMPT, fetch));
                assertEquals(
                        warm.machine().sweep().doBackgroundWork(4),
                        cold.machine().sweep().doBackgroundWork(4));
            }
            assertEquals(warm.machine().digestLow(), cold.machine().digestLow());
            cold.check();
            warm.checkpoint();
        }
    }

    /** Two versions of each key, in random order; a quarter of them in extents. */
    private void fill() {
        for (MachineFixture fixture : List.of(cold, warm)) {
            fixture.ask(new Request.LeaseGrant(7, 60));
            for (int i = 0; i < 2 * KEYS; i++) {
                int number = i * 701 % KEYS;
                String value = (i + " ").repeat(number % 4 == 1 ? 500 : 40);
                Reply reply = fixture.ask(Request.put(key(number), value, number % 100 == 2 ? 7 : 0));
                assertFalse(reply instanceof Reply.Refusal);
            }
        }
    }

    private int readSlices(SlicedRead scan) {
        int roundCount = 0;
        try (scan) {
            while (!scan.isDone()) {
                roundCount += await(fetch -> scan.fetch(fetch, SLICE_BYTES));
                cold.next(scan, SLICE_BYTES);
            }
        }
        return roundCount;
    }

    private void evictAll() {
        evictAll(true);
    }

    private void evictAll(boolean restarts) {
        if (restarts) {
            cold.checkpointAndRestart();
            cold.store().pageCache().readers(Runnable::run);
        } else {
            assertNoBlockingRead("the first slice");
        }
        cold.disk.evict(1, 1);
        blockingReads = cold.disk.blockingReads();
        poll();
    }

    /** Repeats the dry run until nothing is missing; returns the rounds of disk reads. */
    private int await(Predicate<Fetch> dryRun) {
        Fetch fetch = new Fetch();
        int roundCount = 0;
        for (; !dryRun.test(fetch); roundCount++) {
            while (fetch.isWaiting()) {
                poll();
            }
        }
        return roundCount;
    }

    private void poll() {
        nowNs += PageCachePolicy.SAMPLE_INTERVAL_NS;
        cold.store().pageCache().poll(nowNs, nowNs);
    }

    private void assertNoBlockingRead(String what) {
        assertEquals(0, cold.disk.blockingReads() - blockingReads, "blocking reads of " + what);
    }

    private static String key(int number) {
        return String.format(Locale.ROOT, "key%05d", number);
    }

    private static String labelled(int i) {
        return String.format(
                Locale.ROOT,
                "{\"l\":{\"app\":\"a%d\",\"node\":\"n%d\"},\"p\":\"%s\"}",
                i % 3,
                i,
                "x".repeat(i % 2 * 1500));
    }
}
