package io.stele.node.recovery.rules;

import io.stele.admin.lifecycle.rules.RecoveryPlan;
import io.stele.admin.lifecycle.rules.Survey;
import io.stele.machine.FeatureLevel;
import io.stele.machine.record.MemberRecord;
import io.stele.storage.wal.TimelineId.Status;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/** The operator's commands on model members, with the real rules that they follow. */
final class Recoveries {
    private static final List<MemberRecord> MEMBERS = IntStream.range(0, World.SIZE_MAX)
            .mapToObj(id -> new MemberRecord(id + 1L, "", List.of("http://m" + id), List.of()))
            .toList();

    private final Flaw flaw;
    private final Surveys surveys;
    private final Handshakes handshakes;

    Recoveries(Flaw flaw, Surveys surveys, Handshakes handshakes) {
        this.flaw = flaw;
        this.surveys = surveys;
        this.handshakes = handshakes;
    }

    /** The operator gives up all other members, whether they are down or not. */
    void recoverNewest(World world, List<Host> survivors) {
        Host chosen = LogEnd.newest(
                survivors,
                host -> flaw == Flaw.RECOVERY_COMPARES_COMMIT_INDEXES ? new LogEnd(0, host.commit) : host.disk.end());
        requireAllThatSurvived(world, chosen, survivors);
        recover(world, chosen, survivors);
    }

    /** Each survivor that it lists, and that lists it, would follow at once. A sole voter never does. */
    void recover(World world, Host chosen, List<Host> survivors) {
        List<Host> roster = Surveys.roster(world, chosen);
        Survey survey = surveys.of(world, chosen, flaw == Flaw.KEEPS_A_SILENT_MEMBER ? roster : survivors, true);
        List<KeptMember> kept = new RecoveryPlan(survey, roster.indexOf(chosen), List.of()).kept(pod -> true);
        List<Host> expected = survivors.stream()
                .filter(host -> host.id != chosen.id && chosen.members().contains(host) && host.lists(chosen))
                .filter(host -> host.timelineId().matches(chosen.timelineId()) && !host.isSoleVoter())
                .toList();
        goOnAlone(world, chosen, kept);
        for (Host host : survivors) {
            world.require(!expected.contains(host) || isKept(host, chosen), Property.KEPT_MEMBER_FOLLOWS);
            world.require(!host.isStray || !isKept(host, chosen), Property.SOLE_VOTER_KEEPS_ITS_DATA);
        }
    }

    private boolean isKept(Host self, Host peer) {
        LogEnd log = self.disk.end();
        for (KeptMember kept : peer.disk.timelines.kept()) {
            log = flaw == Flaw.FOLLOWS_WITH_ANY_LOG && kept.memberId() == self.id + 1L ? kept.log() : log;
        }
        return TimelineQueryRule.isKept(
                timeline(self), log, peer.id + 1L, new TimelineReport(timeline(peer), peer.disk.timelines));
    }

    /** As {@code StorageRecovery}. The new timeline must have each acknowledged write that the member gives up. */
    private void follow(World world, Host self, Host peer) {
        List<Disk.Logged> recovered =
                world.commitsOf(peer).stream().map(World.Commit::entry).toList();
        for (World.Commit commit : world.commitsOf(self)) {
            Disk.Logged entry = commit.entry();
            world.require(
                    !entry.isWrite() || !self.disk.holds(entry) || recovered.contains(entry),
                    Property.RECOVERY_KEEPS_WHAT_SURVIVED);
        }
        Disk empty = new Disk(peer.timelineId());
        empty.initial = Members.NONE;
        empty.timelines = peer.disk.timelines;
        empty.hasLeft = peer.disk.hasLeft;
        empty.incarnation = 1;
        self.disk = empty;
        handshakes.start(world, self);
    }

    /** From a backup that has the first entry only. */
    void restore(World world, Host host) {
        host.disk.keep(Math.min(1, host.commit));
        goOnAlone(world, host, List.of());
    }

    private void goOnAlone(World world, Host host, List<KeptMember> kept) {
        host.disk.timelines = host.disk.timelines.after(timeline(host), false, kept);
        host.disk.hasLeft = world.scenario.start != Scenario.Start.RECOVERED;
        Arrays.fill(host.disk.remembered, 0);
        Arrays.fill(host.disk.rememberedPeriod, 0);
        if (flaw != Flaw.RECOVERY_KEEPS_TIMELINE_ID) {
            host.disk.timelineId = world.draw(Status.SETTLED);
        }
        host.commit = 0;
        host.disk.checkpoint = 0;
        Replication.lead(world, host, host.term() + 1);
        world.commit(host, host.bit(), host.disk.log.size());
        world.apply(host, host.disk.log.size());
        host.leads = false;
    }

    /** A member queries the listed address of one that knows of a recovery or a restore. */
    void query(World world, Host self, Host peer) {
        if (isKept(self, peer)) {
            follow(world, self, peer);
            return;
        }
        if (self.disk.isLost()) {
            return;
        }
        SupersededTimelines timelines = peer.disk.timelines;
        MemberTimeline lostTo =
                TimelineQueryRule.lostTo(timeline(self), peer.id + 1L, new TimelineReport(timeline(peer), timelines));
        if (lostTo != null && flaw != Flaw.LOST_MEMBER_SERVES) {
            self.disk.timelines = self.disk.timelines.withLostTo(lostTo);
            self.leads = false;
        }
        MemberTimeline recovery =
                peer.disk.isLost() ? timelines.lostTo() : timelines.superseded().get(0);
        boolean wasGivenUp = recovery.timelineId().matches(self.timelineId()) && recovery.memberId() != self.id + 1L;
        world.require(self.disk.isLost() == wasGivenUp, Property.ONLY_LOST_MEMBERS_STOP);
    }

    /** A copy of the peer's disk has removed the member in staging, and the member's query is misrouted to it. */
    void queryCopy(World world, Host self, Host peer) {
        MemberTimeline copy = flaw == Flaw.COPY_PASSES_FOR_ITS_ORIGINAL
                ? timeline(peer)
                : timeline(peer).at(List.of("http://staging"));
        TimelineReport answer = new TimelineReport(
                copy, SupersededTimelines.NONE.after(copy), new MemberFacts(true, 0, List.of(), List.of(), null));
        world.require(
                TimelineQueryRule.lostTo(timeline(self), peer.id + 1L, answer) == null
                        && !TimelineQueryRule.provesRemoval(timeline(self), peer.id + 1L, answer, 0),
                Property.COPY_LEAVES_ORIGINAL_ALONE);
    }

    static void requireAllThatSurvived(World world, Host chosen, List<Host> survivors) {
        for (World.Commit commit : world.commitsOf(chosen)) {
            boolean hasSurvived =
                    commit.entry().isWrite() && survivors.stream().anyMatch(host -> host.disk.holds(commit.entry()));
            world.require(!hasSurvived || chosen.disk.holds(commit.entry()), Property.RECOVERY_KEEPS_WHAT_SURVIVED);
        }
    }

    static MemberTimeline timeline(Host host) {
        return new MemberTimeline(
                1, host.timelineId(), host.id + 1L, MEMBERS.get(host.id).peerUrls(), MEMBERS, FeatureLevel.CURRENT);
    }
}
