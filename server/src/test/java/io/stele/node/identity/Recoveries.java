package io.stele.node.identity;

import io.stele.machine.FeatureLevel;
import io.stele.machine.record.MemberRecord;
import io.stele.membership.Membership;
import io.stele.node.lineage.Lineage;
import io.stele.node.lineage.LineageReport;
import io.stele.node.lineage.LineageRule;
import io.stele.node.lineage.MemberFacts;
import io.stele.node.lineage.MemberTimeline;
import io.stele.node.survivor.ContinueRule;
import io.stele.node.survivor.LogEnd;
import io.stele.node.survivor.MemberReport;
import io.stele.server.lifecycle.rules.ListedMember;
import io.stele.server.lifecycle.rules.LostWrites;
import io.stele.server.lifecycle.rules.PodStatus;
import io.stele.server.lifecycle.rules.RecoveryRule;
import io.stele.server.lifecycle.rules.Survey;
import io.stele.storage.wal.ClusterOrigin.Status;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The operator's commands on model members, with the real rules that they follow. */
final class Recoveries {
    private static final List<MemberRecord> MEMBERS = IntStream.range(0, World.SIZE_MAX)
            .mapToObj(id -> new MemberRecord(id + 1L, "", List.of("http://m" + id), List.of()))
            .toList();

    private final Flaw flaw;

    Recoveries(Flaw flaw) {
        this.flaw = flaw;
    }

    void recover(World world, Host one, Host other) {
        Host chosen = LogEnd.newest(
                List.of(one, other),
                host -> flaw == Flaw.RECOVERY_COMPARES_COMMIT_INDEXES ? new LogEnd(0, host.commit) : host.disk.end());
        requireAllThatSurvived(world, chosen, List.of(one, other));
        List<World.Commit> commits = world.commitsOf(chosen);
        List<Host> replicas = Arrays.stream(world.hosts)
                .filter(host -> world.scenario.isReplica(host) && host.id != chosen.id)
                .toList();
        List<Long> kept = flaw == Flaw.KEEPS_A_SILENT_REPLICA
                ? replicas.stream().map(host -> host.id + 1L).toList()
                : keptReplicas(world, chosen, List.of(one, other));
        goOnAlone(world, chosen);
        for (Host replica : replicas) {
            boolean follows = follows(replica, chosen, kept);
            boolean hasMore = commits.stream()
                    .map(World.Commit::entry)
                    .anyMatch(entry -> entry.isWrite() && replica.disk.holds(entry) && !chosen.disk.holds(entry));
            world.require(!follows || !hasMore, Property.RECOVERY_KEEPS_WHAT_SURVIVED);
            world.require(follows || (replica.id != one.id && replica.id != other.id), Property.KEPT_REPLICA_FOLLOWS);
        }
    }

    private static List<Long> keptReplicas(World world, Host chosen, List<Host> survivors) {
        List<ListedMember> listed = Arrays.stream(world.hosts)
                .map(host -> new ListedMember(host.id + 1L, host.id, false, true, "", world.scenario.isReplica(host)))
                .toList();
        List<PodStatus> pods = Arrays.stream(world.hosts)
                .map(host -> survivors.contains(host)
                        ? new PodStatus(
                                "m" + host.id,
                                PodStatus.State.NO_QUORUM,
                                1,
                                host.id + 1L,
                                null,
                                listed,
                                "",
                                null,
                                false,
                                LostWrites.NONE,
                                List.of())
                        : PodStatus.waiting("m" + host.id, null))
                .toList();
        return RecoveryRule.keptReplicas(List.of(), chosen.id, new Survey(pods, pods.size())).stream()
                .map(PodStatus::memberId)
                .toList();
    }

    /** The replica queries the recovered member, and another of its timeline that still has the old member list. */
    private boolean follows(Host replica, Host recovered, List<Long> kept) {
        MemberTimeline own = timeline(replica);
        MemberTimeline leader = timeline(recovered)
                .with(MEMBERS.stream()
                        .filter(member -> member.memberId() == recovered.id + 1L || kept.contains(member.memberId()))
                        .toList());
        MemberRecord third = MEMBERS.get(recovered.id == 0 ? 1 : 0);
        MemberTimeline joining = flaw == Flaw.BELIEVES_ANY_LIST_OF_THE_NEW_TIMELINE
                ? timeline(recovered)
                : new MemberTimeline(1, recovered.origin(), third.memberId(), third.peerUrls(), MEMBERS, 0);
        return Stream.of(leader, joining)
                .anyMatch(other ->
                        LineageRule.isKept(own, other.memberId(), new LineageReport(other, recovered.disk.lineage)));
    }

    /** From a backup that has the first entry only. */
    void restore(World world, Host host) {
        host.disk.keep(Math.min(1, host.commit));
        goOnAlone(world, host);
    }

    private void goOnAlone(World world, Host host) {
        host.disk.lineage = host.disk.lineage.after(timeline(host));
        if (flaw != Flaw.RECOVERY_KEEPS_ORIGIN) {
            host.disk.origin = world.draw(Status.SETTLED);
        }
        host.commit = 0;
        host.disk.checkpoint = 0;
        Replication.lead(world, host, host.term() + 1);
        world.commit(host, host.bit(), host.disk.log.size());
        world.apply(host, host.disk.log.size());
        host.leads = false;
    }

    /** A member queries the listed address of one that was recovered, restored or declared lost. */
    void query(World world, Host self, Host peer) {
        Lineage lineage = peer.disk.lineage;
        MemberTimeline lostTo =
                LineageRule.lostTo(timeline(self), peer.id + 1L, new LineageReport(timeline(peer), lineage));
        if (lostTo != null && flaw != Flaw.LOST_MEMBER_SERVES) {
            self.disk.lineage = self.disk.lineage.withLostTo(lostTo);
            self.leads = false;
        }
        MemberTimeline recovery =
                peer.disk.isLost() ? lineage.lostTo() : lineage.superseded().get(0);
        boolean wasGivenUp = recovery.origin().matches(self.origin()) && recovery.memberId() != self.id + 1L;
        world.require(self.disk.isLost() == wasGivenUp, Property.ONLY_LOST_MEMBERS_STOP);
    }

    /** A copy of the peer's disk has removed the member in staging, and the member's query is misrouted to it. */
    void queryCopy(World world, Host self, Host peer) {
        MemberTimeline copy = flaw == Flaw.COPY_PASSES_FOR_ITS_ORIGINAL
                ? timeline(peer)
                : timeline(peer).at(List.of("http://staging"));
        LineageReport answer =
                new LineageReport(copy, Lineage.NONE.after(copy), new MemberFacts(true, 0, List.of(), List.of()));
        world.require(
                LineageRule.lostTo(timeline(self), peer.id + 1L, answer) == null
                        && !LineageRule.provesRemoval(timeline(self), peer.id + 1L, answer, 0),
                Property.COPY_LEAVES_ORIGINAL_ALONE);
    }

    /** {@code stele continue}, which gives up the entries that no member has any more. */
    void continueFrom(World world, Host chosen, List<Host> running) {
        List<Host> all = running.stream()
                .filter(host -> chosen.lists(host) || flaw != Flaw.CONTINUES_WITHOUT_UNLISTED_MEMBERS)
                .filter(host -> !world.scenario.isReplica(host) || flaw != Flaw.CONTINUE_IGNORES_A_RUNNING_REPLICA)
                .toList();
        ContinueRule rule = new ContinueRule(
                Membership.ofVoters(running.stream()
                        .filter(all::contains)
                        .filter(host -> !chosen.hasState() || chosen.members().isVoter(host))
                        .mapToLong(host -> host.id + 1L)
                        .toArray()),
                all.stream()
                        .filter(host -> chosen.hasState() && !chosen.members().isVoter(host))
                        .map(host -> host.id + 1L)
                        .toList(),
                all.stream().map(this::report).toList());
        if (flaw == Flaw.CONTINUES_FROM_ANY_MEMBER ? rule.awaitsLostWrites() : rule.permits(chosen.id + 1L)) {
            all.forEach(host -> world.takePart(host, chosen.origin()));
            requireAllThatSurvived(world, chosen, running);
            List<World.Commit> own = world.commitsOf(chosen);
            world.commits = world.commits.stream()
                    .filter(commit -> !own.contains(commit) || chosen.disk.holds(commit.entry()))
                    .toList();
            for (Host host : all) {
                host.follow(rule.freeTerm());
                host.disk.vote = host.id;
                host.hasContinued = true;
                if (world.scenario == Scenario.GIVEN_UP_DISKS) {
                    Arrays.fill(host.disk.rememberedPeriod, 0); // only the numbers to come can show a given-up disk
                }
                if (flaw != Flaw.CONTINUE_KEEPS_INCARNATIONS) {
                    host.disk.incarnation = host.incarnation().pastGivenUpDisks();
                }
            }
            Replication.lead(world, chosen, rule.freeTerm());
            chosen.leads = false;
            Replication.liftReachedFloor(world, chosen);
        }
    }

    static void requireAllThatSurvived(World world, Host chosen, List<Host> survivors) {
        for (World.Commit commit : world.commitsOf(chosen)) {
            boolean hasSurvived =
                    commit.entry().isWrite() && survivors.stream().anyMatch(host -> host.disk.holds(commit.entry()));
            world.require(!hasSurvived || chosen.disk.holds(commit.entry()), Property.RECOVERY_KEEPS_WHAT_SURVIVED);
        }
    }

    MemberReport report(Host host) {
        LogEnd floor = host.disk.hasFloor() ? new LogEnd(host.disk.floorTerm, host.disk.floorIndex) : LogEnd.EMPTY;
        boolean isSettled = !host.origin().isProvisional();
        boolean counts = isSettled && (!host.isForked() || flaw == Flaw.FORKED_LOG_COUNTS_AS_NEWEST);
        boolean mayRecover = isSettled && host.members().contains(host) && host.lastIndex() > 0;
        boolean mayLead = counts && host.members().isVoter(host);
        return new MemberReport(
                host.id + 1L,
                host.term(),
                counts ? host.disk.end() : LogEnd.EMPTY,
                floor,
                mayLead,
                mayRecover,
                host.leads,
                MemberReport.hashOf(host.members().membership()));
    }

    static MemberTimeline timeline(Host host) {
        return new MemberTimeline(
                1, host.origin(), host.id + 1L, MEMBERS.get(host.id).peerUrls(), MEMBERS, FeatureLevel.CURRENT);
    }
}
