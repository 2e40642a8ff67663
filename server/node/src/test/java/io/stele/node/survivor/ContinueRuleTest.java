package io.stele.node.survivor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.membership.Membership;
import io.stele.node.survivor.ContinueRule.Finding;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** The decision on plain values. */
final class ContinueRuleTest {
    private static final Membership THREE = Membership.ofVoters(1, 2, 3);
    private static final LogEnd UNBOUNDED = new LogEnd(70_000, Long.MAX_VALUE / 2);
    private static final MemberReport FIRST = voter(1, 2, 90, UNBOUNDED);
    private static final MemberReport SECOND = voter(2, 3, 40, UNBOUNDED);
    private static final MemberReport THIRD = voter(3, 3, 50, LogEnd.EMPTY);

    @Test
    void shouldPreferTheLaterTermToTheLongerLog() {
        ContinueRule rule = new ContinueRule(THREE, List.of(), List.of(FIRST, SECOND, THIRD));
        assertEquals(List.of(false, false, true), List.of(rule.permits(1), rule.permits(2), rule.permits(3)));
        assertTrue(rule.explain(id -> "m" + id, id -> "m" + id)
                .contains("on m1, m2; m3 has the newest log (term 3, index 50)"));
    }

    @Test
    void shouldPermitNothingUnlessOnlyAnOperatorCanHelp() {
        assertRefuses(Finding.SILENT, THREE, FIRST, THIRD);
        assertRefuses(Finding.SILENT, Membership.of(THREE.voters(), new long[] {4}), FIRST, SECOND, THIRD);
        assertRefuses(Finding.NOT_BLOCKED, THREE, THIRD);
        assertRefuses(Finding.NOT_BLOCKED, THREE, FIRST, voter(2, 3, 40, LogEnd.EMPTY), THIRD);
        assertRefuses(Finding.NOT_BLOCKED, THREE, FIRST, voter(2, 3, 40, THIRD.log()), THIRD);
        assertRefuses(
                Finding.HAS_LEADER,
                THREE,
                FIRST,
                SECOND,
                new MemberReport(3, 3, THIRD.log(), LogEnd.EMPTY, true, true, true, 0));
        assertRefuses(
                Finding.NEWEST_CANNOT_LEAD,
                THREE,
                FIRST,
                SECOND,
                new MemberReport(3, 3, THIRD.log(), LogEnd.EMPTY, false, true, false, 0));
    }

    /** Rolled-back members of an older release answer no survey. */
    @Test
    void shouldNotRuleOutLostDataOnSilentMembers() {
        String text = new ContinueRule(THREE, List.of(), List.of(THIRD)).explain(id -> "m" + id, id -> "m" + id);
        assertTrue(text.startsWith("no answer from m1, m2"), text);
    }

    @Test
    void shouldNameACommandThatBeginsFromIntactData() {
        MemberReport learner = new MemberReport(3, 3, THIRD.log(), LogEnd.EMPTY, false, true, false, 0);
        MemberReport fenced = new MemberReport(3, 3, THIRD.log(), LogEnd.EMPTY, false, false, false, 0);
        MemberReport forked = new MemberReport(1, 70_000, LogEnd.EMPTY, UNBOUNDED, false, true, false, 0);
        MemberReport emptied = new MemberReport(1, 70_000, LogEnd.EMPTY, UNBOUNDED, true, false, false, 0);
        assertAdvises("run 'stele recover --lost m1,m2' on the host of m3", THREE, THIRD);
        assertAdvises("run 'stele recover --lost m2' on the host of m3", THREE, FIRST, THIRD);
        assertAdvises("run 'stele recover' on the host of m3", THREE, FIRST, SECOND, learner);
        assertAdvises("run 'stele recover --lost m3' on the host of m2", THREE, FIRST, SECOND, fenced);
        assertAdvises("run 'stele recover' on the host of m1", Membership.ofVoters(1), forked);
        assertAdvises("run 'stele restore --lost m2' on the host of m3", THREE, emptied, fenced);
    }

    @Test
    void shouldNameNoCommandWhileTheClusterCanDoWithout() {
        MemberReport bootstrapping = new MemberReport(1, 0, LogEnd.EMPTY, LogEnd.EMPTY, false, false, false, 0);
        assertNull(new ContinueRule(THREE, List.of(), List.of(bootstrapping)).remedy());
        assertNull(new ContinueRule(THREE, List.of(), List.of(voter(2, 3, 40, LogEnd.EMPTY), THIRD)).remedy());
        assertNull(new ContinueRule(THREE, List.of(4L), List.of(FIRST, SECOND, THIRD)).remedy());
    }

    private static void assertAdvises(String command, Membership membership, MemberReport... reports) {
        String text = new ContinueRule(membership, List.of(), List.of(reports)).explain(id -> "m" + id, id -> "m" + id);
        assertTrue(text.contains(command), text);
    }

    @Test
    void shouldNameOnEveryMemberTheSameOneThatAllWillVoteFor() {
        int blockedCount = 0;
        for (int seed = 0; seed < 2_000; seed++) {
            Random random = new Random(seed);
            List<MemberReport> reports = new ArrayList<>();
            for (int id = 1; id <= 5; id++) {
                LogEnd log = new LogEnd(1 + random.nextInt(2), random.nextInt(3));
                LogEnd floor = List.of(LogEnd.EMPTY, UNBOUNDED, new LogEnd(log.term(), log.index() + 1))
                        .get(random.nextInt(3));
                reports.add(
                        new MemberReport(id, 2 + random.nextInt(3), log, floor, random.nextInt(5) > 0, true, false, 0));
            }
            ContinueRule rule = new ContinueRule(Membership.ofVoters(1, 2, 3, 4, 5), List.of(), reports);
            Collections.shuffle(reports, random);
            assertEquals(
                    rule.newest(), new ContinueRule(rule.membership(), List.of(), reports).newest(), "seed " + seed);
            if (rule.finding() == Finding.BLOCKED) {
                blockedCount++;
                MemberReport continued = voter(rule.newest().memberId(), rule.freeTerm(), 1, LogEnd.EMPTY);
                assertTrue(rule.permits(continued.memberId()), "seed " + seed);
                assertTrue(
                        reports.stream()
                                .allMatch(each -> each.wouldVoteFor(continued) && each.term() < rule.freeTerm()),
                        "seed " + seed);
            }
        }
        assertTrue(blockedCount > 500, blockedCount + " cases");
    }

    private static void assertRefuses(Finding expected, Membership membership, MemberReport... reports) {
        ContinueRule rule = new ContinueRule(membership, List.of(), List.of(reports));
        assertEquals(expected, rule.finding());
        for (MemberReport report : reports) {
            assertFalse(rule.permits(report.memberId()));
        }
    }

    private static MemberReport voter(long id, long term, long index, LogEnd floor) {
        return new MemberReport(id, term, new LogEnd(term, index), floor, true, true, false, 0);
    }
}
