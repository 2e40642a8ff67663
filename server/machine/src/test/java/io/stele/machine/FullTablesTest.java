package io.stele.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.harness.Tier;
import io.stele.machine.auth.Principal;
import io.stele.machine.model.Reply;
import io.stele.machine.model.Request;
import io.stele.machine.record.MachineLimits;
import io.stele.machine.record.MachineMetadata;
import io.stele.machine.record.SessionDescriptor;
import io.stele.machine.record.TreeIds;
import io.stele.protocol.ApiError;
import io.stele.protocol.codec.AuthChange;
import io.stele.protocol.codec.MessageHeaderEncoder;
import io.stele.protocol.codec.SessionExpireRequestEncoder;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** From feature level 6 on, no new session removes another. A full table refuses its largest holder. */
class FullTablesTest {
    private static final List<String> USERS = List.of("ann", "bob", "eve");

    private static MachineFixture atLevelSix(MachineLimits limits, boolean hasAuth) {
        MachineFixture fixture = new MachineFixture(limits);
        if (hasAuth) {
            fixture.withAuth();
            USERS.forEach(user -> fixture.admin(AuthRequests.password(AuthChange.USER_ADD, user, "secret")));
        }
        fixture.admin(AuthRequests.level(6));
        return fixture;
    }

    private static long open(MachineFixture fixture) {
        return ((Reply.OpenSession) fixture.apply(new Request.OpenSession(1))).id();
    }

    private static void expire(MachineFixture fixture, long firstId, long lastId, long usedIndexMax) {
        ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        int length = new SessionExpireRequestEncoder()
                .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .firstId(firstId)
                .lastId(lastId)
                .usedIndexMax(usedIndexMax)
                .limit();
        assertNull(fixture.applyAs(null, new UnsafeBuffer(buffer, 0, length)));
    }

    @Test
    void shouldKeepTheSessionsOfAFleet() {
        try (MachineFixture fixture = atLevelSix(new MachineLimits(), false)) {
            long[] ids = new long[Tier.count(3000, 200_000)];
            Arrays.setAll(ids, i -> open(fixture));
            for (int round = 0; round < 2; round++) {
                for (int i = 0; i < ids.length; i++) {
                    Request put = new Request.Once(ids[i], 1, Request.put("k", "v"));
                    assertEquals(new Reply.Put(2 + i, null), fixture.apply(put));
                }
            }
            fixture.check();
        }
    }

    /** One member restarts at times, and so counts the holders anew. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void shouldRefuseTheLargestHolderAndExpireOnlyIdleSessions(long seed) {
        record Session(String user, long usedIndex) {}
        int capacity = 100;
        Random random = new Random(seed);
        Map<Long, Session> sessions = new TreeMap<>();
        int refusedCount = 0;
        try (MachineFixture fixture = atLevelSix(new MachineLimits().sessionCapacity(capacity), true)) {
            for (int step = 0; step < 1500; step++) {
                long index = fixture.machine().appliedIndex() + 1;
                int draw = random.nextInt(100);
                if (draw < 60 || sessions.isEmpty()) {
                    String user = USERS.get(Math.min(2, random.nextInt(12)));
                    long held = sessions.values().stream()
                            .filter(session -> session.user.equals(user))
                            .count();
                    ApiError error = fixture.applyAs(
                            Principal.user(user, Long.MAX_VALUE), AuthRequests.of(new Request.OpenSession(step)));
                    assertEquals(held < 7L * (capacity - sessions.size()) ? null : ApiError.TOO_MANY_REQUESTS, error);
                    if (error == null) {
                        sessions.put(((Reply.OpenSession) fixture.decodeReply()).id(), new Session(user, index));
                    } else {
                        refusedCount++;
                    }
                } else if (draw < 96) {
                    long id = List.copyOf(sessions.keySet()).get(random.nextInt(sessions.size()));
                    String user = sessions.get(id).user;
                    Request write = new Request.Once(id, 1 + step, Request.txn());
                    assertNull(fixture.applyAs(Principal.user(user, Long.MAX_VALUE), AuthRequests.of(write)));
                    sessions.put(id, new Session(user, index));
                } else if (draw < 99) {
                    long first = random.nextLong() >>> 1;
                    long last = random.nextLong() | Long.MIN_VALUE;
                    long idleIndex = index - 1 - random.nextInt(400);
                    expire(fixture, first, last, idleIndex);
                    sessions.entrySet()
                            .removeIf(entry -> entry.getValue().usedIndex <= idleIndex
                                    && (entry.getKey() >= first || entry.getKey() <= last));
                } else {
                    fixture.checkpointAndRestart();
                }
                assertEquals(sessions.size(), fixture.machine().sessions().count(), "step " + step);
            }
            sessions.keySet().forEach(id -> assertTrue(SessionTableTest.hasSession(fixture, id)));
            assertTrue(refusedCount > 0);
            fixture.check();
        }
    }

    @Test
    void shouldBoundTheStoredRepliesAndRefuseTheLargestHolderFirst() {
        int capacity = 1024 * 1024;
        try (MachineFixture fixture = atLevelSix(new MachineLimits().replyCapacity(capacity), false)) {
            fixture.apply(Request.put("long", "v".repeat(1500)));
            Request longReply = Request.txn(Request.put("k", "v"), Request.get("long"));
            int writeCount = 0;
            for (int i = 0; i < 400; i++) {
                long session = open(fixture);
                for (int sequence = 1; sequence <= 5; sequence++) {
                    Request write = new Request.Once(session, sequence, longReply);
                    Reply first = fixture.apply(write);
                    Reply again = fixture.apply(write);
                    if (!again.equals(first)) {
                        MachineFixture.assertRefused(ApiError.REPLY_LOST, again);
                    }
                    assertEquals(++writeCount, fixture.get("k").version());
                }
            }
            assertTrue(replyBytes(fixture) <= capacity);
            assertTrue(fixture.machine().sessions().isCrowded());
            Request grant = new Request.Once(open(fixture), 1, new Request.LeaseGrant(7, 60));
            assertEquals(fixture.apply(grant), fixture.apply(grant));
            fixture.check();

            expire(fixture, 0, -1, fixture.machine().appliedIndex());
            assertEquals(0, replyBytes(fixture));
            assertEquals(0, fixture.store().tree(TreeIds.SESSIONS).entryCount());
            fixture.check();
        }
    }

    @Test
    void shouldKeepTheSessionsAndRepliesOfAnEarlierLevel() {
        try (MachineFixture fixture = new MachineFixture()) {
            fixture.admin(AuthRequests.level(5));
            long session = open(fixture);
            Request grant = new Request.Once(session, 1, new Request.LeaseGrant(7, 60));
            Reply reply = fixture.apply(grant);
            assertEquals(0, replyBytes(fixture));

            fixture.admin(AuthRequests.level(6));
            assertEquals(reply, fixture.apply(grant));
            fixture.apply(new Request.Once(session, 1 + SessionDescriptor.SLOT_COUNT, new Request.LeaseRevoke(7)));
            assertTrue(replyBytes(fixture) > 0);
            fixture.check();
            fixture.apply(new Request.CloseSession(session));
            assertEquals(0, replyBytes(fixture));
            fixture.check();
        }
    }

    private static long replyBytes(MachineFixture fixture) {
        return new MachineMetadata(fixture.store().userMetadata()).replyBytes();
    }
}
