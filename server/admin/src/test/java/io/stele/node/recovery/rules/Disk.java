package io.stele.node.recovery.rules;

import io.stele.consensus.VoteFloor;
import io.stele.storage.wal.TimelineId;
import java.util.List;

/** A model member's data directory. */
final class Disk {
    /** {@code timeline} tells apart entries of the same index and term, which no real member can. */
    record Logged(int index, long term, boolean isWrite, int timeline, Members change) {
        /** An entry that changes no membership. */
        Logged(int index, long term, boolean isWrite, int timeline) {
            this(index, term, isWrite, timeline, null);
        }
    }

    static final int NO_VOTE = -1;

    TimelineId timelineId;
    long term;
    int vote = NO_VOTE;

    /** All entries, with those that only the state has. */
    List<Logged> log = List.of();

    /** The configuration before the first entry. */
    Members initial = Members.THREE;

    int firstIndex = 1;
    int checkpoint;
    long floorIndex;
    long floorTerm;
    long incarnation;
    final long[] remembered = new long[World.SIZE_MAX];

    /** A bit for each peer whose remembered incarnation is of its current process. */
    int rememberedProcesses;

    /** A bit for each peer that was provisional in its remembered incarnation. */
    int rememberedProvisional;

    /** For the checks: the last period of service on this disk, and that of each peer. */
    int period;

    final int[] rememberedPeriod = new int[World.SIZE_MAX];
    SupersededTimelines timelines = SupersededTimelines.NONE;

    /** Whether it is in the timeline of a recovery or a restore that the search does not follow any further. */
    boolean hasLeft;

    Disk(TimelineId timelineId) {
        this.timelineId = timelineId;
    }

    Disk copy() {
        Disk copy = new Disk(timelineId);
        copy.term = term;
        copy.vote = vote;
        copy.log = log;
        copy.initial = initial;
        copy.firstIndex = firstIndex;
        copy.checkpoint = checkpoint;
        copy.floorIndex = floorIndex;
        copy.floorTerm = floorTerm;
        copy.incarnation = incarnation;
        copy.rememberedProcesses = rememberedProcesses;
        copy.rememberedProvisional = rememberedProvisional;
        copy.period = period;
        copy.timelines = timelines;
        copy.hasLeft = hasLeft;
        System.arraycopy(remembered, 0, copy.remembered, 0, World.SIZE_MAX);
        System.arraycopy(rememberedPeriod, 0, copy.rememberedPeriod, 0, World.SIZE_MAX);
        return copy;
    }

    /** Negative beyond the log's end. */
    long termAt(long index) {
        return index == 0
                ? 0
                : index > log.size() ? -1 : log.get((int) index - 1).term();
    }

    LogEnd end() {
        return new LogEnd(termAt(log.size()), log.size());
    }

    boolean holds(Logged entry) {
        return entry.index() <= log.size() && log.get(entry.index() - 1).equals(entry);
    }

    void append(Logged entry) {
        log = World.plus(log, entry);
    }

    void keep(int count) {
        log = List.copyOf(log.subList(0, count));
    }

    boolean hasFloor() {
        return floorTerm != 0;
    }

    void raiseFloor(long index, long indexTerm) {
        if (VoteFloor.reaches(floorIndex, floorTerm, index, indexTerm)) {
            floorIndex = index;
            floorTerm = indexTerm;
        }
    }

    boolean isLost() {
        return timelines.lostTo() != null;
    }
}
