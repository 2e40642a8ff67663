package io.stele.admin.lifecycle;

import io.stele.admin.lifecycle.rules.ListedMember;
import io.stele.admin.lifecycle.rules.LostWrites;
import io.stele.admin.lifecycle.rules.PodStatus;
import io.stele.admin.lifecycle.rules.PodStatus.State;
import io.stele.admin.lifecycle.rules.StopRule;
import io.stele.admin.lifecycle.rules.Survey;
import io.stele.machine.record.MemberRecord;
import io.stele.node.recovery.rules.MemberFacts;
import io.stele.node.recovery.rules.MemberTimeline;
import io.stele.node.recovery.rules.TimelineReport;
import io.stele.protocol.PrintableText;
import io.stele.server.inquiry.AdminConnection;
import io.stele.server.inquiry.AdminConnection.MemberList;
import io.stele.server.network.PeerNetwork;
import io.stele.settings.ServerConfig;
import io.stele.storage.wal.TimelineId;
import io.stele.transport.peer.PeerDialer;
import io.stele.transport.tls.TlsContext;
import io.stele.transport.tls.TlsSettings;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the peer port of every pod for its member list, which needs no user. An open port proves nothing: a service mesh
 * accepts every connection, and a stale name may lead to another cluster. So only a member that answers under the pod's
 * name counts. A host's roster has the ID of a member whose name it does not know.
 */
public final class Surveyor {
    private static final Logger LOG = LoggerFactory.getLogger(Surveyor.class);
    private static final int TIMEOUT_MS = 3_000;

    /** For all requests to one pod. It also bounds the name lookup, which has no timeout of its own. */
    private static final long POD_TIMEOUT_MS = 12_000;

    /** How much longer than for the voters' pods a survey waits for those of the read replicas, beside a quorum. */
    private static final long REPLICA_GRACE_MS = 500;

    /** The sender of a query that comes from no member. */
    private static final MemberTimeline NO_MEMBER = MemberTimeline.of(0, TimelineId.UNDRAWN, 0);

    private final Roster roster;
    private final PeerDialer dialer;
    private final Map<Long, List<String>> clientUrls = new ConcurrentHashMap<>();

    /** Throws {@link io.stele.transport.tls.TlsException} if a file cannot be used. */
    public Surveyor(Roster roster, TlsSettings peerTls) {
        this(roster, peerTls, PeerDialer::new);
    }

    /** On a member's host, with its certificate and from its address. */
    public Surveyor(Roster roster, ServerConfig member) {
        this(roster, member.peerTls(), tls -> PeerNetwork.newDialer(member.cluster(), tls));
    }

    private Surveyor(Roster roster, TlsSettings peerTls, Function<TlsContext, PeerDialer> dialers) {
        this.roster = roster;
        boolean needsTls =
                roster.pods().stream().anyMatch(pod -> pod.peerUrls().get(0).isTls());
        dialer = dialers.apply(needsTls ? PeerNetwork.clientTls(peerTls) : null);
    }

    public Roster roster() {
        return roster;
    }

    /** Asks all pods at once. */
    public Survey survey() {
        return surveyWithout(ListedMember.NO_POD, false);
    }

    /** For a recovery: also asks each pod whose member does not run what its volume holds. */
    public Survey surveyVolumes() {
        return surveyWithout(ListedMember.NO_POD, true);
    }

    /** For a pod that knows that its own member is not running. */
    public Survey surveyWithout(int self, boolean asksVolumes) {
        return collect(askAll(self, asksVolumes));
    }

    /** For {@link StopRule}. It waits for no read replica, and a read replica's survey waits for no other member. */
    Survey surveyForStop(int self) {
        List<CompletableFuture<PodStatus>> statuses = askAll(ListedMember.NO_POD, false);
        for (int i = 0; i < statuses.size(); i++) {
            int answered = i;
            var unused = statuses.get(answered).thenAccept(answer -> {
                for (int pod = 0; pod < statuses.size(); pod++) {
                    if (StopRule.canSkip(self, pod, answered, answer)) {
                        statuses.get(pod).complete(PodStatus.without(roster.name(pod), State.SILENT, "not needed"));
                    }
                }
            });
        }
        return collect(statuses);
    }

    private List<CompletableFuture<PodStatus>> askAll(int self, boolean asksVolumes) {
        List<CompletableFuture<PodStatus>> statuses = new ArrayList<>();
        for (int i = 0; i < roster.pods().size(); i++) {
            int pod = i;
            String name = roster.name(pod);
            statuses.add(
                    pod == self
                            ? CompletableFuture.completedFuture(PodStatus.without(name, State.NO_MEMBER, ""))
                            : CompletableFuture.supplyAsync(
                                            () -> look(pod, asksVolumes), task -> Daemons.start("survey", task))
                                    .completeOnTimeout(
                                            PodStatus.without(name, State.SILENT, "timed out"),
                                            POD_TIMEOUT_MS,
                                            TimeUnit.MILLISECONDS));
        }
        return statuses;
    }

    private Survey collect(List<CompletableFuture<PodStatus>> statuses) {
        List<PodStatus> ofVoters = statuses.stream()
                .limit(roster.replicaPods().first())
                .map(CompletableFuture::join)
                .toList();
        if (ofVoters.stream().anyMatch(status -> status.state() == State.QUORUM)) {
            for (int pod = ofVoters.size(); pod < statuses.size(); pod++) {
                var unused = statuses.get(pod)
                        .completeOnTimeout(
                                PodStatus.without(roster.name(pod), State.SILENT, "timed out"),
                                REPLICA_GRACE_MS,
                                TimeUnit.MILLISECONDS);
            }
        }
        return new Survey(
                statuses.stream().map(CompletableFuture::join).toList(), roster.replicas(), roster.replicaPods());
    }

    /** Asks a pod's member for its timeline, as the {@code sender}'s own process would. */
    public TimelineReport query(int pod, MemberTimeline sender) throws IOException {
        try (AdminConnection member = AdminConnection.open(dialer, PeerNetwork.address(roster.url(pod)), TIMEOUT_MS)) {
            return member.timelineReport(sender);
        }
    }

    /** The client URLs that a member has published, as of the last survey in which it answered. */
    public List<String> clientUrls(long memberId) {
        return clientUrls.getOrDefault(memberId, List.of());
    }

    private PodStatus look(int pod, boolean asksVolume) {
        String name = roster.name(pod);
        try {
            InetAddress.getAllByName(roster.url(pod).host());
        } catch (UnknownHostException e) {
            // Java reports EAI_AGAIN only as text, which bin/stele keeps in English.
            return String.valueOf(e.getMessage()).contains("Temporary failure")
                    ? PodStatus.without(name, State.SILENT, "DNS does not answer")
                    : PodStatus.without(name, State.NO_ADDRESS, "unknown host");
        }
        try (AdminConnection member = AdminConnection.open(dialer, PeerNetwork.address(roster.url(pod)), TIMEOUT_MS)) {
            return ask(pod, member);
        } catch (ConnectException e) {
            return PodStatus.waiting(name, asksVolume ? VolumeReports.ask(roster.url(pod)) : null);
        } catch (IOException | IndexOutOfBoundsException e) {
            return PodStatus.without(name, State.SILENT, PrintableText.of(AdminConnection.describe(e)));
        }
    }

    private PodStatus ask(int pod, AdminConnection member) throws IOException {
        String name = roster.name(pod);
        // Asked before the list. If the invitations have ended by now, the list then has all invited pods.
        AdminConnection.Status status = member.status();
        MemberList list = listOrNull(member, false);
        boolean isLeaderless = list != null && list.leaderId() == 0;
        TimelineReport report = member.timelineReport(NO_MEMBER);
        MemberFacts facts = report.facts();
        LostWrites lostWrites = new LostWrites(
                status.awaitsLostWrites(), isLeaderless && facts != null ? facts.unlistedIds() : List.of());
        MemberList confirmed = list == null || isLeaderless ? null : listOrNull(member, true);
        list = confirmed == null ? list : confirmed;
        boolean isOwn = name.equals(member.memberName()) || name.equals(Long.toHexString(member.memberId()));
        List<ListedMember> listed = new ArrayList<>();
        for (MemberRecord record : list == null ? List.<MemberRecord>of() : list.members()) {
            long id = record.memberId();
            listed.add(roster.listed(record, list.voterIds().contains(id)));
            if (id == member.memberId()) {
                isOwn &= roster.podOf(record.peerUrls()) == pod;
                clientUrls.put(id, record.clientUrls());
            }
        }
        if (!isOwn) {
            return PodStatus.without(name, State.SILENT, "a member with another name or peer URL has its address");
        }
        // A member that was just removed may still get an answer from its former leader.
        boolean hasQuorum = confirmed != null && listed.stream().anyMatch(each -> each.id() == member.memberId());
        State state = hasQuorum ? State.QUORUM : State.NO_QUORUM;
        return new PodStatus(
                name,
                state,
                member.clusterId(),
                member.memberId(),
                status.survivor().with(facts == null ? null : facts.space()).after(report.timelines()),
                listed,
                "",
                null,
                status.isInviting(),
                lostWrites,
                facts == null ? List.of() : facts.linkedIds());
    }

    /** A fenced member refuses any list, and one without a quorum refuses a linearizable list or does not reply. */
    private static MemberList listOrNull(AdminConnection member, boolean linearizable) {
        try {
            return member.members(linearizable);
        } catch (IOException e) {
            LOG.debug("no member list from {}: {}", PrintableText.of(member.memberName()), e.toString());
            return null;
        }
    }
}
