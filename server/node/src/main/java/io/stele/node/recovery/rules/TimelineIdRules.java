package io.stele.node.recovery.rules;

import io.stele.storage.wal.TimelineId;
import io.stele.storage.wal.TimelineId.Status;

/**
 * When a member's {@link TimelineId} changes.
 *
 * <ol>
 *   <li>A new or restored data directory draws a provisional timeline ID.
 *   <li>A provisional member takes its leader's timeline ID, after it has dropped the entries of any other.
 *   <li>A member that knows an entry to be committed settles its timeline ID, because a quorum has it too.
 * </ol>
 */
public final class TimelineIdRules {
    private TimelineIdRules() {}

    /** The timeline ID of a member that knows an entry of its timeline to be committed. */
    public static TimelineId afterCommit(TimelineId timelineId) {
        return timelineId.isProvisional() ? timelineId.with(Status.SETTLED) : timelineId;
    }

    /** Whether a member may still take this timeline ID. */
    public static boolean mayAdopt(LocalMember self, TimelineId other) {
        return self.nextTimelineId().isProvisional()
                && (!self.hasCommitted() || self.timelineId().matches(other));
    }
}
