package io.stele.admin.lifecycle.rules;

import io.stele.admin.lifecycle.rules.VolumeState.Data;

/**
 * Decides what a pod does before its member runs. The pod observes, takes the one step that {@link #decide} returns,
 * and observes again until a step starts the member. So it may crash between any two steps.
 *
 * <p>A cluster begins only with the reply to {@link Action#REPORT_EMPTY}, which is valid only for this process, or with
 * a request that an operator has left on the volume, and that is used only once.
 */
public final class StartRule {
    /** The steps. */
    public enum Action {
        /** Do nothing for now. */
        WAIT,
        /** Tell {@code stele cluster bootstrap} that the volume is empty. It may reply with the permit. */
        REPORT_EMPTY,
        /** Do nothing: only an operator can resolve what the pod sees. */
        REFUSE,
        /** Delete the operator's request without following it. */
        DISCARD_REQUEST,
        /** Delete the mark of a bootstrap that is over. */
        DISCARD_PERMIT,
        /** Move the data of a former member out of the way. */
        SET_ASIDE,
        /** Replace the data directory with the restored one. */
        RESTORE,
        /** Start the member on its data. */
        RESUME,
        /** Start an empty member, under the ID that the quorum lists for this pod. */
        JOIN,
        /** Start a first member again that has its identity, but has not stored its member list. */
        BOOTSTRAP,
        /** Start the member with {@code --force-new-cluster}. */
        RECOVER,
        /** The same, and give it this pod's peer URL. */
        MOVE
    }

    /** A step, and its reason for the log. */
    public record Decision(Action action, String reason) {}

    private StartRule() {}

    /** The next step of pod {@code self}, whose own member is not running. */
    public static Decision decide(int self, VolumeState volume, Survey survey) {
        if (volume.request() != null) {
            return onRequest(self, volume, survey);
        }
        Data data = volume.data();
        if (volume.isBootstrapping() && isBootstrapOver(data, survey)) {
            return new Decision(Action.DISCARD_PERMIT, "the bootstrap is over, so this pod no longer begins a cluster");
        }
        if (survey.quorum() != null) {
            return besideQuorum(self, data, survey);
        }
        if (volume.isBootstrapping()) {
            return new Decision(Action.BOOTSTRAP, "continuing the bootstrap, which was interrupted");
        }
        if (data.misplaced() != null) {
            return refuseMisplaced(data);
        }
        if (data.exists()) {
            return new Decision(Action.RESUME, "the volume has data, and no quorum answers yet");
        }
        if (survey.hasMember()) {
            return new Decision(
                    Action.WAIT,
                    "the volume is empty and no quorum answers; if a majority of the volumes is lost, run"
                            + " 'stele recover' in a pod that has data");
        }
        String silent = Survey.describe(survey.concerned(pod -> pod.state() == PodStatus.State.SILENT));
        return new Decision(
                Action.REPORT_EMPTY,
                "the volume is empty and no member answers; only an installation bootstraps a cluster, and after a"
                        + " loss of all volumes 'stele restore' brings it back; Argo CD and 'helm template' bootstrap"
                        + " only with the value bootstrapUntil"
                        + (silent.isEmpty() ? "" : "; cannot reach " + silent));
    }

    private static Decision onRequest(int self, VolumeState volume, Survey survey) {
        String refusal = RecoveryRule.refusalAtStart(
                volume.request(), self, volume.data().exists(), volume.data().misplaced(), survey);
        if (refusal != null) {
            return new Decision(Action.DISCARD_REQUEST, "discarding the request for a new cluster: " + refusal);
        }
        return switch (volume.request().kind()) {
            case RECOVER -> new Decision(Action.RECOVER, "as requested, beginning a cluster from this data");
            case MOVE -> new Decision(Action.MOVE, "as requested, continuing the data under this roster");
            case RESTORE -> new Decision(Action.RESTORE, "as requested, beginning a cluster from the restored data");
        };
    }

    private static boolean isBootstrapOver(Data data, Survey survey) {
        return data.memberId() == 0
                || data.hasMembers()
                || survey.pods().stream().anyMatch(pod -> pod.hasMember() && pod.clusterId() == data.clusterId());
    }

    /**
     * The member would contact the peers in its own list, and they would mistake it for the member whose volume was
     * copied.
     */
    private static Decision refuseMisplaced(Data data) {
        String id = Long.toHexString(data.memberId());
        return new Decision(
                Action.REFUSE,
                "the volume belongs to member " + id + " at " + data.misplaced().peerUrl()
                        + ", which is not this pod's address; if a whole cluster was copied or renamed, run"
                        + " 'stele cluster move' in one pod; if only this member has a new address, run"
                        + " 'stelectl member update " + id + "' with its new --peer-urls");
    }

    private static Decision besideQuorum(int self, Data data, Survey survey) {
        if (data.exists() && data.memberId() == 0) {
            return new Decision(Action.RESUME, "the member's identity cannot be read; the server will name the cause");
        }
        for (PodStatus pod : survey.pods()) {
            if (pod.state() == PodStatus.State.QUORUM && pod.lists(data.clusterId(), data.memberId())) {
                ListedMember here = pod.listedAt(self);
                if (here != null && here.id() == data.memberId()) {
                    return new Decision(Action.RESUME, "the quorum lists this volume's member");
                }
                return data.misplaced() != null
                        ? refuseMisplaced(data)
                        : new Decision(
                                Action.REFUSE,
                                "the quorum lists this volume's member " + Long.toHexString(data.memberId())
                                        + " at another address; correct the roster, or run 'stelectl member update'");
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
        // The inviting member stays the only voter, so that no resize finds a quorum without seeing it.
        if (!data.exists() && !listed.isStarted() && survey.quorum().isInviting()) {
            return new Decision(Action.WAIT, survey.quorum().name() + " is still adding the pods to its new cluster");
        }
        if (!data.exists()) {
            return new Decision(Action.JOIN, "the volume is empty, and the quorum lists this pod as member " + id);
        }
        if (!listed.isStarted() && !listed.isVoter()) {
            return new Decision(Action.SET_ASIDE, "this pod was added again, as member " + id);
        }
        return new Decision(
                Action.REFUSE,
                "the volume holds member " + Long.toHexString(data.memberId()) + " of cluster "
                        + Long.toHexString(data.clusterId()) + ", but the quorum lists this pod as member " + id
                        + " of cluster " + Long.toHexString(survey.quorum().clusterId())
                        + "; to join that cluster, move the data directory away");
    }
}
