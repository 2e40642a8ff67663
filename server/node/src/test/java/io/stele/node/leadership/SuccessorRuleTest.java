package io.stele.node.leadership;

import static io.stele.consensus.WriteDelay.BEHIND;
import static io.stele.consensus.WriteDelay.NO_SPACE;
import static io.stele.consensus.WriteDelay.UNBOUNDED;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.node.leadership.SuccessorRule.Choice;
import io.stele.node.leadership.SuccessorRule.Reason;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the rule on every cluster of three, with delays on both sides of each bound, and on random larger ones. */
final class SuccessorRuleTest {
    private static final long[] DELAYS_MS = {
        0, 125, 126, 249, 250, 499, 500, 1000, 1999, 2000, 8000, NO_SPACE, NO_SPACE + 9, BEHIND, UNBOUNDED
    };

    private record Voter(long memberId, long delayMs, long priority, long matchIndex, long fitMs, int setbacks)
            implements SuccessorRule.Voter {}

    @Test
    @Tag("slow")
    void shouldHoldForEveryClusterOfThree() {
        for (Voter leader : kinds(0)) {
            for (Voter second : kinds(1)) {
                for (Voter third : kinds(2)) {
                    check(List.of(leader, second, third));
                }
            }
        }
    }

    @Test
    void shouldHoldForRandomClusters() {
        SplittableRandom random = new SplittableRandom(1);
        for (int i = 0; i < 50_000; i++) {
            List<Voter> voters = new ArrayList<>();
            for (int count = random.nextInt(1, 8); voters.size() < count; ) {
                long delayMs =
                        random.nextBoolean() ? random.nextInt(3000) : DELAYS_MS[random.nextInt(DELAYS_MS.length)];
                voters.add(new Voter(
                        voters.size(),
                        delayMs,
                        random.nextInt(4),
                        random.nextInt(3),
                        random.nextInt(60_000),
                        random.nextInt(4)));
            }
            check(voters);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "0,1,0,10000,PRIORITY",
        "0,1,2,40000,PRIORITY",
        "0,1,64,640000,PRIORITY",
        "0,0,1,10000,PRIORITY",
        "500,2,1,10000,DELAY",
        "1999,2,3,40000,DELAY"
    })
    void shouldDoubleTheWaitWithEachSetback(long delayMs, int priority, int setbacks, long waitMs, Reason reason) {
        Voter leader = new Voter(0, delayMs, priority, 0, 0, 0);
        assertNull(decide(leader, List.of(new Voter(1, 0, 2, 0, waitMs - 1, setbacks))));
        assertEquals(new Choice(1, reason), decide(leader, List.of(new Voter(1, 0, 2, 0, waitMs, setbacks))));
    }

    @Test
    void shouldIgnoreASingleSlowMoment() {
        assertNull(SuccessorRule.decide(new Voter(0, 1900, 1, 0, 0, 0), false, List.of(new Voter(1, 0, 1, 0, 0, 0))));
    }

    private static void check(List<Voter> voters) {
        Supplier<String> state = voters::toString;
        Voter leader = voters.get(0);
        long leastMs = voters.stream().mapToLong(Voter::delayMs).min().orElseThrow();
        Choice choice = decide(leader, voters);
        if (choice == null) {
            assertTrue(leader.delayMs < 2000 || leader.delayMs < 4 * leastMs, state); // whatever the back-off
            return;
        }
        Voter successor = voters.get((int) choice.successorId());
        assertTrue(successor.delayMs < UNBOUNDED, state);
        assertTrue(successor.delayMs < NO_SPACE || (leastMs >= NO_SPACE && leader.delayMs >= BEHIND), state);
        assertTrue(
                choice.reason() == Reason.PRIORITY
                        ? successor.priority > leader.priority
                        : leader.delayMs >= 500 && 2 * successor.delayMs < leader.delayMs,
                state);
        boolean hasBackOff = voters.stream().anyMatch(voter -> voter.fitMs < SuccessorRule.BACK_OFF_MS_MAX);
        assertTrue(hasBackOff || decide(successor, voters) == null, state);
        Set<Long> leaders = new HashSet<>(Set.of(leader.memberId));
        for (; choice != null; choice = decide(voters.get((int) choice.successorId()), voters)) {
            assertTrue(leaders.add(choice.successorId()), state); // leadership never returns
        }
    }

    private static Choice decide(Voter leader, List<Voter> voters) {
        List<Voter> followers = new ArrayList<>(voters);
        followers.remove(leader);
        return SuccessorRule.decide(leader, true, followers);
    }

    private static List<Voter> kinds(int memberId) {
        List<Voter> kinds = new ArrayList<>();
        for (long delayMs : DELAYS_MS) {
            for (int priority = 0; priority <= 2; priority++) {
                kinds.add(new Voter(memberId, delayMs, priority, 0, 0, 3));
                kinds.add(new Voter(memberId, delayMs, priority, 0, SuccessorRule.BACK_OFF_MS_MAX, 0));
            }
        }
        return kinds;
    }
}
