package io.stele.consensus;

/**
 * How readily a member campaigns. The node derives it from the member's {@link WriteDelay}. Safety does not depend on
 * it: see {@link Leadership#mayCampaign}.
 */
public enum ElectionPriority {
    NORMAL,
    /** Low priority: the member campaigns, but marks its pre-votes so that members of normal priority go first. */
    LOW,
    /** The member campaigns only if its leader transfers leadership to it. */
    ON_TRANSFER,
    /** Ineligible: the member never campaigns, but still votes and replicates. */
    INELIGIBLE
}
