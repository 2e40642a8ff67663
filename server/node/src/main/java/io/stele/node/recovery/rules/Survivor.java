package io.stele.node.recovery.rules;

import io.stele.storage.wal.TimelineId;

/**
 * What a recovery needs to know of one member's disk.
 *
 * @param isFenced whether its state is damaged or has diverged. Its log still shows which writes a recovery from
 *     another member would lose, but no cluster can continue from it.
 * @param space null if it is not known, as of a member of release 0.10.0
 * @param timelines the earlier recoveries and restores that the member has reported; none if it is stopped
 */
public record Survivor(
        TimelineId timelineId, LogEnd log, boolean isFenced, DiskSpace space, SupersededTimelines timelines) {
    public Survivor(TimelineId timelineId, LogEnd log, boolean isFenced, DiskSpace space) {
        this(timelineId, log, isFenced, space, SupersededTimelines.NONE);
    }

    public Survivor(TimelineId timelineId, LogEnd log, boolean isFenced) {
        this(timelineId, log, isFenced, null);
    }

    public Survivor with(DiskSpace known) {
        return new Survivor(timelineId, log, isFenced, known, timelines);
    }

    public Survivor after(SupersededTimelines known) {
        return new Survivor(timelineId, log, isFenced, space, known);
    }

    public boolean isDeclaredLost() {
        return timelines.lostTo() != null;
    }

    /** Whether a recovery or restore has led from that member's timeline to this one's. */
    public boolean supersedes(Survivor other) {
        return timelines.superseded().stream()
                .anyMatch(former -> former.timelineId().matches(other.timelineId));
    }

    /** The same words in a running member's status and in {@code stele check}. */
    public String describe() {
        return "the log ends at " + log + (isFenced ? ", but the state is damaged: recover from another member" : "");
    }
}
