package io.stele.settings;

/**
 * Which membership changes are allowed.
 *
 * @param learnersMax the maximum number of learners
 * @param isStrict whether to reject a change that could cost the cluster its quorum
 */
public record MemberRules(int learnersMax, boolean isStrict) {
    /** The defaults of etcd: one learner, because each adds replication load on the leader. */
    public static final MemberRules DEFAULT = new MemberRules(1, true);

    public MemberRules {
        if (learnersMax < 0) {
            throw new ConfigException("--max-learners must not be negative, got " + learnersMax);
        }
    }
}
