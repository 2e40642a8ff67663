package io.stele.server.lifecycle.rules;

import java.util.Set;

/** Decides whether a member that was asked to stop should go on serving, because the quorum needs it. */
public final class StopRule {
    /** A smaller cluster can never spare a member. */
    private static final int MEMBER_COUNT_MIN = 3;

    private StopRule() {}

    /**
     * Why the member should not stop yet; null if it may.
     *
     * @param stopping the other pods that are waiting to stop, as all are when the whole cluster is shut down
     */
    public static String obstacle(int self, Survey survey, Set<Integer> stopping) {
        Sighting own = survey.pod(self);
        Sighting quorum = survey.quorum();
        Sighting list = quorum == null ? own : quorum;
        ListedMember listed = list.listedAt(self);
        if (listed == null || !listed.isVoter()) {
            return null;
        }
        if (list.members().size() < MEMBER_COUNT_MIN || !stopping.isEmpty()) {
            return null;
        }
        if (quorum == null) {
            boolean mayElect = Survey.voterCount(list, pod -> survey.isRunning(list, pod)) >= list.majority();
            return mayElect ? "a majority of the voters runs, and is electing a leader" : null;
        }
        // If the pod cannot reach its own member, a quorum of too few others shows that the member serves.
        int otherCount = Survey.voterCount(list, pod -> pod != self && survey.isServing(list, pod));
        return otherCount >= list.majority()
                ? null
                : "the quorum needs " + list.majority() + " voters, and only " + otherCount + " would serve without "
                        + own.name();
    }
}
