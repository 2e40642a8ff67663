package io.stele.node.recovery.rules;

import java.util.Arrays;
import java.util.function.LongPredicate;

/**
 * Decides whether a cluster may take in a new member. That member looks for its peers at their listed URLs. If it had
 * joined copies, it would find their originals there, and make them count as rolled back.
 */
public final class JoinRule {
    private JoinRule() {}

    /**
     * Whether a majority of the voters runs at its listed URLs, so that no other quorum can run there. If no voter is
     * known to be elsewhere, the commit of the addition shows that.
     */
    public static boolean admitsMembers(long[] voters, LongPredicate isElsewhere, LongPredicate isConnected) {
        long listedCount = Arrays.stream(voters)
                .filter(isConnected.and(isElsewhere.negate()))
                .count();
        return listedCount > voters.length / 2 || Arrays.stream(voters).noneMatch(isElsewhere);
    }

    /**
     * Whether a member tells a peer its unlisted address. Without that address, a member that was added before the
     * data was copied cannot join the copy.
     */
    public static boolean announcesTo(boolean hasPeerStarted, boolean admitsMembers) {
        return hasPeerStarted || admitsMembers;
    }
}
