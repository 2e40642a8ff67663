package io.stele.backup.agent;

import io.stele.backup.Claim;
import io.stele.backup.Series;
import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * The rule for who may write and expire a series: <b>only a member that can account for its {@link Claim}</b>.
 *
 * <ul>
 *   <li>This process wrote the claim, or a peer's process with which it has completed a handshake did.
 *   <li>Or this data directory has followed the series up to that claim, and the holder has stopped renewing it.
 * </ul>
 *
 * <p>One member of the cluster keeps renewing the claim, so every image of a member falls behind it. Equal state gives
 * no right, because an image of an idle cluster has that too.
 *
 * <p>A member replaces a claim only after a {@link Confirmation} that followed its first reading of that claim. So a
 * deposed leader writes at most the one claim that it was about to write.
 */
final class Ownership {
    /** In intervals: between two claims of one holder. */
    private static final int RENEWAL = 2;

    /** In intervals: until a claim lapses. */
    static final int LEASE = 2 * RENEWAL;

    /** In intervals: how far the bookmark runs ahead of the claim. It is synced when half of that is used up. */
    private static final int COVERED_AHEAD = 30;

    private static final int PEER_BOOT_IDS_MAX = 256;

    /** What a series' claim allows this member. */
    enum Right {
        /** This process or a peer holds the claim. */
        HELD,
        /** The holder has stopped, and this member may take its place. */
        INHERITED,
        /** The claim will be inherited once it has lapsed and a quorum has answered, unless its holder renews it. */
        AWAITED,
        NONE;

        boolean allowsWriting() {
            return this == HELD || this == INHERITED;
        }
    }

    private final AgentContext context;
    private final Bookmark bookmark;
    private final LogShipper log;
    private final long bootId;
    private final Set<Long> peerBootIds = new LinkedHashSet<>();

    /** By series. A clone of a running VM has this process's boot ID, and shows itself by a higher serial. */
    private final Map<String, Long> attemptedSerials = new HashMap<>();

    private long nextRenewalNs;

    Ownership(AgentContext context, Bookmark bookmark, LogShipper log, long bootId) {
        this.context = context;
        this.bookmark = bookmark;
        this.log = log;
        this.bootId = bootId;
    }

    /** A peer's earlier processes stay known, because its claim outlasts its restart. */
    void onView(NodeView view) {
        view.peerBootIds().forEach(peerBootIds::remove);
        peerBootIds.addAll(view.peerBootIds());
        while (peerBootIds.size() > PEER_BOOT_IDS_MAX) {
            peerBootIds.remove(peerBootIds.iterator().next());
        }
    }

    /** {@code isInUse}: whether this process had the right at the last poll, so that it may replace a lost claim. */
    Right rightTo(SeriesTail tail, boolean isInUse) {
        ClaimWatch watch = tail.claimWatch;
        Claim claim = watch.claim();
        Right ofHeir = tail.evidence.isClaimConfirmed() ? Right.INHERITED : Right.AWAITED;
        if (claim == null && isInUse) {
            return Right.INHERITED;
        }
        if (claim == null) { // releases up to 0.7.0 write none
            return bookmark.names(tail.series) && !watch.isUnreadable() ? ofHeir : Right.NONE;
        }
        if (claim.bootId() == bootId) {
            return claim.serial() <= attemptedSerials.getOrDefault(tail.series.name(), -1L) ? Right.HELD : Right.NONE;
        }
        if (peerBootIds.contains(claim.bootId())) {
            return Right.HELD;
        }
        if (!bookmark.names(tail.series) || claim.serial() > bookmark.untilMs() || watch.isRenewed()) {
            return Right.NONE;
        }
        return watch.hasLapsed() ? ofHeir : Right.AWAITED;
    }

    /** Whether the running claim of a series to which this member has no right may be of a peer that it has not met. */
    boolean mayBePeers(SeriesTail tail) {
        return !tail.claimWatch.hasLapsed()
                && tail.claimWatch.claim().memberId() != context.memberId()
                && !tail.evidence.isHolderForeign()
                && !tail.evidence.isDiverged();
    }

    /**
     * Whether a series to which this member has no right shows that a copy of the member or of its cluster has written
     * it. That gives or takes no right: it only decides whether the member's own series has to be a fork.
     */
    boolean showsCopy(SeriesTail tail, NodeView view) {
        Claim claim = tail.claimWatch.claim();
        boolean isOwnClaim = claim != null && claim.memberId() == context.memberId();
        boolean isForeign = isOwnClaim || tail.evidence.isHolderForeign() || tail.evidence.isDiverged();
        if ((tail.claimWatch.isRenewed() && isForeign) || tail.claimWatch.isUnreadable()) {
            return true;
        }
        if (bookmark.names(tail.series)) {
            return isOwnClaim;
        }
        Series last = bookmark.series(context.store());
        // An emptied member of a cluster has no bookmark, and neither has one that was upgraded from 0.3.0.
        boolean isUnknown = last == null ? claim != null && !view.hasPeers() : !tail.series.beganBefore(last);
        return isUnknown
                && (isOwnClaim || tail.listing().idleFiles().contains(tail.series.idlePath(context.memberId())));
    }

    /**
     * Call it at each poll of the series in use. The leader holds the claim, and another member does while the leader's
     * has lapsed. A member without a quorum lets it lapse, because a quorum may be restarting without that member.
     *
     * @return whether the member has taken the claim over from a process that it has never met
     */
    boolean keep(SeriesTail tail, NodeView view, boolean isStopping, long nowNs) throws IOException {
        Claim claim = tail.claimWatch.claim();
        boolean isInherited = rightTo(tail, true) == Right.INHERITED;
        boolean isConfirmed = tail.evidence.isClaimConfirmed();
        boolean mayClaim = isConfirmed && view.isCurrent();
        boolean isDue;
        if (isInherited) {
            isDue = isConfirmed;
        } else if (claim.bootId() == bootId) {
            isDue = isStopping ? claim.leaseMs() > 0 : mayClaim && nowNs - nextRenewalNs >= 0;
        } else {
            isDue = !isStopping && mayClaim && (view.isLeader() || tail.claimWatch.hasLapsed());
        }
        long serial = claim == null ? 0 : claim.serial();
        if (isDue) {
            // An heir passes all that its bookmark covered, so that no earlier image of its disk can inherit too.
            long inherited = isInherited && claim != null ? bookmark.loadedUntilMs() + 1 : 0;
            serial = Math.max(inherited, serial + RENEWAL * context.intervalMs());
        }
        serial = Math.max(serial, view.timeMs());
        cover(serial);
        if (isDue) {
            write(tail.series, serial, isStopping, nowNs);
        }
        return isInherited && isDue;
    }

    /** Claims a series that has no log yet. */
    void claimNew(Series series, long nowNs) throws IOException {
        write(series, context.wallClock().time(), false, nowNs);
    }

    /** Call it before the first segment of a series from {@link #claimNew}, so that a restart can inherit it. */
    void onBeginning(Series series, long startIndex) {
        bookmark.note(series, startIndex);
        cover(attemptedSerials.get(series.name()));
    }

    private void cover(long serial) {
        long aheadMs = COVERED_AHEAD * context.intervalMs();
        if (bookmark.untilMs() < serial + aheadMs / 2) {
            bookmark.extend(serial + aheadMs);
        }
    }

    private void write(Series series, long serial, boolean isStopping, long nowNs) throws IOException {
        attemptedSerials.merge(series.name(), serial, Math::max);
        long leaseMs = isStopping ? 0 : LEASE * context.intervalMs();
        log.writeClaim(
                series,
                new Claim(
                        context.memberId(), bootId, serial, context.wallClock().time(), leaseMs));
        nextRenewalNs = nowNs + TimeUnit.MILLISECONDS.toNanos(RENEWAL * context.intervalMs());
    }
}
