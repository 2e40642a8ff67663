package io.stele.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.machine.kv.SlicedRead;
import io.stele.machine.model.Reply;
import io.stele.machine.model.Request;
import io.stele.machine.range.MeasuredRead;
import io.stele.storage.page.ExtentLoan;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Measured ranges lend the places that their first pass has found, if those fit and are still right. */
final class LentRangeTest {
    private static final int SLICE_BYTES = 50_000;

    @AutoClose
    private final MachineFixture fixture = new MachineFixture().withExtents();

    private final Random random = new Random(1);
    private int lentCount;

    @Test
    void shouldListTheSamePairsWithMoreRangesAndMorePairsThanAreRemembered() {
        fill(500);
        List<Listing> lists = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            lists.add(new Listing(i % 3 == 0 ? Request.sorted("k", "l", 0, 2, 2) : Request.range("k" + i / 2, "l")));
        }
        fixture.ask(Request.deleteRange("k", "l"));
        fixture.ask(new Request.Compact(fixture.machine().revision()));
        while (!lists.isEmpty()) {
            fixture.settle();
            fixture.ask(Request.put("k5", "x".repeat(3000)));
            lists.removeIf(list -> random.nextBoolean() && !list.step());
        }
        assertTrue(lentCount > 100, lentCount + " values were lent");
    }

    @Test
    @Tag("slow")
    void shouldFindAValueAgainThatHasMovedSinceItWasMeasured() {
        for (int i = 0; i < 60; i++) {
            fixture.ask(Request.put("filler", "f".repeat(500_000)));
        }
        fill(300);
        fixture.ask(new Request.Compact(fixture.machine().revision()));
        Listing list = new Listing(Request.range("k", "l"));
        long fileLength = fixture.store().fileLength();
        for (int i = 0; i < 20; i++) {
            fixture.settle();
            fixture.checkpoint();
            fixture.store().reclaim(10_000);
        }
        assertTrue(fixture.store().fileLength() < Math.min(fileLength, 30_000_000));
        boolean hasMore = true;
        while (hasMore) {
            hasMore = list.step();
        }
        assertTrue(lentCount > 100, lentCount + " values were lent");
    }

    /** Some values lie in their leaves, and some keys are too long for a summary. */
    private void fill(int count) {
        for (int i = 0; i < count; i++) {
            fixture.ask(Request.put(
                    "k" + i + "-".repeat(200 + random.nextInt(280)), ("<" + i + ">").repeat(random.nextInt(800))));
        }
        fixture.checkpoint();
    }

    private final class Listing {
        private final List<Reply.Pair> expected;
        private final List<Reply.Pair> pairs = new ArrayList<>();
        private final SlicedRead read;

        Listing(Request request) {
            expected = ((Reply.Range) fixture.ask(request)).pairs();
            SlicedRead scan = fixture.startRead(request, 1);
            while (fixture.encoder.length() == 0) {
                fixture.next(scan, 1);
            }
            read = new MeasuredRead(scan, fixture.encoder);
            while (read.lengths() == null) {
                fixture.next(read, SLICE_BYTES);
            }
            assertEquals(expected.size(), read.lengths().itemCount(0));
        }

        boolean step() {
            fixture.encoder.reset();
            fixture.encoder.allowLoan();
            boolean hasMore = read.next(fixture.encoder, SLICE_BYTES);
            if (fixture.encoder.loan() != null) {
                try (ExtentLoan loan = fixture.encoder.loan().begin()) {
                    assertTrue(loan.copyTo(fixture.encoder.buffer(), 0));
                    lentCount += loan.count();
                }
            }
            pairs.addAll(((Reply.Range) fixture.decodeReply()).pairs());
            if (!hasMore) {
                read.close();
                assertTrue(expected.equals(pairs), "the list differs");
            }
            return hasMore;
        }
    }
}
