package io.stele.admin.lifecycle.rules;

import io.stele.node.recovery.rules.DiskSpace;
import io.stele.node.recovery.rules.KeptMember;
import io.stele.node.recovery.rules.Survivor;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * What becomes of the other members in a recovery from the pod {@code self}, which {@link RecoveryRule} has accepted.
 *
 * @param lost the names of the members that the operator gives up
 */
public record RecoveryPlan(Survey survey, int self, List<String> lost) {
    private static final long BYTES_PER_MB = 1_000_000;

    /**
     * The members that follow the recovery, with the logs that it has compared. Any other member may have later writes,
     * so it is declared lost and keeps its data.
     *
     * @param hasKeys whether the replica in a pod is a standby
     */
    public List<KeptMember> kept(IntPredicate hasKeys) {
        List<Integer> promoted = promotedPods(hasKeys);
        List<KeptMember> kept = new ArrayList<>();
        for (int pod : keptPods()) {
            Survivor compared = survey.pod(pod).survivor();
            kept.add(new KeptMember(
                    survey.pod(pod).memberId(), compared.timelineId(), compared.log(), promoted.contains(pod)));
        }
        return kept;
    }

    /** A member that runs elsewhere than its list says may be a copy, whose recovery concerns no other member. */
    List<Integer> keptPods() {
        if (survey.pod(self).listedAt(self) == null && !survey.pod(self).isDeclaredLost()) {
            return List.of();
        }
        return IntStream.range(0, survey.pods().size())
                .filter(pod -> pod != self && !lost.contains(survey.pod(pod).name()))
                .filter(this::isRunningMember)
                .filter(this::canFollow)
                .boxed()
                .toList();
    }

    /** Members that were declared lost give no list. The recovered member reads its own when it starts. */
    private boolean isRunningMember(int pod) {
        PodStatus own = survey.pod(self);
        PodStatus other = survey.pod(pod);
        return own.isDeclaredLost()
                ? other.hasMember()
                        && other.survivor().timelineId().matches(own.survivor().timelineId())
                : survey.pods().stream().anyMatch(list -> survey.isRunning(list, pod));
    }

    /**
     * A member hears of a recovery only if it lists the recovered one. The log of a sole voter was not compared: it has
     * no quorum only if it was rolled back, and then counts as empty.
     */
    private boolean canFollow(int pod) {
        PodStatus member = survey.pod(pod);
        ListedMember own = member.listedAt(pod);
        boolean isSoleVoter = own != null && own.isVoter() && member.voterCount() == 1;
        return member.members().isEmpty()
                || (member.lists(survey.pod(self).clusterId(), survey.pod(self).memberId()) && !isSoleVoter);
    }

    /**
     * Standbys take the places of the voters that the operator has named. They make no even number of voters, which
     * would tolerate no more faults than one voter fewer.
     */
    List<Integer> promotedPods(IntPredicate hasKeys) {
        long lostCount = survey.pod(self).members().stream()
                .filter(member -> member.isVoter() && lost.contains(member.name()))
                .count();
        long placeCount = Math.max(0, lostCount - (wasVoter(self) ? 0 : 1));
        List<Integer> standbys = keptPods().stream()
                .filter(pod -> row(pod) != null && row(pod).isReplica() && hasKeys.test(pod))
                .limit(placeCount)
                .toList();
        long voterCount = 1 + keptPods().stream().filter(this::wasVoter).count() + standbys.size();
        return voterCount % 2 == 0 && !standbys.isEmpty() ? standbys.subList(0, standbys.size() - 1) : standbys;
    }

    boolean wasVoter(int pod) {
        return row(pod) == null || row(pod).isVoter();
    }

    /** The pod's member in the recovered member's list, or else in another; null if none has it. */
    ListedMember row(int pod) {
        return Stream.concat(Stream.of(survey.pod(self)), survey.pods().stream())
                .map(list -> list.listedAt(pod))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    /** Why a member could not follow; null if each has the space for a second copy of the data. */
    String lackOfSpace() {
        Survivor own = survey.pod(self).survivor();
        long copyBytes = own == null || own.space() == null ? 0 : own.space().copyBytes();
        for (int pod : keptPods()) {
            DiskSpace space = survey.pod(pod).survivor().space();
            if (space != null && space.freeBytes() < copyBytes) {
                return survey.pod(pod).name() + " needs " + (copyBytes / BYTES_PER_MB + 1)
                        + " MB to copy the data beside"
                        + " its own, and has " + space.freeBytes() / BYTES_PER_MB + " MB free; make room there, or name"
                        + " it in --lost";
            }
        }
        return null;
    }
}
