package io.stele.server.node.identity;

/** A rule outside {@link PeerAdmission} that the search can remove, with a scenario that then fails. */
enum Flaw {
    /** As up to 0.6.0. */
    START_RAISES_INCARNATION(Scenario.OLD_IMAGES),
    /** As up to 0.6.0. */
    RECOVERY_COMPARES_COMMIT_INDEXES(Scenario.RECOVERIES),
    /** As in 0.6.0. */
    LOST_MEMBER_SERVES(Scenario.RECOVERIES),
    /** As in 0.6.0. */
    KEEPS_ENTRIES_FOR_LEGACY_ORIGIN(Scenario.OLDER_RELEASE_AFTER_A_SPLIT_VOTE),
    /** As in 0.6.0. */
    LEADS_OLDER_RELEASE_WHILE_PROVISIONAL(Scenario.OLDER_RELEASE_AFTER_A_SPLIT_VOTE),
    /** As in 0.6.0. */
    CUT_WAL_HIDES_COMMIT(Scenario.BOOTSTRAPS_WITH_CUT_WALS),
    KEEPS_ENTRIES_FOR_ANY_ORIGIN(Scenario.BOOTSTRAPS),
    WRITES_WHILE_PROVISIONAL(Scenario.BOOTSTRAPS),
    NO_FLOOR_AFTER_CUT(Scenario.CUT_WALS),
    FLOOR_LIFTED_BY_ANY_COMMIT_INDEX(Scenario.CUT_WALS),
    NO_FLOOR_AFTER_ROLLBACK(Scenario.LOST_DISKS),
    ROLLED_BACK_PEER_COUNTS(Scenario.DISKS_OF_TWO_AGES),
    NO_ABSTENTION(Scenario.LOST_DISKS),
    RECOVERY_KEEPS_ORIGIN(Scenario.RECOVERIES),
    COPY_PASSES_FOR_ITS_ORIGINAL(Scenario.RECOVERIES),
    CONTINUES_FROM_ANY_MEMBER(Scenario.LOST_DISKS);

    final Scenario scenario;

    Flaw(Scenario scenario) {
        this.scenario = scenario;
    }
}
