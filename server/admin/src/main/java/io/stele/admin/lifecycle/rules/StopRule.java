package io.stele.admin.lifecycle.rules;

import java.util.function.IntPredicate;

/** Decides whether a member that was asked to stop should go on serving, because the quorum needs it. */
public final class StopRule {

    private StopRule() {}

    /**
     * Why the member should not stop yet; null if it may.
     *
     * @param place as read before the survey began
     */
    public static String obstacle(int self, Survey survey, StopPlace place) {
        PodStatus own = survey.pod(self);
        PodStatus quorum = survey.quorum();
        PodStatus list = quorum == null ? own : quorum;
        ListedMember listed = list.listedAt(self);
        if (listed == null || listed.isReplica()) {
            return null;
        }
        // A cluster of one or two voters always loses its quorum when one stops, so waiting is useless, unless it is
        // being resized. A learner counts only in a pod of the roster, where it is about to be promoted.
        boolean isPlanned = survey.replicas() != Survey.UNPLANNED;
        long count = list.members().stream()
                .filter(member -> !member.isReplica())
                .filter(member -> member.isVoter() || (isPlanned && member.pod() != ListedMember.NO_POD))
                .count();
        if (count == 1 || (count == 2 && (!isPlanned || survey.replicas() == 2))) {
            return null;
        }
        if (quorum != null && place.isPending()) {
            return "the cluster has not yet recorded that " + own.name() + " wants to stop";
        }
        if (!listed.isVoter()) {
            return null;
        }
        if (quorum == null) {
            boolean mayElect = Survey.voterCount(list, pod -> survey.isRunning(list, pod)) >= list.majority();
            return mayElect ? "a majority of the voters runs, and is electing a leader" : null;
        }
        // A member that is ahead in the queue may still be deciding, and assumes that this one keeps running.
        for (ListedMember other : list.members()) {
            if (place.ahead().contains(other.id())
                    && !other.isReplica()
                    && other.pod() != ListedMember.NO_POD
                    && survey.isRunning(list, other.pod())) {
                return "it is the turn of " + other.name() + ", which asked to stop earlier";
            }
        }
        // If the pod cannot reach its own member, a quorum of too few others shows that the member serves.
        int otherCount = Survey.voterCount(list, pod -> pod != self && survey.isServing(list, pod));
        if (otherCount < list.majority()) {
            return "the quorum needs " + list.majority() + " voters, and only " + otherCount + " would serve without "
                    + own.name();
        }
        return Survey.voterCount(list, pod -> couldLead(pod, self, list, survey)) > 0
                ? null
                : "the other voters are not connected to each other; check their names and UDP traffic between them";
    }

    /** Whether a pod's voter has links to a majority, itself included, that does not need the stopping member. */
    private static boolean couldLead(int leader, int stopping, PodStatus list, Survey survey) {
        PodStatus own = survey.pod(leader);
        IntPredicate remains = pod -> pod != stopping && survey.isServing(list, pod);
        IntPredicate isLinked = pod -> pod == leader
                || (own.isLinkedTo(survey.pod(pod)) && survey.pod(pod).isLinkedTo(own));
        return remains.test(leader) && Survey.voterCount(list, remains.and(isLinked)) >= list.majority();
    }

    /** Whether one answer shows that {@link #obstacle} can do without that of another pod. */
    public static boolean canSkip(int self, int pod, int answered, PodStatus answer) {
        return (answered == self || answer.state() == PodStatus.State.QUORUM)
                && (answer.listsReplicaAt(self) || answer.listsReplicaAt(pod));
    }

    /** Whether a voter has asked to stop earlier. It keeps its place until it is back. */
    public static boolean isVoterAhead(Survey survey, StopPlace place) {
        return survey.quorum() != null
                && survey.quorum().members().stream()
                        .anyMatch(member -> member.isVoter() && place.ahead().contains(member.id()));
    }

    /** Whether all voters have asked to stop, as when the whole cluster is shut down. */
    public static boolean isShutdown(int self, Survey survey, StopPlace place) {
        return survey.quorum() != null
                && survey.quorum().members().stream()
                        .filter(member -> member.isVoter() && member.pod() != self)
                        .allMatch(member -> place.ahead().contains(member.id())
                                || place.behind().contains(member.id()));
    }
}
