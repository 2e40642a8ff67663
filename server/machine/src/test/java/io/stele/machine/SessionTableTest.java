package io.stele.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.machine.kv.SlicedRead;
import io.stele.machine.legacy.SessionEviction;
import io.stele.machine.model.Reply;
import io.stele.machine.model.Request;
import io.stele.machine.record.MachineLimits;
import io.stele.machine.record.SessionDescriptor;
import io.stele.machine.record.StateDigest;
import io.stele.machine.record.TreeIds;
import io.stele.protocol.ApiError;
import io.stele.storage.page.BTree;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A repeated write of a session gets the stored reply and is not applied again. */
class SessionTableTest {
    private static final int SLOTS = SessionDescriptor.SLOT_COUNT;

    @AutoClose("checkAndClose")
    private final MachineFixture fixture = new MachineFixture();

    @Test
    void shouldApplyARepeatedPutOnce() {
        long session = open();
        Request put = new Request.Once(session, 1, Request.put("a", "1"));
        Reply first = fixture.ask(put);
        assertEquals(new Reply.Put(2, null), first);
        fixture.ask(Request.put("b", "1"));
        assertEquals(first, fixture.ask(put));
        assertEquals(first, fixture.ask(put));
        assertEquals(1, fixture.get("a").version());
        assertEquals(3, fixture.machine().revision());
    }

    @Test
    void shouldReplayEachKindOfReply() {
        long session = open();
        fixture.ask(Request.put("a", "0"));
        fixture.ask(new Request.LeaseGrant(77, 60));
        List<Request> writes = List.of(
                new Request.Put("a", "1", 0, true, false, false),
                Request.txn(Request.put("b", "1"), Request.get("a"), new Request.DeleteRange("a", "", true)),
                new Request.DeleteRange("b", "", true),
                new Request.DeleteRange("nothing", "", false),
                new Request.LeaseGrant(0, 60),
                new Request.LeaseRevoke(77),
                new Request.LeaseRevoke(78),
                Request.put("a", "2", 79),
                new Request.Compact(3));
        List<Reply> replies = new ArrayList<>();
        for (int i = 0; i < writes.size(); i++) {
            replies.add(fixture.ask(new Request.Once(session, i + 1, writes.get(i))));
        }
        fixture.ask(new Request.LeaseGrant(79, 60));
        long revision = fixture.machine().revision();
        for (int i = 0; i < writes.size(); i++) {
            assertEquals(replies.get(i), fixture.ask(new Request.Once(session, i + 1, writes.get(i))));
        }
        assertInstanceOf(
                Reply.Refusal.class,
                replies.get(7),
                "the stored error is replayed, although the request would now succeed");
        assertEquals(revision, fixture.machine().revision());
    }

    @Test
    void shouldStoreTheSameReplyRegardlessOfOtherReads() {
        MachineLimits limits = new MachineLimits().sortedRowsMax(10);
        try (MachineFixture idle = new MachineFixture(limits);
                MachineFixture busy = new MachineFixture(limits)) {
            for (MachineFixture member : List.of(idle, busy)) {
                for (int i = 0; i < 8; i++) {
                    member.ask(Request.put("k" + i, "v".repeat(1000)));
                }
            }
            Request.Range newestFirst = Request.sorted("k", "l", 0, 2, 3);
            Request write = Request.txn(Request.put("other", "1"), newestFirst, newestFirst);
            try (SlicedRead slow = busy.startRead(newestFirst, 1)) {
                assertFalse(slow.isDone());
                for (MachineFixture member : List.of(idle, busy)) {
                    long session = ((Reply.OpenSession) member.ask(new Request.OpenSession(1))).id();
                    assertInstanceOf(Reply.Txn.class, member.ask(new Request.Once(session, 1, write)));
                }
                assertEquals(idle.machine().digestLow(), busy.machine().digestLow());
            }
        }
    }

    @Test
    void shouldAcceptWritesOfDifferentSlotsInAnyOrder() {
        long session = open();
        for (int sequence = SLOTS; sequence >= 1; sequence--) {
            fixture.ask(new Request.Once(session, sequence, Request.put("k" + sequence, "v")));
        }
        long revision = fixture.machine().revision();
        for (int sequence = 1; sequence <= SLOTS; sequence++) {
            Reply again = fixture.ask(new Request.Once(session, sequence, Request.put("k" + sequence, "v")));
            assertEquals(new Reply.Put(SLOTS + 2 - sequence, null), again);
        }
        assertEquals(revision, fixture.machine().revision());
    }

    @Test
    void shouldRefuseASequenceThatALaterOneHasOvertaken() {
        long session = open();
        fixture.ask(new Request.Once(session, 5 + SLOTS, Request.put("a", "1")));
        Reply.Refusal late = new Reply.Refusal(10, ApiError.SEQUENCE_OVERTAKEN.text(), 2);
        assertEquals(late, fixture.ask(new Request.Once(session, 5, Request.put("a", "2"))));
        assertEquals(late, fixture.ask(new Request.Once(session, 0, Request.put("a", "2"))));
        assertEquals(late, fixture.ask(new Request.Once(session, -SLOTS, Request.put("a", "2"))));
        assertEquals(new Reply.Put(3, null), fixture.ask(new Request.Once(session, 6, Request.put("b", "2"))));
        assertEquals("1", fixture.get("a").value());
    }

    @Test
    void shouldRefuseAWriteOfAnUnknownSession() {
        Reply.Refusal unknown = new Reply.Refusal(10, ApiError.SESSION_NOT_FOUND.text(), 1);
        assertEquals(unknown, fixture.ask(new Request.Once(4711, 1, Request.put("a", "1"))));
        assertEquals(unknown, fixture.ask(new Request.CloseSession(4711)));
        assertNull(fixture.get("a"));
    }

    @Test
    void shouldReportAReplyThatWasTooLongToStoreAsLostBelowLevelSeven() {
        long session = open();
        fixture.ask(Request.put("a", "x".repeat(SessionTable.REPLY_LENGTH_MAX)));
        Request put = new Request.Once(session, 1, new Request.Put("a", "1", 0, true, false, false));
        assertEquals(2, ((Reply.Put) fixture.ask(put)).previous().mod());
        assertEquals(new Reply.Refusal(10, ApiError.REPLY_LOST.text(), 3), fixture.ask(put));
        assertEquals("1", fixture.get("a").value());
        assertEquals(3, fixture.machine().revision());
    }

    @Test
    void shouldStoreRepliesWithoutAWaitingClient() {
        long session = open();
        Request delete = new Request.Once(session, 1, new Request.DeleteRange("a", "", true));
        fixture.ask(Request.put("a", "1"));
        fixture.applyUnheard(delete);
        Reply.DeleteRange reply = (Reply.DeleteRange) fixture.ask(delete);
        assertEquals(1, reply.deleted());
        assertEquals("1", reply.previous().get(0).value());
    }

    @Test
    void shouldKeepRepliesAcrossARestart() {
        long session = open();
        Request put = new Request.Once(session, 1, Request.put("a", "1"));
        Reply first = fixture.ask(put);
        Request delete = new Request.Once(session, 2, Request.delete("a"));
        Reply second = fixture.ask(delete);
        fixture.checkpointAndRestart();
        assertEquals(first, fixture.ask(put));
        assertEquals(second, fixture.ask(delete));
        assertNull(fixture.get("a"));
    }

    @Test
    void shouldLeaveNothingOfAClosedSession() {
        long before = fixture.machine().digestLow();
        long session = open();
        assertNotEquals(before, fixture.machine().digestLow());
        for (int sequence = 1; sequence <= 3 * SLOTS; sequence++) {
            fixture.ask(new Request.Once(session, sequence, Request.delete("nothing")));
        }
        assertEquals(new Reply.CloseSession(1), fixture.ask(new Request.CloseSession(session)));
        assertEquals(before, fixture.machine().digestLow());
        assertEquals(0, sessions().entryCount());
        assertInstanceOf(Reply.Refusal.class, fixture.ask(new Request.Once(session, 500, Request.put("a", "1"))));
    }

    @Test
    void shouldEvictTheLeastRecentlyUsedSessionsBelowLevelSix() {
        MachineLimits limits = new MachineLimits().sessionsMax(40);
        try (MachineFixture small = new MachineFixture(limits)) {
            List<Long> ids = new ArrayList<>();
            for (int i = 0; i < 40; i++) {
                ids.add(((Reply.OpenSession) small.ask(new Request.OpenSession(5))).id());
            }
            small.ask(new Request.Once(ids.get(0), 1, Request.put("a", "1")));
            small.ask(new Request.Once(ids.get(3), 100, Request.put("a", "1")));
            small.ask(new Request.OpenSession(6));
            assertEquals(
                    40 - SessionEviction.BATCH + 1, small.machine().sessions().count());
            for (int i = 0; i < 40; i++) {
                boolean isOld = i != 0 && i != 3 && i < SessionEviction.BATCH + 2;
                assertEquals(!isOld, hasSession(small, ids.get(i)), "session " + i);
            }
            assertEquals(ids.size(), ids.stream().distinct().count(), "the same count, but different sessions");
            small.check();
        }
    }

    /** Only one machine has a waiting client. Writes arrive once, twice or late, and both machines restart at times. */
    @Test
    @Tag("slow")
    void shouldKeepMembersEqualUnderAnyRepetition() {
        try (MachineFixture heard = new MachineFixture(new MachineLimits().sessionsMax(30));
                MachineFixture unheard = new MachineFixture(new MachineLimits().sessionsMax(30))) {
            Random random = new Random(3);
            List<Long> ids = new ArrayList<>();
            List<Request> sent = new ArrayList<>();
            for (int step = 0; step < 5000; step++) {
                Request request;
                if (ids.isEmpty() || random.nextInt(100) == 0) {
                    request = new Request.OpenSession(random.nextInt(3));
                } else if (random.nextInt(300) == 0) {
                    request = new Request.CloseSession(ids.get(random.nextInt(ids.size())));
                } else if (!sent.isEmpty() && random.nextInt(3) == 0) {
                    request = sent.get(Math.max(0, sent.size() - 1 - random.nextInt(50)));
                } else {
                    long id = ids.get(Math.max(0, ids.size() - 1 - random.nextInt(5)));
                    request = new Request.Once(id, 1 + random.nextInt(500), write(random));
                    sent.add(request);
                }
                Reply reply = heard.apply(request);
                unheard.applyUnheard(request);
                if (reply instanceof Reply.OpenSession opened) {
                    ids.add(opened.id());
                }
                if (random.nextInt(500) == 0) {
                    heard.checkpointAndRestart();
                    heard.check();
                    unheard.check();
                }
                assertEquals(heard.machine().digestLow(), unheard.machine().digestLow(), "step " + step);
            }
            assertTrue(heard.machine().sessions().count() > 10);
            assertEquals(heard.machine().revision(), unheard.machine().revision());
        }
    }

    private static Request write(Random random) {
        String key = "k" + random.nextInt(20);
        return switch (random.nextInt(4)) {
            case 0 -> new Request.DeleteRange(key, "", random.nextBoolean());
            case 1 -> Request.txn(Request.put(key, "t"), Request.get("k1"));
            default -> new Request.Put(key, "v".repeat(random.nextInt(3000)), 0, random.nextBoolean(), false, false);
        };
    }

    private long open() {
        Reply.OpenSession opened = (Reply.OpenSession) fixture.ask(new Request.OpenSession(11));
        assertEquals(SLOTS, opened.slotCount());
        return opened.id();
    }

    private BTree sessions() {
        return fixture.store().tree(TreeIds.SESSIONS);
    }

    static boolean hasSession(MachineFixture fixture, long id) {
        return new SessionTable(fixture.store(), null, new StateDigest(), new MachineLimits()).exists(id);
    }
}
