package io.stele.node.write;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.machine.AuthRequests;
import io.stele.machine.model.Request;
import io.stele.node.queue.Account;
import io.stele.node.queue.Accounts;
import io.stele.node.queue.Envelope;
import io.stele.node.queue.Origin;
import io.stele.transport.server.limit.HeldWriters;
import io.stele.transport.server.port.Caller;
import java.util.ArrayDeque;
import java.util.SplittableRandom;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Clients that always have another write, behind a link that obeys the node a poll late. */
class BacklogsTest {
    private static final DirectBuffer PUT = AuthRequests.of(Request.put("key", "v".repeat(1_000_000)));

    /** What the link has taken, and delivers whatever the node says. */
    private static final int WRITES_PER_POLL_MAX = 15;

    private final Accounts accounts = new Accounts(0);
    private final ArrayDeque<Envelope> waiting = new ArrayDeque<>();
    private HeldWriters held = HeldWriters.NONE;
    private int changeCount;
    private final Backlogs backlogs = new Backlogs(writers -> {
        held = writers;
        changeCount++;
    });

    /** The user is empty without authentication. */
    private void add(Caller caller, String user) {
        Account address = accounts.ofAddress(caller.address());
        Envelope write =
                new Envelope().open(Origin.CLIENT, 1, PUT, 0, PUT.capacity(), 0).from(caller, 0);
        write.chargeTo(user.isEmpty() ? address : accounts.ofUser(user), address);
        waiting.add(write);
        backlogs.count(write, 1);
    }

    private static Caller caller(boolean isUser, int number) {
        return new Caller(isUser ? "token" + number : "", "", isUser ? "proxy:1" : "host" + number + ":1", false);
    }

    /** Heavy users have as many tokens as there are heavy callers. Only a crowd of those stops the light client. */
    @ParameterizedTest
    @CsvSource({"1, 1, 0", "2, 2, 0", "3, 500, 0", "4, 1, 1", "5, 2, 2", "6, 500, 1", "7, 500, 500"})
    void shouldBoundTheWaitingWritesAndHoldBackOnlyTheirSenders(long seed, int callerCount, int userCount) {
        SplittableRandom random = new SplittableRandom(seed);
        Caller light = caller(userCount > 0, callerCount);
        int takenCount = 0;
        for (int cycle = 0; cycle < 2000; cycle++) {
            backlogs.holdBackWriters(true);
            assertTrue(callerCount > 2 || !held.holdsBack(light, PUT, 0), "cycle " + cycle);
            for (int i = random.nextInt(WRITES_PER_POLL_MAX + 1); i > 0; i--) {
                int number = random.nextInt(callerCount);
                Caller heavy = caller(userCount > 0, number);
                if (!held.holdsBack(heavy, PUT, 0)) {
                    add(heavy, userCount == 0 ? "" : "user" + number % userCount);
                    takenCount++;
                }
            }
            long bytes = (long) (waiting.size() - WRITES_PER_POLL_MAX) * PUT.capacity();
            assertTrue(bytes < Backlogs.BYTES_MAX, waiting.size() + " writes wait in cycle " + cycle);
            if (!waiting.isEmpty()) {
                backlogs.count(waiting.poll(), -1);
            }
        }
        assertTrue(takenCount > 1990, "the log got only " + takenCount + " writes");

        waiting.forEach(write -> backlogs.count(write, -1));
        backlogs.holdBackWriters(true);
        assertTrue(held.isSameAs(HeldWriters.NONE));
    }

    /** Without a leader, a client has to get its error instead. */
    @Test
    void shouldHoldBackNobodyWithoutBackPressure() {
        Caller heavy = caller(false, 0);
        for (int i = 0; i < 40; i++) {
            add(heavy, "");
        }
        backlogs.holdBackWriters(true);
        assertTrue(held.holdsBack(heavy, PUT, 0));
        backlogs.holdBackWriters(false);
        assertFalse(held.holdsBack(heavy, PUT, 0));
    }

    @Test
    void shouldNotWakeTheLinkForAWriteThatIsRetriedInVain() {
        for (int i = 0; i < 20; i++) {
            add(caller(true, i), "user");
        }
        backlogs.holdBackWriters(true);
        backlogs.count(waiting.element(), -1);
        backlogs.count(waiting.element(), 1);
        backlogs.holdBackWriters(true);
        assertEquals(1, changeCount);
    }
}
