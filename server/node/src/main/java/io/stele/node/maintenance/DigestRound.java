package io.stele.node.maintenance;

import io.stele.membership.Membership;
import java.util.function.IntPredicate;

/** One round of the corruption check: the members' state digests at one log index. */
final class DigestRound {
    private static final int NO_MEMBER = -1;

    private long[] members = {};
    private boolean[] votes = {};
    private boolean[] answered = {};
    private long[] lows = {};
    private long[] highs = {};
    private Membership membership;
    private int voterCount;
    private int missing;
    private long logIndex;
    private long term;
    private boolean isOpen;

    void open(Membership present, long newTerm, long newLogIndex) {
        members = present.memberIds();
        votes = new boolean[members.length];
        answered = new boolean[members.length];
        lows = new long[members.length];
        highs = new long[members.length];
        for (int i = 0; i < members.length; i++) {
            votes[i] = present.isIncomingVoter(members[i]);
        }
        membership = present;
        voterCount = present.voterCount();
        missing = members.length;
        term = newTerm;
        logIndex = newLogIndex;
        isOpen = true;
    }

    void close() {
        isOpen = false;
    }

    boolean isOpen() {
        return isOpen;
    }

    /** Whether the membership and the term are still those of this round. */
    @SuppressWarnings("ReferenceEquality") // a membership is immutable, so a change creates a new object
    boolean isOf(Membership present, long presentTerm) {
        return membership == present && term == presentTerm;
    }

    long logIndex() {
        return logIndex;
    }

    /** Records a member's digest; false if it is a duplicate or from a non-member. */
    boolean answer(long memberId, long low, long high) {
        for (int i = 0; i < members.length; i++) {
            if (members[i] == memberId && !answered[i]) {
                answered[i] = true;
                lows[i] = low;
                highs[i] = high;
                missing--;
                return true;
            }
        }
        return false;
    }

    boolean isComplete() {
        return missing == 0;
    }

    int count() {
        return members.length;
    }

    long member(int place) {
        return members[place];
    }

    boolean isAnswered(int place) {
        return answered[place];
    }

    long low(int place) {
        return lows[place];
    }

    long high(int place) {
        return highs[place];
    }

    /** Whether any two digests differ, optionally among voters only. */
    boolean hasDifference(boolean amongVoters) {
        return differ(i -> votes[i] || !amongVoters);
    }

    /** Whether the voters that remain in the membership agree, after those that differed were removed. */
    boolean isSettled(Membership present) {
        return !differ(i -> votes[i] && present.isVoter(members[i]));
    }

    private boolean differ(IntPredicate counts) {
        int first = NO_MEMBER;
        for (int i = 0; i < members.length; i++) {
            if (answered[i] && counts.test(i)) {
                if (first == NO_MEMBER) {
                    first = i;
                } else if (!agree(first, i)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** The position of a member whose digest a majority of the voters shares; negative if there is none so far. */
    int majority() {
        for (int i = 0; i < members.length; i++) {
            int agreeing = 0;
            for (int j = 0; j < members.length; j++) {
                agreeing += votes[j] && answered[i] && answered[j] && agree(i, j) ? 1 : 0;
            }
            if (2 * agreeing > voterCount) {
                return i;
            }
        }
        return NO_MEMBER;
    }

    boolean agree(int one, int other) {
        return lows[one] == lows[other] && highs[one] == highs[other];
    }
}
