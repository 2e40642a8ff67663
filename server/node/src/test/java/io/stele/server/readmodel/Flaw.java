package io.stele.server.readmodel;

/** A condition that is left out, with a scenario in which a stale read then stands. */
enum Flaw {
    LEADER_ALONE_SUFFICES(Scenario.ONE_ELECTION),
    ANY_TERM_COUNTS(Scenario.ONE_ELECTION),
    MEMBER_COUNTS_TWICE(Scenario.ONE_ELECTION),
    READER_MAY_LAG(Scenario.ONE_ELECTION),
    LEADER_NEED_NOT_HAVE_COMMITTED(Scenario.ONE_ELECTION),
    PROBE_PRECEDES_READ(Scenario.ONE_ELECTION),
    VIEW_FOLLOWS_MESSAGES(Scenario.ONE_ELECTION),
    ANY_ORIGIN_COUNTS(Scenario.FAULT),
    STORED_TERM_COUNTS(Scenario.FAULT),
    EARLIER_COMMIT_COUNTS(Scenario.FAULT),
    REMOVED_LEADER_COUNTS(Scenario.LEADER_OF_TWO_REMOVED),
    EARLIER_VOTERS_COUNT(Scenario.GROWING),
    INCOMING_VOTERS_SUFFICE(Scenario.JOINT),
    ANY_FOLLOWER_SKIPS_ROUND(Scenario.SHRINKING),
    NEW_LEADER_SKIPS_ROUND(Scenario.ONE_ELECTION);

    final Scenario scenario;

    Flaw(Scenario scenario) {
        this.scenario = scenario;
    }
}
