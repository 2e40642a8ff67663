package io.stele.admin.lifecycle.rules;

import io.stele.admin.lifecycle.rules.RecoveryRequest.Kind;
import io.stele.node.recovery.rules.LogEnd;
import io.stele.node.recovery.rules.Survivor;
import io.stele.storage.wal.TimelineId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;

/**
 * Decides whether a pod may follow a request to begin a new cluster. Neither silence nor a refused connection shows
 * that a member's data is gone. So each other member must answer without a quorum, or its pod must report what its
 * volume holds, or the operator must have declared it lost.
 */
public final class RecoveryRule {
    private RecoveryRule() {}

    /** Why the operator's command must refuse the request; null if it may accept it. */
    public static String refusal(RecoveryRequest request, int self, boolean hasData, Survey survey) {
        return refusalAtStart(request, self, hasData, survey.pod(self).misplaced(), survey);
    }

    /** A pod repeats the checks once its member has stopped, just before it follows the request. */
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
            return name + " has no data; choose a " + request.noun() + " that has, or restore a backup";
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
        PodStatus electing = electable(self, hasData, lost, survey);
        if (electing != null) {
            return "a majority of the voters that " + electing.name() + " lists is available, and should elect a"
                    + " leader; if it does not, follow their /health, or name the damaged members in --lost";
        }
        // Before the silent members, because the newest member has the list by which to name them.
        String newer = request.kind() == Kind.RECOVER ? newerSurvivor(survey.pod(self), request, survey) : null;
        if (newer != null) {
            return newer;
        }
        Map<String, String> unseen = unseen(name, moved, survey);
        lost.forEach(unseen::remove);
        if (!unseen.isEmpty()) {
            return "these members may have newer data or a quorum, and do not answer: "
                    + String.join(", ", unseen.values())
                    + "; start them, or if their data can never return, name them in --lost";
        }
        return switch (request.kind()) {
            case RECOVER -> new RecoveryPlan(survey, self, lost).lackOfSpace();
            case MOVE -> newerVolume(moved, lost, survey);
            case RESTORE -> null;
        };
    }

    /** A voter for which a majority of its list would vote, or null. Others may know that it was demoted. */
    static PodStatus electable(int self, boolean hasData, List<String> lost, Survey survey) {
        for (int candidate = 0; candidate < survey.pods().size(); candidate++) {
            PodStatus list = survey.pod(candidate);
            int place = candidate;
            IntPredicate votes = pod -> !lost.contains(survey.pod(pod).name())
                    && !survey.pod(pod).lostWrites().areAwaited()
                    && (survey.isRunning(list, pod) || (pod == self && hasData))
                    && !survey.pod(pod).listsReplicaAt(place)
                    && !isNewer(survey.pod(pod).survivor(), list.survivor());
            boolean isVoter =
                    list.listedAt(candidate) != null && list.listedAt(candidate).isVoter();
            if (isVoter && votes.test(candidate) && Survey.voterCount(list, votes) >= list.majority()) {
                return list;
            }
        }
        return null;
    }

    private static boolean isNewer(Survivor voter, Survivor candidate) {
        return voter != null && candidate != null && voter.log().isNewerThan(candidate.log());
    }

    /** The name and a description of each other pod or voter whose data the survey does not show. */
    static Map<String, String> unseen(String ownName, VolumeReport moved, Survey survey) {
        Map<String, String> unseen = new LinkedHashMap<>();
        for (PodStatus pod : survey.concerned(each -> !each.hasMember() && !each.isEmpty())) {
            if (!pod.name().equals(ownName) && !movesWith(pod, moved)) {
                unseen.put(pod.name(), Survey.describe(List.of(pod)));
            }
        }
        for (PodStatus list : survey.pods()) {
            for (ListedMember member : list.members()) {
                if (member.pod() == ListedMember.NO_POD && member.isStarted()) {
                    unseen.putIfAbsent(member.name(), member.name() + " (not in the roster)");
                }
            }
        }
        survey.unlistedNames().forEach(name -> unseen.putIfAbsent(name, name + " (added later, and still running)"));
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

    private static boolean movesWith(PodStatus pod, VolumeReport moved) {
        return moved != null && pod.misplaced() != null && pod.volume().clusterId() == moved.clusterId();
    }

    /** The newest log among a majority has every acknowledged write. */
    private static String newerVolume(VolumeReport own, List<String> lost, Survey survey) {
        PodStatus newest = null;
        for (PodStatus pod : survey.pods()) {
            if (!movesWith(pod, own)
                    || lost.contains(pod.name())
                    || addsNothing(own.timelineId(), pod.volume().timelineId())) {
                continue;
            }
            if (isForeign(own.timelineId(), pod.volume().timelineId())) {
                return foreignData(pod);
            }
            if (pod.volume().log().isNewerThan((newest == null ? own : newest.volume()).log())) {
                newest = pod;
            }
        }
        return newest == null ? null : newest.name() + " has newer data; run the command in that pod";
    }

    /** A provisional member has taken no write, and its terms may be those of a forgotten bootstrap. */
    static boolean addsNothing(TimelineId own, TimelineId other) {
        return !own.isProvisional() && other.isProvisional() && !other.equals(TimelineId.UNDRAWN);
    }

    /** Terms and indexes order only the logs of one timeline. */
    static boolean isForeign(TimelineId own, TimelineId other) {
        return !other.isProvisional() && !other.matches(own);
    }

    private static String foreignData(PodStatus pod) {
        return "the data of " + pod.name()
                + " has another timeline ID (a bootstrap, restore or recovery of its own), so the"
                + " logs do not show which is newer; run the command where the data that you want is, and name the"
                + " members of the other timeline in --lost";
    }

    private static String newerSurvivor(PodStatus own, RecoveryRequest request, Survey survey) {
        List<String> lost = request.lostPods();
        if (own.survivor() != null && own.survivor().isFenced()) {
            return "the state of " + own.name() + " is damaged; recover from another member, or restore a backup";
        }
        List<PodStatus> others = survey.pods().stream()
                .filter(pod -> pod.hasMember() && !pod.name().equals(own.name()) && !lost.contains(pod.name()))
                .filter(pod -> own.clusterId() == 0 || pod.clusterId() == own.clusterId())
                .toList();
        if (others.isEmpty()) {
            return null;
        }
        if (!own.hasMember() && own.survivor() == null) {
            return "the member of " + own.name() + " does not answer, so its data cannot be compared with that of "
                    + Survey.describe(others) + "; start it, or recover from one of those, or name them in --lost";
        }

        List<PodStatus> all = new ArrayList<>(others);
        all.add(0, own);
        TimelineId timelineId = own.survivor().timelineId();
        all.removeIf(pod -> addsNothing(timelineId, pod.survivor().timelineId()));
        for (PodStatus pod : all) {
            if (isForeign(timelineId, pod.survivor().timelineId())) {
                return foreignData(pod);
            }
        }
        all.sort(Comparator.comparing(pod -> pod.survivor().isFenced())); // among equal logs, name an intact one
        PodStatus newest = LogEnd.newest(all, pod -> pod.survivor().log());
        if (newest.name().equals(own.name())) {
            return null;
        }
        return newest.name() + " has newer data (its log ends at "
                + newest.survivor().log() + "; here at "
                + own.survivor().log() + ")"
                + (newest.survivor().isFenced()
                        ? ", but its state is damaged; to give up those writes, name it in --lost"
                        : "; recover from that " + request.noun() + ", or name it in --lost");
    }
}
