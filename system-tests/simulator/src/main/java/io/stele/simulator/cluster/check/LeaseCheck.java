package io.stele.simulator.cluster.check;

import static io.stele.simulator.SimTime.MS_NS;
import static io.stele.simulator.SimTime.SECOND_NS;
import static io.stele.simulator.message.Messages.decode;

import io.stele.protocol.codec.LeaseCheckpointRequestDecoder;
import io.stele.protocol.codec.LeaseExpireRequestDecoder;
import io.stele.protocol.codec.LeaseGrantRequestDecoder;
import io.stele.protocol.codec.LeaseKeepAliveReplyDecoder;
import io.stele.protocol.codec.LeaseKeepAliveRequestDecoder;
import io.stele.protocol.codec.LeaseRevokeRequestDecoder;
import io.stele.protocol.codec.LeaseTimeToLiveReplyDecoder;
import io.stele.protocol.codec.MessageHeaderDecoder;
import io.stele.simulator.Coverage;
import io.stele.simulator.Sometimes;
import io.stele.simulator.Violation;
import io.stele.simulator.check.CommittedPrefix;
import io.stele.simulator.message.Messages;
import io.stele.simulator.model.ReferenceModel;
import java.util.Map;
import java.util.TreeMap;
import org.agrona.concurrent.NanoClock;

/**
 * Checks when leases expire, against the true time. The reference model checks their effect on keys.
 *
 * <ul>
 *   <li>Never early: a lease lives for its TTL from the sending of its last successful grant or renewal, less the clock
 *       drift. A leader's process pauses do not count.
 *   <li>Not too late: under a leader that can commit, a lease expires within its TTL of the last renewal, or of one
 *       election timeout after the election.
 *   <li>The reported remaining TTL is within these bounds.
 * </ul>
 */
public final class LeaseCheck {

    /** Clocks and timers count in milliseconds. */
    private static final long GRAIN_NS = 2 * MS_NS;

    /** A request may still be executed this long after its connection closed. */
    private static final long LOST_NS = 12 * SECOND_NS;

    /** The allowed delay between a lease's deadline and its expiry. */
    private static final long SLACK_NS = 2 * SECOND_NS;

    /** The leader: its process, its term, when it was first seen, and its total pause time. */
    public record Leader(int member, int lifetime, long term, long sinceNs, long sleptNs) {}

    private static final class Lease {
        final long ttlNs;
        final long grantSentNs;
        long grantIndex;
        boolean isLive;
        boolean isOver;

        /** The last successful grant or renewal: when it was sent, when its reply arrived, and the leader then. */
        long guaranteedUntilNs;

        long heardNs;

        /** The leader as first seen after the reply. Its earlier pauses do not extend this renewal. */
        Leader guaranteedUnder;

        boolean isGuaranteeNew;

        /** The latest time at which a renewal may have been executed. */
        long touchedNs;

        Lease(long ttlNs, long nowNs) {
            this.ttlNs = ttlNs;
            grantSentNs = nowNs;
        }
    }

    private final NanoClock time;
    private final ReferenceModel model;
    private final Coverage coverage;
    private final double drift;
    private final long electionNs;
    private final Map<Long, Lease> leases = new TreeMap<>();
    private Leader leader;
    /** When the leader's log was fully committed: the last time, and the first time after a long stall. */
    private long freeNs;

    private long freedNs;

    /** @param driftPpm the maximum clock drift, in parts per million */
    public LeaseCheck(NanoClock time, ReferenceModel model, Coverage coverage, long driftPpm, long electionNs) {
        this.time = time;
        this.model = model;
        this.coverage = coverage;
        this.electionNs = electionNs;
        drift = driftPpm / 1e6;
    }

    // Requests from lease holders

    public void onGrantSent(long leaseId, int ttl) {
        leases.put(leaseId, new Lease(ttl * SECOND_NS, time.nanoTime()));
    }

    /** The lease may end at any time from now on. */
    public void onRevokeSent(long leaseId) {
        leases.get(leaseId).guaranteedUntilNs = Long.MIN_VALUE;
    }

    /** A renewal was sent, and may be executed now. */
    public void onRenewalInFlight(long leaseId) {
        touch(leaseId, time.nanoTime());
    }

    /** The renewal's outcome is unknown. */
    public void onRenewalLost(long leaseId) {
        touch(leaseId, time.nanoTime() + LOST_NS);
    }

    private void touch(long leaseId, long untilNs) {
        Lease lease = leases.get(leaseId);
        lease.touchedNs = Math.max(lease.touchedNs, untilNs);
    }

    public boolean isLive(long leaseId) {
        return leases.get(leaseId).isLive;
    }

    public boolean isOver(long leaseId) {
        return leases.get(leaseId).isOver;
    }

    public boolean areAllOver() {
        return leases.values().stream().noneMatch(lease -> lease.isLive);
    }

    public static long leaseIdOfRenewal(byte[] request) {
        var d = decode(request, new LeaseKeepAliveRequestDecoder()::wrapAndApplyHeader);
        return d.leaseId();
    }

    // Replies to lease holders

    public void onRenewed(byte[] answer, long sentNs) {
        var d = decode(answer, new LeaseKeepAliveReplyDecoder()::wrapAndApplyHeader);
        Lease lease = leases.get(d.leaseId());
        touch(d.leaseId(), time.nanoTime());
        if (d.ttl() > 0) {
            coverage.note(Sometimes.LEASE_KEPT_ALIVE);
            guarantee(lease, sentNs);
        }
    }

    private void guarantee(Lease lease, long sentNs) {
        if (sentNs > lease.guaranteedUntilNs && lease.guaranteedUntilNs != Long.MIN_VALUE) {
            lease.guaranteedUntilNs = sentNs;
            lease.heardNs = time.nanoTime();
            lease.guaranteedUnder = leader != null && leader.sinceNs < sentNs ? leader : null;
            lease.isGuaranteeNew = true;
        }
    }

    /** Checks a reply if it is one to a TTL query. */
    public void onTimeToLive(byte[] answer, long sentNs) {
        if (Messages.templateId(answer) != LeaseTimeToLiveReplyDecoder.TEMPLATE_ID) {
            return;
        }
        var d = decode(answer, new LeaseTimeToLiveReplyDecoder()::wrapAndApplyHeader);
        Lease lease = leases.get(d.leaseId());
        if (d.ttl() < 0) {
            return; // the model checks whether it still exists
        }
        long mostNs = lease.ttlNs + electionNs + GRAIN_NS;
        long elapsedNs =
                lease.guaranteedUntilNs == Long.MIN_VALUE ? lease.ttlNs : time.nanoTime() - lease.guaranteedUntilNs;
        boolean wasGuaranteedThen = lease.heardNs <= sentNs;
        double leastNs = wasGuaranteedThen ? lease.ttlNs - elapsedNs * (1 + drift) - GRAIN_NS : 0;
        if (d.ttl() * SECOND_NS > mostNs || (d.ttl() + 1) * SECOND_NS < leastNs) {
            throw violation(
                    "time left", d.leaseId(), lease, d.ttl() + " s, at least " + leastNs / 1e9 + " s were left");
        }
        coverage.note(Sometimes.LEASE_TTL_REQUESTED);
    }

    // Events in the cluster

    /** An entry was applied for the first time by any member, and by the model. */
    public void onApplied(long logIndex, CommittedPrefix.Applied entry) {
        if (leases.isEmpty() || entry.payload().length < MessageHeaderDecoder.ENCODED_LENGTH) {
            return;
        }
        byte[] payload = entry.payload();
        switch (Messages.templateId(payload)) {
            case LeaseGrantRequestDecoder.TEMPLATE_ID -> {
                var grant = decode(payload, new LeaseGrantRequestDecoder()::wrapAndApplyHeader);
                onGranted(logIndex, grant.leaseId());
            }
            case LeaseRevokeRequestDecoder.TEMPLATE_ID -> {
                var revoke = decode(payload, new LeaseRevokeRequestDecoder()::wrapAndApplyHeader);
                end(leases.get(revoke.leaseId()));
            }
            case LeaseExpireRequestDecoder.TEMPLATE_ID -> {
                var expire = decode(payload, new LeaseExpireRequestDecoder()::wrapAndApplyHeader);
                onExpiry(expire.leaseId(), entry.term());
            }
            case LeaseCheckpointRequestDecoder.TEMPLATE_ID -> {
                var d = decode(payload, new LeaseCheckpointRequestDecoder()::wrapAndApplyHeader);
                int leftAt = d.limit() + LeaseCheckpointRequestDecoder.leasesHeaderLength() + 2 * Long.BYTES;
                boolean isRenewal = d.buffer().getLong(leftAt, LeaseCheckpointRequestDecoder.BYTE_ORDER) == 0;
                coverage.note(isRenewal ? Sometimes.LEASE_RENEWED_IN_LOG : Sometimes.LEASE_CHECKPOINTED);
            }
            default -> {
                // not about leases
            }
        }
    }

    private void onGranted(long logIndex, long leaseId) {
        Lease lease = leases.get(leaseId);
        if (lease != null && !lease.isOver && model.hasLease(leaseId)) {
            lease.isLive = true;
            lease.grantIndex = logIndex;
            lease.touchedNs = Math.max(lease.touchedNs, time.nanoTime() + SECOND_NS);
            guarantee(lease, lease.grantSentNs);
        }
    }

    private static void end(Lease lease) {
        if (lease != null) {
            lease.isLive = false;
            lease.isOver = true;
        }
    }

    private void onExpiry(long leaseId, long term) {
        Lease lease = leases.get(leaseId);
        if (lease == null || !lease.isLive || model.hasLease(leaseId)) {
            return;
        }
        end(lease);
        coverage.note(Sometimes.LEASE_EXPIRED);
        if (lease.guaranteedUntilNs == Long.MIN_VALUE) {
            return;
        }
        long livedNs = time.nanoTime() - lease.guaranteedUntilNs;
        if (isSame(lease.guaranteedUnder, leader)
                && leader.term == term
                && leader.sleptNs > lease.guaranteedUnder.sleptNs) {
            coverage.note(Sometimes.LEASE_SLEPT);
            livedNs -= leader.sleptNs - lease.guaranteedUnder.sleptNs;
        }
        if (livedNs < lease.ttlNs * (1 - drift) - GRAIN_NS) {
            throw violation("never early", leaseId, lease, "expired after " + livedNs / 1e9 + " s");
        }
    }

    /**
     * Called periodically with the leader, and with whether its log is fully committed and it reaches a quorum, so that
     * it could expire a lease.
     */
    public void observe(Leader now, long appliedIndex, boolean isFree) {
        if (!isSame(leader, now)) {
            leader = now;
            return;
        }
        leader = new Leader(now.member, now.lifetime, now.term, leader.sinceNs, now.sleptNs);
        for (Lease lease : leases.values()) {
            if (lease.grantIndex > appliedIndex) {
                // The TTL starts when the leader applies the grant. With a stalled disk that is after its followers.
                lease.touchedNs = Math.max(lease.touchedNs, time.nanoTime());
            }
            if (lease.isGuaranteeNew) {
                lease.isGuaranteeNew = false;
                lease.guaranteedUnder = isSame(lease.guaranteedUnder, leader) ? leader : null;
            }
        }
        if (isFree && hasHadTime()) {
            leases.forEach(this::checkNotLate);
        }
    }

    /** After a long commit stall, old expiry proposals commit in a burst, and some are proposed again. */
    private boolean hasHadTime() {
        long nowNs = time.nanoTime();
        if (nowNs - freeNs > SLACK_NS) {
            freedNs = nowNs;
        }
        freeNs = nowNs;
        return nowNs - freedNs >= SLACK_NS;
    }

    private static boolean isSame(Leader a, Leader b) {
        return a != null && b != null && a.member == b.member && a.lifetime == b.lifetime && a.term == b.term;
    }

    private void checkNotLate(long leaseId, Lease lease) {
        long nowNs = time.nanoTime();
        if (!lease.isLive) {
            return;
        }
        long beganNs = Math.max(leader.sinceNs + electionNs, lease.touchedNs);
        double lifetimeNs = lease.ttlNs * (1 + 2 * drift);
        if (nowNs > beganNs + lifetimeNs + leader.sleptNs + SLACK_NS + 2 * electionNs) {
            throw violation("not too late", leaseId, lease, "has not expired under " + leader);
        }
    }

    private Violation violation(String check, long leaseId, Lease lease, String message) {
        long nowNs = time.nanoTime();
        return new Violation(
                "lease " + check,
                "lease " + leaseId + " of " + lease.ttlNs / SECOND_NS + " s, promised "
                        + seconds(nowNs, lease.guaranteedUntilNs) + " s ago, last touched "
                        + seconds(nowNs, lease.touchedNs)
                        + " s ago: " + message);
    }

    private static double seconds(long nowNs, long thenNs) {
        return (nowNs - thenNs) / 1e9;
    }
}
