package io.stele.node.lineage;

/**
 * A member's answer to a {@link LineageQuery}.
 *
 * @param facts null or empty in a file
 */
public record LineageReport(MemberTimeline member, Lineage lineage, MemberFacts facts) {
    public LineageReport(MemberTimeline member, Lineage lineage) {
        this(member, lineage, null);
    }
}
