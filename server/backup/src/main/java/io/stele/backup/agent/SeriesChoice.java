package io.stele.backup.agent;

import io.stele.backup.BackupException;
import io.stele.backup.BackupStore;
import io.stele.backup.SegmentReader;
import io.stele.backup.Series;
import io.stele.backup.UnavailableException;
import io.stele.storage.file.UnsupportedVersionException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which series this member continues. The cluster ID is not enough: a cluster keeps it through
 * {@code --force-new-cluster}, and gets it again when it is bootstrapped or restored again with the same flags. A
 * member therefore continues a series only if it has itself been in the state at which that series ends: its digest
 * there shows that, or else its {@link Bookmark}.
 *
 * <p>A copy of a member has been in that state too. Once the bookmark has shown it to be a copy, it joins only a series
 * that another member has written in the current term. Otherwise it begins a fork, and from then on the two sides
 * ignore each other's series. A member whose own series is not in the destination needs the same proof to join one that
 * is apart from it, because its peers' new series are forks too.
 */
final class SeriesChoice {
    private static final Logger LOG = LoggerFactory.getLogger(SeriesChoice.class);

    /** Polls after which a member that has a series looks at the others again. */
    private static final int POLLS_PER_SEARCH = 30;

    private final BackupStore store;
    private final long clusterId;
    private final long memberId;
    private final Bookmark bookmark;
    private final long timeoutNs;
    private final Map<String, SeriesTail> known = new TreeMap<>();
    private final Wait wait = new Wait();
    private SeriesTail chosen;
    private boolean isProven;
    private boolean isDenialLogged;
    private boolean isIdleMarkChecked;
    private long pollCount;
    private long aheadIndex;

    /** {@code timeoutNs}: how long to wait for the leader's series, or to catch up with one. */
    SeriesChoice(AgentContext context, Bookmark bookmark, long timeoutNs) {
        this.bookmark = bookmark;
        store = context.store();
        clusterId = context.clusterId();
        memberId = context.memberId();
        this.timeoutNs = timeoutNs;
    }

    /** Null if this member has no series. */
    SeriesTail chosen() {
        return chosen;
    }

    /** Whether a digest, and not only a log entry, has shown that the series is of this member's history. */
    boolean isProven() {
        return isProven;
    }

    /** Reads the ends of the series that matter now, in the order of their names. */
    List<SeriesTail> refresh() throws IOException {
        if (chosen != null && ++pollCount % POLLS_PER_SEARCH != 0 && hasLog(chosen)) {
            return List.of(chosen);
        }
        checkIdleMark();
        List<String> names = store.list("");
        known.keySet().retainAll(names);
        Series own = chosen == null ? bookmarkedIn(names) : chosen.series;
        List<SeriesTail> tails = new ArrayList<>();
        for (String name : names) {
            Series series = Series.parse(store, name);
            if (series != null && series.clusterId() == clusterId && (own == null || !own.isApartFrom(series))) {
                SeriesTail tail = tailOf(series);
                if (hasLog(tail)) {
                    tails.add(tail);
                }
            }
        }
        if (chosen != null && !tails.contains(chosen)) {
            leave("its log is gone");
        }
        return tails;
    }

    /** Null unless the destination has a log of the bookmark's series. */
    private Series bookmarkedIn(List<String> names) throws IOException {
        Series last = bookmark.series(store);
        return last != null && names.contains(last.name()) && hasLog(tailOf(last)) ? last : null;
    }

    private SeriesTail tailOf(Series series) {
        return known.computeIfAbsent(series.name(), absent -> new SeriesTail(series));
    }

    private boolean isApart(SeriesTail tail) {
        Series last = bookmark.series(store);
        return last != null && last.isApartFrom(tail.series);
    }

    /** Once, before this process writes a mark of its own. */
    private void checkIdleMark() throws IOException {
        Series last = bookmark.series(store);
        if (!isIdleMarkChecked && last != null && bookmark.limitsIdleMarks()) {
            try {
                bookmark.checkIdleMark(SegmentReader.readPoint(store, clusterId, last.idlePath(memberId))
                        .timeMs());
            } catch (NoSuchFileException | BackupException | UnsupportedVersionException e) {
                LOG.debug("backup: no idle mark to compare with: {}", e.getMessage());
            }
        }
        isIdleMarkChecked = true;
    }

    /** Whether a new series must be a fork: also one that replaces a fork stays apart from the original. */
    boolean needsFork() {
        Series last = bookmark.series(store);
        return bookmark.isForked() || (last != null && last.isFork());
    }

    /** Compares the series with the node. Returns whether a new series has to be started. */
    boolean update(List<SeriesTail> tails, NodeView view, long nowNs) {
        for (int i = 0; i < tails.size(); i++) {
            if (view.relations().get(i) == Relation.SAME) {
                tails.get(i).onPassed();
            }
        }
        if (chosen != null) {
            review(tails, view, nowNs);
        }
        if (chosen != null) {
            return false;
        }
        if (!view.isCurrent()) {
            wait.reset();
            return false;
        }
        int best = -1;
        long furthestAhead = -1;
        for (int i = 0; i < tails.size(); i++) {
            Relation relation = view.relations().get(i);
            long index = tails.get(i).tip().index();
            if (relation == Relation.AHEAD && !isApart(tails.get(i))) {
                furthestAhead = Math.max(furthestAhead, index);
            } else if (isOwnPast(tails.get(i), relation, view)
                    && (best < 0 || index > tails.get(best).tip().index())) {
                best = i;
            }
        }
        if (!view.isLeader() && furthestAhead != aheadIndex) {
            wait.reset(); // the leader is probably writing that series
        }
        aheadIndex = furthestAhead;
        boolean mustWait = furthestAhead >= 0 ? !view.isLeader() || best < 0 : best < 0 && !view.isLeader();
        // A member that was only moved sees its peers continue the series, after they have waited for the leader.
        boolean awaitsPeers = (needsFork() || tails.stream().anyMatch(this::isApart)) && view.hasPeers() && best < 0;
        // Two forks never merge, so the followers take turns.
        long waitNs = awaitsPeers ? (view.isLeader() ? 2 : 3 + view.rank()) * timeoutNs : timeoutNs;
        if ((mustWait || awaitsPeers) && !wait.hasLasted(waitNs, nowNs)) {
            return false;
        }
        if (best >= 0) {
            choose(tails.get(best), view.relations().get(best) == Relation.SAME);
        }
        return best < 0;
    }

    /** One equal entry proves little: two clusters that were bootstrapped alike also have equal entries. */
    private boolean isOwnPast(SeriesTail tail, Relation relation, NodeView view) {
        long index = tail.tip().index();
        if (isApart(tail) && tail.listing().idleFiles().contains(tail.series.idlePath(memberId))) {
            return false; // this member may be an older image of the one that wrote the mark
        }
        if (bookmark.isForked() || isApart(tail)) {
            return relation == Relation.SAME
                    && view.hasPeers()
                    && tail.tip().term() == view.applied().term()
                    && tail.writerId() != memberId;
        }
        return switch (relation) {
            case SAME -> true;
            case SAME_ENTRY -> index == 0 || bookmark.names(tail.series);
            case FORGOTTEN -> bookmark.names(tail.series) && index <= Math.max(bookmark.index(), view.installedIndex());
            case AHEAD, DIFFERENT -> false;
        };
    }

    /** This member has started a series. */
    void onStarted(SeriesTail tail) {
        known.put(tail.series.name(), tail);
        choose(tail, true);
    }

    /** The time during which the destination was unavailable does not count as waiting. */
    void onFailure() {
        wait.reset();
    }

    private void review(List<SeriesTail> tails, NodeView view, long nowNs) {
        int position = tails.indexOf(chosen);
        Relation relation = view.relations().get(position);
        isProven = relation == Relation.SAME || (isProven && relation != Relation.FORGOTTEN);
        if (relation != Relation.AHEAD || !view.isLeader() || !view.isCurrent()) {
            wait.reset();
        } else if (wait.hasLasted(timeoutNs, nowNs)) {
            relation = Relation.DIFFERENT; // a leader has all committed entries
        }
        if (relation == Relation.DIFFERENT) {
            leave("it continues with another history of this cluster");
            return;
        }
        if (relation == Relation.SAME) {
            bookmark.note(chosen.series, chosen.tip().index());
        }
        // Members that started a series each in one directory agree on the oldest.
        for (int i = 0; i < position; i++) {
            SeriesTail older = tails.get(i);
            if (view.relations().get(i) == Relation.SAME
                    && !older.series.isApartFrom(chosen.series)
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
        bookmark.note(
                tail.series,
                tail.tip() == null ? tail.series.startIndex() : tail.tip().index());
        wait.reset();
        LOG.info("backup: backing up to {}", store.describe(tail.series.name()));
    }

    private void leave(String why) {
        LOG.warn("backup: cannot continue {}: {}", store.describe(chosen.series.name()), why);
        chosen = null;
        wait.reset();
    }

    private boolean hasLog(SeriesTail tail) throws IOException {
        try {
            tail.refresh();
            return tail.tip() != null;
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
