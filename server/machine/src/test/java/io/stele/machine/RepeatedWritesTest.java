package io.stele.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.machine.model.Reply;
import io.stele.machine.model.Request;
import io.stele.machine.model.RequestGenerator;
import io.stele.machine.record.MachineLimits;
import io.stele.machine.record.MachineMetadata;
import io.stele.machine.record.SessionDescriptor;
import io.stele.machine.record.TreeIds;
import io.stele.protocol.ApiError;
import io.stele.protocol.codec.CompareResult;
import io.stele.protocol.codec.CompareTarget;
import io.stele.protocol.codec.ErrorReplyDecoder;
import io.stele.protocol.codec.MessageHeaderDecoder;
import io.stele.protocol.codec.ReplyFlagsDecoder;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * From feature level 7 on, a repeated write gets its first reply, however long that is and however full the table. If
 * the pairs have been compacted, it still learns its revision, whether it succeeded and whether it changed a key.
 */
final class RepeatedWritesTest {
    private static final String LONG = "x".repeat(SessionTable.REPLY_LENGTH_MAX);

    private record Done(Request write, Reply reply, boolean hasChangedKeys) {}

    private static MachineFixture fixture(MachineLimits limits) {
        MachineFixture fixture = new MachineFixture(limits);
        fixture.admin(AuthRequests.level(FeatureLevel.REPLY_SUMMARIES));
        fixture.checkpoint();
        return fixture;
    }

    private static MachineFixture withFullTable() {
        return fixture(new MachineLimits().replyCapacity(0));
    }

    private static long open(MachineFixture fixture) {
        return ((Reply.OpenSession) fixture.ask(new Request.OpenSession(1))).id();
    }

    private static Done write(MachineFixture fixture, Request write) {
        long before = fixture.machine().revision();
        Reply reply = fixture.ask(write);
        return new Done(write, reply, fixture.machine().revision() > before);
    }

    private static void compactAll(MachineFixture fixture) {
        fixture.ask(Request.put("later", ""));
        fixture.ask(new Request.Compact(fixture.machine().revision(), true));
        fixture.settle();
    }

    private static ReplyFlagsDecoder errorFlags(MachineFixture fixture) {
        return new ErrorReplyDecoder()
                .wrapAndApplyHeader(fixture.encoder.buffer(), 0, new MessageHeaderDecoder())
                .flags();
    }

    private static void assertOnlyPairsAreLost(MachineFixture fixture, Done done, Reply again) {
        MachineFixture.assertRefused(ApiError.COMPACTED, again);
        assertEquals(done.reply.revision(), again.revision());
        ReplyFlagsDecoder flags = errorFlags(fixture);
        assertTrue(flags.previous());
        assertEquals(!(done.reply instanceof Reply.Txn txn) || txn.succeeded(), flags.succeeded());
        assertEquals(done.hasChangedKeys, flags.applied());
        assertEquals(!done.hasChangedKeys, flags.notApplied());
    }

    /** The other member has no waiting client, and cuts replies elsewhere. It must store the same. */
    @ParameterizedTest
    @CsvSource({"1, 0", "2, 0", "3, 200000", "4, 268435456"})
    void shouldRepeatRandomWritesBetweenOtherWritesAndCompactions(long seed, long replyCapacity) {
        Random random = new Random(seed);
        RequestGenerator generator = new RequestGenerator(seed, 20 + random.nextInt(100), 5);
        List<Done> recent = new ArrayList<>();
        int rebuiltCount = 0;
        try (MachineFixture first = fixture(new MachineLimits().replyCapacity(replyCapacity));
                MachineFixture other =
                        fixture(new MachineLimits().replyCapacity(replyCapacity).wholeReplyLength(1))) {
            long session = open(first);
            assertEquals(session, open(other));
            for (int sequence = 1; sequence <= 600; sequence++) {
                Request next = sequence % 10 == 0
                        ? new Request.Put("long", LONG + sequence, 0, true, false, false)
                        : generator.next(first.machine().revision());
                long appliedIndex = first.machine().appliedIndex();
                Done done = write(first, next instanceof Request.Range ? next : once(session, sequence, next));
                if (first.machine().appliedIndex() == appliedIndex) {
                    continue;
                }
                other.applyUnheard(done.write);
                recent.add(done);
                long oldest = sequence - SessionDescriptor.SLOT_COUNT / 2L;
                recent.removeIf(earlier -> ((Request.Once) earlier.write).sequence() < oldest);
                first.settle();
                other.settle();

                Done repeated = recent.get(recent.size() - 1 - random.nextInt(1 + random.nextInt(recent.size())));
                first.applyWithoutExpanding(repeated.write);
                rebuiltCount += first.encoder.isCut() ? 1 : 0;
                other.applyUnheard(repeated.write);
                Reply again = first.apply(repeated.write);
                assertEquals(again, other.apply(repeated.write), "sequence " + sequence);
                if (!again.equals(repeated.reply)) {
                    assertTrue(first.machine().compactRevision() > 0, again + " instead of " + repeated.reply);
                    assertOnlyPairsAreLost(first, repeated, again);
                }
                assertEquals(first.machine().digestLow(), other.machine().digestLow(), "sequence " + sequence);
            }
            assertTrue(rebuiltCount > 10, rebuiltCount + " replies were rebuilt from the history");
            first.check();
        }
    }

    private static Request once(long session, long sequence, Request write) {
        return new Request.Once(session, sequence, write);
    }

    private static Request.Txn swap(String expected, Request.Operation... otherwise) {
        var holds = new Request.Compare("a", "", CompareTarget.VALUE.value(), CompareResult.EQUAL.value(), 0, expected);
        return new Request.Txn(List.of(holds), List.of(Request.get("a"), Request.put("a", "new")), List.of(otherwise));
    }

    static List<Request> writesWithPairs() {
        return List.of(
                new Request.Put("a", "new", 0, true, false, false),
                new Request.DeleteRange("a", "", true),
                new Request.DeleteRange("a", "z", true),
                swap(LONG),
                swap("other", Request.get("a")),
                swap("other", Request.put("b", "loser"), Request.range("a", "z")),
                Request.txn(Request.delete("b"), swap("other", Request.range("a", "z")), Request.put("c", "")));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6})
    void shouldRepeatALongReplyUntilItsPairsAreCompacted(int number) {
        try (MachineFixture fixture = fixture(new MachineLimits())) {
            fixture.ask(Request.put("a", LONG));
            IntStream.range(0, 200).forEach(i -> fixture.ask(Request.put("b" + "x".repeat(i), LONG)));
            long before = fixture.machine().revision();
            Done done = write(fixture, once(open(fixture), 1, writesWithPairs().get(number)));
            fixture.ask(Request.deleteRange("a", "z"));
            fixture.ask(new Request.Compact(before, true));
            fixture.settle();
            fixture.checkpointAndRestart();
            assertEquals(done.reply, fixture.ask(done.write));

            fixture.ask(new Request.Compact(before + 1));
            assertOnlyPairsAreLost(fixture, done, fixture.ask(done.write));
            fixture.check();
        }
    }

    @Test
    void shouldRepeatAReplyWithoutPairsAfterACompaction() {
        try (MachineFixture fixture = withFullTable()) {
            IntStream.range(0, 300).forEach(i -> fixture.ask(Request.put("old" + i, "")));
            List<Request.Operation> parts = new ArrayList<>(List.of(Request.deleteRange("old", "ole")));
            for (int i = 0; i < 60; i++) {
                String prefix = "k" + i + "/";
                parts.add(Request.txn(IntStream.range(0, 60)
                        .mapToObj(j -> j % 2 == 0 ? Request.put(prefix + j, "") : Request.delete(prefix + j))
                        .toArray(Request.Operation[]::new)));
            }
            Done done = write(fixture, once(open(fixture), 1, new Request.Txn(List.of(), parts, List.of())));
            assertInstanceOf(Reply.Txn.class, done.reply);
            compactAll(fixture);
            fixture.checkpointAndRestart();

            assertEquals(done.reply, fixture.ask(done.write));
            fixture.check();
        }
    }

    @Test
    void shouldRepeatErrorsAndOtherRepliesWhenTheTableIsFull() {
        try (MachineFixture fixture = withFullTable()) {
            long session = open(fixture);
            Done refused = write(fixture, once(session, 1, Request.put("a", "1", 7)));
            Done granted = write(fixture, once(session, 2, new Request.LeaseGrant(7, 60)));
            MachineFixture.assertRefused(ApiError.LEASE_NOT_FOUND, refused.reply);
            compactAll(fixture);

            assertEquals(refused.reply, fixture.ask(refused.write));
            assertFalse(errorFlags(fixture).applied());
            assertEquals(granted.reply, fixture.ask(granted.write));
            assertEquals(0, new MachineMetadata(fixture.store().userMetadata()).replyBytes());
            fixture.ask(new Request.CloseSession(session));
            assertEquals(0, fixture.store().tree(TreeIds.SESSIONS).entryCount());
        }
    }

    @Test
    void shouldRefuseAnotherWriteWithTheSameSequence() {
        try (MachineFixture fixture = withFullTable()) {
            fixture.ask(Request.put("a", LONG));
            long session = open(fixture);
            Done done = write(fixture, once(session, 1, new Request.DeleteRange("a", "b", true)));

            for (Request other : writesWithPairs()) {
                MachineFixture.assertRefused(ApiError.SEQUENCE_OVERTAKEN, fixture.ask(once(session, 1, other)));
            }
            assertEquals(done.reply, fixture.ask(done.write));
        }
    }

    /** One member cuts the reply before the sort, and the other reaches it. */
    @Test
    void shouldStoreTheSameWhetherOrNotAMemberRunsASortThatFails() {
        try (MachineFixture sorting = fixture(new MachineLimits().sortedRowsMax(1));
                MachineFixture cutting =
                        fixture(new MachineLimits().sortedRowsMax(1).wholeReplyLength(1))) {
            for (MachineFixture member : List.of(sorting, cutting)) {
                member.ask(Request.txn(Request.put("a", LONG), Request.put("b", LONG)));
                Request txn =
                        Request.txn(Request.put("z", ""), Request.range("a", "c"), Request.sorted("a", "c", 1, 2, 3));
                Request write = once(open(member), 1, txn);
                member.applyUnheard(write);
                member.applyWithoutExpanding(write);
                assertTrue(member.encoder.isCut());
            }
            assertEquals(sorting.machine().digestLow(), cutting.machine().digestLow());
        }
    }

    @Test
    void shouldKeepWhatAnEarlierLevelHasStored() {
        try (MachineFixture fixture = new MachineFixture()) {
            fixture.admin(AuthRequests.level(FeatureLevel.REPLY_SUMMARIES - 1));
            fixture.ask(Request.put("a", LONG));
            long session = open(fixture);
            Done old = write(fixture, once(session, 1, swap("other", Request.get("a"))));
            fixture.admin(AuthRequests.level(FeatureLevel.REPLY_SUMMARIES));
            Done current = write(fixture, once(session, 2, swap("other", Request.get("a"))));

            MachineFixture.assertRefused(ApiError.REPLY_LOST, fixture.ask(old.write));
            assertEquals(current.reply, fixture.ask(current.write));
            fixture.check();
        }
    }
}
