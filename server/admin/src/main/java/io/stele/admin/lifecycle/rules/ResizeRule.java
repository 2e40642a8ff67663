package io.stele.admin.lifecycle.rules;

import io.stele.admin.lifecycle.rules.PodStatus.State;
import java.util.Comparator;
import java.util.List;

/**
 * Decides the next step before an upgrade or rollback: the first {@code replicas} pods become the members, and a
 * rolling restart is allowed only if the quorum survives it. The caller repeats it until {@link Action#DONE}, and fails
 * if it has to wait for too long. Read replicas are added last, and no step waits for one. A pod whose member has the
 * other role, as after the loss of a site, gets its own back in place.
 */
public final class ResizeRule {
    /** The steps. */
    public enum Action {
        /** The upgrade may go on. */
        DONE,
        /** The upgrade must not go on yet. */
        WAIT,
        /** Add the pod as a learner that the leader promotes. */
        ADD,
        /** Add the pod as a read replica. */
        ADD_REPLICA,
        /** Make the pod's standby a voter. */
        PROMOTE,
        /** Make the pod's voter a standby. */
        DEMOTE,
        /** Remove the pod's member. */
        REMOVE
    }

    /**
     * A step, and its reason for the log.
     *
     * @param pod the pod that the step changes
     */
    public record Step(Action action, int pod, String reason) {}

    private ResizeRule() {}

    /**
     * The next step.
     *
     * @param previousReplicas the number of pods before the upgrade
     * @param restartsPods whether the upgrade restarts each pod, from the last to the first
     */
    public static Step decide(Survey survey, int previousReplicas, boolean restartsPods) {
        PodStatus quorum = survey.quorum();
        if (quorum == null) {
            return withoutQuorum(survey, previousReplicas);
        }
        if (survey.conflict() != null) {
            return step(Action.WAIT, survey.conflict());
        }
        for (ListedMember member : quorum.members()) {
            // Such a member is not removed automatically, because a mistyped roster looks the same.
            if (member.pod() == ListedMember.NO_POD && !member.isReplica()) {
                return step(
                        Action.WAIT,
                        "member " + member.name() + " has a peer URL that is not in the roster; to retire it, run"
                                + " 'stelectl member remove " + Long.toHexString(member.id())
                                + "' and repeat this command");
            }
        }
        // Giving an existing pod its vote is right even if the upgrade is then refused. The other changes are not.
        int keptCount = Math.min(previousReplicas, survey.replicas());
        Step repair = addition(survey, keptCount);
        repair = repair != null ? repair : promotion(survey, keptCount);
        if (repair != null) {
            return repair;
        }
        if (quorum.isInviting()) {
            return step(Action.WAIT, quorum.name() + " is still adding the pods to its new cluster; see its log");
        }
        String danger = restartsPods ? dangerOfRestarts(survey) : null;
        if (danger != null) {
            return step(Action.WAIT, danger);
        }
        Step removal = removal(survey);
        if (removal != null) {
            return removal;
        }
        Step growth = addition(survey, survey.replicas());
        growth = growth != null ? growth : demotion(survey);
        growth = growth != null ? growth : replicaAddition(survey);
        return growth != null ? growth : step(Action.DONE, "the first " + survey.replicas() + " pods are the members");
    }

    private static Step withoutQuorum(Survey survey, int previousReplicas) {
        List<PodStatus> silent = survey.concerned(pod -> pod.state() == State.SILENT
                && !survey.replicaPods().contains(survey.pods().indexOf(pod)));
        if (!silent.isEmpty()) {
            return step(Action.WAIT, "no quorum answers, and these pods cannot be reached: " + Survey.describe(silent));
        }
        if (survey.mayElect()) {
            return step(Action.WAIT, "a majority of the voters runs, but has not elected a leader");
        }
        // With 'kubectl apply', the previous number has been overwritten by now.
        boolean hasSurplus =
                survey.pods().stream().anyMatch(list -> Survey.voterCount(list, pod -> pod >= survey.replicas()) > 0);
        return previousReplicas == survey.replicas() && !hasSurplus
                ? step(Action.DONE, "the cluster is down, so the upgrade cannot cost its quorum and may repair it")
                : step(Action.WAIT, "changing the number of members needs a quorum, and the cluster has none");
    }

    /** Members that are down go first, because the quorum may need the others until then. */
    private static Step removal(Survey survey) {
        Step first = null;
        for (int pod = survey.pods().size() - 1; pod >= survey.replicas(); pod--) {
            ListedMember listed = survey.quorum().listedAt(pod);
            if (listed != null && !survey.replicaPods().wants(pod)) {
                Step step = new Step(
                        Action.REMOVE, pod, "removing " + survey.pod(pod).name());
                if (!survey.isServing(survey.quorum(), pod)) {
                    return step;
                }
                first = first == null ? step : first;
            }
        }
        return first;
    }

    /** A standby that is down stays one, because the upgrade may be its repair. */
    private static Step promotion(Survey survey, int podCount) {
        for (int pod = 0; pod < podCount; pod++) {
            if (survey.quorum().listsReplicaAt(pod) && survey.isServing(survey.quorum(), pod)) {
                return new Step(
                        Action.PROMOTE, pod, "promoting " + survey.pod(pod).name());
            }
        }
        return null;
    }

    /** The replicas' pods keep their votes until the voters' pods can do without them. Those that are down go first. */
    private static Step demotion(Survey survey) {
        PodStatus quorum = survey.quorum();
        ListedMember next = quorum.members().stream()
                .filter(member -> !member.isReplica() && survey.replicaPods().wants(member.pod()))
                .min(Comparator.comparing(member -> survey.isServing(quorum, member.pod())))
                .orElse(null);
        if (next == null) {
            return null;
        }
        String name = survey.pod(next.pod()).name();
        if (!next.isVoter()) { // a learner that a recovery has kept for promotion
            return new Step(Action.REMOVE, next.pod(), "removing " + name);
        }
        List<PodStatus> absent = survey.pods().subList(0, survey.replicas()).stream()
                .filter(pod -> !isServingVoter(quorum, pod))
                .toList();
        return absent.isEmpty()
                ? new Step(Action.DEMOTE, next.pod(), "demoting " + name)
                : step(
                        Action.WAIT,
                        name + " keeps its vote until these pods are serving voters: " + Survey.describe(absent));
    }

    private static Step replicaAddition(Survey survey) {
        for (int pod = 0; pod < survey.pods().size(); pod++) {
            if (survey.replicaPods().wants(pod) && survey.quorum().listedAt(pod) == null) {
                return new Step(
                        Action.ADD_REPLICA,
                        pod,
                        "adding the read replica " + survey.pod(pod).name());
            }
        }
        return null;
    }

    private static Step addition(Survey survey, int podCount) {
        for (int pod = 0; pod < podCount; pod++) {
            if (survey.quorum().listedAt(pod) == null) {
                return new Step(Action.ADD, pod, "adding " + survey.pod(pod).name());
            }
        }
        return null;
    }

    /**
     * A pod is stopped only once all later pods are ready, which makes them serving voters. The earlier pods are as
     * they are now. A single member cannot be restarted without an outage.
     */
    private static String dangerOfRestarts(Survey survey) {
        PodStatus quorum = survey.quorum();
        int replicas = survey.replicas();
        for (int i = replicas - 1; i >= 0 && replicas > 1; i--) {
            int stopped = i;
            int laterCount = replicas - 1 - stopped;
            int voterCount = laterCount + Survey.voterCount(quorum, pod -> pod <= stopped);
            int leftCount =
                    laterCount + Survey.voterCount(quorum, pod -> pod < stopped && survey.isServing(quorum, pod));
            if (survey.isServing(quorum, stopped) && leftCount <= voterCount / 2) {
                List<PodStatus> absent = survey.pods().subList(0, stopped).stream()
                        .filter(pod -> !isServingVoter(quorum, pod))
                        .toList();
                return "restarting " + survey.pod(stopped).name() + " would cost the quorum, because these pods are"
                        + " not serving voters: " + Survey.describe(absent);
            }
        }
        return null;
    }

    private static boolean isServingVoter(PodStatus quorum, PodStatus pod) {
        return pod.state() == State.QUORUM
                && quorum.members().stream().anyMatch(member -> member.id() == pod.memberId() && member.isVoter());
    }

    private static Step step(Action action, String reason) {
        return new Step(action, ListedMember.NO_POD, reason);
    }
}
