package io.stele.node.recovery.rules;

/**
 * A member's answer to a {@link TimelineQuery}.
 *
 * @param facts null or empty in a file
 */
public record TimelineReport(MemberTimeline member, SupersededTimelines timelines, MemberFacts facts) {
    public TimelineReport(MemberTimeline member, SupersededTimelines timelines) {
        this(member, timelines, null);
    }
}
