package io.stele.server.node.member;

import io.stele.consensus.Message;
import io.stele.consensus.MessageType;
import io.stele.consensus.RaftStatus;
import io.stele.machine.FeatureLevel;
import io.stele.machine.StateMachine;
import io.stele.server.node.log.ReplicatedLog;
import io.stele.server.node.metadata.MemberMetadata;
import io.stele.storage.wal.ClusterOrigin;
import io.stele.storage.wal.ClusterOrigin.Status;
import java.util.concurrent.TimeUnit;
import org.agrona.collections.Long2ObjectHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps apart members whose histories have different {@linkplain ClusterOrigin origins}, and lets the members of a new
 * cluster agree on one.
 *
 * <ol>
 *   <li>A new or restored data directory draws a provisional origin.
 *   <li>A provisional follower saves its leader's origin before it accepts anything from that leader. Whichever member
 *       has a leader's first entry therefore has its origin, and once that entry is committed, so has every later
 *       leader. A member takes only entry 1 of term 1, which is empty in every history, along to another origin. It
 *       takes all its entries to the legacy origin.
 *   <li>The leader then settles the origin. Until that, it proposes nothing, and a provisional member accepts only
 *       empty entries. So every disk that holds a write has an origin that no longer changes.
 *   <li>Such a member ignores a peer that has settled on another origin. It leads provisional peers, but neither
 *       follows them nor votes for them.
 * </ol>
 *
 * <p>A release without origins cannot store one. A cluster in which it has taken part has the legacy origin, which no
 * bootstrap, restore or forced cluster of a later release has. A settled member goes over to it only on proof that the
 * older release is empty or has this cluster's data. Having met a member of that name is no proof. Once its
 * disk has the feature level of origins, it goes over only after a peer with its origin ID has. Until then it sends an
 * empty older release no data.
 */
public final class OriginCheck {
    private static final Logger LOG = LoggerFactory.getLogger(OriginCheck.class);

    private static final long LOG_INTERVAL_NS = TimeUnit.SECONDS.toNanos(30);

    /** Longer than the interval of handshakes, so a peer that runs stays counted. */
    private static final long REFUSAL_AGE_NS_MAX = TimeUnit.SECONDS.toNanos(10);

    /**
     * What a peer's handshake says.
     *
     * @param leaderTerm the term in which the peer leads; 0 if it does not
     * @param isBlank whether it is known to have no history
     * @param olderReleaseIncarnation its incarnation number if it runs a release without origins; else 0
     */
    record Report(long bootId, ClusterOrigin origin, long leaderTerm, boolean isBlank, long olderReleaseIncarnation) {}

    private record Refusal(long heardNs, long loggedNs) {}

    private final MemberMetadata metadata;
    private final ReplicatedLog log;
    private final RaftStatus raft;
    private final PeerRegistry peers;
    private final Long2ObjectHashMap<Report> reports = new Long2ObjectHashMap<>();
    private final Long2ObjectHashMap<Refusal> refusals = new Long2ObjectHashMap<>();
    private ClusterOrigin saved;
    private ClusterOrigin announced;
    private long announcedLeaderTerm;

    OriginCheck(MemberMetadata metadata, ReplicatedLog log, PeerRegistry peers) {
        this.metadata = metadata;
        this.log = log;
        raft = log.status();
        this.peers = peers;
        saved = metadata.origin();
        announced = saved;
    }

    /** Whether the peer's current process has shown an origin with which this member may work. */
    public boolean isAdmitted(long memberId) {
        return peers.version(memberId) != null;
    }

    public boolean isRefused(long memberId) {
        return refusals.containsKey(memberId);
    }

    /** Whether the peer's state may replace this member's. */
    public boolean sharesOrigin(long memberId) {
        return isAdmitted(memberId)
                && metadata.origin().matches(reports.get(memberId).origin());
    }

    /**
     * Whether Raft may see a message of an admitted peer. While a provisional member saves its leader's origin, it
     * answers only heartbeats.
     */
    public boolean accept(Message message) {
        if (message.isElectionMessage() && !sharesOrigin(message.from())) {
            message.commit(0); // an index and a term identify an entry only within one history
        }
        boolean isFromLeader = message.type() == MessageType.APPEND || message.type() == MessageType.HEARTBEAT;
        if (!metadata.origin().isProvisional()) {
            boolean isFromCandidate = message.type() == MessageType.PRE_VOTE || message.type() == MessageType.VOTE;
            return !(isFromLeader || isFromCandidate) || sharesOrigin(message.from());
        }
        if (!isFromLeader || message.term() < raft.term()) {
            return true;
        }
        Report leader = reports.get(message.from());
        if (leader.origin().isProvisional() && (leader.leaderTerm() != message.term() || hasCommand(message))) {
            return false; // the message has overtaken the leader's handshake
        }
        // An older release may lead with entries that were committed under this member's origin.
        if (!metadata.hasStagedOrigin() && !leader.origin().isLegacy() && !tryLeaveFor(leader.origin())) {
            return false;
        }
        stage(leader.origin());
        return !metadata.hasStagedOrigin() || message.type() == MessageType.HEARTBEAT;
    }

    /**
     * Prepares a provisional member for another origin. Its entries may be from a bootstrap that the others have
     * forgotten, whose terms they use again: such an entry could pass for a write, or win an election.
     *
     * @return false if the member cannot drop them, because it knows them to be committed. It has then settled its own
     *     origin, as its leader was about to.
     */
    private boolean tryLeaveFor(ClusterOrigin other) {
        if (metadata.origin().matches(other)) {
            return true;
        }
        if (raft.commitIndex() >= log.reader().firstIndex() && differsBetweenHistories(raft.commitIndex())) {
            change(metadata.origin().with(Status.SETTLED));
            return false;
        }
        if (differsBetweenHistories(raft.lastIndex())) {
            log.discardUncommitted();
        }
        return true;
    }

    /** Whether the log up to this index has more than entry 1 of term 1, which is empty in every history. */
    private boolean differsBetweenHistories(long logIndex) {
        return logIndex > 1 || (logIndex == 1 && log.termAt(1) != 1);
    }

    private static boolean hasCommand(Message message) {
        for (int i = 0; i < message.entryCount(); i++) {
            if (message.entries().get(i).type() != StateMachine.NOOP) {
                return true;
            }
        }
        return false;
    }

    /** Settles a new leader's origin when it can. Returns whether the peers need a new handshake at once. */
    boolean advance() {
        observeSaved();
        if (metadata.origin().isProvisional() && raft.hasCommittedInTerm()) {
            stage(metadata.origin().with(leadsLegacyPeer() ? Status.LEGACY : Status.SETTLED));
        }
        ClusterOrigin origin = metadata.origin();
        long leaderTerm = origin.isProvisional() && raft.isLeader() ? raft.term() : 0;
        boolean isNews = !origin.equals(announced) || leaderTerm != announcedLeaderTerm;
        announced = origin;
        announcedLeaderTerm = leaderTerm;
        return isNews;
    }

    private boolean leadsLegacyPeer() {
        for (long memberId : raft.membership().memberIds()) {
            Report report = reports.get(memberId);
            if (report != null && report.origin().isLegacy() && raft.matchIndex(memberId) > 0) {
                return true;
            }
        }
        return false;
    }

    /** Whether the admitted peer's origin can still change, so that handshakes should go on. */
    boolean isProvisional(long memberId) {
        return reports.get(memberId).origin().isProvisional();
    }

    /** Returns false if the rest of the handshake must be ignored. */
    boolean onReport(long memberId, Report report, long nowNs) {
        Report before = reports.get(memberId);
        boolean isOvertaken = before != null
                && before.bootId() == report.bootId()
                && report.origin().isProvisional()
                && !before.origin().isProvisional();
        if (isOvertaken) {
            return false;
        }
        reports.put(memberId, report);
        change(originBeside(report));
        if (isForeign(report.origin()) && !(report.origin().isLegacy() && report.isBlank())) {
            refuse(memberId, report.origin(), nowNs);
            return false;
        }
        refusals.remove(memberId);
        peers.onAdmitted(memberId, isForeign(report.origin()));
        return true;
    }

    /** This member's origin, once a peer's report has shown whether an older release takes part in the cluster. */
    private ClusterOrigin originBeside(Report report) {
        ClusterOrigin own = metadata.origin();
        ClusterOrigin other = report.origin();
        if (own.isLegacy()) {
            return isForeign(other) && !hasHistory() ? other : own;
        }
        boolean takesPart = own.isProvisional()
                ? report.isBlank()
                : report.olderReleaseIncarnation() > 0
                        && (report.isBlank() || own.isTagOf(report.olderReleaseIncarnation()));
        return other.isLegacy() && (own.matches(other) || (takesPart && allowsOlderReleases()))
                ? own.with(Status.LEGACY)
                : own;
    }

    private boolean allowsOlderReleases() {
        return metadata.featureLevel() < FeatureLevel.CLUSTER_ORIGIN;
    }

    /**
     * Whether this member has, or has lost, log entries. Damage before its first term cannot have cost it any.
     *
     * <p>Entry 1 of term 1 does not count: it is empty in every log, and an older release takes it from a provisional
     * leader without that leader's origin. Any other entry could pass for another history's write, or outrank that
     * history's log in an election.
     */
    boolean hasHistory() {
        boolean hasEntries = differsBetweenHistories(raft.lastIndex());
        return hasEntries || (metadata.isFenced() && raft.term() > 0) || metadata.hasVoteFloor();
    }

    /** Whether this member could be rolled back to an older release, and its peers would then not recognize it. */
    boolean needsTag() {
        return metadata.origin().status() == Status.SETTLED
                && allowsOlderReleases()
                && !metadata.origin().isTagOf(metadata.incarnation());
    }

    /**
     * An older release of another cluster would continue from the number that it is told, and so take the tag. It would
     * also store this member's number, and then take its real peer of that name for a rolled-back one.
     */
    boolean mayTellIncarnation(long memberId) {
        return isAdmitted(memberId) || metadata.origin().status() != Status.SETTLED || !allowsOlderReleases();
    }

    private boolean isForeign(ClusterOrigin other) {
        return !metadata.origin().isProvisional()
                && !other.isProvisional()
                && !metadata.origin().matches(other);
    }

    /**
     * A peer remembers an earlier disk of this member. This member then belongs to that peer's cluster, and must not
     * help other empty members to start a new one. Call once it has a vote floor.
     */
    void onRecognizedBy(long memberId) {
        ClusterOrigin origin = reports.get(memberId).origin();
        if (metadata.origin().isProvisional() && !origin.isProvisional() && tryLeaveFor(origin)) {
            change(origin);
        }
    }

    /** One at a time, because the staged origin may be a settled one. */
    private void stage(ClusterOrigin origin) {
        if (!metadata.hasStagedOrigin() && !origin.equals(metadata.origin())) {
            metadata.stageOrigin(origin);
        }
    }

    private void change(ClusterOrigin origin) {
        metadata.saveOrigin(origin);
        observeSaved();
    }

    /** Call before asking about a peer: a staged origin may have become durable, which makes others foreign. */
    public void observeSaved() {
        ClusterOrigin origin = metadata.origin();
        if (origin.equals(saved)) {
            return;
        }
        saved = origin;
        if (!origin.isProvisional()) {
            LOG.info("the cluster's origin is {}", origin);
        }
        reports.forEachLong((memberId, report) -> {
            if (isForeign(report.origin())) {
                peers.onRefused(memberId);
            }
        });
    }

    private void refuse(long memberId, ClusterOrigin other, long nowNs) {
        peers.onRefused(memberId);
        Refusal before = refusals.get(memberId);
        boolean logs = before == null || nowNs - before.loggedNs() >= LOG_INTERVAL_NS;
        refusals.put(memberId, new Refusal(nowNs, logs ? nowNs : before.loggedNs()));
        if (logs) {
            LOG.error(
                    "cluster origin mismatch: refusing member {}, whose data has origin {}; this member's has origin"
                            + " {}. One side was bootstrapped or restored anew, for example on empty disks. Both keep"
                            + " their data. Stop the members whose data you do not want, move their data directories"
                            + " away, and follow 'Members refuse each other' in docs/recovery.md",
                    peers.describe(memberId),
                    other,
                    metadata.origin());
        }
    }

    /** Forgets peers that have gone silent or were removed. */
    void expire(long nowNs) {
        for (var each = refusals.values().iterator(); each.hasNext(); ) {
            if (nowNs - each.next().heardNs() >= REFUSAL_AGE_NS_MAX) {
                each.remove();
            }
        }
        for (var each = reports.keySet().iterator(); each.hasNext(); ) {
            long memberId = each.nextLong();
            if (!isAdmitted(memberId) && !peers.knows(memberId)) {
                each.remove();
            }
        }
        peers.refused().clear();
        for (var each = refusals.keySet().iterator(); each.hasNext(); ) {
            peers.refused().add(each.nextLong());
        }
    }
}
