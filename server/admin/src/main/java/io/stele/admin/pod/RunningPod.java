package io.stele.admin.pod;

import io.stele.admin.lifecycle.ChangeLog;
import io.stele.admin.lifecycle.Daemons;
import io.stele.admin.lifecycle.Roster;
import io.stele.admin.lifecycle.StopRequests;
import io.stele.admin.lifecycle.Surveyor;
import io.stele.admin.lifecycle.rules.PodStatus;
import io.stele.admin.lifecycle.rules.RecoveryRequest;
import io.stele.admin.lifecycle.rules.RecoveryRule;
import io.stele.admin.lifecycle.rules.StartRule;
import io.stele.admin.lifecycle.rules.Survey;
import io.stele.admin.lifecycle.rules.VolumeState;
import io.stele.node.Node;
import io.stele.node.recovery.rules.KeptMember;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.slf4j.event.Level;

/** What a pod does beside its running member: it attends to the operator's requests, and adds a new cluster's pods. */
public final class RunningPod {
    private static final long POLL_MS = 2_000;
    private static final long REPLACEMENT_POLL_MS = 5_000;
    private static final long INVITE_INTERVAL_MS = 1_000;
    private static final int INVITATIONS_BEFORE_WARNING = 30;

    private final int self;
    private final Volume volume;
    private final Surveyor surveyor;
    private final Roster roster;
    private final List<KeptMember> keptMembers;
    private final StopRequests stopRequests = new StopRequests();
    private volatile boolean isInviting;
    private volatile Node launched;

    public RunningPod(int self, Volume volume, Surveyor surveyor, List<KeptMember> keptMembers) {
        this.keptMembers = keptMembers;
        this.self = self;
        this.volume = volume;
        this.surveyor = surveyor;
        roster = surveyor.roster();
        isInviting = volume.hasInvitations();
    }

    /** See {@link PodStart#keptMembers}. */
    public List<KeptMember> keptMembers() {
        return keptMembers;
    }

    /** Whether the member may still add pods on its own authority; any thread. */
    public boolean isInviting() {
        return isInviting;
    }

    /** Until the process ends, discards requests that are out of date, and runs {@code stop} for one to follow. */
    public void watchRequests(Runnable stop) {
        ChangeLog log = new ChangeLog();
        stopRequests.listen(volume.root());
        repeat("requests", POLL_MS, log, () -> {
            if (!shouldStop(log)) {
                return false;
            }
            log.log(Level.WARN, "stopping to begin a new cluster, as requested; the next start does that");
            Thread.sleep(POLL_MS); // the command that made the request ends with this container
            stop.run();
            return true;
        });
    }

    /** Until the process ends, runs {@code stop} if the next start would set this member's data aside. */
    public void watchReplacement(Runnable stop) {
        ChangeLog log = new ChangeLog();
        repeat("its replacement", REPLACEMENT_POLL_MS, log, () -> {
            if ((launched != null && launched.status().led()) || !isReplaced(log)) {
                return false;
            }
            log.log(Level.WARN, "stopping: the cluster has added another member in this pod; the next start joins it");
            stop.run();
            return true;
        });
    }

    /** The member finds a removal in its own timeline by itself, so no answer counts as one here. */
    private boolean isReplaced(ChangeLog log) {
        Survey survey = surveyor.survey();
        PodStatus own = survey.pod(self);
        VolumeState.Data data = new VolumeState.Data(true, own.clusterId(), own.memberId(), true, null);
        try {
            return own.state() == PodStatus.State.NO_QUORUM
                    && StartRule.decide(self, new VolumeState(data, false, null), survey)
                                    .action()
                            == StartRule.Action.SET_ASIDE
                    && Replacement.isProven(surveyor, survey, Replacement.timeline(own), peerId -> Long.MAX_VALUE);
        } catch (IOException e) {
            log.log(Level.INFO, "cannot ask whether this member was replaced, and will try again: " + e);
            return false;
        }
    }

    /** Once the member has a quorum. */
    public void onLaunched(Node node) {
        launched = node;
        stopRequests.onLaunched(node);
        invite(node);
    }

    /** If this member began its cluster, adds the other pods. That needs no credentials, which a restore may change. */
    private void invite(Node node) {
        if (!isInviting) {
            return;
        }
        ChangeLog log = new ChangeLog();
        int[] attemptCount = {0};
        Set<Integer> missing = new TreeSet<>();
        IntStream.range(0, roster.pods().size())
                .filter(pod -> pod != self
                        && (pod < roster.replicas() || roster.replicaPods().wants(pod)))
                .forEach(missing::add);
        repeat("invitations", INVITE_INTERVAL_MS, log, () -> {
            if (volume.isBootstrapping()) {
                if (!node.isPublished() || !node.areMembersDurable()) {
                    return false;
                }
                volume.endBootstrap();
            }
            node.others().forEach(member -> missing.remove(roster.podOf(member.peerUrls())));
            if (attemptCount[0] >= INVITATIONS_BEFORE_WARNING && missing.removeIf(roster.replicaPods()::contains)) {
                log.log(
                        Level.WARN,
                        "cannot add the read replicas, which need feature level 6; the next resize tries again");
            }
            // No pod joins before the invitations end. So if a member has started that no recovery has kept, the mark
            // is left from a failed recovery.
            if (missing.isEmpty()
                    || node.others().stream()
                            .anyMatch(member -> !member.name().isEmpty()
                                    && !node.timelineReport().timelines().hasKept(member.memberId()))) {
                volume.endInvitations();
                isInviting = false;
                return true;
            }
            List<String> names = missing.stream().map(roster::name).toList();
            if (++attemptCount[0] <= INVITATIONS_BEFORE_WARNING) {
                log.log(Level.INFO, "adding " + String.join(", ", names) + " to the new cluster");
            } else {
                log.log(
                        Level.WARN,
                        "still trying to add " + String.join(", ", names) + "; that needs a quorum, feature level 3"
                                + " and a free place under --max-learners");
            }
            for (int pod : missing) {
                if (roster.replicaPods().contains(pod)) {
                    node.inviteReplica(roster.url(pod).toString());
                } else {
                    node.inviteMember(roster.url(pod).toString());
                }
            }
            return false;
        });
    }

    /** A request made by hand waits for the next start, but does not outlive the outage for which it was made. */
    private boolean shouldStop(ChangeLog log) throws IOException {
        RecoveryRequest request = volume.request(System.currentTimeMillis());
        if (request == null) {
            return false;
        }
        boolean isUrgent = volume.isRequestUrgent();
        Survey survey = surveyor.surveyVolumes();
        String refusal = RecoveryRule.refusal(request, self, volume.hasData(), survey);
        if (refusal != null && (isUrgent || request.isExpired() || survey.quorum() != null)) {
            log.log(Level.WARN, "discarding the request for a new cluster: " + refusal);
            volume.discardRequest();
        }
        return refusal == null && isUrgent;
    }

    private static void repeat(String name, long intervalMs, ChangeLog log, Attempt attempt) {
        Daemons.start(name, () -> {
            try {
                while (!isFinished(name, log, attempt)) {
                    Thread.sleep(intervalMs);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
    }

    private static boolean isFinished(String name, ChangeLog log, Attempt attempt) throws InterruptedException {
        try {
            return attempt.isFinished();
        } catch (IOException e) {
            log.log(Level.ERROR, "cannot use the volume for " + name + ", and will try again: " + e);
            return false;
        }
    }

    private interface Attempt {
        boolean isFinished() throws IOException, InterruptedException;
    }
}
