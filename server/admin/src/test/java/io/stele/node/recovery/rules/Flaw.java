package io.stele.node.recovery.rules;

import io.stele.node.recovery.rules.PeerAdmission.Rule;
import java.util.EnumSet;

/** The removal of a rule of the safety page, or of a part of one, with a scenario that then fails. */
enum Flaw {
    ENTRIES_BEFORE_THEIR_TIMELINE_ID(
            "Save the timeline ID first", Scenario.BOOTSTRAPS_FROM_A_BACKUP, Rule.UNSAVED_TIMELINE_ID),
    CUT_WAL_HIDES_COMMIT("Settle on the first commit", Scenario.BOOTSTRAPS_WITH_CUT_WALS),
    WRITES_WHILE_PROVISIONAL("Write only when settled", Scenario.BOOTSTRAPS),
    KEEPS_ENTRIES_FOR_ANY_TIMELINE_ID("Drop entries before changing the timeline ID", Scenario.BOOTSTRAPS),
    RECOVERY_KEEPS_TIMELINE_ID("Draw a new timeline ID in a recovery", Scenario.RECOVERIES),
    NO_FLOOR_AFTER_CUT("Save a vote floor before cutting the log", Scenario.CUT_WALS),
    FLOOR_LIFTED_BY_ANY_COMMIT_INDEX("Keep the floor until the log is repaired", Scenario.CUT_WALS),
    START_RAISES_INCARNATION("Raise the number only after an answer", Scenario.OLD_IMAGES),
    NO_RISE_AFTER_A_CHANGE("Raise the number only after an answer", Scenario.PROMOTION),
    ROLLED_BACK_PEER_COUNTS("Do not rely on a peer that was rolled back", Scenario.DISKS_OF_TWO_AGES),
    PROVISIONAL_NUMBER_ALWAYS_COUNTS("Do not judge a member by an abandoned bootstrap", Scenario.BOOTSTRAPS),
    NO_FLOOR_AFTER_ROLLBACK("Abstain after a rollback", Scenario.LOST_DISKS),
    NO_ABSTENTION("Abstain after a rollback", Scenario.LOST_DISKS),
    REPLICA_BELIEVES_ONE_LIST("Abstain after a rollback", Scenario.PROMOTED_REPLICA),
    IGNORES_UNLISTED_MEMBERS("Hear the members that the list lacks", Scenario.GROWTH),
    COUNTS_ONLY_LISTED_PEERS("Hear the members that the list lacks", Scenario.REPLACEMENT),
    SOLE_VOTER_FOLLOWS("Hear the members that the list lacks", Scenario.GROWTH, Rule.SOLE_VOTER),
    HEARS_FOREIGN_PEER("Take nothing from another timeline", Scenario.LATE_MESSAGES, Rule.FOREIGN_PEER),
    FOLLOWS_FOREIGN_LEADER(
            "Take nothing from another timeline", Scenario.BOOTSTRAPS_FROM_A_BACKUP, Rule.FOREIGN_LEADER),
    TAKES_FOREIGN_COMMIT_INDEX(
            "Take nothing from another timeline", Scenario.BOOTSTRAPS_FROM_A_BACKUP, Rule.FOREIGN_COMMIT_INDEX),
    TRUSTS_OUTDATED_HANDSHAKE(
            "Wait for a current handshake of a provisional leader", Scenario.LATE_MESSAGES, Rule.OUTDATED_HANDSHAKE),
    TALKS_BEFORE_AN_ANSWER("Exchange no Raft message before the first answer", Scenario.PROMOTION, Rule.UNANSWERED),
    VOTES_UNRECORDED("Vote only when a quorum would notice a rollback", Scenario.LATE_MESSAGES, Rule.UNRECORDED_VOTE),
    COPY_TAKES_PART("Rule out the original before serving at a new address", Scenario.LOST_DISKS, Rule.POSSIBLE_COPY),
    COPY_GROWS("Rule out the original before serving at a new address", Scenario.GROWING_COPY),
    COPY_ANNOUNCES_TO_NEW_MEMBERS(
            "Rule out the original before serving at a new address", Scenario.COPY_WITH_A_NEW_VOTER),
    ENTRIES_BEFORE_THEIR_TERM("Save the term before its entries", Scenario.BOOTSTRAPS_FROM_A_BACKUP, Rule.UNSAVED_TERM),
    FOLLOWS_CONTRADICTING_LOG(
            "Refuse a leader that contradicts a committed entry", Scenario.BROKEN_ASSUMPTIONS, Rule.CONTRADICTING_LOG),
    RECOVERY_COMPARES_COMMIT_INDEXES("Compare survivors by the ends of their logs", Scenario.RECOVERIES),
    FORKED_LOG_COUNTS_AS_NEWEST("Compare survivors by the ends of their logs", Scenario.GROWTH),
    RECOVERY_EXPECTS_AN_ELECTION("Compare survivors by the ends of their logs", Scenario.GROWTH),
    RECOVERS_WITHOUT_UNLISTED_MEMBERS("Compare survivors by the ends of their logs", Scenario.GROWTH),
    STOPS_IF_A_LIST_LACKS_IT("Stop only on a record of the removal or recovery", Scenario.GROWTH),
    BELIEVES_THE_REMOVAL_OF_AN_OLD_DISK("Stop only on a record of the removal or recovery", Scenario.PROMOTION),
    LOST_MEMBER_SERVES("Stop only on a record of the removal or recovery", Scenario.RECOVERIES),
    COPY_PASSES_FOR_ITS_ORIGINAL("Stop only on a record of the removal or recovery", Scenario.RECOVERIES),
    KEEPS_A_SILENT_MEMBER("Follow a recovery only with the log that it has compared", Scenario.KEPT_MEMBERS),
    FOLLOWS_WITH_ANY_LOG("Follow a recovery only with the log that it has compared", Scenario.RECOVERIES);

    /** The rule's title on the page. */
    final String rule;

    final Scenario scenario;

    /** What is left out of {@link PeerAdmission}; null if the model's own steps leave the rule out. */
    final Rule admission;

    Flaw(String rule, Scenario scenario) {
        this(rule, scenario, null);
    }

    Flaw(String rule, Scenario scenario, Rule admission) {
        this.rule = rule;
        this.scenario = scenario;
        this.admission = admission;
    }

    /** Whether it is the check of progress that notices the removal. */
    boolean blocksProgress() {
        return this == COUNTS_ONLY_LISTED_PEERS;
    }

    /** Whether it is the check of the operator's commands that notices the removal. */
    boolean concernsCommands() {
        return this == RECOVERY_EXPECTS_AN_ELECTION
                || this == RECOVERS_WITHOUT_UNLISTED_MEMBERS
                || this == FORKED_LOG_COUNTS_AS_NEWEST;
    }

    /** {@code flaw} is null for none. */
    static PeerAdmission admissionWith(Flaw flaw) {
        return flaw == null || flaw.admission == null
                ? PeerAdmission.RULES
                : new PeerAdmission(EnumSet.complementOf(EnumSet.of(flaw.admission)));
    }
}
