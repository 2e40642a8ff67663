package io.stele.node.recovery;

import io.stele.consensus.RaftStatus;
import io.stele.node.log.MemberMetadata;
import io.stele.node.log.ReplicatedLog;
import io.stele.node.peer.PeerRegistry;
import io.stele.node.recovery.rules.LegacyTimelineId;
import io.stele.node.recovery.rules.LocalMember;
import io.stele.node.recovery.rules.PeerTimeline;
import io.stele.node.recovery.rules.Relation;
import io.stele.node.recovery.rules.TimelineIdRules;
import io.stele.storage.wal.TimelineId;
import java.util.concurrent.TimeUnit;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.collections.Long2ObjectHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Knows the {@linkplain TimelineId timeline ID} that each peer has reported, saves this member's as
 * {@link TimelineIdRules} decide, and reports the peers that it refuses.
 */
public final class PeerTimelines {
    private static final Logger LOG = LoggerFactory.getLogger(PeerTimelines.class);

    private static final long LOG_INTERVAL_NS = TimeUnit.SECONDS.toNanos(30);

    /** Longer than the interval of handshakes, so a peer that runs stays counted. */
    private static final long REFUSAL_AGE_NS_MAX = TimeUnit.SECONDS.toNanos(10);

    /** Several rounds of queries, in which a member that a recovery has kept finds that out and follows. */
    private static final long UNLOGGED_NS = TimeUnit.SECONDS.toNanos(10);

    private record Refusal(long heardNs, long logDueNs) {}

    private final MemberMetadata metadata;
    private final ReplicatedLog log;
    private final RaftStatus raft;
    private final PeerRegistry peers;
    private final Long2ObjectHashMap<PeerTimeline> reports = new Long2ObjectHashMap<>();
    private final Long2ObjectHashMap<Refusal> refusals = new Long2ObjectHashMap<>();
    private final LocalMember self;

    /** Peers of this timeline whose log contradicts this member's committed entries, with the term they led. */
    private final Long2LongHashMap contradicting = new Long2LongHashMap(-1);

    private TimelineId saved;
    private TimelineId announced;
    private long announcedLeaderTerm;

    PeerTimelines(MemberMetadata metadata, ReplicatedLog log, PeerRegistry peers, LocalMember self) {
        this.self = self;
        this.metadata = metadata;
        this.log = log;
        raft = log.status();
        this.peers = peers;
        saved = metadata.timelineId();
        announced = saved;
    }

    /** Whether the peer's current process has shown a timeline ID with which this member may work. */
    public boolean isAdmitted(long memberId) {
        return peers.version(memberId) != null;
    }

    public boolean isRefused(long memberId) {
        return refusals.containsKey(memberId);
    }

    /** What the peer has reported; null unless it is admitted. */
    public PeerTimeline reportOf(long memberId) {
        return isAdmitted(memberId) ? reports.get(memberId) : null;
    }

    boolean sharesTimeline(long memberId) {
        return Relation.of(metadata.timelineId(), reportOf(memberId)) == Relation.SAME;
    }

    /** Begins to save a leader's timeline ID. */
    public void adoptFrom(long leaderId) {
        TimelineId timelineId = reports.get(leaderId).timelineId();
        leaveFor(timelineId);
        metadata.stageTimelineId(timelineId);
    }

    /**
     * A provisional member's entries may be from a bootstrap that the others have forgotten, whose terms they use
     * again: such an entry could pass for a write, or win an election.
     */
    private void leaveFor(TimelineId other) {
        if (!metadata.timelineId().matches(other)) {
            log.discardUncommitted();
        }
    }

    /** Refuses a leader until it restarts or leaves its term. One that was merely deposed then gets the entries. */
    public void onContradiction(long memberId, long term, long nowNs) {
        contradicting.put(memberId, term);
        log.forgetLeader();
        refuse(memberId, nowNs);
    }

    void onPeerRestarted(long memberId) {
        reports.remove(memberId);
        contradicting.remove(memberId);
    }

    /** Settles the timeline ID when it can. Returns whether the peers need a new handshake at once. */
    boolean advance() {
        observeSaved();
        if (self.nextTimelineId().isProvisional() && self.hasCommitted()) {
            metadata.stageTimelineId(TimelineIdRules.afterCommit(self.nextTimelineId()));
        }
        TimelineId timelineId = metadata.timelineId();
        long leaderTerm = timelineId.isProvisional() && raft.isLeader() ? raft.term() : 0;
        boolean isNews = !timelineId.equals(announced) || leaderTerm != announcedLeaderTerm;
        announced = timelineId;
        announcedLeaderTerm = leaderTerm;
        return isNews;
    }

    /** Whether the admitted peer's timeline ID can still change, so that handshakes should go on. */
    boolean isProvisional(long memberId) {
        return reports.get(memberId).timelineId().isProvisional();
    }

    /** Returns false if the rest of the handshake must be ignored. */
    boolean onReport(long memberId, PeerTimeline report, long term, long nowNs) {
        if (term > contradicting.get(memberId)) {
            contradicting.remove(memberId);
        }
        PeerTimeline before = reports.get(memberId);
        if (before != null
                && report.timelineId().isProvisional()
                && !before.timelineId().isProvisional()) {
            return false; // a later handshake has overtaken this one
        }
        reports.put(memberId, report);
        if (LegacyTimelineId.supersedes(report.timelineId(), self.nextTimelineId())) {
            change(report.timelineId());
        }
        Relation relation = relationTo(memberId);
        if (!relation.isAdmitted()) {
            refuse(memberId, nowNs);
            return false;
        }
        refusals.remove(memberId);
        peers.onRelation(memberId, relation);
        return true;
    }

    private Relation relationTo(long memberId) {
        return contradicting.containsKey(memberId)
                ? Relation.FOREIGN
                : Relation.of(metadata.timelineId(), reports.get(memberId));
    }

    /**
     * A peer remembers an earlier disk of this member. This member then belongs to that peer's cluster, and must not
     * help other empty members to start a new one. Call once it has a vote floor.
     */
    void onRecognizedBy(long memberId) {
        TimelineId timelineId = reports.get(memberId).timelineId();
        if (!timelineId.isProvisional() && TimelineIdRules.mayAdopt(self, timelineId)) {
            leaveFor(timelineId);
            change(timelineId);
        }
    }

    private void change(TimelineId timelineId) {
        if (!timelineId.equals(self.nextTimelineId())) {
            metadata.saveTimelineId(timelineId);
            observeSaved();
        }
    }

    /** Call before asking about a peer: a staged timeline ID may have become durable, which makes others foreign. */
    public void observeSaved() {
        TimelineId timelineId = metadata.timelineId();
        if (timelineId.equals(saved)) {
            return;
        }
        saved = timelineId;
        if (!timelineId.isProvisional()) {
            LOG.info("the cluster's timeline ID is {}", timelineId);
        }
        reports.forEachLong((memberId, report) -> peers.onRelation(memberId, relationTo(memberId)));
    }

    private void refuse(long memberId, long nowNs) {
        peers.onRelation(memberId, Relation.FOREIGN);
        Refusal before = refusals.get(memberId);
        long dueNs =
                before != null ? before.logDueNs() : nowNs + (contradicting.containsKey(memberId) ? 0 : UNLOGGED_NS);
        boolean logs = nowNs - dueNs >= 0;
        refusals.put(memberId, new Refusal(nowNs, logs ? nowNs + LOG_INTERVAL_NS : dueNs));
        if (logs && contradicting.containsKey(memberId)) {
            LOG.error(
                    "log mismatch: refusing member {}, which lacks entries that this member has committed, up to index"
                            + " {}. A majority was bootstrapped anew, or restored from old disks. Both sides keep their"
                            + " data. Follow 'Members refuse each other' in docs/recovery.md",
                    peers.describe(memberId),
                    raft.commitIndex());
        } else if (logs) {
            LOG.error(
                    "cluster origin mismatch: refusing member {}, whose data has timeline {}; this member's has"
                            + " timeline {}. One side was recovered, restored or bootstrapped anew, for example on"
                            + " empty disks. Both keep their data. Follow 'Members refuse each other' in"
                            + " docs/recovery.md",
                    peers.describe(memberId),
                    reports.get(memberId).timelineId(),
                    metadata.timelineId());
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
                contradicting.remove(memberId);
                each.remove();
            }
        }
        peers.refused().clear();
        for (var each = refusals.keySet().iterator(); each.hasNext(); ) {
            peers.refused().add(each.nextLong());
        }
    }
}
