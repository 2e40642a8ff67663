package io.stele.consensus;

/** A member's election priority. The node sets it from what the core cannot see: the health of its disk and state. */
public enum ElectionPriority {
    NORMAL,
    /** Low priority: the member campaigns, but marks its pre-votes so that members of normal priority go first. */
    LOW,
    /** Ineligible: the member never campaigns, but still votes and replicates. */
    INELIGIBLE
}
