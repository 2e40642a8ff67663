package io.stele.server.lifecycle.rules;

import io.stele.server.lifecycle.rules.RecoveryRequest.Kind;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Decides whether a pod may follow a request to begin a new cluster. Neither silence nor a refused connection shows
 * that a member's data is gone. So each other member must answer without a quorum, or its pod must report what its
 * volume holds, or the operator must have declared it lost.
 */
public final class RecoveryRule {
    private RecoveryRule() {}

    /** Why the operator's command must refuse the request; null if it may accept it. */
    public static String refusal(RecoveryRequest request, int self, boolean hasData, Survey survey) {
        Sighting own = survey.pod(self);
        String refusal = refusalAtStart(request, self, hasData, own.misplaced(), survey);
        if (refusal != null || request.kind() != Kind.RECOVER) {
            return refusal;
        }
        List<Sighting> survivors =
                survey.concerned(pod -> pod.hasMember() && !request.lostPods().contains(pod.name()));
        if (!own.hasMember() && !survivors.isEmpty()) {
            return "the member of " + own.name() + " does not answer, so its data cannot be compared with that of "
                    + Survey.describe(survivors) + "; start it, or recover from one of those, or name them in --lost";
        }
        return newerSurvivor(own, request.lostPods(), survey);
    }

    /** The checks that a pod repeats once its member has stopped, just before it follows the request. */
    static String refusalAtStart(
            RecoveryRequest request, int self, boolean hasData, VolumeReport misplaced, Survey survey) {
        if (request.isExpired()) {
            return "the request has expired";
        }
        if (survey.quorum() != null) {
            return survey.quorum().name() + " serves with a quorum, and a second cluster must not start beside it";
        }
        String name = survey.pod(self).name();
        if (request.kind() != Kind.RESTORE && !hasData) {
            return name + " has no data; choose a pod that has, or restore a backup";
        }
        if (request.kind() == Kind.RECOVER && misplaced != null) {
            return "the volume of " + name + " belongs to the member at " + misplaced.peerUrl()
                    + "; use 'stele cluster move'";
        }
        if (request.kind() == Kind.MOVE && misplaced == null) {
            return name + " is not waiting with a volume from another roster, so there is nothing to move";
        }
        List<String> lost = request.lostPods();
        VolumeReport moved = request.kind() == Kind.MOVE ? misplaced : null;
        Map<String, String> unseen = unseen(name, moved, survey);
        lost.forEach(unseen::remove);
        if (!unseen.isEmpty()) {
            return "these members may have newer data or a quorum, and do not answer: "
                    + String.join(", ", unseen.values())
                    + "; start them, or if their data can never return, name them in --lost";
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
        return moved == null ? null : newerVolume(moved, lost, survey);
    }

    /** The name and a description of each other pod or voter whose data the survey does not show. */
    private static Map<String, String> unseen(String ownName, VolumeReport moved, Survey survey) {
        Map<String, String> unseen = new LinkedHashMap<>();
        for (Sighting pod : survey.concerned(each -> !each.hasMember() && !each.isEmpty())) {
            if (!pod.name().equals(ownName) && !movesWith(pod, moved)) {
                unseen.put(pod.name(), Survey.describe(List.of(pod)));
            }
        }
        for (Sighting list : survey.pods()) {
            for (ListedMember member : list.members()) {
                if (member.pod() == ListedMember.NO_POD && member.isStarted()) {
                    unseen.putIfAbsent(member.name(), member.name() + " (not in the roster)");
                }
            }
        }
        for (ListedMember voter : moved == null ? List.<ListedMember>of() : moved.voters()) {
            if (voter.id() != moved.memberId()
                    && survey.pods().stream()
                            .noneMatch(
                                    pod -> movesWith(pod, moved) && pod.volume().memberId() == voter.id())) {
                unseen.putIfAbsent(voter.name(), voter.name() + " (no waiting pod has its volume)");
            }
        }
        return unseen;
    }

    private static boolean movesWith(Sighting pod, VolumeReport moved) {
        return moved != null && pod.misplaced() != null && pod.volume().clusterId() == moved.clusterId();
    }

    /** The newest log among a majority has every acknowledged write. */
    private static String newerVolume(VolumeReport own, List<String> lost, Survey survey) {
        Sighting newest = null;
        for (Sighting pod : survey.pods()) {
            if (movesWith(pod, own)
                    && !lost.contains(pod.name())
                    && pod.volume().isNewerThan(newest == null ? own : newest.volume())) {
                newest = pod;
            }
        }
        return newest == null ? null : newest.name() + " has newer data; run the command in that pod";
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
