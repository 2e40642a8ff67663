package io.stele.backup.agent;

import io.stele.backup.OwnerMark;
import io.stele.backup.Series;
import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * The rule for who may write and expire a series: <b>only a member that can account for its {@link OwnerMark}</b>.
 *
 * <ul>
 *   <li>This process wrote the owner mark, or a peer's process with which it has completed a handshake did.
 *   <li>Or this data directory has followed the series up to that owner mark, and the holder has stopped renewing it.
 * </ul>
 *
 * <p>One member of the cluster keeps renewing the owner mark, so every image of a member falls behind it. Equal state
 * gives no right, because an image of an idle cluster has that too.
 *
 * <p>A member replaces an owner mark only after a {@link Confirmation} that followed its first reading of that owner
 * mark. So a deposed leader writes at most the one owner mark that it was about to write.
 */
final class Ownership {
    /** In intervals: between two owner marks of one holder. */
    private static final int RENEWAL = 2;

    /** In intervals: until an owner mark lapses. */
    static final int LEASE = 2 * RENEWAL;

    /** In intervals: how far the bookmark runs ahead of the owner mark. It is synced when half of that is used up. */
    private static final int COVERED_AHEAD = 30;

    private static final int PEER_BOOT_IDS_MAX = 256;

    /** What a series' owner mark allows this member. */
    enum Right {
        /** This process or a peer holds the owner mark. */
        HELD,
        /** The holder has stopped, and this member may take its place. */
        INHERITED,
        /**
         * The owner mark will be inherited once it has lapsed and a quorum has answered, unless its holder renews it.
         */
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

    /** A peer's earlier processes stay known, because its owner mark outlasts its restart. */
    void onView(NodeView view) {
        view.peerBootIds().forEach(peerBootIds::remove);
        peerBootIds.addAll(view.peerBootIds());
        while (peerBootIds.size() > PEER_BOOT_IDS_MAX) {
            peerBootIds.remove(peerBootIds.iterator().next());
        }
    }

    /**
     * {@code isInUse}: whether this process had the right at the last poll, so that it may replace a lost owner mark.
     */
    Right rightTo(SeriesTail tail, boolean isInUse) {
        OwnerWatch watch = tail.ownerWatch;
        OwnerMark ownerMark = watch.ownerMark();
        Right ofHeir = tail.evidence.isOwnerMarkConfirmed() ? Right.INHERITED : Right.AWAITED;
        if (ownerMark == null && isInUse) {
            return Right.INHERITED;
        }
        if (ownerMark == null) { // releases up to 0.7.0 write none
            return bookmark.names(tail.series) && !watch.isUnreadable() ? ofHeir : Right.NONE;
        }
        if (ownerMark.bootId() == bootId) {
            return ownerMark.serial() <= attemptedSerials.getOrDefault(tail.series.name(), -1L)
                    ? Right.HELD
                    : Right.NONE;
        }
        if (peerBootIds.contains(ownerMark.bootId())) {
            return Right.HELD;
        }
        if (!bookmark.names(tail.series) || ownerMark.serial() > bookmark.untilMs() || watch.isRenewed()) {
            return Right.NONE;
        }
        return watch.hasLapsed() ? ofHeir : Right.AWAITED;
    }

    /**
     * Whether the running owner mark of a series to which this member has no right may be of a peer that it has not
     * met.
     */
    boolean mayBePeers(SeriesTail tail) {
        return !tail.ownerWatch.hasLapsed()
                && tail.ownerWatch.ownerMark().memberId() != context.memberId()
                && !tail.evidence.isHolderForeign()
                && !tail.evidence.isDiverged();
    }

    /**
     * Whether a series to which this member has no right shows that a copy of the member or of its cluster has written
     * it. That gives or takes no right: it only decides whether the member's own series has to be a fork.
     */
    boolean showsCopy(SeriesTail tail, NodeView view) {
        OwnerMark ownerMark = tail.ownerWatch.ownerMark();
        boolean isOwnMark = ownerMark != null && ownerMark.memberId() == context.memberId();
        boolean isForeign = isOwnMark || tail.evidence.isHolderForeign() || tail.evidence.isDiverged();
        if ((tail.ownerWatch.isRenewed() && isForeign) || tail.ownerWatch.isUnreadable()) {
            return true;
        }
        if (bookmark.names(tail.series)) {
            return isOwnMark;
        }
        Series last = bookmark.series(context.store());
        // An emptied member of a cluster has no bookmark, and neither has one that was upgraded from 0.3.0.
        boolean isUnknown = last == null ? ownerMark != null && !view.hasPeers() : !tail.series.beganBefore(last);
        return isUnknown
                && (isOwnMark || tail.listing().idleFiles().contains(tail.series.idlePath(context.memberId())));
    }

    /**
     * Call it at each poll of the series in use. The leader holds the owner mark, and another member does while the
     * leader's has lapsed. A member without a quorum lets it lapse, because a quorum may be restarting without that
     * member.
     *
     * @return whether the member has taken the owner mark over from a process that it has never met
     */
    boolean keep(SeriesTail tail, NodeView view, boolean isStopping, long nowNs) throws IOException {
        OwnerMark ownerMark = tail.ownerWatch.ownerMark();
        boolean isInherited = rightTo(tail, true) == Right.INHERITED;
        boolean isConfirmed = tail.evidence.isOwnerMarkConfirmed();
        boolean mayWrite = isConfirmed && view.isCurrent();
        boolean isDue;
        if (isInherited) {
            isDue = isConfirmed;
        } else if (ownerMark.bootId() == bootId) {
            isDue = isStopping ? ownerMark.leaseMs() > 0 : mayWrite && nowNs - nextRenewalNs >= 0;
        } else {
            isDue = !isStopping && mayWrite && (view.isLeader() || tail.ownerWatch.hasLapsed());
        }
        long serial = ownerMark == null ? 0 : ownerMark.serial();
        if (isDue) {
            // An heir passes all that its bookmark covered, so that no earlier image of its disk can inherit too.
            long inherited = isInherited && ownerMark != null ? bookmark.loadedUntilMs() + 1 : 0;
            serial = Math.max(inherited, serial + RENEWAL * context.intervalMs());
        }
        serial = Math.max(serial, view.timeMs());
        cover(serial);
        if (isDue) {
            write(tail.series, serial, isStopping, nowNs);
        }
        return isInherited && isDue;
    }

    /** Takes a series that has no log yet. */
    void takeNew(Series series, long nowNs) throws IOException {
        write(series, context.wallClock().time(), false, nowNs);
    }

    /** Call it before the first segment of a series from {@link #takeNew}, so that a restart can inherit it. */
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
        log.writeOwnerMark(
                series,
                new OwnerMark(
                        context.memberId(), bootId, serial, context.wallClock().time(), leaseMs));
        nextRenewalNs = nowNs + TimeUnit.MILLISECONDS.toNanos(RENEWAL * context.intervalMs());
    }
}
