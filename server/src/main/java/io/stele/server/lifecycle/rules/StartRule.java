package io.stele.server.lifecycle.rules;

/**
 * Decides what a pod does before its member runs. The pod observes, takes the one step that {@link #decide} returns,
 * and observes again until a step starts the member. So it may crash between any two steps.
 *
 * <p>Only {@link Action#BOOTSTRAP}, {@link Action#RECOVER} and {@link Action#RESTORE} begin a cluster. Each needs a
 * mark on the volume that an operator's act has left there, and that serves once.
 */
public final class StartRule {
    /** The steps. */
    public enum Action {
        /** Do nothing for now. */
        WAIT,
        /** Wait, and tell {@code stele cluster bootstrap}, if it runs, that the volume is empty. */
        REPORT_EMPTY,
        /** Do nothing: only an operator can resolve what the pod sees. */
        REFUSE,
        /** Delete the operator's request without following it. */
        DISCARD_REQUEST,
        /** Delete the bootstrap permit, because a cluster exists. */
        DISCARD_PERMIT,
        /** Move the data of a former member out of the way. */
        SET_ASIDE,
        /** Replace the data directory with the restored one. */
        RESTORE,
        /** Start the member on its data. */
        RESUME,
        /** Start an empty member, under the ID that the quorum lists for this pod. */
        JOIN,
        /** Start the first member of a new cluster. */
        BOOTSTRAP,
        /** Start the member with {@code --force-new-cluster}. */
        RECOVER
    }

    /** A step, and its reason for the log. */
    public record Decision(Action action, String reason) {}

    private StartRule() {}

    /** The next step of pod {@code self}, whose own member is not running. */
    public static Decision decide(int self, VolumeState volume, Survey survey) {
        if (volume.request() != null) {
            return onRequest(self, volume, survey);
        }
        if (volume.mayBootstrap() && isPermitObsolete(volume, survey)) {
            return new Decision(Action.DISCARD_PERMIT, "a cluster exists, so this pod no longer bootstraps one");
        }
        if (survey.quorum() != null) {
            return besideQuorum(self, volume, survey);
        }
        if (volume.mayBootstrap()) {
            return new Decision(Action.BOOTSTRAP, "this volume has the permit to bootstrap the cluster");
        }
        if (volume.hasData()) {
            return new Decision(Action.RESUME, "the volume has data, and no quorum answers yet");
        }
        if (survey.hasMember()) {
            return new Decision(
                    Action.WAIT,
                    "the volume is empty and no quorum answers; if a majority of the volumes is lost, run"
                            + " 'stele cluster recover' in a pod that has data");
        }
        String silent = Survey.describe(survey.concerned(pod -> pod.state() == Sighting.State.SILENT));
        return new Decision(
                Action.REPORT_EMPTY,
                "the volume is empty and no member answers; only an installation bootstraps a cluster, and after a"
                        + " loss of all volumes 'stele cluster restore' brings it back"
                        + (silent.isEmpty() ? "" : "; cannot reach " + silent));
    }

    private static Decision onRequest(int self, VolumeState volume, Survey survey) {
        String refusal = RecoveryRule.refusal(volume.request(), self, volume.hasData(), survey);
        if (refusal != null) {
            return new Decision(Action.DISCARD_REQUEST, "discarding the request for a new cluster: " + refusal);
        }
        return switch (volume.request().kind()) {
            case RECOVER -> new Decision(Action.RECOVER, "as requested, removing all other members");
            case RESTORE -> new Decision(Action.RESTORE, "as requested, beginning a cluster from the restored data");
        };
    }

    /** The permit outlasts the first start, because a sole member takes its member list from its flags again. */
    private static boolean isPermitObsolete(VolumeState volume, Survey survey) {
        return survey.pods().stream()
                .anyMatch(pod -> pod.hasMember() && (!volume.hasData() || pod.clusterId() == volume.clusterId()));
    }

    private static Decision besideQuorum(int self, VolumeState volume, Survey survey) {
        if (volume.hasData() && volume.memberId() == 0) {
            return new Decision(Action.RESUME, "the member's identity cannot be read; the server will name the cause");
        }
        for (Sighting pod : survey.pods()) {
            if (pod.state() == Sighting.State.QUORUM && pod.lists(volume.clusterId(), volume.memberId())) {
                return new Decision(Action.RESUME, "the quorum lists this volume's member");
            }
        }
        if (survey.conflict() != null) {
            return new Decision(Action.REFUSE, survey.conflict());
        }
        ListedMember listed = survey.quorum().listedAt(self);
        if (listed == null) {
            return new Decision(
                    Action.WAIT,
                    "this pod is not a member; 'helm upgrade' or 'stele cluster resize' adds the pods that"
                            + " 'replicas' counts");
        }
        String id = Long.toHexString(listed.id());
        if (!volume.hasData()) {
            return new Decision(Action.JOIN, "the volume is empty, and the quorum lists this pod as member " + id);
        }
        if (!listed.isStarted() && !listed.isVoter()) {
            return new Decision(Action.SET_ASIDE, "this pod was added again, as member " + id);
        }
        return new Decision(
                Action.REFUSE,
                "the volume holds member " + Long.toHexString(volume.memberId()) + " of cluster "
                        + Long.toHexString(volume.clusterId()) + ", but the quorum lists this pod as member " + id
                        + " of cluster " + Long.toHexString(survey.quorum().clusterId())
                        + "; to join that cluster, move the data directory away");
    }
}
