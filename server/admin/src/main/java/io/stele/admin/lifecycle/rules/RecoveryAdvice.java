package io.stele.admin.lifecycle.rules;

import io.stele.node.recovery.rules.LogEnd;
import io.stele.node.recovery.rules.Survivor;
import io.stele.storage.wal.TimelineId;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * The recovery that {@link RecoveryRule} would accept, and that gives up the least.
 *
 * @param pod where to run it
 * @param lost the members to name in {@code --lost}
 */
public record RecoveryAdvice(int pod, List<String> lost) {
    /** Null if no member that answers has intact data. {@code named}: the members that the operator has given up. */
    public static RecoveryAdvice of(Survey survey, int self, boolean hasData, List<String> named) {
        List<Integer> compared = IntStream.range(0, survey.pods().size())
                .filter(pod -> survey.pod(pod).survivor() != null
                        && !named.contains(survey.pod(pod).name()))
                .boxed()
                .sorted(Comparator.comparing(pod -> pod != self))
                .toList();
        if (compared.isEmpty()) { // the member is stopped, and no other answers
            return hasData ? new RecoveryAdvice(self, lost(survey, self, named, List.of())) : null;
        }
        List<Integer> intact =
                compared.stream().filter(pod -> isIntact(survey.pod(pod))).toList();
        if (intact.isEmpty()) {
            return null;
        }
        TimelineId timeline = latestTimeline(
                intact.stream().map(pod -> survey.pod(pod).survivor()).toList());
        int newest = LogEnd.newest(
                intact.stream()
                        .filter(pod -> survey.pod(pod).survivor().timelineId().matches(timeline))
                        .toList(),
                pod -> survey.pod(pod).survivor().log());
        List<String> obstacles = compared.stream()
                .map(survey::pod)
                .filter(other -> isObstacle(other, survey.pod(newest)))
                .map(PodStatus::name)
                .toList();
        return new RecoveryAdvice(newest, lost(survey, newest, named, obstacles));
    }

    /** That of the first member which no recovery has left behind, because a later timeline has later writes. */
    private static TimelineId latestTimeline(List<Survivor> survivors) {
        return survivors.stream()
                .filter(each -> !each.isDeclaredLost() && survivors.stream().noneMatch(other -> other.supersedes(each)))
                .findFirst()
                .orElse(survivors.get(0))
                .timelineId();
    }

    /** The log of a sole voter that was rolled back counts as empty, but it has data. */
    private static boolean isIntact(PodStatus pod) {
        return !pod.survivor().isFenced()
                && !pod.survivor().timelineId().isProvisional()
                && (!pod.survivor().log().equals(LogEnd.EMPTY) || pod.voterCount() == 1);
    }

    /** Whether the member answers, but has another timeline, or a newer log beside a damaged state. */
    private static boolean isObstacle(PodStatus other, PodStatus chosen) {
        TimelineId own = chosen.survivor().timelineId();
        return !RecoveryRule.addsNothing(own, other.survivor().timelineId())
                && (RecoveryRule.isForeign(own, other.survivor().timelineId())
                        || other.survivor().log().isNewerThan(chosen.survivor().log()));
    }

    private static List<String> lost(Survey survey, int pod, List<String> named, List<String> obstacles) {
        Set<String> lost = new LinkedHashSet<>(named);
        lost.addAll(RecoveryRule.unseen(survey.pod(pod).name(), null, survey).keySet());
        lost.addAll(obstacles);
        return List.copyOf(lost);
    }

    /** As the operator types it. */
    public String command() {
        return "stele recover" + (lost.isEmpty() ? "" : " --lost " + String.join(",", lost));
    }
}
