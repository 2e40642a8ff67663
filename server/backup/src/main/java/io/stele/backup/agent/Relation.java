package io.stele.backup.agent;

/** How the end of a series relates to this member's log. */
public enum Relation {
    /** The member had this very state. */
    SAME,
    /** The member's WAL has the same entry there, but the member no longer knows the digest after it. */
    SAME_ENTRY,
    /** The member has not applied that index yet. */
    AHEAD,
    /** The member has neither the entry nor the digest any more. */
    FORGOTTEN,
    DIFFERENT
}
