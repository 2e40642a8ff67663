package io.stele.admin.lifecycle.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.admin.lifecycle.rules.PodStatus.State;
import io.stele.admin.lifecycle.rules.RecoveryRequest.Kind;
import io.stele.node.recovery.rules.LogEnd;
import io.stele.node.recovery.rules.Survivor;
import io.stele.storage.wal.TimelineId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What the model check does not ask: that the rules also allow what is safe, and cases beyond its depth. */
class RulesTest {
    private static final TimelineId TIMELINE_ID = new TimelineId(7, TimelineId.Status.SETTLED);

    @Test
    void shouldNotTakeVolumesThatWereEmptyInTurnForAnEmptyCluster() {
        BootstrapPermit permit = BootstrapPermit.open(2, 10).onReport(1, 7, 0);
        long roundOfPod1 = permit.round(); // pod 1 then joins the cluster, and pod 0 loses its volume
        permit = permit.onReport(0, 5, 0);
        permit = permit.onReport(1, 7, roundOfPod1).onReport(0, 5, permit.round());
        assertEquals(0, permit.holder());

        permit = permit.onReport(1, 7, permit.round()).onReport(0, 5, permit.round());
        assertEquals(5, permit.holder());
    }

    @Test
    void shouldStopOnlyIfTheOthersHaveAQuorumAmongThemselves() {
        assertNull(StopRule.obstacle(0, linked("23", "13", "12"), StopPlace.ALONE));
        assertNotNull(StopRule.obstacle(0, linked("23", "1", "1"), StopPlace.ALONE));
        assertNotNull(StopRule.obstacle(0, linked("23", "13", "1"), StopPlace.ALONE));
        assertNotNull(StopRule.obstacle(0, linked("2345", "13", "12", "15", "14"), StopPlace.ALONE));
        assertNull(StopRule.obstacle(0, linked("2345", "134", "12", "12", "1"), StopPlace.ALONE));
    }

    @Test
    void shouldCountNoLearnerForAStop() {
        for (int voterCount = 1; voterCount <= 3; voterCount++) {
            int count = voterCount;
            List<ListedMember> members = IntStream.range(0, 4)
                    .mapToObj(pod -> new ListedMember(pod + 1, pod, pod < count, true))
                    .toList();
            List<PodStatus> pods = IntStream.range(0, 4)
                    .mapToObj(pod -> pod == 2
                            ? PodStatus.without("p2", State.NO_MEMBER, "")
                            : answering("p" + pod, State.QUORUM, 9, pod + 1, log(1, pod), members))
                    .toList();
            assertEquals(count < 3, StopRule.obstacle(0, new Survey(pods, Survey.UNPLANNED), StopPlace.ALONE) == null);
        }
    }

    /** Serving voters, each with the digits of the IDs that it is linked to. */
    private static Survey linked(String... links) {
        List<PodStatus> pods = survey("Q".repeat(links.length)).pods().stream()
                .map(pod -> {
                    String own = links[(int) pod.memberId() - 1];
                    List<Long> ids =
                            own.chars().mapToObj(digit -> (long) digit - '0').toList();
                    return new PodStatus(
                            pod.name(),
                            pod.state(),
                            9,
                            pod.memberId(),
                            null,
                            pod.members(),
                            "",
                            null,
                            false,
                            LostWrites.NONE,
                            ids);
                })
                .toList();
        return new Survey(pods, links.length);
    }

    @Test
    void shouldGiveThePermitToOneProcessOnly() {
        BootstrapPermit permit = BootstrapPermit.open(1, 10).onReport(0, 5, 0);
        permit = permit.onReport(0, 5, permit.round()).onReport(0, 6, 0);
        permit = permit.onReport(0, 6, permit.round());
        assertEquals(5, permit.holder());
        assertTrue(permit.isWasted());
    }

    @Test
    void shouldNotLetAJobBootstrapThatIsCreatedAgainLater() {
        Instant now = Instant.ofEpochSecond(1_000);
        assertNull(BootstrapPermit.refusalOfJob("until-1001", now));
        assertTrue(BootstrapPermit.refusalOfJob("granted", now).contains("no permit"));
        assertTrue(BootstrapPermit.refusalOfJob("until-1000", now).contains("expired"));
        assertTrue(BootstrapPermit.refusalOfJob(null, now).contains("no permit"));
    }

    @Test
    void shouldAllowExactlyTheRestartsThatKeepTheQuorum() {
        for (String pods : List.of("Q", "QQQ", "QQ-", "-QQQQ", "QQQ--", "Q-QQQ")) {
            assertEquals(ResizeRule.Action.DONE, upgrade(pods, true), pods);
        }
        for (String pods : List.of("-QQ", "Q-Q", "?QQ", "--QQQ", "Q-Q-Q")) {
            assertEquals(ResizeRule.Action.WAIT, upgrade(pods, true), pods);
            assertEquals(ResizeRule.Action.DONE, upgrade(pods, false), pods);
        }
    }

    @Test
    void shouldResizeTheReadReplicasAndWaitForNone() {
        for (String pods : List.of("QQQ?x", "QQQmx", "--m?x")) {
            assertEquals(
                    ResizeRule.Action.DONE,
                    ResizeRule.decide(withReplica(pods, 3, true, 1), 3, true).action(),
                    pods);
        }
        assertEquals(
                ResizeRule.Action.DONE,
                ResizeRule.decide(withReplica("QQQxx", ListedMember.NO_POD, true, 0), 3, true)
                        .action());
        assertEquals(
                new ResizeRule.Step(ResizeRule.Action.ADD_REPLICA, 4, "adding the read replica p4"),
                ResizeRule.decide(withReplica("QQQ?x", 3, true, 2), 3, false));
        ResizeRule.Step removal = new ResizeRule.Step(ResizeRule.Action.REMOVE, 3, "removing p3");
        assertEquals(removal, ResizeRule.decide(withReplica("QQQQx", 3, true, 0), 3, false));
        assertEquals(removal, ResizeRule.decide(withReplica("QQQQx", 3, false, 0), 3, false));
    }

    @Test
    void shouldGiveEachPodItsRoleBackInPlace() {
        assertEquals(
                new ResizeRule.Step(ResizeRule.Action.DEMOTE, 3, "demoting p3"),
                ResizeRule.decide(withReplica("QQQQx", 3, false, 1), 3, false));
        assertEquals(
                ResizeRule.Action.WAIT,
                ResizeRule.decide(withReplica("QQ?Qx", 3, false, 1), 3, false).action());

        List<ListedMember> swapped = new ArrayList<>(survey("QQ").pod(0).members());
        swapped.add(new ListedMember(3, 2, false, true, "p2", true));
        swapped.add(new ListedMember(4, 3, true, true, "p3"));
        assertEquals(
                new ResizeRule.Step(ResizeRule.Action.PROMOTE, 2, "promoting p2"),
                ResizeRule.decide(withMembers("QQQQx", swapped, 1), 3, true));
        assertEquals(
                ResizeRule.Action.WAIT,
                ResizeRule.decide(withMembers("QQ?Qx", swapped, 1), 3, false).action());
    }

    @Test
    void shouldGiveAReadReplicaNoTurnToStop() {
        Survey survey = withReplica("QQQQx", 3, true, 1);
        assertNull(StopRule.obstacle(0, survey, new StopPlace(false, List.of(4L), List.of())));
        assertNull(StopRule.obstacle(3, survey, new StopPlace(true, List.of(), List.of())));
        assertFalse(StopRule.isVoterAhead(survey, new StopPlace(false, List.of(4L), List.of(2L))));
        assertTrue(StopRule.isVoterAhead(survey, new StopPlace(false, List.of(4L, 2L), List.of())));
    }

    @Test
    void shouldWaitForNoAnswerOfOrForAReadReplica() {
        Survey survey = withReplica("Qmmmx", 3, true, 1);
        assertTrue(StopRule.canSkip(1, 3, 0, survey.pod(0)));
        assertTrue(StopRule.canSkip(1, 3, 1, survey.pod(1)));
        assertTrue(StopRule.canSkip(3, 2, 3, survey.pod(3)));
        assertFalse(StopRule.canSkip(1, 2, 0, survey.pod(0)));
        assertFalse(StopRule.canSkip(1, 3, 2, survey.pod(2)), "another member's list may be old");
    }

    /** Three voters and member 4, in a roster whose last two pods are for read replicas. */
    private static Survey withReplica(String pods, int pod, boolean isReplica, int wantedCount) {
        List<ListedMember> members = new ArrayList<>(survey("QQQ").pod(0).members());
        members.add(new ListedMember(4, pod, !isReplica, true, "r", isReplica));
        return withMembers(pods, members, wantedCount);
    }

    private static Survey withMembers(String pods, List<ListedMember> members, int wantedCount) {
        List<PodStatus> statuses = survey(pods).pods().stream()
                .map(each -> each.hasMember()
                        ? answering(each.name(), each.state(), 9, each.memberId(), each.survivor(), members)
                        : each)
                .toList();
        return new Survey(statuses, 3, new ReplicaPods(3, wantedCount));
    }

    @Test
    void shouldLetAnUpgradeRepairOnlyAClusterThatIsKnownToBeDown() {
        assertEquals(ResizeRule.Action.DONE, upgrade("--m", true));
        assertEquals(ResizeRule.Action.DONE, upgrade("-xx", true));
        assertEquals(ResizeRule.Action.WAIT, upgrade("???", true));
        assertEquals(ResizeRule.Action.WAIT, upgrade("-mm", true));
        assertEquals(
                ResizeRule.Action.WAIT,
                ResizeRule.decide(survey("---"), 1, false).action());
    }

    @Test
    void shouldStopUnlessTheQuorumNeedsTheMember() {
        assertNull(StopRule.obstacle(2, survey("QQQ"), StopPlace.ALONE));
        assertNull(StopRule.obstacle(2, survey("--m"), StopPlace.ALONE));
        assertNull(StopRule.obstacle(0, survey("Q"), StopPlace.ALONE));
        assertNotNull(StopRule.obstacle(2, survey("-QQ"), StopPlace.ALONE));
        assertNotNull(StopRule.obstacle(2, survey("-mm"), StopPlace.ALONE));
        assertNull(StopRule.obstacle(1, survey("QQ"), StopPlace.ALONE));
        assertNotNull(StopRule.obstacle(1, new Survey(survey("QQ").pods(), 1), StopPlace.ALONE));
    }

    @Test
    void shouldCountOnlyOnMembersThatDidNotAskEarlier() {
        StopPlace second = new StopPlace(false, List.of(1L), List.of());
        assertNotNull(StopRule.obstacle(2, survey("QQQ"), StopPlace.PENDING));
        assertNotNull(StopRule.obstacle(2, survey("QQQ"), second));
        assertNotNull(StopRule.obstacle(2, survey("QQQQQ"), second));
        assertNull(StopRule.obstacle(2, survey("-QQQQ"), second));
        assertNull(StopRule.obstacle(2, survey("QQQ"), new StopPlace(false, List.of(), List.of(1L, 2L))));
        assertFalse(StopRule.isShutdown(2, survey("Q-Q"), second));
        assertTrue(StopRule.isShutdown(2, survey("-QQ"), new StopPlace(false, List.of(1L), List.of(2L))));
    }

    @Test
    void shouldRecoverOnlyWhenNoQuorumCanRunAndFromTheNewestData() {
        assertNull(recovery(2, "eem"));
        assertNull(recovery(2, "?xm", "p0", "p1"));
        assertNull(recovery(4, "eeemm"));
        assertNull(recovery(3, "eeemm", "p4"));
        assertTrue(recovery(3, "eeemm").startsWith("p4 has newer data"));
        assertTrue(recovery(2, "?xm", "p0").contains("do not answer: p1;"));
        assertTrue(recovery(2, "em-").contains("should elect a leader"));
        assertTrue(recovery(2, "QQm", "p0", "p1").startsWith("p0 serves with a quorum"));
    }

    @Test
    void shouldRefuseARecoveryInTheWordsOfItsPlace() {
        RecoveryRequest onHost = new RecoveryRequest(Kind.RECOVER, List.of(), false, "host");
        assertTrue(RecoveryRule.refusal(onHost, 3, true, survey("eeemm")).contains("recover from that host,"));
        assertTrue(RecoveryRule.refusal(onHost, 0, false, survey("eeemm")).contains("choose a host that"));
        assertTrue(recovery(3, "eeemm").contains("recover from that pod,"));
    }

    @Test
    void shouldNotExpectAnElectionFromMembersThatWaitForLostWrites() {
        for (Kind kind : List.of(Kind.RECOVER, Kind.RESTORE)) {
            assertTrue(refusal(kind, 0, alone(LostWrites.NONE)).contains("should elect a leader"));
            assertNull(refusal(kind, 0, alone(new LostWrites(true, List.of()))));
            Survey withLaterMember = alone(new LostWrites(true, List.of(0xabL)));
            assertTrue(refusal(kind, 0, withLaterMember).contains("ab (added later, and still running)"));
            assertNull(refusal(kind, 0, withLaterMember, "ab"));
        }
    }

    /** A member that is linked to all in its list. */
    private static PodStatus answering(
            String name, State state, long clusterId, long memberId, Survivor survivor, List<ListedMember> members) {
        List<Long> ids = members.stream().map(ListedMember::id).toList();
        return new PodStatus(
                name, state, clusterId, memberId, survivor, members, "", null, false, LostWrites.NONE, ids);
    }

    private static Survey alone(LostWrites lostWrites) {
        List<ListedMember> members = List.of(new ListedMember(1, 0, true, true));
        return new Survey(
                List.of(new PodStatus(
                        "p0", State.NO_QUORUM, 9, 1, log(0, 0), members, "", null, false, lostWrites, List.of())),
                1);
    }

    @Test
    void shouldCompareTheLogsOfRunningAndStoppedSurvivors() {
        for (String pods : List.of("eeemm", "eee-m")) {
            assertNull(recoveryWithLogs(pods, log(3, 50), log(2, 90)));
            assertNull(recoveryWithLogs(pods, log(3, 50), log(3, 50)));
            assertTrue(recoveryWithLogs(pods, log(2, 90), log(3, 50)).startsWith("p4 has newer data"));

            Survivor fenced = new Survivor(TIMELINE_ID, new LogEnd(3, 51), true);
            assertNull(recoveryWithLogs(pods, log(3, 51), fenced));
            assertTrue(recoveryWithLogs(pods, log(3, 50), fenced).contains("to give up those writes"));
            assertTrue(recoveryWithLogs(pods, fenced, log(3, 50)).startsWith("the state of p3 is damaged"));
        }
    }

    @Test
    void shouldCompareOnlyTheLogsOfOneTimelineId() {
        TimelineId recovered = new TimelineId(8, TimelineId.Status.SETTLED);
        for (TimelineId other : List.of(recovered, TimelineId.LEGACY)) {
            for (long term = 2; term <= 4; term++) {
                Survivor foreign = new Survivor(other, new LogEnd(term, 50), false);
                assertTrue(recoveryWithLogs("eeemm", log(3, 50), foreign).contains("p4 has another timeline ID"));

                Survey volumes = new Survey(List.of(copy(0, 3, 50), copy(1, 3, 50), copy(2, term, 50, other)), 3);
                assertTrue(refusal(Kind.MOVE, 0, volumes).contains("p2 has another timeline ID"));
                assertNull(refusal(Kind.MOVE, 0, volumes, "p2"));
            }
        }

        Survivor provisional = new Survivor(recovered.with(TimelineId.Status.PROVISIONAL), new LogEnd(9, 1), false);
        assertNull(recoveryWithLogs("eeemm", log(3, 50), provisional));
        assertNotNull(recoveryWithLogs("eeemm", provisional, log(3, 50)));

        PodStatus withoutTimelineId = copy(2, 3, 51, TimelineId.UNDRAWN);
        Survey mixed = new Survey(List.of(copy(0, 3, 50), copy(1, 3, 50), withoutTimelineId), 3);
        assertTrue(refusal(Kind.MOVE, 0, mixed).startsWith("p2 has newer data"));
    }

    @Test
    void shouldNeedTheOperatorsWordForEachMemberWhoseDataIsUnseen() {
        assertTrue(recovery(2, "--m").contains("do not answer: p0, p1;"));
        assertTrue(recovery(2, "--m", "p1").contains("do not answer: p0;"));
        assertNull(recovery(2, "--m", "p0", "p1"));
        assertTrue(recovery(3, "eee-m").contains("cannot be compared with that of p4"));

        List<ListedMember> members = List.of(
                new ListedMember(1, 0, true, true), new ListedMember(2, ListedMember.NO_POD, true, true, "old"));
        Survey survey = new Survey(List.of(answering("p0", State.NO_QUORUM, 9, 1, log(1, 0), members)), 1);
        assertTrue(refusal(Kind.RESTORE, 0, survey).contains("old (not in the roster)"));
        assertNull(refusal(Kind.RESTORE, 0, survey, "old"));
    }

    @Test
    void shouldMoveFromTheNewestLogOnceEachVoterIsFoundOrNamed() {
        Survey all = new Survey(List.of(copy(0, 2, 90), copy(1, 3, 50), copy(2, 3, 51)), 3);
        assertTrue(refusal(Kind.MOVE, 0, all).startsWith("p2 has newer data"));
        assertTrue(refusal(Kind.MOVE, 1, all).startsWith("p2 has newer data"));
        assertNull(refusal(Kind.MOVE, 2, all));
        assertTrue(refusal(Kind.RECOVER, 2, all, "p0", "p1").contains("stele cluster move"));

        Survey two = new Survey(List.of(copy(0, 3, 5), copy(1, 3, 5), PodStatus.waiting("p2", VolumeReport.EMPTY)), 3);
        assertTrue(refusal(Kind.MOVE, 0, two).contains("old2 (no waiting pod has its volume)"));
        assertNull(refusal(Kind.MOVE, 0, two, "old2"));
        assertTrue(refusal(Kind.MOVE, 2, survey("eem")).contains("nothing to move"));
    }

    @Test
    void shouldStartAMisplacedVolumeOnlyWhereTheQuorumListsIt() {
        VolumeState volume = new VolumeState(
                new VolumeState.Data(true, 9, 1, true, copy(0, 1, 1).volume()), false, null);
        assertEquals(
                StartRule.Action.REFUSE,
                StartRule.decide(0, volume, survey("---")).action());
        assertEquals(
                StartRule.Action.REFUSE,
                StartRule.decide(1, volume, survey("--QQQ")).action());
        assertEquals(
                StartRule.Action.RESUME,
                StartRule.decide(0, volume, survey("-QQ")).action());
    }

    @Test
    void shouldResizeToExactlyTheRosterOrFail() {
        assertEquals(
                1,
                ResizeRule.decide(new Survey(survey("Q-Q").pods(), 1), 3, false).pod());
        assertEquals(
                ResizeRule.Action.WAIT,
                ResizeRule.decide(new Survey(survey("mxx").pods(), 1), 1, false).action());

        List<ListedMember> members = List.of(
                new ListedMember(1, 0, true, true), new ListedMember(0xab, ListedMember.NO_POD, true, true, "old"));
        ResizeRule.Step step = ResizeRule.decide(
                new Survey(List.of(answering("p0", State.QUORUM, 9, 1, log(1, 0), members)), 1), 1, false);
        assertEquals(ResizeRule.Action.WAIT, step.action());
        assertTrue(step.reason().matches("member old .* member remove ab'.*"), step.reason());
    }

    private static Survivor log(long term, long index) {
        return new Survivor(TIMELINE_ID, new LogEnd(term, index), false);
    }

    /** From p3, beside p4. */
    private static String recoveryWithLogs(String pods, Survivor own, Survivor other) {
        List<PodStatus> all = new ArrayList<>(survey(pods).pods());
        all.set(3, all.get(3).withStored(9, 4, own, false, all.get(4).members()));
        all.set(4, answering("p4", State.NO_QUORUM, 9, 5, other, all.get(4).members()));
        return refusal(Kind.RECOVER, 3, new Survey(all, all.size()));
    }

    private static PodStatus copy(int pod, long term, long index) {
        return copy(pod, term, index, TIMELINE_ID);
    }

    private static PodStatus copy(int pod, long term, long index, TimelineId timelineId) {
        List<ListedMember> voters = IntStream.range(0, 3)
                .mapToObj(i -> new ListedMember(i + 1, ListedMember.NO_POD, true, true, "old" + i))
                .toList();
        return PodStatus.waiting(
                "p" + pod, new VolumeReport(9, pod + 1, "http://old:2380", term, index, voters, timelineId));
    }

    private static String refusal(Kind kind, int self, Survey survey, String... lost) {
        return RecoveryRule.refusal(new RecoveryRequest(kind, List.of(lost), false), self, true, survey);
    }

    private static ResizeRule.Action upgrade(String pods, boolean restartsPods) {
        return ResizeRule.decide(survey(pods), pods.length(), restartsPods).action();
    }

    private static String recovery(int self, String pods, String... lost) {
        return refusal(Kind.RECOVER, self, survey(pods), lost);
    }

    /**
     * Voters, each newer than the last: Q has a quorum, m has none, - does not run, e reports an empty volume, x has no
     * address, ? is silent.
     */
    private static Survey survey(String pods) {
        List<ListedMember> members = IntStream.range(0, pods.length())
                .mapToObj(pod -> new ListedMember(pod + 1, pod, true, true))
                .toList();
        List<PodStatus> statuses = IntStream.range(0, pods.length())
                .mapToObj(pod -> switch (pods.charAt(pod)) {
                    case 'Q' -> answering("p" + pod, State.QUORUM, 9, pod + 1, log(1, pod), members);
                    case 'm' -> answering("p" + pod, State.NO_QUORUM, 9, pod + 1, log(1, pod), members);
                    case '-' -> PodStatus.without("p" + pod, State.NO_MEMBER, "");
                    case 'e' -> PodStatus.waiting("p" + pod, VolumeReport.EMPTY);
                    case 'x' -> PodStatus.without("p" + pod, State.NO_ADDRESS, "");
                    default -> PodStatus.without("p" + pod, State.SILENT, "");
                })
                .toList();
        return new Survey(statuses, pods.length());
    }
}
