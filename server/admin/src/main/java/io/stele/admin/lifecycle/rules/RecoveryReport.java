package io.stele.admin.lifecycle.rules;

import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The lines that {@code stele recover} prints in the pod {@code self}.
 *
 * @param hasKeys whether the replica in a pod is a standby
 */
public record RecoveryReport(Survey survey, int self, RecoveryRequest request, IntPredicate hasKeys) {
    /**
     * For {@code --dry-run}: each member's state, and then the command with its consequences, or why there is none.
     *
     * @param notes further consequences, which only this pod's disks show
     * @param ownFlags what follows a command that is to run here
     */
    public List<String> dryRun(boolean hasData, List<String> notes, String ownFlags) {
        List<String> lines = new ArrayList<>(states());
        PodStatus electing = RecoveryRule.electable(self, hasData, request.lostPods(), survey);
        RecoveryAdvice advice = RecoveryAdvice.of(survey, self, hasData, request.lostPods());
        if (survey.quorum() != null) {
            lines.add("Nothing is needed: " + survey.quorum().name() + " serves with a quorum.");
        } else if (electing != null) {
            lines.add("Nothing should be needed: a majority of the voters can elect " + electing.name()
                    + ". Start those that are stopped, and ask again in ten seconds.");
        } else if (advice == null) {
            lines.add("No member that answers has intact data. Start the others, or run 'stele restore'. A member"
                    + " that was following a recovery has its old data in 'set-aside.diverged'; see 'The recovered"
                    + " member is lost too' in docs/recovery.md.");
        } else if (advice.pod() != self) {
            lines.add(
                    survey.pod(advice.pod()).name() + " has the newest log. Run this on that " + request.noun() + ":");
            // Which members are lost depends on that member's list, which may differ from this one's.
            lines.add("  " + new RecoveryAdvice(advice.pod(), request.lostPods()).command() + " --dry-run");
        } else {
            RecoveryRequest advised = new RecoveryRequest(request.kind(), advice.lost(), false, request.noun());
            String refusal = RecoveryRule.refusal(advised, self, hasData, survey);
            lines.addAll(new RecoveryReport(survey, self, advised, hasKeys).consequences());
            lines.addAll(notes);
            lines.add(refusal == null ? "To recover, run this here:" : "This command would be refused: " + refusal);
            lines.add("  " + advice.command() + ownFlags);
        }
        return lines;
    }

    private List<String> states() {
        RecoveryPlan plan = new RecoveryPlan(survey, self, request.lostPods());
        List<PodStatus> concerned = survey.concerned(pod -> true);
        List<String> lines = new ArrayList<>();
        for (int pod = 0; pod < survey.pods().size(); pod++) {
            if (concerned.contains(survey.pod(pod))) {
                lines.add(survey.pod(pod).name() + role(plan.row(pod)) + ": " + state(survey.pod(pod)));
            }
        }
        survey.unlistedNames()
                .forEach(name -> lines.add(name + ": runs, but was added later and may have newer data; run"
                        + " 'stele recover --dry-run' on its " + request.noun() + " first"));
        return lines;
    }

    private static String role(ListedMember row) {
        if (row == null) {
            return "";
        }
        return row.isVoter() ? " (voter)" : row.isReplica() ? " (replica)" : " (learner)";
    }

    private static String state(PodStatus pod) {
        if (pod.survivor() == null) {
            return pod.isEmpty()
                    ? "has an empty volume"
                    : "does not answer" + (pod.failure().isEmpty() ? "" : " (" + pod.failure() + ")");
        }
        String process = pod.state() == PodStatus.State.QUORUM ? "serves" : pod.hasMember() ? "no quorum" : "stopped";
        return process + "; " + pod.survivor().describe() + "; timeline "
                + pod.survivor().timelineId() + doubt(pod);
    }

    private static String doubt(PodStatus pod) {
        if (pod.isDeclaredLost()) {
            return "; declared lost";
        }
        return pod.lostWrites().areAwaited() ? "; writes may be missing" : "";
    }

    /** How many other members follow the recovery. */
    public int keptCount() {
        return new RecoveryPlan(survey, self, request.lostPods()).keptPods().size();
    }

    /** What the request loses, and what becomes of the other members. */
    public List<String> consequences() {
        RecoveryPlan plan = new RecoveryPlan(survey, self, request.lostPods());
        List<Integer> kept = plan.keptPods();
        List<String> lines = new ArrayList<>();
        lines.add("Writes that " + survey.pod(self).name() + " lacks are lost"
                + (request.lostPods().isEmpty()
                        ? "; no member that answers has any."
                        : ", such as those that only " + String.join(", ", request.lostPods()) + " may have."));
        if (survey.pod(self).isDeclaredLost()) {
            lines.add("An earlier recovery or restore has declared this member lost, so it lacks all writes since.");
        }
        add(lines, "These members follow it and get their roles back, and need no command: ", kept);
        add(lines, "These standbys become voters in place of the lost ones: ", plan.promotedPods(hasKeys));
        add(
                lines,
                "These members run an older release, and follow only once you have upgraded them: ",
                kept.stream()
                        .filter(pod -> survey.pod(pod).survivor().space() == null && plan.wasVoter(pod))
                        .toList());
        add(
                lines,
                "These members cannot follow it, keep their data, and must be added again: ",
                IntStream.range(0, survey.pods().size())
                        .filter(pod -> pod != self && survey.pod(pod).hasMember() && !kept.contains(pod))
                        .filter(pod ->
                                !request.lostPods().contains(survey.pod(pod).name()))
                        .boxed()
                        .toList());
        return lines;
    }

    private void add(List<String> lines, String text, List<Integer> pods) {
        if (!pods.isEmpty()) {
            lines.add(pods.stream().map(pod -> survey.pod(pod).name()).collect(Collectors.joining(", ", text, ".")));
        }
    }
}
