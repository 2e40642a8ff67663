package io.stele.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.machine.kv.SlicedRead;
import io.stele.machine.model.Frames;
import io.stele.machine.model.Reply;
import io.stele.machine.model.Request;
import io.stele.machine.model.RequestGenerator;
import io.stele.machine.record.MachineLimits;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.codec.PutReplyDecoder;
import io.stele.protocol.codec.RangeReplyDecoder;
import io.stele.protocol.codec.TxnReplyDecoder;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Replies that are cut and expanded from the history, and the counts of paged lists. */
final class LongReplyTest {
    private static final Request.Range ALL = Request.range("\0", "\0");

    /** Each seed's requests run on a machine that never cuts a reply, and on one that is read slowly. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    @Tag("slow")
    void shouldExpandAnOutlineToTheWholeReplyDespiteLaterWritesAndCompactions(long seed) {
        Random random = new Random(seed);
        RequestGenerator generator = new RequestGenerator(seed, 20 + random.nextInt(100), 5);
        MachineLimits cutting =
                new MachineLimits().wholeReplyLength(1 + random.nextInt(300)).scanRowsPerSlice(1 + random.nextInt(9));
        List<Expansion> open = new ArrayList<>();
        int cutCount = 0;
        try (MachineFixture whole = new MachineFixture(new MachineLimits().wholeReplyLength(Integer.MAX_VALUE));
                MachineFixture sliced = new MachineFixture(cutting)) {
            for (int i = 0; i < 3000; i++) {
                long revision = whole.machine().revision();
                Request request = random.nextInt(20) == 0 ? new Request.Compact(revision) : generator.next(revision);
                long appliedIndex = whole.machine().appliedIndex();
                Reply expected = whole.ask(request);
                if (whole.machine().appliedIndex() == appliedIndex) {
                    continue;
                }
                sliced.applyWithoutExpanding(request);
                if (sliced.encoder.isCut()) {
                    cutCount++;
                    open.add(new Expansion(
                            sliced.machine().reads().expand(sliced.encoder.outline()), new Frames(), expected));
                }
                sliced.settle();
                open.removeIf(expansion -> random.nextInt(3) == 0 && expansion.step(sliced, 1 + random.nextInt(400)));
            }
            while (!open.isEmpty()) {
                open.removeIf(expansion -> expansion.step(sliced, 100));
            }
            assertTrue(cutCount > 10, cutCount + " replies were cut");
            assertEquals(whole.machine().digestLow(), sliced.machine().digestLow());
            sliced.settle();
            assertTrue(sliced.machine().isPhysicallyCompacted(sliced.machine().compactRevision()));
        }
    }

    private record Expansion(SlicedRead read, Frames frames, Reply expected) {
        /** Returns true after the last slice. */
        boolean step(MachineFixture fixture, int bytes) {
            boolean hasMore = fixture.next(read, bytes);
            frames.add(fixture.encoder);
            if (!hasMore) {
                read.close();
                assertEquals(expected, frames.reply());
            }
            return !hasMore;
        }
    }

    @Test
    void shouldNotExpandAnOutlineWhoseHistoryIsGone() {
        try (MachineFixture fixture = new MachineFixture(new MachineLimits().wholeReplyLength(1))) {
            fixture.ask(Request.put("a", "1"));
            HistoryHold hold = fixture.machine().reads().holdHistory();
            fixture.applyWithoutExpanding(Request.txn(ALL, Request.deleteRange("\0", "\0")));
            DirectBuffer outline = fixture.encoder.outline();
            fixture.ask(new Request.Compact(fixture.machine().revision()));
            fixture.settle();
            fixture.machine().reads().expand(outline).close();
            hold.release();
            fixture.settle();
            assertNull(fixture.machine().reads().expand(outline));
        }
    }

    /**
     * The digests are those that release 0.4.0 computes, which gave up on replies from an exact length on and on sorts
     * of too many keys. Members of both releases must agree on them.
     */
    @ParameterizedTest
    @CsvSource({"200000, 2843552200675688856", "200001, -6658099468205246056"})
    void shouldRecordLongRepliesInASessionAsEarlierReleasesDo(int lengthMax, long digests) {
        try (MachineFixture small = new MachineFixture(
                new MachineLimits().sessionReplyLength(lengthMax).sortedRowsMax(50))) {
            assertEquals(digests, digestsOfRepliesAroundTheLimit(small));
        }
    }

    private static long digestsOfRepliesAroundTheLimit(MachineFixture small) {
        long session = ((Reply.OpenSession) small.ask(new Request.OpenSession(1))).id();
        long sequence = 0;
        long folded = 0;
        for (int i = 0; i < 60; i++) {
            small.ask(Request.put("s" + i, ""));
        }
        small.ask(Request.put("a", "a".repeat(70_000)));
        small.ask(Request.put("b", "b".repeat(70_000)));
        Request.Range three = Request.range("a", "d");
        for (int length = 59_680; length < 59_840; length++) {
            small.ask(Request.put("c", "c".repeat(length)));
            for (Request write : List.of(
                    Request.txn(Request.put("x", ""), three, Request.put("y", ""), Request.get("absent")),
                    Request.txn(Request.range("a", "c"), new Request.Put("c", "", 0, true, false, false)),
                    Request.txn(
                            three, Request.put("x", ""), Request.sorted("s", length % 2 == 0 ? "t" : "s2", 1, 2, 3)))) {
                small.applyUnheard(new Request.Once(session, ++sequence, write));
                folded = 31 * folded + small.machine().digestLow();
            }
        }

        return folded;
    }

    /** Later pages count their keys from an earlier page's count, also if the pages between went to other members. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void shouldCountLaterPagesWithoutReadingTheRestOfTheRange(long seed) {
        Random random = new Random(seed);
        int keyCount = 1000;
        try (MachineFixture fixture =
                new MachineFixture(new MachineLimits().scanRowsPerSlice(50).countedChangesMax(4))) {
            for (int i = 0; i < keyCount; i++) {
                fixture.ask(Request.put(key(i), "v"));
            }
            long revision = fixture.machine().revision();
            for (int page = 0; page < 100; page++) {
                int first = page == 0 ? 0 : random.nextInt(keyCount - 100);
                var request = new Request.Range(key(first), "l", revision, 10, 0, 0, 0, 0, 0, 0, false, false, false);
                assertNull(fixture.startRead(request, 100_000), "page " + page + " took several slices");
                assertEquals(keyCount - first, ((Reply.Range) fixture.decodeReply()).count());
                for (int i = 0; i < 5; i++) {
                    String key = key(random.nextInt(keyCount));
                    fixture.ask(random.nextBoolean() ? Request.delete(key) : Request.put(key + "0".repeat(i % 2), "w"));
                }
            }
        }
    }

    /** A scan shows by its slices. The range has 10 live keys and 10 tombstones, and other tombstones follow it. */
    @ParameterizedTest
    @CsvSource({"20, 1, false", "21, 1, true", "2, 10, false", "3, 7, true"})
    void shouldScanAnOldRangeThatHasFewerRowsThanLaterChanges(int revisions, int changesEach, boolean isScanned) {
        try (MachineFixture fixture = new MachineFixture(new MachineLimits().scanRowsPerSlice(3))) {
            for (int i = 0; i < 40; i++) {
                fixture.ask(Request.put(key(i), "v"));
            }
            fixture.ask(Request.deleteRange(key(10), key(40)));
            long old = fixture.machine().revision();
            for (int i = 0; i < revisions; i++) {
                fixture.ask(Request.txn(IntStream.range(0, changesEach)
                        .mapToObj(change -> Request.put("other" + change, ""))
                        .toArray(Request.Operation[]::new)));
            }
            var count = new Request.Range(key(0), key(20), old, 0, 0, 0, 0, 0, 0, 0, false, true, false);
            SlicedRead scan = fixture.startRead(count, 1000);
            assertEquals(isScanned, scan != null);
            assertEquals(10, ((Reply.Range) fixture.finish(scan, 1000)).count());
        }
    }

    /** A session stores the outline, so members of all releases must know the same counts. */
    @Test
    void shouldOutlineTheCountOfAShortOldRangeInATransaction() {
        try (MachineFixture fixture = new MachineFixture(new MachineLimits().wholeReplyLength(1))) {
            fixture.ask(Request.put("a", "1"));
            long old = fixture.machine().revision();
            for (int i = 0; i < 5; i++) {
                fixture.ask(Request.put("other", ""));
            }
            fixture.applyWithoutExpanding(Request.txn(Request.put("x", ""), Request.rangeAt("a", "b", old)));
            DirectBuffer outline = fixture.encoder.outline();
            MessageSequence heads = new MessageSequence().wrap(outline, 0, outline.capacity());
            heads.next(TxnReplyDecoder.TEMPLATE_ID);
            heads.next(PutReplyDecoder.TEMPLATE_ID);
            heads.next(RangeReplyDecoder.TEMPLATE_ID);
            var range = new RangeReplyDecoder().wrap(outline, heads.bodyOffset(), heads.blockLength(), heads.version());
            assertEquals(1, range.count());
        }
    }

    private static String key(int number) {
        return String.format(Locale.ROOT, "k%04d", number);
    }
}
