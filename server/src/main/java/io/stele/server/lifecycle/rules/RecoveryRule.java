package io.stele.server.lifecycle.rules;

import io.stele.server.lifecycle.rules.Sighting.State;
import java.util.List;

/**
 * Decides whether a pod may follow a request to begin a new cluster. Silence is no proof that the old cluster is gone:
 * each other pod must show that it has no quorum, or the operator must have declared it lost.
 */
public final class RecoveryRule {
    private RecoveryRule() {}

    /** Why the request must not be followed; null if it may. */
    public static String refusal(RecoveryRequest request, int self, boolean hasData, Survey survey) {
        if (request.isExpired()) {
            return "the request has expired";
        }
        if (survey.quorum() != null) {
            return survey.quorum().name() + " serves with a quorum, and a second cluster must not start beside it";
        }
        boolean keepsData = request.kind() == RecoveryRequest.Kind.RECOVER;
        if (keepsData && !hasData) {
            return survey.pod(self).name() + " has no data; choose a pod that has, or restore a backup";
        }
        List<String> lost = request.lostPods();
        List<Sighting> unknown = survey.concerned(
                pod -> (pod.state() == State.SILENT || pod.state() == State.NO_ADDRESS) && !lost.contains(pod.name()));
        if (!unknown.isEmpty()) {
            return "a quorum may still run, because these pods do not answer: " + Survey.describe(unknown)
                    + "; if their members can never return, name them in --lost";
        }
        for (Sighting list : survey.pods()) {
            int availableCount = Survey.voterCount(
                    list,
                    pod -> !lost.contains(survey.pod(pod).name())
                            && (survey.isRunning(list, pod) || (pod == self && hasData)));
            if (availableCount >= list.majority()) {
                return "a majority of the voters that " + list.name() + " lists is available, and should elect a"
                        + " leader; if it does not, read their logs and name the damaged members in --lost";
            }
        }
        return keepsData ? newerSurvivor(survey.pod(self), lost, survey) : null;
    }

    private static String newerSurvivor(Sighting own, List<String> lost, Survey survey) {
        Sighting newest = own;
        for (Sighting other : survey.pods()) {
            if (own.hasMember()
                    && other.clusterId() == own.clusterId()
                    && other.commitIndex() > newest.commitIndex()
                    && !lost.contains(other.name())) {
                newest = other;
            }
        }
        return newest.name().equals(own.name())
                ? null
                : newest.name() + " has newer data (Raft index " + newest.commitIndex() + ", here " + own.commitIndex()
                        + "); recover from that pod, or name it in --lost";
    }
}
