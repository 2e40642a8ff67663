package io.stele.node.readmodel;

import io.stele.membership.Membership;
import io.stele.membership.MembershipChange;
import io.stele.membership.MembershipChange.Kind;
import io.stele.membership.MembershipChange.Transition;
import io.stele.membership.MembershipEdit;
import java.util.List;

/** The bounds of a search. Member 1 leads at first, and a member without a vote is a learner. */
enum Scenario {
    ONE_ELECTION(3, 1, 1, 0, voters(1, 2, 3)),
    TWO_ELECTIONS(3, 2, 1, 0, voters(1, 2, 3)),
    FAULT(3, 1, 1, 1, voters(1, 2, 3)),
    FAULT_AND_TWO_ELECTIONS(3, 2, 0, 1, voters(1, 2, 3)),
    TWO_FAULTS(3, 1, 0, 2, voters(1, 2, 3)),
    LEADER_OF_TWO_REMOVED(2, 2, 1, 1, voters(1, 2), voters(2)),
    GROWING(3, 2, 0, 0, voters(1), voters(1, 2), voters(1, 2, 3)),
    SHRINKING(3, 1, 0, 1, voters(1, 2, 3), voters(2, 3), voters(3)),
    LEADER_REPLACED(4, 1, 0, 0, voters(1, 2, 3), voters(1, 2, 3, 4), voters(2, 3, 4)),
    JOINT(3, 2, 0, 0, voters(1, 2, 3), jointFromThreeToOne(), voters(1));

    final int memberCount;
    final int electionCount;
    final int writeCount;
    final int faultCount;

    /** Leaders propose them in this order. */
    @SuppressWarnings("ImmutableEnumChecker") // the list and its elements are immutable
    final List<Membership> configurations;

    Scenario(int memberCount, int electionCount, int writeCount, int faultCount, Membership... configurations) {
        this.memberCount = memberCount;
        this.electionCount = electionCount;
        this.writeCount = writeCount;
        this.faultCount = faultCount;
        this.configurations = List.of(configurations);
    }

    private static Membership voters(long... ids) {
        return Membership.ofVoters(ids);
    }

    private static Membership jointFromThreeToOne() {
        MembershipChange change = new MembershipChange(Transition.JOINT_EXPLICIT)
                .and(Kind.REMOVE, 2)
                .and(Kind.REMOVE, 3);
        return MembershipEdit.of(voters(1, 2, 3), change).result();
    }
}
