package io.stele.admin.lifecycle.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.admin.lifecycle.rules.PodStatus.State;
import io.stele.node.recovery.rules.DiskSpace;
import io.stele.node.recovery.rules.LogEnd;
import io.stele.node.recovery.rules.MemberTimeline;
import io.stele.node.recovery.rules.SupersededTimelines;
import io.stele.node.recovery.rules.Survivor;
import io.stele.storage.wal.TimelineId;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * What a recovery makes of the other members, and what it tells the operator. In a cluster's description, v is a voter,
 * s a standby, r a plain replica and l a learner. A capital letter is a member that does not answer.
 */
final class RecoveryPlanTest {
    private static final TimelineId TIMELINE = new TimelineId(7, TimelineId.Status.SETTLED);
    private static final MemberTimeline RECOVERY = MemberTimeline.of(9, TIMELINE, 3);
    private static final DiskSpace ROOMY = new DiskSpace(5_000_000, 9_000_000);

    private final List<PodStatus> pods = new ArrayList<>();
    private String roles;

    /** The pod whose member the lists have at another peer URL, if any. */
    private int moved = ListedMember.NO_POD;

    /** The expected members are numbers, each with a + if it becomes a voter in place of a lost one. */
    @ParameterizedTest
    @CsvSource({
        "vvvss, 0, 1 2 3 4",
        "vvvss, 3, 0 1 2 4",
        "vVV, 0, ''",
        "vvVVVl, 0, 1 5",
        "VVVsssr, 3, 4+ 5+ 6",
        "VVVssrr, 3, 4 5 6",
        "VVVsrss, 3, 4 5+ 6+",
        "Vsss, 1, 2 3",
        "vVVsSs, 0, 3+ 5+",
        "vvVVVssss, 0, 1 5+ 6+ 7+ 8",
        "vvVVVss, 0, 1 5+ 6"
    })
    void shouldKeepThoseThatAnswerAndPromoteStandbysOnlyInPlaceOfLostVoters(String cluster, int self, String expected) {
        describe(cluster);
        List<String> lost = RecoveryAdvice.of(survey(), self, true, List.of()).lost();

        assertEquals(
                expected,
                new RecoveryPlan(survey(), self, lost)
                        .kept(this::isStandby).stream()
                                .map(kept -> (kept.memberId() - 1) + (kept.replacesVoter() ? "+" : ""))
                                .collect(Collectors.joining(" ")));
    }

    /** It may be a copy, and the others must not give up their data for it. */
    @Test
    void shouldKeepNoSurvivorIfTheHostIsNotAtItsListedPeerUrl() {
        describe("vvVVVs");
        List<String> lost = List.of("m2", "m3", "m4");
        assertEquals(
                2, new RecoveryPlan(survey(), 0, lost).kept(this::isStandby).size());

        moved = 0;
        List.of(0, 1, 5).forEach(pod -> set(pod, log(50), false));

        assertEquals(List.of(), new RecoveryPlan(survey(), 0, lost).kept(this::isStandby));
        assertEquals(
                List.of(
                        "Writes that m0 lacks are lost, such as those that only m2, m3, m4 may have.",
                        "These members cannot follow it, keep their data, and must be added again: m1, m5."),
                new RecoveryReport(survey(), 0, request("m2", "m3", "m4"), this::isStandby).consequences());
    }

    @Test
    void shouldNeedNoNameIfAllAnswerButWaitForLostWrites() {
        describe("vvv");
        set(0, log(40), true);
        set(1, log(45), true);

        assertNull(refusal(2));
        assertTrue(refusal(0).startsWith("m2 has newer data"));
        assertEquals(
                List.of(
                        "m0 (voter): no quorum; the log ends at term 3, index 40; timeline " + TIMELINE
                                + "; writes may be missing",
                        "m1 (voter): no quorum; the log ends at term 3, index 45; timeline " + TIMELINE
                                + "; writes may be missing",
                        "m2 (voter): no quorum; the log ends at term 3, index 50; timeline " + TIMELINE,
                        "m2 has the newest log. Run this on that host:",
                        "  stele recover --dry-run"),
                dryRun(0));
        assertTrue(
                dryRun(2).contains("These members follow it and get their roles back, and need no command: m0, m1."));
    }

    @Test
    void shouldNameTheSilentMembersAndThoseThatCannotBeCompared() {
        describe("vvvVV");
        set(1, new Survivor(TIMELINE, new LogEnd(3, 51), true, ROOMY), true);
        set(2, new Survivor(new TimelineId(8, TimelineId.Status.SETTLED), new LogEnd(1, 1), false, ROOMY), false);

        List<String> lines = dryRun(0);

        assertEquals(List.of("To recover, run this here:", "  stele recover --lost m3,m4,m1,m2"), lines.subList(6, 8));
    }

    @Test
    void shouldSayWhenNoRecoveryIsNeededOrPossible() {
        describe("vvV");
        assertTrue(dryRun(0).get(3).startsWith("Nothing should be needed"));

        set(0, new Survivor(TIMELINE, new LogEnd(3, 51), true, ROOMY), true);
        set(1, new Survivor(TIMELINE, LogEnd.EMPTY, false, ROOMY), true);
        assertTrue(dryRun(0).get(3).contains("'stele restore'"));
    }

    @Test
    void shouldRefuseUnlessEachKeptMemberHasSpaceForACopy() {
        describe("vVVr");
        set(3, log(50).with(new DiskSpace(1, 4_000_000)), false);

        assertTrue(refusal(0, "m1", "m2").startsWith("m3 needs 6 MB"));
        assertNull(refusal(0, "m1", "m2", "m3"));
    }

    @Test
    void shouldNameAVoterThatHasToBeUpgradedFirst() {
        describe("vvVVV");
        set(1, log(50).with(null), false);

        assertTrue(dryRun(0)
                .contains("These members run an older release, and follow only once you have upgraded them: m1."));
    }

    @Test
    void shouldPreferTheTimelineOfAnEarlierRecoveryToALongerLogThatItHasLeftBehind() {
        describe("vvV");
        Survivor later = new Survivor(new TimelineId(8, TimelineId.Status.SETTLED), new LogEnd(3, 20), false, ROOMY);
        List<String> expected = List.of("m1 has the newest log. Run this on that host:", "  stele recover --dry-run");

        set(1, later.after(new SupersededTimelines(List.of(RECOVERY), null, List.of())), true);
        assertEquals(expected, dryRun(0).subList(3, 5));
        assertEquals(
                List.of("m2", "m0"),
                RecoveryAdvice.of(survey(), 1, true, List.of()).lost());

        set(1, later, true);
        declareLost(0);
        assertTrue(dryRun(0).get(0).endsWith("; declared lost"));
        assertEquals(expected, dryRun(0).subList(3, 5));
    }

    @Test
    void shouldTellThatLostMembersFollowWhenOneOfThemUndoesARecovery() {
        describe("vvV");
        declareLost(0);
        declareLost(1);

        assertEquals(
                List.of(
                        "An earlier recovery or restore has declared this member lost, so it lacks all writes since.",
                        "These members follow it and get their roles back, and need no command: m1.",
                        "To recover, run this here:",
                        "  stele recover --lost m2"),
                dryRun(0).subList(4, 8));
    }

    private void declareLost(int pod) {
        set(pod, log(50).after(SupersededTimelines.NONE.withLostTo(RECOVERY)), true, List.of());
    }

    private void describe(String cluster) {
        roles = cluster;
        for (int pod = 0; pod < cluster.length(); pod++) {
            pods.add(PodStatus.without("m" + pod, State.SILENT, "timed out"));
            if (Character.isLowerCase(cluster.charAt(pod))) {
                set(pod, log(50), false);
            }
        }
    }

    private void set(int pod, Survivor survivor, boolean hasVoteFloor) {
        List<ListedMember> members = IntStream.range(0, roles.length())
                .mapToObj(each -> new ListedMember(
                        each + 1,
                        each == moved ? ListedMember.NO_POD : each,
                        role(each) == 'v',
                        true,
                        "m" + each,
                        "sr".indexOf(role(each)) >= 0))
                .toList();
        set(pod, survivor, hasVoteFloor, members);
    }

    private void set(int pod, Survivor survivor, boolean hasVoteFloor, List<ListedMember> members) {
        LostWrites lost = new LostWrites(hasVoteFloor, List.of());
        pods.set(
                pod,
                new PodStatus(
                        "m" + pod, State.NO_QUORUM, 9, pod + 1, survivor, members, "", null, false, lost, List.of()));
    }

    private char role(int pod) {
        return Character.toLowerCase(roles.charAt(pod));
    }

    private boolean isStandby(int pod) {
        return role(pod) == 's';
    }

    private static Survivor log(long index) {
        return new Survivor(TIMELINE, new LogEnd(3, index), false, ROOMY);
    }

    private Survey survey() {
        return new Survey(pods, pods.size());
    }

    private static RecoveryRequest request(String... lost) {
        return new RecoveryRequest(RecoveryRequest.Kind.RECOVER, List.of(lost), false, "host");
    }

    private String refusal(int self, String... lost) {
        return RecoveryRule.refusal(request(lost), self, true, survey());
    }

    private List<String> dryRun(int self) {
        return new RecoveryReport(survey(), self, request(), this::isStandby).dryRun(true, List.of(), "");
    }
}
