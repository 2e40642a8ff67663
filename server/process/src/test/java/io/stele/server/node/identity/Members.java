package io.stele.server.node.identity;

/**
 * A model configuration.
 *
 * @param voters a bit for each voter
 * @param learners a bit for each learner
 */
record Members(int voters, int learners) {
    /** That of a member without a state. */
    static final Members NONE = new Members(0, 0);

    static final Members THREE = of(0, 1, 2);

    static Members of(int... voterIds) {
        int voters = 0;
        for (int id : voterIds) {
            voters |= 1 << id;
        }
        return new Members(voters, 0);
    }

    Members withLearner(int id) {
        return new Members(voters, learners | 1 << id);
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
        return voters << World.SIZE_MAX | learners;
    }
}
