package io.stele.simulator.model;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stele.index.AbsentKeyIndex;
import io.stele.index.ChronicleKeyIndex;
import io.stele.index.IndexContext;
import io.stele.index.KeyIndex;
import io.stele.index.sim.HeapKeyIndex;
import io.stele.machine.MachineFixture;
import io.stele.machine.kv.SlicedRead;
import io.stele.machine.model.Reply;
import io.stele.machine.model.ReplyCodec;
import io.stele.machine.model.Request;
import io.stele.machine.model.RequestCodec;
import io.stele.machine.model.RequestGenerator;
import io.stele.machine.range.MeasuredRead;
import io.stele.machine.record.KeyRecord;
import io.stele.machine.record.MachineLimits;
import io.stele.machine.record.TombstoneDescriptor;
import io.stele.machine.record.TreeIds;
import io.stele.protocol.ReplyLengths;
import io.stele.storage.page.cursor.Cursor;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Sends the same seeded requests to the state machine and to the model, and compares every reply and the state. */
@Tag("slow")
class DifferentialTest {
    private static final int OPERATIONS_MAX = 6;

    @Test
    void shouldAnswerLikeTheModelWithAHeapIndex() {
        for (long seed = 1; seed <= 12; seed++) {
            run(seed, 2500, HeapKeyIndex::new);
        }
    }

    @Test
    void shouldAnswerLikeTheModelWithAChronicleIndex() {
        IndexContext context = new IndexContext().buildInBackground(false);
        for (long seed = 101; seed <= 103; seed++) {
            run(seed, 2500, () -> new ChronicleKeyIndex(context));
        }
    }

    @Test
    void shouldAnswerLikeTheModelWithAnIndexThatLeavesKeysOut() {
        run(201, 2500, () -> new HeapKeyIndex(3));
        run(202, 2500, AbsentKeyIndex::new);
    }

    /** The memory for measured pairs holds none of them, those of some ranges, or all. */
    @Test
    void shouldSortAndMeasureLongRangesOfSimilarValuesLikeTheModel() {
        for (int seed = 0; seed < 6; seed++) {
            Random random = new Random(seed);
            MachineLimits limits = new MachineLimits()
                    .scanRowsPerSlice(1 + random.nextInt(200))
                    .wholeReplyLength(2000)
                    .foundVersionsLength(new int[] {0, 256 * 1024, 1 << 24}[seed % 3]);
            ReferenceModel model = new ReferenceModel();
            try (MachineFixture fixture = new MachineFixture(limits).withExtents()) {
                List<String> values = new ArrayList<>(List.of("", "p".repeat(900)));
                for (int i = 0; i < 1500; i++) {
                    String key = "k" + random.nextInt(1 + random.nextInt(600));
                    values.add(similar(values.get(random.nextInt(values.size())), random));
                    Request write = random.nextInt(10) == 0 ? Request.delete(key) : Request.put(key, values.get(i + 2));
                    assertEquals(expect(model, write), fixture.ask(write));
                }
                for (int i = 0; i < 60; i++) {
                    Request.Range range = longRange(model.revision(), random);
                    Reply reply = measured(fixture, range, 1 + random.nextInt(2) * random.nextInt(10_000));
                    assertEquals(expect(model, range), reply, "seed " + seed + " " + range);
                    Request.Operation put = new Request.Put("k" + i, values.get(i), 0, true, false, false);
                    Request txn = new Request.Txn(
                            List.of(), List.of(range, put, longRange(model.revision(), random)), List.of());
                    assertEquals(expect(model, txn), fixture.ask(txn), "seed " + seed + " " + txn);
                }
            }
        }
    }

    /** A prefix of the value, often all of it, and then a few of the lowest and highest bytes or a long run. */
    private static String similar(String value, Random random) {
        int kept = value.length() - random.nextInt(1 + Math.min(value.length(), random.nextBoolean() ? 3 : 30));
        String added = String.valueOf("\0\1\177\200\377".charAt(random.nextInt(5)));
        return value.substring(0, kept) + added.repeat(random.nextInt(random.nextInt(20) == 0 ? 1000 : 9));
    }

    private static Request.Range longRange(long revision, Random random) {
        return new Request.Range(
                "k" + random.nextInt(3),
                "l",
                random.nextBoolean() ? 0 : 1 + random.nextLong(revision),
                random.nextBoolean() ? 0 : 1 + random.nextInt(400),
                0,
                0,
                random.nextInt(5) == 0 ? random.nextLong(revision) : 0,
                0,
                random.nextInt(3),
                new int[] {0, 0, 1, 2, 3, 4, 4, 4}[random.nextInt(8)],
                random.nextInt(3) == 0,
                false,
                false);
    }

    /** Reads as the node does for a gRPC client. */
    private static Reply measured(MachineFixture fixture, Request range, int firstBytes) {
        SlicedRead read = fixture.startRead(range, firstBytes);
        while (read != null && fixture.encoder.length() == 0) {
            fixture.next(read, firstBytes);
        }
        if (read != null && !read.isDone()) {
            MeasuredRead measured = new MeasuredRead(read, fixture.encoder);
            Reply.Range reply = (Reply.Range) fixture.finish(measured, 5000);
            ReplyLengths expected = new ReplyLengths();
            for (Reply.Pair pair : reply.pairs()) {
                expected.addPair(
                        pair.key().length(),
                        pair.value().length(),
                        pair.create(),
                        pair.mod(),
                        pair.version(),
                        pair.lease());
            }
            expected.endHead(fixture.encoder.buffer(), 0, 0);
            assertEquals(expected.itemCount(0), measured.lengths().itemCount(0));
            assertEquals(expected.itemsLength(0), measured.lengths().itemsLength(0));
            return reply;
        }
        return fixture.finish(read, 5000);
    }

    private static void run(long seed, int requests, Supplier<KeyIndex> indexes) {
        MachineLimits limits = new MachineLimits()
                .txnOperationsMax(OPERATIONS_MAX)
                .scanRowsPerSlice(seed % 2 == 0 ? 3 : 4096)
                .wholeReplyLength(new int[] {1, 200, MachineLimits.SLICE_LENGTH}[(int) (seed / 2 % 3)])
                .countedChangesMax(seed % 3 == 0 ? 4 : 8192);
        Random random = new Random(seed);
        int keyCount = 10 + random.nextInt(200);
        RequestGenerator generator = new RequestGenerator(seed, keyCount, 5);
        ReferenceModel model = new ReferenceModel();
        List<Request> sinceCheckpoint = new ArrayList<>();
        try (MachineFixture fixture = new MachineFixture(limits, indexes)) {
            if (seed % 4 != 0) {
                fixture.withExtents();
            }
            for (int i = 0; i < requests; i++) {
                Request request = generator.next(model.revision());
                long before = fixture.machine().appliedIndex();
                Reply expected = expect(model, request);
                Reply actual = fixture.ask(request);
                String where = "seed " + seed + " request " + i + " " + request;
                assertEquals(expected, actual, where);
                assertEquals(model.revision(), fixture.machine().revision(), where);
                if (fixture.machine().appliedIndex() > before) {
                    sinceCheckpoint.add(request);
                }
                if (random.nextInt(4) == 0) {
                    fixture.machine().sweep().doBackgroundWork(1 + random.nextInt(30));
                }
                if (random.nextInt(200) == 0) {
                    disturb(random, fixture, sinceCheckpoint);
                }
            }
            compareStates(seed, model, fixture);
        }
    }

    private static Reply expect(ReferenceModel model, Request request) {
        RequestCodec codec = new RequestCodec();
        byte[] bytes = new byte[codec.encode(request, 1)];
        codec.buffer().getBytes(0, bytes);
        byte[] refusal = model.refusal(bytes, OPERATIONS_MAX);
        byte[] answer = refusal == null ? model.exactAnswer(bytes) : refusal;
        Reply reply = new ReplyCodec().decode(new UnsafeBuffer(answer), 0, answer.length);
        return reply instanceof Reply.Refusal error
                ? new Reply.Refusal(error.code(), error.text(), model.revision())
                : reply;
    }

    private static void disturb(Random random, MachineFixture fixture, List<Request> sinceCheckpoint) {
        switch (random.nextInt(3)) {
            case 0 -> {
                fixture.checkpoint();
                sinceCheckpoint.clear();
            }
            case 1 -> {
                long low = fixture.machine().digestLow();
                long high = fixture.machine().digestHigh();
                long applied = fixture.machine().appliedIndex();
                fixture.restart();
                for (int i = 0; i < sinceCheckpoint.size(); i++) {
                    if (i % 2 == 0) {
                        fixture.apply(sinceCheckpoint.get(i));
                    } else {
                        fixture.applyUnheard(sinceCheckpoint.get(i));
                    }
                }
                assertEquals(applied, fixture.machine().appliedIndex());
                assertEquals(low, fixture.machine().digestLow());
                assertEquals(high, fixture.machine().digestHigh());
            }
            default -> fixture.check();
        }
    }

    private static void compareStates(long seed, ReferenceModel model, MachineFixture fixture) {
        Reply.Range all = (Reply.Range) fixture.ask(Request.range("\0", "\0"));
        assertEquals(expect(model, Request.range("\0", "\0")), all, "seed " + seed);
        assertEquals(model.keys().leaseIds().size(), fixture.machine().leases().count(), "seed " + seed);
        for (long id : model.keys().leaseIds()) {
            assertEquals(model.keys().ttl(id), fixture.machine().leases().ttl(id));
        }
        fixture.check();
        fixture.settle();
        fixture.check();
        assertEquals(all, fixture.ask(Request.range("\0", "\0")), "seed " + seed);
        // Once all history is compacted, only the live keys and the deletions at the compact revision remain.
        if (model.revision() > model.compactRevision()) {
            Request compact = new Request.Compact(model.revision());
            assertEquals(expect(model, compact), fixture.ask(compact));
            fixture.settle();
            fixture.check();
        }
        Cursor tombstones = fixture.store().tree(TreeIds.TOMBSTONES).cursor();
        KeyRecord tombstone = new KeyRecord();
        for (boolean on = tombstones.first(); on; on = tombstones.next()) {
            TombstoneDescriptor.decode(tombstones.value(), tombstone);
            assertEquals(model.compactRevision(), tombstone.modRevision, "seed " + seed);
        }
        assertEquals(all, fixture.ask(Request.range("\0", "\0")), "seed " + seed);
    }
}
