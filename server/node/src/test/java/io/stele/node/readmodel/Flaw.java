package io.stele.node.readmodel;

/** A condition that is left out, with a scenario in which a stale read then stands by the rule that has it. */
enum Flaw {
    LEADER_ALONE_SUFFICES(Scenario.ONE_ELECTION),
    ANY_TERM_COUNTS(Scenario.ONE_ELECTION),
    MEMBER_COUNTS_TWICE(Scenario.ONE_ELECTION),
    LATER_ANSWER_SUFFICES(Scenario.ONE_ELECTION),
    LEADER_NEED_NOT_HAVE_COMMITTED(Scenario.ONE_ELECTION),
    PROBE_PRECEDES_READ(Scenario.ONE_ELECTION),
    VIEW_FOLLOWS_MESSAGES(Scenario.ONE_ELECTION),
    ANY_TIMELINE_ID_COUNTS(Scenario.FAULT),
    STORED_TERM_COUNTS(Scenario.FAULT),
    REMOVED_LEADER_COUNTS(Scenario.LEADER_OF_TWO_REMOVED),
    EARLIER_VOTERS_COUNT(Scenario.GROWING),
    INCOMING_VOTERS_SUFFICE(Scenario.JOINT),
    ANY_FOLLOWER_SKIPS_ROUND(Scenario.SHRINKING, Rule.FOLLOWER),
    NEW_LEADER_SKIPS_ROUND(Scenario.ONE_ELECTION, Rule.FOLLOWER);

    /** Who shows the quorum. */
    enum Rule {
        CLIENT,
        FOLLOWER
    }

    final Scenario scenario;
    final Rule rule;

    Flaw(Scenario scenario) {
        this(scenario, Rule.CLIENT);
    }

    Flaw(Scenario scenario, Rule rule) {
        this.scenario = scenario;
        this.rule = rule;
    }
}
