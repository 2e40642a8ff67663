package io.stele.machine;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.harness.Tier;
import io.stele.index.AbsentKeyIndex;
import io.stele.index.KeyIndex;
import io.stele.index.sim.HeapKeyIndex;
import io.stele.machine.kv.ReplyEncoder;
import io.stele.machine.model.Reply;
import io.stele.machine.model.Request;
import io.stele.machine.model.RequestCodec;
import io.stele.machine.range.IndexedReads;
import io.stele.machine.record.MachineLimits;
import io.stele.machine.record.TreeIds;
import io.stele.storage.page.BTree;
import io.stele.storage.page.cursor.Cursor;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Replies from the key index, on the node's thread and beside it, against those of a machine that has no index. */
class IndexedReadsTest {
    private static final int KEYS = 8;
    private static final int[] VALUE_LENGTHS = {0, 1, 40, 256, 1000, 1024, 1025, 5000};

    private final HeapKeyIndex index = new HeapKeyIndex();
    private final MachineLimits limits = new MachineLimits();
    private final MachineFixture indexed = new MachineFixture(limits, () -> index).withExtents();
    private final MachineFixture plain = new MachineFixture(limits, AbsentKeyIndex::new).withExtents();
    private final IndexedReads reads = indexed.machine().indexedReads().get();
    private final RequestCodec codec = new RequestCodec();
    private final ReplyEncoder reply = new ReplyEncoder();
    private int hitCount;
    private int longHitCount;

    @AfterEach
    void close() {
        indexed.close();
        plain.close();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldReplyWithTheSameBytesAsTheTreesAtEveryStepOfAnApply(long seed) {
        Random random = new Random(seed);
        for (int i = 0; i < 500; i++) {
            long revision = plain.machine().revision();
            Request write = write(random, revision);
            index.hook(() -> checkBeside(read(random, revision), revision));
            indexed.apply(write);
            index.hook(null);
            checkBeside(read(random, revision), revision); // applied, and not yet published
            plain.apply(write);
            if (i % 10 == 0) {
                indexed.settle();
                indexed.checkpoint();
                indexed.check();
            }
            for (int j = 0; j < 6; j++) {
                Request read = read(random, revision);
                checkBeside(read, plain.machine().revision());
                assertArrayEquals(onNode(plain, read), onNode(indexed, read), read::toString);
                if (read instanceof Request.Txn) { // as a log entry, it is answered by scans
                    assertEquals(plain.apply(read), indexed.ask(read), read::toString);
                }
            }
        }
        assertTrue(hitCount > 1000 && longHitCount > 20, hitCount + " hits, " + longHitCount + " with long values");
    }

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Tier.count(1, 3));
    }

    @Test
    void shouldShowNoPartOfATransactionThatIsAppliedBetweenTwoLookups() {
        Request both = Request.txn(Request.get("a"), Request.get("b"));
        Request write = Request.txn(Request.put("a", "new"), Request.put("b", "new"));
        for (int step = 0; step < 4; step++) {
            byte[] before = onNode(indexed, both);
            assertArrayEquals(step == 3 ? before : null, interrupted(both, step, () -> indexed.apply(write)));
        }
    }

    @Test
    void shouldKeepAnExtentForAReaderThatHasFoundItsPlace() {
        Request get = Request.get("a");
        for (int step = 0; step < 2; step++) {
            indexed.apply(Request.put("a", "v".repeat(5000)));
            indexed.checkpoint();
            byte[] before = onNode(indexed, get);
            assertArrayEquals(step == 1 ? before : null, interrupted(get, step, () -> overwriteAndReuse("a")));
        }
    }

    /** Each lookup has a step before it and one after it. */
    private byte[] interrupted(Request read, int step, Runnable node) {
        int[] stepsLeft = {step};
        index.hook(() -> {
            if (stepsLeft[0]-- == 0) {
                node.run();
            }
        });
        byte[] result = beside(read);
        index.hook(null);
        return result;
    }

    private void overwriteAndReuse(String key) {
        for (int i = 0; i < 6; i++) {
            indexed.apply(Request.put(key, "w".repeat(5000)));
            indexed.apply(new Request.Compact(indexed.machine().revision(), true));
            indexed.settle();
            indexed.checkpoint();
        }
    }

    @Test
    void shouldTouchNoTreeOnAHit() {
        indexed.apply(Request.txn(Request.put("short", "v"), Request.put("long", "v".repeat(5000))));
        indexed.checkpoint();
        Request all = Request.txn(Request.get("short"), Request.get("long"), Request.get("absent"));
        assertNull(beside(all));
        byte[] expected = onNode(indexed, all);
        for (int id : new int[] {TreeIds.KEYS, TreeIds.REVISIONS}) { // the checkpoint keeps the extent
            BTree tree = indexed.store().tree(id);
            for (Cursor cursor = tree.cursor(); cursor.first(); ) {
                byte[] key = cursor.key().toByteArray();
                tree.remove(new UnsafeBuffer(key), 0, key.length);
            }
        }
        assertArrayEquals(expected, beside(all));
        assertArrayEquals(expected, onNode(indexed, all));
    }

    @Test
    void shouldReplaceAnEntryWithAnyDamagedByte() {
        Request get = Request.get("a");
        UnsafeBuffer held = new UnsafeBuffer();
        for (String value : List.of("short", "long".repeat(1000))) {
            indexed.apply(Request.put("a", value));
            indexed.checkpoint();
            byte[] expected = onNode(indexed, get);
            int at = 0;
            do {
                index.forEach((key, entry) -> held.wrap(entry));
                held.putByte(at, (byte) (held.getByte(at) ^ (1 << (at % 8))));
                assertNull(beside(get), "byte " + at);
                assertArrayEquals(expected, onNode(indexed, get));
                assertArrayEquals(expected, beside(get));
            } while (++at < held.capacity());
        }
    }

    @Test
    void shouldLeaveEverythingButValidPointReadsToTheNode() {
        Request.Range get = Request.get("a");
        indexed.ask(get);
        assertNotNull(beside(gets("a", limits.txnOperationsMax())));
        for (Request other : List.of(
                gets("a", limits.txnOperationsMax() + 1),
                Request.txn(),
                Request.get(""),
                Request.get("a".repeat(KeyIndex.KEY_LENGTH_MAX + 1)),
                Request.range("a", "b"),
                Request.sorted("a", "", 0, 3, 0),
                Request.sorted("a", "", 0, 0, 5),
                Request.delete("a"),
                Request.txn(get, Request.put("b", "v")),
                Request.txn(Request.txn(get)),
                new Request.Txn(List.of(), List.of(get), List.of(Request.delete("a"))),
                new Request.Txn(List.of(new Request.Compare("a", "", 0, 0, 0, "")), List.of(get), List.of()))) {
            int length = codec.encode(other, 1);
            assertFalse(reads.isPointRead(codec.buffer(), 0, length), other.toString());
            assertNull(beside(other), other.toString());
        }
        int whole = codec.encode(gets("a", 2), 1);
        for (int length = 0; length < whole + 20; length++) {
            assertEquals(length == whole, reads.isPointRead(codec.buffer(), 0, length), length + " bytes");
        }
        limits.requestLengthMax(whole - 1);
        assertNull(beside(gets("a", 2)));
    }

    @Test
    void shouldLeaveLongRepliesToTheNodeWhichSlicesThem() {
        for (int length : new int[] {1024, 20_000}) {
            indexed.apply(Request.put("a", "v".repeat(length)));
            indexed.checkpoint();
            Request many = gets("a", limits.txnOperationsMax());
            Reply scanned = indexed.apply(many);
            assertEquals(scanned, indexed.ask(many));
            assertNotNull(beside(gets("a", 2)));
            assertNull(beside(many));
        }
    }

    @Test
    void shouldMissOnceTheStateIsClosed() {
        indexed.ask(Request.get("a"));
        assertNotNull(beside(Request.get("a")));
        indexed.restart();
        assertNull(beside(Request.get("a")));
    }

    private void checkBeside(Request read, long revision) {
        byte[] hit = beside(read, revision);
        if (hit != null) {
            assertArrayEquals(onNode(plain, read), hit, read::toString);
            hitCount++;
            longHitCount += hit.length > 5000 ? 1 : 0;
        }
    }

    private byte[] beside(Request read) {
        return beside(read, indexed.machine().revision());
    }

    /** The reply of an I/O thread, or null. */
    private byte[] beside(Request read, long revision) {
        int length = begin(read);
        if (reads.read(codec.buffer(), 0, length, revision, reply)) {
            return replyBytes();
        }
        assertEquals(0, reply.length());
        assertFalse(reply.hasValuesBeyond(0));
        return null;
    }

    private byte[] onNode(MachineFixture fixture, Request read) {
        int length = begin(read);
        assertNull(fixture.machine().reads().read(codec.buffer(), 0, length, Integer.MAX_VALUE, reply));
        return replyBytes();
    }

    private int begin(Request read) {
        reply.reset();
        reply.raftTerm(MachineFixture.TERM);
        return codec.encode(read, 7);
    }

    private byte[] replyBytes() {
        byte[] bytes = new byte[reply.length()];
        reply.buffer().getBytes(0, bytes);
        return bytes;
    }

    private static Request gets(String key, int count) {
        return new Request.Txn(List.of(), Collections.nCopies(count, Request.get(key)), List.of());
    }

    private static Request write(Random random, long revision) {
        int id = random.nextInt(KEYS);
        return switch (random.nextInt(16)) {
            case 0 -> Request.delete(key(id));
            case 1 -> Request.deleteRange(key(id), key(id + 2));
            case 2 -> new Request.Compact(revision - random.nextInt(8), random.nextBoolean());
            case 3, 4 -> new Request.LeaseGrant(1, 100);
            case 5 -> new Request.LeaseRevoke(1);
            case 6 -> new Request.Put(key(id), "", random.nextInt(2), false, true, false);
            case 7, 8, 9 -> Request.txn(put(random, id), Request.delete(key(id + 1)), put(random, id + 2));
            default -> put(random, id);
        };
    }

    private static Request.Put put(Random random, int id) {
        String letter = Character.toString('a' + random.nextInt(26));
        return Request.put(
                key(id), letter.repeat(VALUE_LENGTHS[random.nextInt(VALUE_LENGTHS.length)]), random.nextInt(4) / 3);
    }

    private static Request read(Random random, long revision) {
        return random.nextBoolean()
                ? range(random, revision)
                : Request.txn(Stream.generate(() -> range(random, revision))
                        .limit(random.nextInt(1, 4))
                        .toArray(Request.Operation[]::new));
    }

    private static Request.Range range(Random random, long revision) {
        return new Request.Range(
                key(random.nextInt(KEYS)),
                "",
                random.nextInt(50) == 0 ? -1 : sometimesNear(random, revision),
                random.nextInt(-1, 3),
                sometimesNear(random, revision),
                sometimesNear(random, revision),
                sometimesNear(random, revision),
                sometimesNear(random, revision),
                random.nextInt(3),
                random.nextInt(5),
                random.nextInt(4) == 0,
                random.nextInt(6) == 0,
                random.nextBoolean());
    }

    private static long sometimesNear(Random random, long revision) {
        return random.nextInt(6) == 0 ? revision + random.nextInt(-10, 3) : 0;
    }

    private static String key(int id) {
        return "key " + id % KEYS;
    }
}
