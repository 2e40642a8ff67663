package io.stele.node.recovery.rules;

import io.stele.storage.wal.TimelineId;
import io.stele.storage.wal.TimelineId.Status;
import io.stele.storage.wal.WalSalvage;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/** All that can happen in a scenario. */
final class Steps {
    interface Condition {
        boolean holds(World world, Host a, Host b);
    }

    interface Effect {
        void apply(World world, Host a, Host b);
    }

    record Step(String name, int a, int b, Condition condition, Effect effect) {}

    final List<Step> ordinary = new ArrayList<>();
    final List<Step> faults = new ArrayList<>();
    final Progress progress;
    final Waits waits;
    private final Scenario scenario;
    private final Flaw flaw;
    private final Handshakes handshakes;
    private final Replication raft;
    private final Recoveries recoveries;
    private final Copies copies;
    private final Removals removals;

    /** {@code flaw} is null for none. */
    Steps(Scenario scenario, Flaw flaw) {
        this.scenario = scenario;
        this.flaw = flaw;
        copies = new Copies(flaw);
        removals = new Removals(flaw);
        handshakes = new Handshakes(flaw, copies);
        raft = new Replication(flaw, Flaw.admissionWith(flaw), handshakes);
        progress = new Progress(this, handshakes);
        Surveys surveys = new Surveys(flaw, handshakes);
        recoveries = new Recoveries(flaw, surveys, handshakes);
        waits = new Waits(this, surveys, recoveries);
        addOrdinarySteps();
        if (scenario.changesMembers()) {
            addChanges();
            addQueries();
        }
        addDiskFaults();
        addNetworkFaults();
        addRecoveries();
    }

    World start() {
        World world = new World(scenario);
        for (int id = 0; id < scenario.hostCount(); id++) {
            world.hosts[id] = new Host(id);
            world.hosts[id].disk = newDisk(world, world.hosts[id]);
            if (scenario.start == Scenario.Start.LEGACY) {
                world.hosts[id].disk.timelineId = TimelineId.LEGACY;
            }
        }
        Arrays.stream(world.hosts).forEach(host -> handshakes.start(world, host));
        if (scenario.start.isServing) {
            serve(world);
        }
        Host first = world.hosts[0];
        switch (scenario.start) {
            case IMAGED, THREE_AND_A_REPLICA, TWO_AND_A_REPLICA, TWO_AND_A_FUTURE_VOTER -> imageAll(world);
            case RECOVERED -> recoverAndServe(world);
            case ALONE_AND_IMAGED -> first.image = first.disk.copy();
            case WITH_LEARNER_AND_IMAGED -> {
                proposeNext(world, first);
                replicate(world, first, world.hosts[1]);
                meetAll(world);
                first.image = first.disk.copy();
            }
            case COPIED -> copy(world, first);
            case COPIED_AFTER_AN_ADDITION -> {
                proposeNext(world, first);
                copy(world, first);
            }
            default -> {} // the start is complete
        }
        return world;
    }

    /** From now on the host stands for a copy, which has just started at another address. */
    private void copy(World world, Host host) {
        world.original = host.copy();
        handshakes.start(world, host);
        raft.campaign(world, host, List.of());
    }

    private void proposeNext(World world, Host leader) {
        raft.change(world, leader, Replication.nextChange(world, leader));
    }

    private void serve(World world) {
        Host leader = world.hosts[0];
        meetAll(world);
        leader.follow(1);
        campaign(world, leader, world.hosts[1]);
        leader.disk.timelineId = TimelineIdRules.afterCommit(leader.timelineId());
        while (running(world).stream().anyMatch(host -> host.commit == 0)) {
            for (int id = 1; id < (scenario.hasReplica() ? scenario.hostCount() : 3); id++) {
                replicate(world, leader, world.hosts[id]);
            }
        }
    }

    private void imageAll(World world) {
        Arrays.stream(world.hosts).forEach(Steps::takeImage);
        meetAll(world);
    }

    /** The old timeline has served for some minutes, so its numbers are above those of the new one. */
    private void recoverAndServe(World world) {
        List<Host> all = running(world);
        for (int minute = 0; minute < 3; minute++) {
            all.forEach(host -> host.isRiseDue = true);
            meetAll(world);
        }
        Host leader = world.hosts[0];
        recoveries.recover(world, leader, all);
        handshakes.start(world, leader);
        for (Host member : all.subList(1, all.size())) {
            member.image = member.disk.copy();
            recoveries.query(world, member, leader);
        }
        campaign(world, leader, all);
        all.forEach(member -> replicateIfListed(world, leader, member));
        all.forEach(member -> replicateIfListed(world, leader, member));
    }

    static List<Host> running(World world) {
        return Arrays.stream(world.hosts).filter(world::isRunning).toList();
    }

    private void meetAll(World world) {
        meetAll(world, running(world));
    }

    void meetAll(World world, List<Host> hosts) {
        int pairCount = hosts.size() * (hosts.size() - 1) / 2;
        for (int pair = 0; pair < pairCount; pair++) {
            int distance = 1 + pair / hosts.size();
            handshakes.meet(world, hosts.get(pair % hosts.size()), hosts.get((pair + distance) % hosts.size()));
        }
    }

    private static void takeImage(Host host) {
        host.image = host.disk.copy();
        host.isRiseDue = true;
    }

    private void addOrdinarySteps() {
        add(null, "A meets B", (world, a, b) -> areServing(a, b), handshakes::meet);
        add(null, "A asks B for its vote", this::mayCampaign, this::campaign);
        add(null, "A replicates to B", Steps::leads, this::replicate);
        add(
                null,
                "A takes a write",
                (world, a, b) -> a.leads && !a.isStray && world.writeCount < scenario.writeCount,
                (world, a, b) -> raft.write(world, a));
    }

    private void addChanges() {
        add(
                null,
                "A proposes the next change",
                (world, a, b) -> Replication.nextChange(world, a) != null && copies.admitsMembers(world, a),
                (world, a, b) -> proposeNext(world, a));
        add(
                null,
                "A gives the copy its own URL",
                (world, a, b) -> Replication.mayChange(a) && Copies.listsOriginal(world, a),
                (world, a, b) -> raft.change(world, a, a.members().withUpdate(true)));
        add(
                null,
                "A elects itself",
                (world, a, b) -> a.isSoleVoter() && !a.leads && (a.forgot != 0 || mayCampaign(world, a, a)),
                (world, a, b) -> raft.campaign(world, a, List.of()));
        add(null, "A has its data moved away", (world, a, b) -> a.isForked(), (world, a, b) -> moveDataAway(world, a));
        add(
                null,
                "A asks all but B for their votes",
                (world, a, b) -> a.members().voterCount() > 3 && mayCampaign(world, a, b),
                (world, a, b) -> campaign(
                        world,
                        a,
                        running(world).stream().filter(host -> host.id != b.id).toList()));
        add(Fault.OVERTAKEN_ANSWER, "A leads B before their handshake ends", Steps::leads, (world, a, b) -> {
            if (!a.isAnswered || !b.isAnswered) {
                raft.heartbeat(world, a, b);
                raft.replicate(world, a, b, a.report());
            }
        });
    }

    /** The member then starts as one of an existing cluster. */
    void moveDataAway(World world, Host host) {
        Disk empty = new Disk(world.draw(Status.PROVISIONAL));
        empty.initial = Members.NONE;
        replace(world, host, empty);
    }

    /** These steps change nothing unless they break a property. */
    private void addQueries() {
        Condition asks = (world, a, b) -> world.isRunning(a) && world.isRunning(b) && a.lists(b);
        add(null, "A asks B whether it was removed", asks, removals::ask);
        add(
                null,
                "the old disk of B removes A, which asks it",
                (world, a, b) -> asks.holds(world, a, b) && b.isStray && b.leads && b.isRiseDue && b.lists(a),
                removals::askAfterStrayRemoval);
        add(
                null,
                "A offers a snapshot to B, which has served alone",
                (world, a, b) -> leads(world, a, b) && b.isStray,
                (world, a, b) -> world.require(!raft.reachesState(world, a, b), Property.SOLE_VOTER_KEEPS_ITS_DATA));
        add(
                null,
                "A looks for the copy at its listed URL",
                (world, a, b) -> a.id != 0 && world.isRunning(a) && Copies.listsOriginal(world, a),
                (world, a, b) -> Copies.findOriginal(world, a, handshakes));
    }

    private void addDiskFaults() {
        Condition always = (world, a, b) -> true;
        Condition hasEntries = (world, a, b) -> a.lastIndex() >= a.firstIndex() && !a.disk.hasLeft;
        add(Fault.CRASH, "A crashes or fails to start", always, (world, a, b) -> handshakes.start(world, a));
        add(
                Fault.CRASH,
                "A restarts after a checkpoint",
                always,
                (world, a, b) -> handshakes.start(world, checkpoint(a)));
        add(Fault.CUT_WAL, "A loses its last entry", hasEntries, (world, a, b) -> cut(world, a, false));
        add(Fault.CUT_WAL, "A loses its WAL", hasEntries, (world, a, b) -> cut(world, a, true));
        add(
                Fault.CUT_WAL,
                "A loses its last entry after a checkpoint",
                hasEntries,
                (world, a, b) -> cut(world, checkpoint(a), false));
        add(
                Fault.CUT_WAL,
                "A loses its WAL after a checkpoint",
                hasEntries,
                (world, a, b) -> cut(world, checkpoint(a), true));
        add(Fault.EMPTY_DISK, "A gets a new disk", always, (world, a, b) -> replace(world, a, newDisk(world, a)));
        add(Fault.BOOTSTRAP_AGAIN, "A and B get new disks", (world, a, b) -> a.id < b.id, (world, a, b) -> {
            replace(world, a, newDisk(world, a));
            replace(world, b, newDisk(world, b));
        });
        add(
                Fault.IMAGE,
                "A is imaged, and a minute passes",
                (world, a, b) -> a.image == null && world.isRunning(a) && !a.isStray && isBeforeAChange(world),
                (world, a, b) -> takeImage(a));
        add(
                scenario.has(Fault.REVERT) ? Fault.REVERT : Fault.IMAGE,
                "A returns to its image",
                (world, a, b) -> a.image != null,
                (world, a, b) -> replace(world, a, a.image.copy()));
        add(
                Fault.TWO_AGES,
                "A gets a new disk, and B returns to its image",
                (world, a, b) -> b.image != null,
                (world, a, b) -> {
                    replace(world, a, newDisk(world, a));
                    replace(world, b, b.image.copy());
                });
    }

    private void addNetworkFaults() {
        add(Fault.LATE_MESSAGE, "only the first append of A reaches B", Steps::leads, this::appendOnce);
        add(Fault.LATE_MESSAGE, "A asks B for its vote during their handshake", this::mayCampaign, (world, a, b) -> {
            handshakes.exchange(world, a, b);
            raft.campaign(world, a, List.of(b));
        });
        add(
                Fault.LATE_MESSAGE,
                "A replicates to B, which knows its former timeline ID",
                (world, a, b) -> leads(world, a, b) && a.formerTimelineId != null,
                (world, a, b) -> {
                    PeerTimeline former = new PeerTimeline(
                            a.formerTimelineId, a.formerTimelineId.matches(a.timelineId()) ? a.term() : 0, false);
                    handshakes.meet(world, a, b);
                    if (a.leads) {
                        raft.replicate(world, a, b, former);
                    }
                });
        add(
                Fault.LATE_MESSAGE,
                "A gets an old acknowledgement from B",
                (world, a, b) -> leads(world, a, b) && world.hasFollowed(b, a),
                (world, a, b) -> {
                    handshakes.meet(world, a, b);
                    raft.acknowledge(world, a, b, b.disk.log.size());
                });
        add(Fault.COPY, "A replicates to a copy of B that only it reaches", Steps::leads, (world, a, b) -> {
            Host copy = b.copy();
            copy.isAcknowledged = false;
            copy.isUnlisted = true;
            raft.replicate(world, a, copy, a.report());
        });
    }

    private void addRecoveries() {
        add(
                Fault.RECOVERY,
                "the newer of A and B is recovered",
                (world, a, b) -> areOneCluster(a, b),
                (world, a, b) -> recoveries.recoverNewest(world, List.of(a, b)));
        add(
                Fault.RECOVERY,
                "A is recovered, or a newer one of all",
                (world, a, b) -> running(world).stream().allMatch(host -> areOneCluster(a, host)),
                (world, a, b) -> recoveries.recoverNewest(
                        world,
                        running(world).stream()
                                .sorted(Comparator.comparing(host -> host.id != a.id))
                                .toList()));
        if (scenario == Scenario.KEPT_MEMBERS) {
            add(
                    Fault.RECOVERY,
                    "A is recovered alone",
                    (world, a, b) -> areOneCluster(a, a),
                    (world, a, b) -> recoveries.recoverNewest(world, List.of(a)));
        }
        add(
                Fault.RECOVERY,
                "A is restored",
                (world, a, b) -> areOneCluster(a, a),
                (world, a, b) -> recoveries.restore(world, a));
        add(Fault.COPY, "A queries a recovered copy of B", (world, a, b) -> areServing(a, b), recoveries::queryCopy);
        add(null, "A queries B", (world, a, b) -> !a.disk.hasLeft && knowsOfARecovery(b, a), recoveries::query);
    }

    /** In the timeline of a recovery, only the members of another need to ask for it. */
    private static boolean knowsOfARecovery(Host peer, Host member) {
        return !areServing(peer, peer)
                || (!peer.disk.timelines.superseded().isEmpty()
                        && !peer.timelineId().matches(member.timelineId()));
    }

    /** Adds the step for each member A, and for each other member B if its name has one. */
    private void add(Fault fault, String name, Condition condition, Effect effect) {
        if (fault != null && !scenario.has(fault)) {
            return;
        }
        Effect settling = (world, a, b) -> {
            settle(world);
            effect.apply(world, a, b);
        };
        for (int a = 0; a < scenario.hostCount(); a++) {
            for (int b = 0; b < scenario.hostCount(); b++) {
                if (name.contains("B") == (a != b)) {
                    String named = name.replaceAll("\\bA\\b", "m" + a).replace("B", "m" + b);
                    (fault == null ? ordinary : faults)
                            .add(new Step(named, a, b, condition, fault == null ? settling : effect));
                }
            }
        }
    }

    /** Where the members change, later images are left to the scenarios with fixed members. */
    private boolean isBeforeAChange(World world) {
        int last = scenario.configurations.size() - 1;
        return last == 0 || scenario.configurations.indexOf(world.members().withUpdate(false)) < last;
    }

    static boolean areServing(Host a, Host b) {
        return !a.disk.hasLeft && !a.disk.isLost() && !b.disk.hasLeft && !b.disk.isLost();
    }

    private static boolean areOneCluster(Host a, Host b) {
        return areServing(a, b)
                && !a.timelineId().isProvisional()
                && a.timelineId().matches(b.timelineId());
    }

    private static boolean leads(World world, Host a, Host b) {
        return a.leads && a.members().contains(b) && areServing(a, b);
    }

    private boolean mayCampaign(World world, Host a, Host b) {
        boolean isDue = scenario != Scenario.GROWTH || world.hasLostDisk;
        return isDue && world.elections.size() < scenario.electionCount && !a.disk.hasFloor() && areServing(a, b);
    }

    private void campaign(World world, Host candidate, Host voter) {
        handshakes.meet(world, candidate, voter);
        if (!candidate.isSoleVoter() || !candidate.leads) {
            raft.campaign(world, candidate, List.of(voter));
        }
    }

    /** One peer's answer may be too few for a number to rise, so all meet twice. */
    void campaign(World world, Host candidate, List<Host> connected) {
        meetAll(world, connected);
        meetAll(world, connected);
        raft.campaign(world, candidate, connected);
    }

    void replicateIfListed(World world, Host leader, Host follower) {
        if (leader.id != follower.id && leads(world, leader, follower)) {
            replicate(world, leader, follower);
        }
    }

    /** Repeats the append while the follower only saves the leader's timeline ID or term. */
    private void replicate(World world, Host leader, Host follower) {
        TimelineId timelineId = follower.timelineId();
        long term = follower.term();
        appendOnce(world, leader, follower);
        if (!follower.timelineId().equals(timelineId) || follower.term() != term) {
            replicate(world, leader, follower);
        }
    }

    private void appendOnce(World world, Host leader, Host follower) {
        handshakes.meet(world, leader, follower);
        if (leader.leads) {
            raft.replicate(world, leader, follower, leader.report());
        }
    }

    /** A member begins to settle in the duty cycle of the commit, so only a fault comes between the two. */
    private static void settle(World world) {
        for (Host host : world.hosts) {
            if (host.timelineId().isProvisional() && host.hasCommitted()) {
                Handshakes.saveTimelineId(world, host, TimelineIdRules.afterCommit(host.timelineId()));
            }
        }
    }

    private static Host checkpoint(Host host) {
        host.disk.checkpoint = host.commit;
        return host;
    }

    /** As {@code StorageRecovery} does. */
    private void cut(World world, Host host, boolean isWhole) {
        Disk disk = host.disk;
        if (flaw != Flaw.NO_FLOOR_AFTER_CUT) {
            disk.raiseFloor(isWhole ? WalSalvage.UNKNOWN : host.lastIndex(), isWhole ? host.term() : host.lastTerm());
        }
        if (disk.checkpoint > 0 && flaw != Flaw.CUT_WAL_HIDES_COMMIT) {
            disk.timelineId = TimelineIdRules.afterCommit(disk.timelineId);
        }
        int kept = isWhole ? 0 : disk.log.size() - 1;
        disk.keep(Math.max(kept, disk.checkpoint));
        disk.firstIndex = kept < disk.checkpoint ? disk.checkpoint + 1 : disk.firstIndex;
        handshakes.start(world, host);
        Replication.liftReachedFloor(world, host);
    }

    private Disk newDisk(World world, Host host) {
        Disk disk = new Disk(scenario.keepsAssumptions() ? world.draw(Status.PROVISIONAL) : TimelineId.LEGACY);
        Members first = scenario.configurations.get(0);
        disk.initial = first.contains(host) ? first : Members.NONE;
        if (first.voters() == host.bit()) {
            disk.timelineId = TimelineIdRules.afterCommit(disk.timelineId); // a sole voter needs no agreement
        }
        if (scenario.start == Scenario.Start.RESTORED) {
            disk.append(new Disk.Logged(1, 2, true, 0));
            disk.term = 2;
            disk.checkpoint = 1;
            disk.firstIndex = 2;
        } else if (scenario.start == Scenario.Start.SPLIT_VOTE) {
            disk.term = 1;
        }
        return disk;
    }

    private void replace(World world, Host host, Disk disk) {
        world.hasLostDisk = true;
        host.disk = disk;
        if (!scenario.keepsAssumptions()) {
            Arrays.stream(world.hosts).forEach(peer -> peer.disk.remembered[host.id] = 0);
        }
        host.forgot = host.tookPartIn;
        host.isUnacknowledged = false;
        host.isStray = false;
        handshakes.start(world, host);
    }
}
