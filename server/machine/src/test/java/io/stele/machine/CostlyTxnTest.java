package io.stele.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.machine.kv.SlicedRead;
import io.stele.machine.model.Frames;
import io.stele.machine.model.Reply;
import io.stele.machine.model.Request;
import io.stele.machine.model.RequestGenerator;
import io.stele.machine.record.MachineLimits;
import io.stele.protocol.ApiError;
import io.stele.protocol.codec.CompareResult;
import io.stele.protocol.codec.CompareTarget;
import io.stele.protocol.codec.SortOrder;
import io.stele.protocol.codec.SortTarget;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Slices change no result of a transaction, and all members refuse the same ones for their cost. */
final class CostlyTxnTest {
    private static MachineFixture fixture(MachineLimits limits, int level) {
        MachineFixture fixture = new MachineFixture(limits);
        fixture.admin(AuthRequests.level(level));
        return fixture;
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void shouldAnswerASlicedTransactionAsOfItsStartDespiteLaterWritesAndCompactions(long seed) {
        Random random = new Random(seed);
        RequestGenerator generator = new RequestGenerator(seed, 100, 5);
        int slicedCount = 0;
        try (MachineFixture whole = new MachineFixture();
                MachineFixture sliced = new MachineFixture(new MachineLimits().scanRowsPerSlice(1 + (int) seed))) {
            Runnable write = () -> {
                long revision = whole.machine().revision();
                Request next = random.nextInt(30) == 0 ? new Request.Compact(revision) : generator.next(revision);
                assertEquals(whole.ask(next), sliced.ask(next));
                sliced.settle();
            };
            for (int i = 0; i < 150; i++) {
                for (int j = 0; j < 5; j++) {
                    write.run();
                }
                Request txn = readOnlyTxn(random, whole.machine().revision());
                Reply expected = whole.ask(txn);
                SlicedRead read = sliced.startRead(txn, Integer.MAX_VALUE);
                slicedCount += read == null ? 0 : 1;
                assertEquals(expected, finish(sliced, read, write), txn.toString());
            }
            assertTrue(slicedCount > 50, slicedCount + " transactions were sliced");
            sliced.settle();
            assertTrue(sliced.machine().isPhysicallyCompacted(sliced.machine().compactRevision()));
        }
    }

    private static Reply finish(MachineFixture fixture, SlicedRead comparisons, Runnable betweenSlices) {
        if (comparisons != null) {
            try (comparisons) {
                do {
                    betweenSlices.run();
                } while (fixture.next(comparisons, Integer.MAX_VALUE));
            }
        }
        if (!fixture.encoder.isCut()) {
            return fixture.decodeReply();
        }
        Frames frames = new Frames();
        try (SlicedRead ranges = fixture.machine().reads().expand(fixture.encoder.outline())) {
            betweenSlices.run();
            while (!ranges.isDone()) {
                fixture.next(ranges, 1000);
                frames.add(fixture.encoder);
            }
        }
        return frames.reply();
    }

    /** Most comparisons hold for most keys, so that they fail late or not at all. */
    private static Request readOnlyTxn(Random random, long revision) {
        List<Request.Compare> compares = new ArrayList<>();
        for (int i = 1 + random.nextInt(3); i > 0; i--) {
            CompareTarget target = CompareTarget.get((short) random.nextInt(5));
            boolean isRevision = target == CompareTarget.MOD || target == CompareTarget.CREATE;
            compares.add(new Request.Compare(
                    "k" + random.nextInt(100),
                    List.of("", "k5", "l", "\0").get(random.nextInt(4)),
                    target.value(),
                    (isRevision ? CompareResult.LESS : CompareResult.NOT_EQUAL).value(),
                    isRevision ? revision + 1 - random.nextInt(2) : 1 + random.nextInt(6),
                    "1".repeat(1 + random.nextInt(8))));
        }
        return new Request.Txn(compares, ranges(random, revision), ranges(random, revision));
    }

    private static List<Request.Operation> ranges(Random random, long revision) {
        return Stream.<Request.Operation>generate(() -> Request.rangeAt(
                        "k" + random.nextInt(100),
                        random.nextBoolean() ? "" : "l",
                        random.nextBoolean() ? 0 : revision + 1 - random.nextInt(10)))
                .limit(random.nextInt(3))
                .toList();
    }

    /** The other member has other slices, no waiting client, and never sweeps its tombstones. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void shouldRefuseAndStoreTheSameOnAllMembers(long seed) {
        RequestGenerator generator = new RequestGenerator(seed, 100, 5);
        long stepsMax = new long[] {10, 40, 2560}[(int) seed - 1];
        try (MachineFixture first = fixture(new MachineLimits().txnStepsMax(stepsMax), FeatureLevel.BOUNDED_TXNS);
                MachineFixture other = fixture(
                        new MachineLimits().txnStepsMax(stepsMax).scanRowsPerSlice(1), FeatureLevel.BOUNDED_TXNS)) {
            long session = ((Reply.OpenSession) first.ask(new Request.OpenSession(1))).id();
            other.ask(new Request.OpenSession(1));
            for (int sequence = 1; sequence <= 1000; sequence++) {
                Request next = generator.next(first.machine().revision());
                Request write = next instanceof Request.Txn ? new Request.Once(session, sequence, next) : next;
                long appliedIndex = first.machine().appliedIndex();
                Reply reply = first.ask(write);
                if (first.machine().appliedIndex() > appliedIndex) {
                    other.applyUnheard(write);
                    if (next instanceof Request.Txn) {
                        assertEquals(reply, other.apply(write), "the retry of " + write);
                        first.applyUnheard(write);
                    }
                }
                first.settle();
                assertEquals(first.machine().digestLow(), other.machine().digestLow(), "after " + write);
            }
        }
    }

    @Test
    void shouldRefuseATransactionOnlyForTheStepsThatItTakes() {
        Request.Compare holds = new Request.Compare("k", "l", 2, CompareResult.GREATER.value(), 0, "");
        Request.Compare fails = new Request.Compare("k", "l", 2, CompareResult.EQUAL.value(), 0, "");
        try (MachineFixture fixture = fixture(new MachineLimits().txnStepsMax(100), FeatureLevel.BOUNDED_TXNS - 1)) {
            for (int i = 0; i < 10; i++) {
                fixture.ask(Request.put("k" + i, "v"));
            }
            assertInstanceOf(Reply.Txn.class, fixture.ask(putIf(11, holds)), "as release 0.10.0 applies it");

            fixture.admin(AuthRequests.level(FeatureLevel.BOUNDED_TXNS));
            assertInstanceOf(Reply.Txn.class, fixture.ask(putIf(10, holds)));
            assertInstanceOf(Reply.Txn.class, fixture.ask(putIf(100, fails)));
            long revision = fixture.machine().revision();
            MachineFixture.assertRefused(ApiError.TOO_MANY_OPERATIONS, fixture.ask(putIf(11, holds)));
            assertEquals(revision, fixture.machine().revision());
        }
    }

    /** Their ranges are sorted side by side, which must not take the budget for sorted rows. */
    @Test
    void shouldTellEachContenderOfALongQueueItsOwner() {
        try (MachineFixture fixture =
                new MachineFixture(new MachineLimits().scanRowsPerSlice(50).sortedRowsMax(1000))) {
            for (int i = 600; i > 0; i--) {
                fixture.ask(Request.put("lock/" + i, ""));
            }
            Request.Operation owner =
                    Request.sorted("lock/", "lock0", 1, SortOrder.ASCEND.value(), SortTarget.CREATE.value());
            List<SlicedRead> reads = new ArrayList<>();
            for (int i = 0; i < 40; i++) {
                fixture.applyWithoutExpanding(Request.txn(Request.put("lock/late" + i, ""), owner));
                reads.add(fixture.machine().reads().expand(fixture.encoder.outline()));
                fixture.next(reads.get(i), 1000);
            }
            for (SlicedRead read : reads) {
                Frames frames = new Frames();
                while (!read.isDone()) {
                    fixture.next(read, 1000);
                    frames.add(fixture.encoder);
                }
                read.close();
                Reply.Range range =
                        (Reply.Range) ((Reply.Txn) frames.reply()).replies().get(1);
                assertEquals("lock/600", range.pairs().get(0).key());
                assertTrue(range.more());
            }
        }
    }

    private static Request putIf(int count, Request.Compare compare) {
        List<Request.Operation> put = List.of(Request.put("a", ""));
        return new Request.Txn(Collections.nCopies(count, compare), put, put);
    }
}
