package io.stele.admin.pod;

import io.stele.admin.lifecycle.ChangeLog;
import io.stele.admin.lifecycle.FormerTimeline;
import io.stele.admin.lifecycle.Roster;
import io.stele.admin.lifecycle.StoredMember;
import io.stele.admin.lifecycle.Surveyor;
import io.stele.admin.lifecycle.VolumeReports;
import io.stele.admin.lifecycle.rules.PodStatus;
import io.stele.admin.lifecycle.rules.RecoveryPlan;
import io.stele.admin.lifecycle.rules.RecoveryRequest;
import io.stele.admin.lifecycle.rules.StartRule;
import io.stele.admin.lifecycle.rules.StartRule.Action;
import io.stele.admin.lifecycle.rules.StartRule.Decision;
import io.stele.admin.lifecycle.rules.Survey;
import io.stele.admin.lifecycle.rules.VolumeReport;
import io.stele.admin.lifecycle.rules.VolumeState;
import io.stele.admin.lifecycle.rules.VolumeState.Data;
import io.stele.node.log.MemberMetadata;
import io.stele.node.recovery.rules.KeptMember;
import io.stele.node.recovery.rules.MemberTimeline;
import io.stele.protocol.PrintableText;
import io.stele.server.inquiry.AdminConnection;
import io.stele.settings.ListenUrl;
import io.stele.settings.ServerConfig;
import io.stele.storage.file.DiskFileStore;
import io.stele.storage.file.FileStore;
import java.io.IOException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.agrona.CloseHelper;
import org.slf4j.event.Level;

/** Takes the steps of {@link StartRule} until one of them starts the member. */
public final class PodStart {
    private static final long POLL_MS = 1_000;
    private static final long SLOW_POLL_MS = 5_000;
    private static final long SLOW_AFTER_NS = TimeUnit.MINUTES.toNanos(2);

    private final int self;
    private final Volume volume;
    private final Surveyor surveyor;
    private final Roster roster;
    private final BootstrapJob.Reporter reporter;
    private final ChangeLog log = new ChangeLog();
    private final long startNs = System.nanoTime();
    private final ChangeLog portLog = new ChangeLog();
    private final ServerConfig config;
    private Map<Path, FileTime> dataFiles = Map.of();
    private Data data = Data.NONE;
    private VolumeReports reports;
    private List<KeptMember> keptMembers = List.of();

    /** With a null {@code bootstrapJob}, the pod never gets a permit. */
    public PodStart(int self, Volume volume, Surveyor surveyor, ServerConfig config, ListenUrl bootstrapJob) {
        this.config = config;
        this.self = self;
        this.volume = volume;
        this.surveyor = surveyor;
        roster = surveyor.roster();
        reporter = bootstrapJob == null ? null : new BootstrapJob.Reporter(bootstrapJob, roster.url(self));
    }

    /** Waits until the member may start, and returns the server flags that say how. */
    public List<String> awaitFlags() throws IOException, InterruptedException {
        List<String> flags = List.of();
        try {
            while (flags.isEmpty()) {
                VolumeState state = new VolumeState(
                        readData(), volume.isBootstrapping(), volume.request(System.currentTimeMillis()));
                publish(state.report());
                Survey survey = surveyor.surveyWithout(self, state.request() != null);
                if (volume.dataFiles().equals(dataFiles)
                        && Objects.equals(state.request(), volume.request(System.currentTimeMillis()))) {
                    Survey complete = withOwnLog(survey, state.request());
                    Decision decision = StartRule.decide(self, state, complete);
                    if (decision.action() == Action.RECOVER) {
                        keptMembers =
                                new RecoveryPlan(complete, self, state.request().lostPods()).kept(pod -> true);
                    }
                    flags = take(decision.action() == Action.SET_ASIDE ? verified(decision, survey) : decision, survey);
                }
            }
        } finally {
            CloseHelper.close(reports);
        }
        return flags;
    }

    /** The other members that the recovery of this start keeps; none without a recovery. */
    public List<KeptMember> keptMembers() {
        return keptMembers;
    }

    /**
     * Without a proof the member starts, so that it can tell a peer on an old disk of itself. One that has no state yet
     * could not do that, because it lacks its own member list.
     */
    private Decision verified(Decision setAside, Survey survey) {
        if (!data.hasMembers()) {
            return setAside;
        }
        try (FileStore files = DiskFileStore.openExisting(volume.data());
                MemberMetadata metadata = MemberMetadata.open(files)) {
            MemberTimeline own = MemberTimeline.of(metadata.clusterId(), metadata.timelineId(), metadata.memberId());
            return Replacement.isProven(surveyor, survey, own, metadata::peerIncarnation)
                    ? setAside
                    : new Decision(Action.RESUME, "the quorum lists another member here, but has not removed this one");
        } catch (IOException e) {
            return new Decision(
                    Action.WAIT,
                    "cannot ask whether this volume's member was removed: "
                            + PrintableText.of(AdminConnection.describe(e)));
        }
    }

    /** Opening the data can change the times of its files, so this must follow their comparison. */
    private Survey withOwnLog(Survey survey, RecoveryRequest request) {
        return request != null && request.kind() != RecoveryRequest.Kind.MOVE && data.exists()
                ? StoredMember.addTo(survey, self, volume.data(), config.walDirectory(), roster)
                : survey;
    }

    private Data readData() throws IOException {
        if (!volume.dataFiles().equals(dataFiles)) {
            data = volume.hasData()
                    ? StoredMember.read(volume.data(), config.walDirectory(), roster, this::isHere)
                    : Data.NONE;
            dataFiles = volume.dataFiles();
        }
        return data;
    }

    /** With {@code --moved-members}, the operator has confirmed the new address. */
    private boolean isHere(List<String> peerUrls) {
        return roster.podOf(peerUrls) == self
                || config.cluster().movedMembers().contains(roster.pods().get(self));
    }

    private void publish(VolumeReport report) {
        if (reports == null && report != null) {
            List<ListenUrl> urls = config.cluster().listenPeerUrls();
            ListenUrl listen = urls.contains(roster.url(self)) ? roster.url(self) : urls.get(0);
            try {
                reports = new VolumeReports(listen.address(), roster.url(self));
            } catch (IOException e) {
                portLog.log(Level.WARN, "a recovery will not see this volume: cannot listen on " + listen + ": " + e);
            }
        }
        if (reports != null) {
            reports.publish(report);
        }
    }

    /** Empty if the step does not start the member. */
    private List<String> take(Decision decision, Survey survey) throws IOException, InterruptedException {
        announce(decision);
        IntPredicate isReplica = pod -> pod < roster.replicas();
        return switch (decision.action()) {
            case WAIT, REFUSE -> pause();
            case REPORT_EMPTY -> reporter != null && reporter.report() ? bootstrap() : pause();
            case DISCARD_REQUEST -> change(volume::discardRequest);
            case DISCARD_PERMIT -> change(volume::endBootstrap);
            case RESTORE -> change(this::installRestored);
            case SET_ASIDE ->
                change(() -> volume.setAside(
                        Long.toHexString(survey.quorum().listedAt(self).id())));
            case RESUME -> flags("existing", isReplica, false);
            // A member without a quorum could name an earlier member at this address.
            case JOIN -> {
                volume.endBootstrap(); // 'rm data/*' leaves the marks
                yield flags("existing", pod -> survey.pod(pod).state() == PodStatus.State.QUORUM, false);
            }
            case BOOTSTRAP -> bootstrap();
            case MOVE -> {
                volume.beginRecovery();
                List<String> flags = new ArrayList<>(flags("existing", isReplica, true));
                flags.add("--moved-members=" + roster.initialCluster(IntStream.of(self)));
                yield flags;
            }
            case RECOVER -> {
                volume.beginRecovery();
                yield flags("existing", isReplica, true);
            }
        };
    }

    /** The former member has stopped only now, so the command that prepared the restore could not read its data. */
    private void installRestored() throws IOException {
        List<String> urls = List.of(roster.url(self).toString());
        FormerTimeline.addTo(volume.staged(), FormerTimeline.ofDirectory(volume.data(), urls));
        volume.installRestored();
    }

    /** A member that bootstraps alone draws a random cluster ID. */
    private List<String> bootstrap() throws IOException {
        log.log(Level.INFO, "this pod has the permit to bootstrap the cluster");
        volume.beginBootstrap();
        return flags("new", pod -> false, false);
    }

    private void announce(Decision decision) {
        switch (decision.action()) {
            case WAIT, REPORT_EMPTY -> log.log(Level.INFO, "waiting: " + decision.reason());
            case REFUSE -> log.log(Level.ERROR, "refusing to start: " + decision.reason());
            case RESUME, JOIN, BOOTSTRAP, DISCARD_PERMIT -> log.log(Level.INFO, decision.reason());
            case DISCARD_REQUEST, SET_ASIDE, RESTORE, RECOVER, MOVE -> log.log(Level.WARN, decision.reason());
        }
    }

    private List<String> flags(String state, IntPredicate isPeer, boolean forces) {
        IntStream pods = IntStream.range(0, roster.pods().size()).filter(isPeer.or(pod -> pod == self));
        // All invited voters are learners at once, and so are the members that a recovery has kept.
        int invitedCount = volume.hasInvitations() ? roster.pods().size() - 1 : 0;
        return List.of(
                "--max-learners="
                        + Math.max(invitedCount, config.cluster().rules().learnersMax()),
                "--data-dir=" + volume.data(),
                "--initial-advertise-peer-urls=" + roster.url(self),
                "--initial-cluster=" + roster.initialCluster(pods),
                "--initial-cluster-state=" + state,
                "--force-new-cluster=" + forces);
    }

    private List<String> pause() throws InterruptedException {
        boolean isExpected = System.nanoTime() - startNs < SLOW_AFTER_NS || (reporter != null && reporter.isHeard());
        Thread.sleep(isExpected ? POLL_MS : SLOW_POLL_MS);
        return List.of();
    }

    private static List<String> change(VolumeChange change) throws IOException {
        change.make();
        return List.of();
    }

    private interface VolumeChange {
        void make() throws IOException;
    }
}
