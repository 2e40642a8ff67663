package io.stele.node.recovery.rules;

/** What the search checks. {@code docs/design/safety.md} states each in full. */
enum Property {
    ONE_LEADER_PER_TERM,
    COMMITTED_ENTRIES_STAY,
    TIMELINES_STAY_APART,
    FLOOR_HOLDS_UNTIL_REPAIRED,
    RECOVERY_KEEPS_WHAT_SURVIVED,
    ONLY_LOST_MEMBERS_STOP,
    KEPT_MEMBER_FOLLOWS,
    TERMS_RISE_ON_DISK,
    REACHED_MEMBER_STOPS_SERVING,
    SOLE_VOTER_KEEPS_ITS_DATA,
    NO_FALSE_ROLLBACK,
    INTACT_MAJORITY_SERVES,
    REPLICA_FORCES_NO_ELECTION,
    ONLY_REMOVED_MEMBERS_STOP,
    COPY_LEAVES_ORIGINAL_ALONE,
    NAMED_COMMAND_WORKS;

    /** Whether the property depends on the assumptions about failures. */
    boolean needsAssumptions() {
        return this != TIMELINES_STAY_APART && this != TERMS_RISE_ON_DISK;
    }
}
