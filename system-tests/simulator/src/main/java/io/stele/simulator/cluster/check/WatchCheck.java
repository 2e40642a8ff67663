package io.stele.simulator.cluster.check;

import io.stele.protocol.codec.EventFlagsDecoder;
import io.stele.simulator.Coverage;
import io.stele.simulator.Sometimes;
import io.stele.simulator.Violation;
import io.stele.simulator.message.Change;
import io.stele.simulator.workload.WatchSpec;
import io.stele.simulator.workload.Workload;

/**
 * Checks one watch across reconnects. It must deliver exactly the matching changes of the committed log, from its start
 * revision on.
 *
 * <ul>
 *   <li>Ordered, unique, reliable, filtered and committed: each event equals the model's next one.
 *   <li>Atomic: a frame ends with a whole revision, unless it is flagged as a fragment.
 *   <li>Resumable: any member continues the watch at its first incomplete revision.
 *   <li>Bookmarkable: a progress notification follows every event up to its revision, which the member has reached.
 *   <li>The only gap is a reported compaction. The watch then resumes at the compact revision.
 * </ul>
 */
public final class WatchCheck {
    /** The newest and the compact revision of the member that sent a frame. */
    public record MemberRevisions(long revision, long compactRevision) {}

    private final String name;
    private final WatchSpec spec;
    private final EventHistory history;
    private final Coverage coverage;

    /** The first revision that has not arrived completely; 0 for the next one. */
    private long next;

    /** The position in the history of the next change that may match. */
    private int place;

    /** A revision of which only fragments have arrived; 0 for none. */
    private long openRevision;

    private boolean isOpen;

    public WatchCheck(String name, WatchSpec spec, EventHistory history, Coverage coverage) {
        this.name = name;
        this.spec = spec;
        this.history = history;
        this.coverage = coverage;
        next = spec.start();
    }

    /** The revision at which to resume. */
    public long next() {
        return next;
    }

    /** The connection was lost, so the fragments of an incomplete revision are discarded. */
    public void onLost() {
        isOpen = false;
        openRevision = 0;
    }

    public void onCreated(long revision, MemberRevisions memberRevisions) {
        if (revision > memberRevisions.revision) {
            throw violation("created", "at revision " + revision + ", the member is at " + memberRevisions.revision);
        }
        if (next > revision + 1) {
            coverage.note(Sometimes.WATCH_OF_THE_FUTURE);
        }
        if (next > 0 && next == memberRevisions.compactRevision) {
            coverage.note(Sometimes.WATCH_FROM_COMPACT_REVISION);
        }
        next = next == 0 ? revision + 1 : next;
        place = history.firstAt(next);
        isOpen = true;
    }

    /** The next change that the watch must deliver; null if there is none yet. */
    private Change expected() {
        while (place < history.count()) {
            Change change = history.at(place);
            if (change.revision() >= next && spec.wants(change, history.replacedBy(place))) {
                return change;
            }
            place++;
        }
        return null;
    }

    public boolean isCaughtUp() {
        return isOpen && expected() == null && openRevision == 0;
    }

    public void onEvents(WatchFrame frame, MemberRevisions memberRevisions) {
        if (frame.events().isEmpty() && (frame.isFragment() || frame.revision() != openRevision)) {
            throw violation("protocol", "an empty frame of revision " + frame.revision() + ", open is " + openRevision);
        }
        for (int i = 0; i < frame.events().size(); i++) {
            Change event = frame.events().get(i);
            Change expected = expected();
            if (expected == null || !expected.isSamePair(event)) {
                throw difference(event, expected);
            }
            checkPrevious(event, expected, memberRevisions);
            checkTransition(frame.transitions().get(i), expected);
            place++;
        }
        if (!frame.events().isEmpty()) {
            Change last = frame.events().get(frame.events().size() - 1);
            if (last.revision() != frame.revision()) {
                throw violation("protocol", "a frame of revision " + frame.revision() + " ends with " + text(last));
            }
        }
        if (frame.isFragment()) {
            coverage.note(Sometimes.WATCH_REVISION_IN_FRAGMENTS);
            openRevision = frame.revision();
            next = Math.max(next, openRevision);
            return;
        }
        openRevision = 0;
        Change after = expected();
        if (after != null && after.revision() <= frame.revision()) {
            throw violation(
                    "atomic",
                    "revision " + frame.revision() + " is marked as complete, " + text(after) + " is missing");
        }
        next = frame.revision() + 1;
    }

    private void checkTransition(byte flags, Change expected) {
        byte wanted = spec.transition(expected, history.replacedBy(place));
        if (flags != wanted) {
            throw violation("selector", text(expected) + " has the flags " + flags + ", expected " + wanted);
        }
        if (flags != 0 && !expected.isDeletion()) {
            coverage.note(
                    EventFlagsDecoder.left(flags) ? Sometimes.KEY_LEFT_SELECTION : Sometimes.KEY_ENTERED_SELECTION);
        }
    }

    private void checkPrevious(Change event, Change expected, MemberRevisions memberRevisions) {
        Change previous = event.previous();
        if (previous == null) {
            boolean mayBeGone = event.revision() <= memberRevisions.compactRevision;
            if (spec.previous() && expected.previous() != null && !mayBeGone) {
                throw violation("previous pair", "none with " + text(event) + ", was " + text(expected.previous()));
            }
            return;
        }
        coverage.note(Sometimes.WATCH_PREVIOUS_PAIR);
        if (!spec.previous()
                || expected.previous() == null
                || !expected.previous().isSamePair(previous)) {
            throw violation(
                    "previous pair",
                    text(previous) + " with " + text(event) + ", was " + text(expected.previous())
                            + (spec.previous() ? "" : ", and not requested"));
        }
    }

    /** Describes how an event differs from the expected one. */
    private Violation difference(Change event, Change expected) {
        int at = history.find(event);
        String found = text(event) + ", expected " + text(expected);
        if (at < 0) {
            return violation("committed", "never happened: " + found);
        }
        if (!spec.wants(event, history.replacedBy(at))) {
            return violation("filter", found);
        }
        if (event.revision() < next) {
            return violation("unique", "not after revision " + (next - 1) + ": " + found);
        }
        if (at > place) {
            return violation("reliable", "a gap before " + found);
        }
        return at < place ? violation("ordered", found) : violation("event", found);
    }

    /** The server reports that it has delivered every event up to a revision. */
    public void onProgress(long revision, boolean isSynced, MemberRevisions memberRevisions) {
        Change missing = expected();
        if (missing != null && missing.revision() <= revision) {
            throw violation("bookmark", "progress of revision " + revision + " before " + text(missing));
        }
        if (revision > memberRevisions.revision) {
            throw violation(
                    "bookmark", "progress of revision " + revision + ", the member is at " + memberRevisions.revision);
        }
        if (openRevision != 0 && revision >= openRevision) {
            throw violation("bookmark", "progress of revision " + revision + " within " + openRevision);
        }
        if (isSynced && spec.start() > revision + 1) {
            throw violation("bookmark", "synced at revision " + revision + ", before its start " + spec.start());
        }
        next = Math.max(next, revision + 1);
    }

    /** The server cancelled the watch because of a compaction. */
    public void onCompacted(long compactRevision, MemberRevisions memberRevisions) {
        // A selector watch needs the state before its first event.
        if (compactRevision > memberRevisions.compactRevision + (spec.selector() == null ? 0 : 1)
                || next >= compactRevision) {
            throw violation(
                    "compacted",
                    "compact revision " + compactRevision + " is given for revision " + next
                            + ", the member has compacted " + memberRevisions.compactRevision);
        }
        coverage.note(Sometimes.WATCH_COMPACTED);
        next = compactRevision;
        onLost();
    }

    private Violation violation(String check, String message) {
        return new Violation("watch " + check, name + " of " + spec + ", next " + next + ": " + message);
    }

    private static String text(Change change) {
        return change == null
                ? "nothing"
                : (change.isDeletion() ? "deletion of " : "put of ") + Workload.name(change.key()) + " in revision "
                        + change.revision() + " version " + change.version() + " created " + change.createRevision()
                        + " lease " + change.lease() + " " + change.value().length + " B";
    }

    @Override
    public String toString() {
        return name;
    }
}
