package io.stele.backup.agent;

import io.stele.backup.BackupException;
import io.stele.backup.BackupStore;
import io.stele.backup.SegmentReader;
import io.stele.backup.Series;
import io.stele.backup.UnavailableException;
import io.stele.backup.agent.Ownership.Right;
import io.stele.storage.file.UnsupportedVersionException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.NanoClock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which series this member continues. It must have the right to it ({@link Ownership}), and its log must fit
 * the series' end: after a rollback of its disks, a cluster's own series can hold writes that the cluster has lost.
 * A member gives up a series for its entries, or begins one, only on {@linkplain SeriesEvidence proof}.
 *
 * <p>Members that have several series in one destination move to the oldest. A series that replaces a fork, for example
 * in a new destination, is a fork too. A series of a release up to 0.7.0 has no owner mark. It is inherited by a member
 * whose {@link Bookmark} names it, unless it has an idle mark with that member's ID from after the bookmark's limit.
 */
final class SeriesChoice {
    private static final Logger LOG = LoggerFactory.getLogger(SeriesChoice.class);

    /** Polls after which a member that has a series looks at the others again. */
    private static final int POLLS_PER_SEARCH = 30;

    /** In intervals: how long a follower waits for the leader's series. */
    private static final int TIMEOUT = 3;

    private final AgentContext context;
    private final BackupStore store;
    private final Bookmark bookmark;
    private final Ownership ownership;
    private final NanoClock clock;
    private final long intervalNs;
    private final Map<String, SeriesTail> known = new TreeMap<>();
    private final List<SeriesTail> empty = new ArrayList<>();
    private final Wait wait = new Wait();
    private final QuorumWait quorum = new QuorumWait();
    private List<SeriesTail> awaited = List.of();
    private SeriesTail chosen;
    private boolean isProven;
    private boolean isDenialLogged;
    private boolean isIdleMarkChecked;
    private long pollCount;

    SeriesChoice(AgentContext context, Bookmark bookmark, Ownership ownership, NanoClock clock) {
        this.context = context;
        this.bookmark = bookmark;
        this.ownership = ownership;
        this.clock = clock;
        store = context.store();
        intervalNs = TimeUnit.MILLISECONDS.toNanos(context.intervalMs());
    }

    /** Null if this member has no series. */
    SeriesTail chosen() {
        return chosen;
    }

    /** Whether a digest, and not only a log entry, has shown that the series ends in a state that this member had. */
    boolean isProven() {
        return isProven;
    }

    /** The series of this cluster that had no log at the last search, in the order of their names. */
    List<SeriesTail> emptySeries() {
        return empty;
    }

    /** Reads the ends of the series that matter now, in the order of their names. */
    List<SeriesTail> refresh() throws IOException {
        if (chosen != null && ++pollCount % POLLS_PER_SEARCH != 0 && read(chosen) && chosen.tip() != null) {
            return List.of(chosen);
        }
        checkIdleMark();
        List<String> names = store.list("");
        known.keySet().retainAll(names);
        empty.clear();
        List<SeriesTail> tails = new ArrayList<>();
        for (String name : names) {
            Series series = Series.parse(store, name);
            if (series != null && series.clusterId() == context.clusterId()) {
                SeriesTail tail =
                        known.computeIfAbsent(name, absent -> new SeriesTail(series, clock, context.wallClock()));
                if (read(tail)) {
                    (tail.tip() == null ? empty : tails).add(tail);
                }
            }
        }
        if (chosen != null && !tails.contains(chosen)) {
            leave("its log is gone");
        }
        return tails;
    }

    /**
     * Releases up to 0.7.0 renew no owner mark, so only an idle mark shows that one has run after this image was taken.
     */
    private void checkIdleMark() throws IOException {
        Series last = bookmark.series(store);
        if (!isIdleMarkChecked && last != null && bookmark.untilMs() > 0) {
            try {
                bookmark.checkIdleMark(
                        SegmentReader.readPoint(store, context.clusterId(), last.idlePath(context.memberId()))
                                .timeMs());
            } catch (NoSuchFileException | BackupException | UnsupportedVersionException e) {
                LOG.debug("backup: no idle mark to compare with: {}", e.getMessage());
            }
        }
        isIdleMarkChecked = true;
    }

    /** Compares the series with the node. Returns whether a new series has to be started. */
    boolean update(List<SeriesTail> tails, NodeView view, long nowNs) {
        for (int i = 0; i < tails.size(); i++) {
            tails.get(i).evidence.update(tails.get(i), view.relations().get(i), view);
        }
        if (chosen != null) {
            review(tails, view);
            return false; // a member that has just left its series must first list the others
        }
        if (!view.isCurrent() || !tails.equals(awaited)) {
            restartWait();
        }
        awaited = tails;
        if (!view.isCurrent()) {
            return false;
        }
        int held = furthest(tails, view, Right.HELD);
        int best = held >= 0 ? held : furthest(tails, view, Right.INHERITED);
        if (best >= 0) {
            choose(tails.get(best), view.relations().get(best) == Relation.SAME);
            return false;
        }
        return mayBegin(tails, view, nowNs);
    }

    /** Whether a member that can continue none of these series has no reason left to wait for one of them. */
    private boolean mayBegin(List<SeriesTail> tails, NodeView view, long nowNs) {
        int intervals = view.isLeader() ? 0 : TIMEOUT;
        boolean isInDoubt = false;
        for (int i = 0; i < tails.size(); i++) {
            SeriesTail tail = tails.get(i);
            Right right = ownership.rightTo(tail, false);
            Relation relation = view.relations().get(i);
            boolean mayCatchUp = relation == Relation.AHEAD && !tail.evidence.isDiverged();
            if (right == Right.AWAITED || (mayCatchUp && right.allowsWriting())) {
                restartWait();
                return false;
            }
            if (relation == Relation.DIFFERENT || (relation == Relation.AHEAD && right.allowsWriting())) {
                continue;
            }
            isInDoubt |= mayCatchUp || (right == Right.NONE && ownership.mayBePeers(tail));
            if (view.hasPeers()) {
                intervals = Ownership.LEASE + TIMEOUT; // a peer may inherit the series, or extend it
            }
        }
        boolean hasWaited = wait.hasLasted(intervals * intervalNs, nowNs);
        if (!hasWaited || isInDoubt) {
            quorum.reset();
            return false;
        }
        return quorum.isConfirmed(view);
    }

    private void restartWait() {
        wait.reset();
        quorum.reset();
    }

    /** The position of the longest series with this right that the member can continue; -1 if there is none. */
    private int furthest(List<SeriesTail> tails, NodeView view, Right right) {
        int best = -1;
        for (int i = 0; i < tails.size(); i++) {
            SeriesTail tail = tails.get(i);
            if (ownership.rightTo(tail, false) == right
                    && fits(tail, view.relations().get(i), view)
                    && (best < 0 || tail.tip().index() > tails.get(best).tip().index())) {
                best = i;
            }
        }
        return best;
    }

    private boolean fits(SeriesTail tail, Relation relation, NodeView view) {
        long index = tail.tip().index();
        return switch (relation) {
            case SAME, SAME_ENTRY -> true;
            case FORGOTTEN ->
                index <= view.installedIndex() || (bookmark.names(tail.series) && index <= bookmark.index());
            case AHEAD, DIFFERENT -> false;
        };
    }

    /**
     * The index in the name of a new series if it must be a fork, or else -1. A fork is apart only from the series
     * that have a lower index in their names.
     */
    long forkIndex(List<SeriesTail> tails, NodeView view) {
        Series last = bookmark.series(store);
        boolean isFork = bookmark.isForked() || (last != null && last.isFork());
        long index = view.applied().index();
        for (int i = 0; i < tails.size(); i++) {
            SeriesTail tail = tails.get(i);
            if (view.relations().get(i) != Relation.DIFFERENT
                    && ownership.rightTo(tail, false) == Right.NONE
                    && ownership.showsCopy(tail, view)) {
                isFork = true;
                index = Math.max(index, tail.series.startIndex() + 1);
            }
        }
        return isFork ? index : -1;
    }

    /** This member has written the first segment of one of the {@link #emptySeries}. */
    void onStarted(SeriesTail tail) {
        choose(tail, true);
    }

    /** The time during which the destination was unavailable does not count as waiting. */
    void onFailure() {
        restartWait();
    }

    private void review(List<SeriesTail> tails, NodeView view) {
        if (!ownership.rightTo(chosen, true).allowsWriting()) {
            // Only the writing ends here. The member returns to the series if the holder turns out to be a peer.
            leave("a process that this member has not met has taken it; waiting to learn whether that is a peer");
            return;
        }
        int position = tails.indexOf(chosen);
        Relation relation = view.relations().get(position);
        isProven = relation == Relation.SAME || (isProven && relation != Relation.FORGOTTEN);
        if (relation == Relation.DIFFERENT || chosen.evidence.isDiverged()) {
            leave("it continues with entries that this cluster does not have");
            return;
        }
        if (relation == Relation.SAME) {
            bookmark.note(chosen.series, chosen.tip().index());
        }
        // Members that have a series each in one directory agree on the oldest.
        for (int i = 0; i < position; i++) {
            SeriesTail older = tails.get(i);
            if (view.relations().get(i) == Relation.SAME
                    && ownership.rightTo(older, false) == Right.HELD
                    && older.isRestorable()
                    && older.tip().index() >= view.walAfterIndex()) {
                choose(older, true);
                return;
            }
        }
    }

    private void choose(SeriesTail tail, boolean proven) {
        chosen = tail;
        isProven = proven;
        if (tail.tip() != null) {
            bookmark.note(tail.series, tail.tip().index());
        }
        restartWait();
        LOG.info("backup: backing up to {}", store.describe(tail.series.name()));
    }

    private void leave(String why) {
        LOG.warn("backup: cannot continue {}: {}", store.describe(chosen.series.name()), why);
        chosen = null;
        restartWait();
    }

    /** Returns false if the series is gone, or is another one that this member may not read. */
    private boolean read(SeriesTail tail) throws IOException {
        try {
            tail.refresh();
            return true;
        } catch (NoSuchFileException e) {
            return false;
        } catch (UnavailableException e) {
            if (tail == chosen || bookmark.names(tail.series) || !e.isRefusal()) {
                throw e;
            }
            if (!isDenialLogged) {
                LOG.warn(
                        "backup: ignoring a series that this member cannot read: {}; for members with different UIDs"
                                + " to share one, give the directory a common group and mode 2770",
                        e.problem());
            }
            isDenialLogged = true;
            return false;
        }
    }
}
