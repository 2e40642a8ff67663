package io.stele.admin.pod;

import io.stele.admin.lifecycle.ChangeLog;
import io.stele.admin.lifecycle.Surveyor;
import io.stele.admin.lifecycle.rules.ListedMember;
import io.stele.admin.lifecycle.rules.PodStatus;
import io.stele.admin.lifecycle.rules.ResizeRule;
import io.stele.admin.lifecycle.rules.ResizeRule.Action;
import io.stele.admin.lifecycle.rules.ResizeRule.Step;
import io.stele.admin.lifecycle.rules.Survey;
import io.stele.machine.FeatureLevel;
import io.stele.protocol.ApiError;
import io.stele.protocol.ErrorTexts;
import io.stele.protocol.PrintableText;
import io.stele.protocol.codec.ErrorCode;
import io.stele.server.inquiry.AdminConnection;
import io.stele.server.network.PeerNetwork;
import io.stele.settings.ListenUrl;
import io.stele.transport.peer.PeerDialer;
import io.stele.transport.tls.TlsSettings;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.slf4j.event.Level;

/** Takes the steps of {@link ResizeRule}. Only a step that changes the members needs the administrator's login. */
public final class ResizeJob {
    /** Short, because with {@code kubectl apply} a deleted pod is waiting for its member's removal. */
    private static final long POLL_MS = 250;

    /** Longer than the server's own timeout, so that its reason arrives. */
    private static final int CHANGE_TIMEOUT_MS = 15_000;

    private static final Set<ErrorCode> CREDENTIAL_ERRORS =
            EnumSet.of(ErrorCode.PERMISSION_DENIED, ErrorCode.UNAUTHENTICATED, ErrorCode.INVALID_ARGUMENT);

    /**
     * The credentials for the client port.
     *
     * @param user null to log in with the certificate, or not at all
     */
    public record Login(TlsSettings tls, String user, String password) {
        @Override
        public String toString() {
            return "Login[" + user + "]";
        }
    }

    private final Surveyor surveyor;
    private final Login login;
    private final long timeoutNs;
    private final ChangeLog log = new ChangeLog();
    private int attemptCount;

    /** The job fails after {@code timeoutNs} without progress. */
    public ResizeJob(Surveyor surveyor, Login login, long timeoutNs) {
        this.surveyor = surveyor;
        this.login = login;
        this.timeoutNs = timeoutNs;
    }

    /** Waits without a limit: after an installation onto old volumes, the quorum may need an operator. */
    public void awaitQuorum() throws InterruptedException {
        while (surveyor.survey().quorum() == null) {
            log.log(Level.INFO, "waiting for a quorum");
            Thread.sleep(POLL_MS);
        }
    }

    /** Returns when the upgrade may go on; otherwise throws with the reason. See {@link ResizeRule#decide}. */
    public void run(int previousReplicas, boolean restartsPods) throws IOException, InterruptedException {
        long progressNs = System.nanoTime();
        while (true) {
            Survey survey = surveyor.survey();
            Step step = ResizeRule.decide(survey, previousReplicas, restartsPods);
            if (step.action() == Action.DONE) {
                log.log(Level.INFO, step.reason());
                return;
            }
            String obstacle = step.action() == Action.WAIT ? step.reason() : change(step, survey);
            if (obstacle == null) {
                log.log(Level.INFO, step.reason() + ": done");
                progressNs = System.nanoTime();
            } else if (System.nanoTime() - progressNs >= timeoutNs) {
                throw new IOException("refusing the upgrade: " + obstacle);
            } else {
                log.log(Level.INFO, "waiting: " + obstacle);
                Thread.sleep(POLL_MS);
            }
        }
    }

    /** Returns null on success, or else a failure that may be transient. */
    private String change(Step step, Survey survey) throws IOException {
        ListenUrl url = clientUrl(survey, step.pod());
        if (url == null) {
            return step.reason() + ": no other voter serves with a published client URL";
        }
        PeerDialer dialer = new PeerDialer(url.isTls() ? PeerNetwork.clientTls(login.tls()) : null);
        try (AdminConnection member = AdminConnection.open(dialer, PeerNetwork.address(url), CHANGE_TIMEOUT_MS)) {
            if (member.clusterId() != survey.quorum().clusterId()) {
                return step.reason() + ": " + url + " leads to another cluster";
            }
            if (login.user() != null) {
                member.logIn(login.user(), login.password());
            }
            take(step, survey.quorum().listedAt(step.pod()), member);
            return null;
        } catch (IOException e) {
            String failure =
                    step.reason() + " through " + url + " failed: " + PrintableText.of(AdminConnection.describe(e));
            if (e instanceof AdminConnection.RefusedException refused && isAboutCredentials(refused)) {
                throw new IOException(
                        failure + "; it needs a user with the root role (with Helm: the values under 'admin')", e);
            }
            return failure;
        }
    }

    /** {@code listed} is null for an addition. */
    private void take(Step step, ListedMember listed, AdminConnection member) throws IOException {
        String peerUrl = surveyor.roster().url(step.pod()).toString();
        switch (step.action()) {
            case ADD -> member.add(peerUrl);
            case ADD_REPLICA -> member.addReplica(peerUrl);
            case PROMOTE -> member.promote(listed.id());
            case DEMOTE -> {
                if (member.featureLevel() >= FeatureLevel.STANDBYS) {
                    member.demote(listed.id());
                } else {
                    log.log(Level.INFO, "the feature level is too low for a demotion, so the pod joins again");
                    member.remove(listed.id());
                }
            }
            case REMOVE -> member.remove(listed.id());
            case DONE, WAIT -> throw new IllegalArgumentException("not a change: " + step);
        }
    }

    /** The user that is not found is the common name of a certificate. */
    private static boolean isAboutCredentials(AdminConnection.RefusedException refusal) {
        return CREDENTIAL_ERRORS.contains(refusal.code())
                || ErrorTexts.etcdError(refusal.getMessage()) == ApiError.USER_NOT_FOUND;
    }

    /**
     * The URL of a voter that has a quorum. A survivor of an earlier cluster may answer too, but can change nothing.
     * The voters take turns, because one that is warming up keeps its client port closed.
     */
    private ListenUrl clientUrl(Survey survey, int changedPod) {
        List<String> urls = new ArrayList<>();
        for (int pod = 0; pod < survey.pods().size(); pod++) {
            PodStatus status = survey.pod(pod);
            ListedMember listed = status.listedAt(pod);
            if (pod != changedPod && status.state() == PodStatus.State.QUORUM && listed.isVoter()) {
                surveyor.clientUrls(listed.id()).stream()
                        .filter(url -> url.startsWith("http"))
                        .forEach(urls::add);
            }
        }
        return urls.isEmpty() ? null : ListenUrl.parse("client URL", urls.get(attemptCount++ % urls.size()));
    }
}
