package io.stele.node.recovery.rules;

import io.stele.membership.Membership;
import java.util.stream.IntStream;

/**
 * A model configuration.
 *
 * @param voters a bit for each voter
 * @param learners a bit for each learner
 * @param isUpdated whether the first member, which is a copy, is listed at its own URL instead of its original's
 */
record Members(int voters, int learners, boolean isUpdated) {
    /** That of a member without a state. */
    static final Members NONE = new Members(0, 0, false);

    static final Members THREE = of(0, 1, 2);

    static Members of(int... voterIds) {
        int voters = 0;
        for (int id : voterIds) {
            voters |= 1 << id;
        }
        return new Members(voters, 0, false);
    }

    Members withLearner(int id) {
        return new Members(voters, learners | 1 << id, isUpdated);
    }

    Members withUpdate(boolean updated) {
        return new Members(voters, learners, updated);
    }

    Membership membership() {
        return voters == 0 ? Membership.EMPTY : Membership.of(ids(voters), ids(learners));
    }

    private static long[] ids(int hosts) {
        return IntStream.range(0, World.SIZE_MAX)
                .filter(id -> (hosts & 1 << id) != 0)
                .mapToLong(id -> id + 1L)
                .toArray();
    }

    int all() {
        return voters | learners;
    }

    boolean contains(Host host) {
        return (all() & host.bit()) != 0;
    }

    boolean isVoter(Host host) {
        return (voters & host.bit()) != 0;
    }

    int voterCount() {
        return Integer.bitCount(voters);
    }

    boolean isMajority(int hosts) {
        return Integer.bitCount(hosts & voters) > voterCount() / 2;
    }

    int code() {
        return (voters << World.SIZE_MAX | learners) << 1 | (isUpdated ? 1 : 0);
    }
}
