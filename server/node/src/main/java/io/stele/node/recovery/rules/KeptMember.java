package io.stele.node.recovery.rules;

import io.stele.storage.wal.TimelineId;

/**
 * A member that stays in the cluster through a recovery, and the log that the recovery has compared with its own.
 *
 * @param timeline of that log
 * @param replacesVoter whether it is a standby that becomes a voter, in place of a lost one
 */
public record KeptMember(long memberId, TimelineId timeline, LogEnd log, boolean replacesVoter) {
    /** An index and a term identify a log only within one timeline. */
    boolean is(MemberTimeline member, LogEnd presentLog) {
        return memberId == member.memberId() && timeline.matches(member.timelineId()) && log.equals(presentLog);
    }
}
