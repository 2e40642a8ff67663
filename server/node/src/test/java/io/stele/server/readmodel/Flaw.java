package io.stele.server.readmodel;

import java.util.List;

/** A condition that is left out, with a scenario in which a stale read then stands by each rule that has it. */
enum Flaw {
    LEADER_ALONE_SUFFICES(Scenario.ONE_ELECTION),
    ANY_TERM_COUNTS(Scenario.ONE_ELECTION),
    MEMBER_COUNTS_TWICE(Scenario.ONE_ELECTION),
    READER_MAY_LAG(Scenario.ONE_ELECTION, Rule.ROUND),
    LATER_ANSWER_SUFFICES(Scenario.ONE_ELECTION, Rule.CLIENT),
    LEADER_NEED_NOT_HAVE_COMMITTED(Scenario.ONE_ELECTION),
    PROBE_PRECEDES_READ(Scenario.ONE_ELECTION),
    VIEW_FOLLOWS_MESSAGES(Scenario.ONE_ELECTION),
    ANY_ORIGIN_COUNTS(Scenario.FAULT),
    STORED_TERM_COUNTS(Scenario.FAULT),
    EARLIER_COMMIT_COUNTS(Scenario.FAULT, Rule.ROUND),
    REMOVED_LEADER_COUNTS(Scenario.LEADER_OF_TWO_REMOVED),
    EARLIER_VOTERS_COUNT(Scenario.GROWING),
    INCOMING_VOTERS_SUFFICE(Scenario.JOINT),
    ANY_FOLLOWER_SKIPS_ROUND(Scenario.SHRINKING, Rule.FOLLOWER),
    NEW_LEADER_SKIPS_ROUND(Scenario.ONE_ELECTION, Rule.FOLLOWER);

    /** Who shows the quorum. */
    enum Rule {
        CLIENT,
        /** The client of 0.7.0. */
        ROUND,
        FOLLOWER
    }

    final Scenario scenario;

    /** Null for the rules of both clients. */
    private final Rule rule;

    Flaw(Scenario scenario) {
        this(scenario, null);
    }

    Flaw(Scenario scenario, Rule rule) {
        this.scenario = scenario;
        this.rule = rule;
    }

    List<Rule> rules() {
        return rule == null ? List.of(Rule.CLIENT, Rule.ROUND) : List.of(rule);
    }
}
