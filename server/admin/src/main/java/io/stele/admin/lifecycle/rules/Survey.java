package io.stele.admin.lifecycle.rules;

import io.stele.admin.lifecycle.rules.PodStatus.State;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.Predicate;

/**
 * What all pods of the roster showed at about the same time.
 *
 * @param replicas how many of them, from the first, should be voters
 */
public record Survey(List<PodStatus> pods, int replicas, ReplicaPods replicaPods) {
    /** For {@link StopRule}: the {@code replicas} of hosts, whose number nobody has declared. */
    public static final int UNPLANNED = 0;

    public Survey {
        pods = List.copyOf(pods);
    }

    public Survey(List<PodStatus> pods, int replicas) {
        this(pods, replicas, ReplicaPods.NONE);
    }

    public PodStatus pod(int pod) {
        return pods.get(pod);
    }

    /** The first answer that a quorum confirmed, or else null. That of a member which still adds pods comes first. */
    public PodStatus quorum() {
        PodStatus first = null;
        for (PodStatus pod : pods) {
            if (pod.state() == State.QUORUM && (first == null || pod.isInviting())) {
                first = pod;
            }
        }
        return first;
    }

    public boolean hasMember() {
        return pods.stream().anyMatch(PodStatus::hasMember);
    }

    /** The hexadecimal IDs of the running members that a pod has heard of, and that the survey has not reached. */
    public List<String> unlistedNames() {
        return pods.stream()
                .flatMap(pod -> pod.lostWrites().unlistedIds().stream())
                .filter(id -> pods.stream().noneMatch(pod -> pod.memberId() == id))
                .map(Long::toHexString)
                .distinct()
                .toList();
    }

    /** Whether a member list, or the volume of a waiting pod, has a member of this name, or a pod has heard of one. */
    public boolean listsName(String name) {
        return unlistedNames().contains(name)
                || pods.stream()
                        .flatMap(pod -> (pod.volume() == null
                                        ? pod.members()
                                        : pod.volume().voters())
                                .stream())
                        .anyMatch(member -> member.name().equals(name));
    }

    /** Names two pods whose quorums are of different clusters; null if there are none. */
    String conflict() {
        for (PodStatus one : pods) {
            for (PodStatus other : pods) {
                if (one.state() == State.QUORUM
                        && other.state() == State.QUORUM
                        && !one.lists(other.clusterId(), other.memberId())) {
                    return one.name() + " and " + other.name() + " serve in different clusters; stop the members of"
                            + " the cluster that you do not want, and move their data directories aside";
                }
            }
        }
        return null;
    }

    /** Whether a pod has a member of this list, and a quorum confirmed that member's answer. */
    boolean isServing(PodStatus list, int pod) {
        return pod(pod).state() == State.QUORUM && isRunning(list, pod);
    }

    /** The voters of a list that do not serve. */
    public List<String> missingVoters(PodStatus list) {
        return list.members().stream()
                .filter(member -> member.isVoter())
                .filter(member -> member.pod() == ListedMember.NO_POD || !isServing(list, member.pod()))
                .map(ListedMember::name)
                .toList();
    }

    boolean isRunning(PodStatus list, int pod) {
        return pod(pod).hasMember() && list.lists(pod(pod).clusterId(), pod(pod).memberId());
    }

    /** How many voters of a list are in pods that pass the test. */
    static int voterCount(PodStatus list, IntPredicate test) {
        int count = 0;
        for (ListedMember member : list.members()) {
            count += member.isVoter() && member.pod() != ListedMember.NO_POD && test.test(member.pod()) ? 1 : 0;
        }
        return count;
    }

    /** Whether the running members are a majority of some member's list, so that an election may be under way. */
    boolean mayElect() {
        return pods.stream().anyMatch(list -> voterCount(list, pod -> isRunning(list, pod)) >= list.majority());
    }

    /** The pods that pass the test, among those that should be members or that some member lists. */
    List<PodStatus> concerned(Predicate<PodStatus> test) {
        List<PodStatus> found = new ArrayList<>();
        for (int i = 0; i < pods.size(); i++) {
            int pod = i;
            if (test.test(pod(pod)) && (pod < replicas || pods.stream().anyMatch(list -> list.listedAt(pod) != null))) {
                found.add(pod(pod));
            }
        }
        return found;
    }

    /** Their names, each with its failure if it has one. */
    static String describe(List<PodStatus> statuses) {
        List<String> parts = new ArrayList<>();
        for (PodStatus each : statuses) {
            parts.add(each.failure().isEmpty() ? each.name() : each.name() + " (" + each.failure() + ")");
        }
        return String.join(", ", parts);
    }
}
