package io.stele.node.recovery.rules;

import java.util.List;
import java.util.Set;

/** Where a search begins, and its bounds. The numbers are those of faults, elections and writes after that start. */
enum Scenario {
    BOOTSTRAPS(Start.EMPTY, 1, 3, 1, Fault.CRASH, Fault.EMPTY_DISK, Fault.BOOTSTRAP_AGAIN),
    BOOTSTRAPS_WITH_CUT_WALS(Start.SPLIT_VOTE, 2, 2, 0, Fault.CUT_WAL, Fault.BOOTSTRAP_AGAIN),
    BOOTSTRAPS_FROM_A_BACKUP(
            Start.RESTORED, 1, 3, 0, Fault.CRASH, Fault.CUT_WAL, Fault.EMPTY_DISK, Fault.BOOTSTRAP_AGAIN),
    LATE_MESSAGES(Start.EMPTY, 2, 2, 1, Fault.LATE_MESSAGE, Fault.EMPTY_DISK, Fault.BOOTSTRAP_AGAIN),
    CUT_WALS(Start.SERVING, 2, 1, 1, Fault.CRASH, Fault.CUT_WAL),
    LOST_DISKS(Start.SERVING, 2, 1, 1, Fault.CRASH, Fault.EMPTY_DISK, Fault.COPY),
    LOST_DISKS_OF_THE_LEGACY_TIMELINE_ID(Start.LEGACY, 1, 2, 1, Fault.CRASH, Fault.EMPTY_DISK, Fault.BOOTSTRAP_AGAIN),
    OLD_IMAGES(Start.IMAGED, 2, 1, 1, Fault.CRASH, Fault.IMAGE),
    DISKS_OF_TWO_AGES(Start.IMAGED, 2, 1, 1, Fault.CRASH, Fault.TWO_AGES),
    RECOVERIES(Start.SERVING, 2, 1, 1, Fault.CRASH, Fault.RECOVERY, Fault.COPY),
    ANY_FAULT(Start.IMAGED, 1, 2, 2, Fault.general()),
    ANY_TWO_FAULTS(Start.SERVING, 2, 1, 1, Fault.general()),
    ANY_TWO_FAULTS_IN_A_BOOTSTRAP(Start.EMPTY, 2, 2, 0, Fault.general()),
    /** Its first two elections are those of the start. */
    FOLLOWING_AGAIN(Start.RECOVERED, 2, 3, 1, Fault.REVERT),
    /** Its election comes after the fault. {@link #PROMOTION} has those between the changes. */
    GROWTH(Start.ALONE_AND_IMAGED, 1, 1, 1, Fault.REVERT),
    /** Only the check of progress holds elections. */
    IMAGES_BETWEEN_CHANGES(Start.ALONE, 2, 0, 0, Fault.IMAGE),
    PROMOTION(Start.WITH_LEARNER_AND_IMAGED, 2, 1, 0, Fault.REVERT, Fault.OVERTAKEN_ANSWER),
    REPLACEMENT(Start.BEFORE_A_REPLACEMENT, 0, 1, 0),
    /** Three voters, which need no replica and may not count it. */
    REPLICA(Start.THREE_AND_A_REPLICA, 1, 1, 1, Fault.general()),
    /** Two lost disks leave no intact voter, and the replica may have the only copy of a write. */
    REPLICA_OF_TWO(Start.TWO_AND_A_REPLICA, 2, 1, 1, Fault.CRASH, Fault.CUT_WAL, Fault.EMPTY_DISK, Fault.IMAGE),
    /** A recovery that compares one, two or all members, while the others may have or take a write that it lacks. */
    KEPT_MEMBERS(Start.THREE_AND_A_REPLICA, 1, 0, 1, Fault.RECOVERY),
    /** The replica may return to a disk from before its promotion. */
    PROMOTED_REPLICA(Start.TWO_AND_A_FUTURE_VOTER, 1, 1, 1, Fault.REVERT, Fault.EMPTY_DISK),
    /** A standby may return to a disk from before its demotion, or from after it. */
    DEMOTIONS(Start.BEFORE_TWO_DEMOTIONS, 2, 0, 0, Fault.IMAGE),
    DEMOTIONS_AND_AN_ELECTION(Start.BEFORE_TWO_DEMOTIONS, 1, 1, 0, Fault.CRASH, Fault.EMPTY_DISK),
    GROWING_COPY(Start.COPIED, 1, 2, 1, Fault.CRASH),
    /** This copy never gets a quorum. */
    COPY_WITH_A_NEW_VOTER(Start.COPIED_AFTER_AN_ADDITION, 1, 1, 0, Fault.CRASH),

    /** Each bootstrap has the legacy timeline ID, and no peer notices a lost disk. Each log still stays readable. */
    BROKEN_ASSUMPTIONS(Start.LEGACY, 1, 2, 1, Fault.BOOTSTRAP_AGAIN);

    enum Start {
        EMPTY(false),
        /** Term 1 of each bootstrap has no leader, so that its first entry is its own. */
        SPLIT_VOTE(false),
        /** New disks have the same backup. */
        RESTORED(false),
        /** All members have met, and have applied the first entry of their leader of term 2. */
        SERVING(true),
        /** The same, in a cluster that a release without timeline IDs has created. */
        LEGACY(true),
        /** Each member of a serving cluster has an image of a minute ago. */
        IMAGED(true),
        /** Two members have followed a recovery from the third, and have images of the disks that it has compared. */
        RECOVERED(true),
        /** A sole voter, which then adds two more. */
        ALONE(true),
        /** It has an image of this moment. */
        ALONE_AND_IMAGED(true),
        /** A sole voter has a learner, and an image of this moment. It then promotes the learner, and adds a voter. */
        WITH_LEARNER_AND_IMAGED(true),
        /** A serving cluster, which then adds a fourth voter and removes another. */
        BEFORE_A_REPLACEMENT(true),
        /** The last host is a read replica. Each member has an image of a minute ago. */
        THREE_AND_A_REPLICA(true),
        TWO_AND_A_REPLICA(true),
        /** The same, and the replica is then promoted. */
        TWO_AND_A_FUTURE_VOTER(true),
        /** A serving cluster, in which one voter after the other then becomes a standby, until one is left. */
        BEFORE_TWO_DEMOTIONS(true),
        /** A copy of a sole voter, which then adds two more, and may get its own URL at any time. */
        COPIED(true),
        /** The original had added a second voter, which had not started. */
        COPIED_AFTER_AN_ADDITION(true);

        final boolean isServing;

        Start(boolean isServing) {
            this.isServing = isServing;
        }
    }

    final Start start;
    /** The first configuration, and those that leaders may propose, in order. */
    @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable
    final List<Members> configurations;

    final int faultCount;
    final int electionCount;
    final int writeCount;

    @SuppressWarnings("ImmutableEnumChecker") // Set.of is immutable
    private final Set<Fault> faults;

    Scenario(Start start, int faultCount, int electionCount, int writeCount, Fault... faults) {
        this.start = start;
        configurations = switch (start) {
            case ALONE, ALONE_AND_IMAGED, COPIED, COPIED_AFTER_AN_ADDITION ->
                List.of(Members.of(0), Members.of(0, 1), Members.THREE);
            case WITH_LEARNER_AND_IMAGED ->
                List.of(Members.of(0), Members.of(0).withLearner(1), Members.of(0, 1), Members.THREE);
            case BEFORE_A_REPLACEMENT -> List.of(Members.THREE, Members.of(0, 1, 2, 3), Members.of(0, 2, 3));
            case THREE_AND_A_REPLICA -> List.of(Members.THREE.withLearner(3));
            case TWO_AND_A_REPLICA -> List.of(Members.of(0, 1).withLearner(2));
            case TWO_AND_A_FUTURE_VOTER -> List.of(Members.of(0, 1).withLearner(2), Members.THREE);
            case BEFORE_TWO_DEMOTIONS ->
                List.of(
                        Members.THREE,
                        Members.of(0, 1).withLearner(2),
                        Members.of(0).withLearner(1).withLearner(2));
            default -> List.of(Members.THREE);
        };
        this.faultCount = faultCount;
        this.electionCount = electionCount + (start.isServing ? 1 : 0);
        this.writeCount = writeCount;
        this.faults = Set.of(faults);
    }

    boolean has(Fault fault) {
        return faults.contains(fault);
    }

    boolean changesMembers() {
        return configurations.size() > 1;
    }

    int hostCount() {
        return start == Start.BEFORE_A_REPLACEMENT || start == Start.THREE_AND_A_REPLICA ? 4 : 3;
    }

    /** Whether the first three hosts can exchange their names. */
    boolean hasThreeEqualVoters() {
        return !changesMembers() && start != Start.TWO_AND_A_REPLICA;
    }

    boolean hasReplica() {
        return start == Start.THREE_AND_A_REPLICA || start == Start.TWO_AND_A_REPLICA;
    }

    boolean isReplica(Host host) {
        return hasReplica() && host.id == hostCount() - 1;
    }

    boolean startsAsReplica(Host host) {
        return isReplica(host) || (start == Start.TWO_AND_A_FUTURE_VOTER && host.id == 2);
    }

    boolean losesDisks() {
        return has(Fault.REVERT)
                || has(Fault.EMPTY_DISK)
                || has(Fault.BOOTSTRAP_AGAIN)
                || has(Fault.IMAGE)
                || has(Fault.TWO_AGES);
    }

    /** A voter that a copy does not take in leaves that copy without a quorum, until the operator has moved it. */
    boolean checksProgress() {
        return (changesMembers() || hasReplica()) && this != COPY_WITH_A_NEW_VOTER;
    }

    /** The largest searches combine the faults that the others have one by one. */
    boolean checksCommands() {
        return start.isServing && keepsAssumptions() && this != ANY_FAULT && this != ANY_TWO_FAULTS;
    }

    boolean keepsAssumptions() {
        return this != BROKEN_ASSUMPTIONS;
    }
}
