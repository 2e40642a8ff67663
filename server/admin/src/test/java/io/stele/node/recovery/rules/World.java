package io.stele.node.recovery.rules;

import io.stele.storage.wal.TimelineId;
import io.stele.storage.wal.TimelineId.Status;
import java.util.ArrayList;
import java.util.List;

/** One state of the model: the members, and what the checks remember of the past. */
final class World {
    static final int SIZE_MAX = 4;

    /** Stands for the timeline in the entries of a {@linkplain Host#isStray stray} member, which belong to none. */
    static final int STRAY = 1 << 15;

    record Election(int timeline, long term, int leader) {}

    /** {@code quorum} has a bit for each member that the leader has counted. */
    record Commit(int timeline, Disk.Logged entry, long term, int quorum) {}

    /** The steps that led to a state, last first. */
    record Trace(String step, Trace before) {
        @Override
        public String toString() {
            return (before == null ? "" : before.toString()) + "\n  " + step;
        }
    }

    final Host[] hosts;
    final Scenario scenario;
    List<Election> elections = List.of();
    List<Commit> commits = List.of();

    /** If the first host is a copy at another address: its original, which no step may change. Otherwise null. */
    Host original;

    int writeCount;
    boolean hasLostDisk;
    Trace trace;

    /** The outcomes of the last step. The search goes no further from either. */
    Property violated;

    boolean breaksAssumption;

    /** The timeline IDs that matter to other members. A timeline ID's place here is its bit in a set of timelines. */
    List<Long> usedTimelineIds = List.of();

    private long drawCount;

    World(Scenario scenario) {
        this.scenario = scenario;
        hosts = new Host[scenario.hostCount()];
    }

    World copy() {
        World copy = new World(scenario);
        for (Host host : hosts) {
            copy.hosts[host.id] = host.copy();
        }
        copy.elections = elections;
        copy.commits = commits;
        copy.original = original;
        copy.writeCount = writeCount;
        copy.hasLostDisk = hasLostDisk;
        copy.trace = trace;
        copy.usedTimelineIds = usedTimelineIds;
        copy.drawCount = drawCount;
        return copy;
    }

    /** The last configuration that any leader has committed. */
    Members members() {
        Members members = scenario.configurations.get(0);
        for (Commit commit : commits) {
            members = commit.entry().change() == null ? members : commit.entry().change();
        }
        return members;
    }

    /** A member starts once its addition is committed, and keeps running after its removal. */
    boolean isRunning(Host host) {
        return scenario.configurations.get(0).contains(host) || members().contains(host);
    }

    TimelineId draw(Status status) {
        return new TimelineId(++drawCount, status);
    }

    /** A timeline ID's bit in a set of timelines. The lowest is that of the legacy timeline ID. */
    int timeline(TimelineId timelineId) {
        if (timelineId.id() != 0 && !usedTimelineIds.contains(timelineId.id())) {
            usedTimelineIds = plus(usedTimelineIds, timelineId.id());
        }
        return 1 << (usedTimelineIds.indexOf(timelineId.id()) + 1);
    }

    /** Whether the follower's last entry is of its current term, which that member has led. */
    boolean hasFollowed(Host follower, Host leader) {
        return follower.lastTerm() == follower.term()
                && follower.lastIndex() >= follower.firstIndex()
                && elections.contains(new Election(timeline(follower.timelineId()), follower.term(), leader.id));
    }

    private long leaderCount(int timeline, long term) {
        return elections.stream()
                .filter(each -> (each.timeline() & timeline) != 0 && each.term() == term)
                .count();
    }

    /** A member that has lost its disk is assumed to meet a peer that can tell, before it takes part again. */
    void takePart(Host host, TimelineId timelineId) {
        int timeline = timeline(timelineId);
        assume((host.forgot & timeline) == 0);
        host.tookPartIn |= timeline;
    }

    void onElected(Host leader) {
        int timeline = timeline(leader.timelineId());
        require(leaderCount(timeline, leader.term()) == 0, Property.ONE_LEADER_PER_TERM);
        elections = plus(elections, new Election(timeline, leader.term(), leader.id));
        for (Commit commit : commitsOf(leader)) {
            require(
                    commit.term() > leader.term() || leader.disk.holds(commit.entry()),
                    Property.COMMITTED_ENTRIES_STAY);
        }
    }

    /** The leader commits its entries up to an index, and acknowledges the writes among them. */
    void commit(Host leader, int quorum, int index) {
        for (Disk.Logged entry : leader.disk.log.subList(0, index)) {
            if (commitsOf(leader).stream().noneMatch(commit -> commit.entry().index() == entry.index())) {
                commits = plus(commits, new Commit(timeline(leader.timelineId()), entry, leader.term(), quorum));
            }
        }
    }

    /** A member's state consists of the entries that its timeline has committed, so it skips no write. */
    void apply(Host host, int index) {
        for (; host.commit < index; host.commit++) {
            if (host.disk.log.get(host.commit).change() != null) {
                host.disk.checkpoint = host.commit + 1; // as the saved commit index does
                host.hasPeriod = false;
            }
        }
        List<Commit> committed = host.commit == 0 ? List.of() : commitsOf(host);
        for (Disk.Logged entry : host.disk.log.subList(0, host.commit)) {
            require(
                    entry.timeline() == 0
                            || committed.stream()
                                    .anyMatch(commit -> commit.entry().equals(entry)),
                    Property.COMMITTED_ENTRIES_STAY);
        }
    }

    void liftFloor(Host host) {
        host.disk.floorIndex = 0;
        host.disk.floorTerm = 0;
        for (Commit commit : commitsOf(host)) {
            require(
                    (commit.quorum() & 1 << host.id) == 0 || host.disk.holds(commit.entry()),
                    Property.FLOOR_HOLDS_UNTIL_REPAIRED);
        }
    }

    List<Commit> commitsOf(Host host) {
        int timeline = timeline(host.timelineId());
        List<Commit> own = new ArrayList<>();
        for (Commit commit : commits) {
            if ((commit.timeline() & timeline) != 0) {
                own.add(commit);
            }
        }
        return own;
    }

    void assume(boolean holds) {
        breaksAssumption |= !holds && scenario.keepsAssumptions();
    }

    void require(boolean holds, Property property) {
        if (!holds
                && violated == null
                && !breaksAssumption
                && (scenario.keepsAssumptions() || !property.needsAssumptions())) {
            violated = property;
        }
    }

    static <T> List<T> plus(List<T> list, T element) {
        List<T> longer = new ArrayList<>(list);
        longer.add(element);
        return longer;
    }
}
