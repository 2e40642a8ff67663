package io.stele.admin.host;

import io.stele.admin.files.Owner;
import io.stele.admin.lifecycle.HostStop;
import io.stele.admin.lifecycle.Roster;
import io.stele.admin.lifecycle.StoredMember;
import io.stele.admin.lifecycle.Surveyor;
import io.stele.admin.lifecycle.rules.PodStatus;
import io.stele.admin.lifecycle.rules.RecoveryPlan;
import io.stele.admin.lifecycle.rules.RecoveryReport;
import io.stele.admin.lifecycle.rules.RecoveryRequest;
import io.stele.admin.lifecycle.rules.RecoveryRule;
import io.stele.admin.lifecycle.rules.StartRule;
import io.stele.admin.lifecycle.rules.Survey;
import io.stele.admin.lifecycle.rules.VolumeState;
import io.stele.machine.record.MemberRecord;
import io.stele.node.recovery.rules.Survivor;
import io.stele.server.config.LaunchSettings;
import io.stele.server.directory.SetAside;
import io.stele.settings.ConfigException;
import io.stele.settings.InitialMember;
import io.stele.transport.tls.TlsException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies the chart's rules to a host. Its roster is the last known member list, and it has no way to bootstrap. */
public final class HostLifecycle implements HostStop.Site {
    private static final Logger LOG = LoggerFactory.getLogger(HostLifecycle.class);
    private static final int SELF = 0;
    private static final String NOUN = "host";
    private static final String KEYLESS =
            "this host does not have the CA's key, so the new cluster would have no root and"
                    + " admit no host; use a voter or a standby, or first run 'stele replace-ca --offline' here, with"
                    + " a voter's files in --ca-cert and --ca-key, or without them for a new CA";
    private static final String LIST_UNKNOWN = "this member was declared lost, and gives no member list while it runs;"
            + " stop it, and run 'stele recover --dry-run' again";
    private static final long POLL_MS = 2_000;
    private static final long REQUEST_AGE_MS_MAX = TimeUnit.MINUTES.toMillis(10);

    private final Host host;
    private final List<InitialMember> members;

    public HostLifecycle(Host host) throws IOException {
        this.host = host;
        members = host.members();
    }

    /** For a member that was installed by hand: whether {@code stele recover} has left a request for its start. */
    public static boolean hasRequest(Path dataDirectory) {
        return Files.exists(new HostDirectory(dataDirectory).recoverRequest());
    }

    /**
     * Waits while the data directory is empty and no quorum lists this host. Returns the members to ask while the
     * member has no list of its own.
     */
    public String awaitStart() throws IOException, InterruptedException {
        String logged = "";
        while (!host.hasData()) {
            List<InitialMember> known = membersAndUnlisted();
            Survey survey = surveyor(host, known).survey();
            StartRule.Decision decision =
                    StartRule.decide(SELF, new VolumeState(VolumeState.Data.NONE, false, null), survey);
            if (decision.action() == StartRule.Action.JOIN) {
                LOG.info("the data directory is empty, and the quorum lists this host; copying the data from it");
                Path wal = host.config().walDirectory();
                if (wal != null) { // it belongs to the data that is gone
                    SetAside.all(host.config().dataDirectory(), wal);
                }
                // A member without a quorum could name an earlier member at this address.
                List<InitialMember> asked = IntStream.range(0, known.size())
                        .filter(i -> i == SELF || survey.pod(i).state() == PodStatus.State.QUORUM)
                        .mapToObj(known::get)
                        .toList();
                return MemberLists.format(asked);
            }
            String reason = reasonToWait(decision, survey);
            if (!reason.equals(logged)) {
                LOG.warn(
                        "waiting: the data directory {} is empty, and {}",
                        host.config().dataDirectory(),
                        reason);
                logged = reason;
            }
            Thread.sleep(POLL_MS);
        }
        return MemberLists.format(members);
    }

    /** After a rollback, the last known members may be none of the present ones. */
    private List<InitialMember> membersAndUnlisted() throws IOException {
        Stream<InitialMember> others = host.records().unlisted().stream()
                .filter(other -> members.stream()
                        .noneMatch(member -> member.peerUrls().equals(other.peerUrls())
                                || member.name().equals(other.name())));
        return Stream.concat(members.stream(), others).toList();
    }

    /** The last known members, with this one first. */
    public List<InitialMember> members() {
        return members;
    }

    /**
     * A member that has moved does not answer at its listed address, so it is stopped and its log is read from disk. No
     * serving member is stopped.
     */
    public boolean needsStopForCheck() throws IOException {
        Survey survey = survey();
        return survey.quorum() == null && !survey.pod(SELF).hasMember() && host.isRunning();
    }

    /** Those of these members, after the first, that serve with a quorum. None if the host's TLS files are unusable. */
    public static List<InitialMember> serving(Host host, List<InitialMember> members) {
        try {
            Survey survey = members.size() > 1 ? surveyor(host, members).survey() : null;
            return IntStream.range(1, members.size())
                    .filter(i -> survey.pod(i).state() == PodStatus.State.QUORUM)
                    .mapToObj(members::get)
                    .toList();
        } catch (TlsException e) {
            LOG.debug("cannot ask the other members: {}", e.getMessage());
            return List.of();
        }
    }

    /** See {@link HostStop#await}. */
    public HostStop.Outcome awaitTurn(Duration patience, HostStop.Fallback fallback, Consumer<String> progress)
            throws IOException, InterruptedException {
        return members.size() == 1
                ? HostStop.Outcome.ALONE
                : new HostStop(host.config().dataDirectory(), this, progress).await(patience, fallback);
    }

    /** The running member's record has its own name and address, even if the settings were edited since. */
    @Override
    public Surveyor surveyor() throws IOException {
        return surveyor(host, host.isSetUp() ? host.directory().members() : members);
    }

    /** Throws unless this host may begin a new cluster now. */
    public RecoveryReport check(RecoveryRequest.Kind kind, List<String> lost) {
        if (host.isKeyless()) {
            throw new ConfigException(KEYLESS);
        }
        RecoveryReport report =
                report(kind, lost, kind == RecoveryRequest.Kind.RECOVER ? surveyWithOwnLog() : survey());
        if (kind == RecoveryRequest.Kind.RECOVER && lacksList(report.survey())) {
            throw new IllegalStateException(LIST_UNKNOWN);
        }
        String refusal = RecoveryRule.refusal(report.request(), SELF, host.hasData(), report.survey());
        if (refusal != null) {
            throw new IllegalStateException("refusing to begin a new cluster: " + refusal);
        }
        return report;
    }

    /** See {@link RecoveryReport#dryRun}. It stops no member, so one that has moved does not answer. */
    public List<String> dryRun(List<String> lost, List<String> notes, String ownFlags) throws IOException {
        List<String> all = new ArrayList<>(notes);
        if (host.isKeyless()) {
            all.add("But " + KEYLESS + ".");
        }
        Survey survey = host.isRunning() ? survey() : surveyWithOwnLog();
        if (lacksList(survey)) {
            all.add("But " + LIST_UNKNOWN + ".");
        }
        return report(RecoveryRequest.Kind.RECOVER, lost, survey).dryRun(host.hasData(), all, ownFlags);
    }

    /** A host that was set up by hand then has only --initial-cluster, which lacks the members that were added. */
    private boolean lacksList(Survey survey) {
        return !host.isSetUp() && survey.pod(SELF).isDeclaredLost();
    }

    /** Whether this host's running member is still in the timeline in which the survey has found it. */
    public boolean isInTimelineOf(Survey before) {
        Survivor former = before.pod(SELF).survivor();
        Survivor present = survey().pod(SELF).survivor();
        return former != null && present != null && former.timelineId().matches(present.timelineId());
    }

    private RecoveryReport report(RecoveryRequest.Kind kind, List<String> lost, Survey survey) {
        Set<String> others = new TreeSet<>();
        members.forEach(member -> others.add(member.name()));
        survey.pods().forEach(list -> list.members().forEach(member -> others.add(member.name())));
        others.addAll(survey.unlistedNames());
        others.removeAll(List.of("", host.config().name()));
        for (String name : lost) {
            if (!others.contains(name)) {
                throw new ConfigException("--lost: '" + name + "' is none of the other members, " + others);
            }
        }
        return new RecoveryReport(survey, SELF, new RecoveryRequest(kind, lost, false, NOUN), this::isStandby);
    }

    /** For the replica at this place of the roster. Without a CA on the hosts, the operator gives each its keys. */
    private boolean isStandby(int pod) {
        return !host.hasCa()
                || !Departure.isKeyless(host, members.get(pod).peerUrls().get(0), true);
    }

    /** Whether this host's member is a read replica, by its own list. */
    public boolean isReplica() throws IOException {
        MemberRecord own = MemberLists.self(host, MemberLists.own(host));
        return own != null && own.isReplica();
    }

    /** The member checks the request again at its next start, and follows it as the service's user. */
    public void requestRecovery(List<String> lost) throws IOException {
        host.records().owner().write(host.records().recoverRequest(), String.join("\n", lost), Owner.PRIVATE);
    }

    /** Forgets what belonged to the cluster before a restore. */
    public void onRestored() throws IOException {
        Owner.delete(host.records().recoverRequest());
        Owner.delete(host.records().role());
        if (host.directory() != null) {
            host.directory().saveMembers(List.of(host.self()));
        }
    }

    /** The request is gone before the member starts, so a crash can lose it but never repeat it. */
    public void takeRecoveryRequest(LaunchSettings settings) throws IOException {
        Path file = host.records().recoverRequest();
        if (!Files.exists(file)) {
            return;
        }
        long ageMs = Math.abs(
                System.currentTimeMillis() - Files.getLastModifiedTime(file).toMillis());
        RecoveryRequest request = new RecoveryRequest(
                RecoveryRequest.Kind.RECOVER, Files.readAllLines(file), ageMs > REQUEST_AGE_MS_MAX, NOUN);
        VolumeState.Data data = host.hasData() ? VolumeState.Data.UNREADABLE : VolumeState.Data.NONE;
        Survey survey = surveyWithOwnLog();
        StartRule.Decision decision = StartRule.decide(SELF, new VolumeState(data, false, request), survey);
        Owner.delete(file);
        LOG.warn("stele recover: {}", decision.reason());
        if (decision.action() == StartRule.Action.RECOVER) {
            Owner.delete(host.records().role()); // a replica becomes the voter
            settings.recovers(true)
                    .keptMembers(new RecoveryPlan(survey, SELF, request.lostPods()).kept(this::isStandby));
        }
    }

    private Survey surveyWithOwnLog() {
        return host.hasData()
                ? StoredMember.addTo(
                        survey(),
                        SELF,
                        host.config().dataDirectory(),
                        host.config().walDirectory(),
                        new Roster(members, members.size()))
                : survey();
    }

    public Survey survey() {
        return surveyor(host, members).survey();
    }

    private static Surveyor surveyor(Host host, List<InitialMember> members) {
        return new Surveyor(new Roster(members, members.size()), host.config());
    }

    /** The rule's own reasons to wait name the chart's commands. */
    private static String reasonToWait(StartRule.Decision decision, Survey survey) {
        if (decision.action() == StartRule.Action.REFUSE) {
            return decision.reason();
        }
        return survey.quorum() != null
                ? "this host is not a member; run 'stele join' with a new token"
                : "no quorum answers; mount the data disk or start the other members, or else run"
                        + " 'stele recover' on a host that has data, or 'stele restore'";
    }
}
