package io.stele.machine.index;

import io.stele.machine.kv.KeySpace;
import io.stele.machine.label.Requirement;
import io.stele.machine.label.Selector;
import io.stele.storage.page.PageStoreContext;
import io.stele.storage.page.cursor.Cursor;
import io.stele.storage.page.layout.Slice;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The keys that may have matched a selector at a revision, in order and as suffixes. Valid for one slice.
 *
 * <p>A key that matched then still has the postings that the selector needs, or has a marker with a later revision, or
 * is oversized. The postings are intersected by seeking each list to the furthest key of all, so the shortest list
 * decides the cost and no statistics are needed.
 */
final class Candidates {
    /** Distinct values that are merged for the requirements that name none, such as {@code canary}. */
    private static final int LISTED_VALUES_MAX = 1024;
    /** The same limit when other requirements already narrow the query. */
    private static final int EXTRA_LISTED_VALUES_MAX = 32;

    private final IndexTree tree;
    private final UnsafeBuffer seekKey = KeySpace.scratch(PageStoreContext.KEY_LENGTH_MAX);
    private final UnsafeBuffer text = new UnsafeBuffer(0, 0);
    private final Cursor termCursor;
    private final TermCursor oversized;
    private final TermCursor markers;
    private final List<TermCursor> cursors = new ArrayList<>();
    private final List<TermUnion> unions = new ArrayList<>();
    private final long[] listed = new long[LISTED_VALUES_MAX + 1];
    private int cursorCount;
    private int unionCount;
    private long revision;
    private int moveCount;

    Candidates(IndexTree tree) {
        this.tree = tree;
        termCursor = tree.cursor();
        oversized = new TermCursor(tree.cursor(), seekKey);
        markers = new TermCursor(tree.cursor(), seekKey);
    }

    /** Positions all lists at a suffix. False if the postings cannot narrow this query. */
    boolean open(Index index, Selector selector, long atRevision, Slice from) {
        if (!index.isReady() || atRevision < index.readyRevision) {
            return false;
        }
        revision = atRevision;
        cursorCount = 0;
        unionCount = 0;
        for (Requirement requirement : selector.requirements()) {
            if (requirement.operator() == Requirement.Operator.IN) {
                addValues(index, requirement, from);
            }
        }
        int valuesLeft = unionCount == 0 ? LISTED_VALUES_MAX : EXTRA_LISTED_VALUES_MAX;
        for (Requirement requirement : selector.requirements()) {
            if (requirement.needsLabel() && requirement.operator() != Requirement.Operator.IN) {
                valuesLeft = addAnyValue(index, requirement, valuesLeft, from);
            }
        }
        oversized.openPostings(index, IndexDescriptor.OVERSIZED, from);
        if (index.markedRevision > revision) {
            markers.openMarkers(index, from);
        } else {
            markers.close();
        }
        return unionCount > 0;
    }

    private void addValues(Index index, Requirement requirement, Slice from) {
        long nameTerm = nameTerm(requirement);
        TermUnion union = addUnion();
        for (int i = 0; i < requirement.valueCount(); i++) {
            text.wrap(requirement.value(i));
            addTerm(union, index, IndexDescriptor.labelTerm(nameTerm, text, 0, text.capacity()), from);
        }
    }

    /** Merges the postings of every value of a label, unless they are too many. Returns the allowance that is left. */
    private int addAnyValue(Index index, Requirement requirement, int valuesMax, Slice from) {
        long nameTerm = nameTerm(requirement);
        int count = 0;
        for (long next = nameTerm; IndexDescriptor.haveSameName(next, nameTerm); next = listed[count++] + 1) {
            IndexDescriptor.encodeHeader(seekKey, index.id, next);
            if (!termCursor.seek(seekKey, 0, IndexDescriptor.HEADER_LENGTH)
                    || IndexDescriptor.id(termCursor.key()) != index.id
                    || !IndexDescriptor.haveSameName(IndexDescriptor.term(termCursor.key()), nameTerm)) {
                break;
            }
            if (count == valuesMax) {
                return Math.min(valuesMax, EXTRA_LISTED_VALUES_MAX);
            }
            listed[count] = IndexDescriptor.term(termCursor.key());
        }
        TermUnion union = addUnion();
        for (int i = 0; i < count; i++) {
            addTerm(union, index, listed[i], from);
        }
        return valuesMax - count;
    }

    private long nameTerm(Requirement requirement) {
        text.wrap(requirement.name());
        return IndexDescriptor.nameTerm(text, 0, text.capacity());
    }

    private TermUnion addUnion() {
        if (unionCount == unions.size()) {
            unions.add(new TermUnion());
        }
        TermUnion union = unions.get(unionCount++);
        union.clear();
        return union;
    }

    private void addTerm(TermUnion union, Index index, long term, Slice from) {
        if (cursorCount == cursors.size()) {
            cursors.add(new TermCursor(tree.cursor(), seekKey));
        }
        TermCursor cursor = cursors.get(cursorCount);
        if (cursor.openPostings(index, term, from)) {
            cursorCount++;
            union.add(cursor);
        }
    }

    /** The first suffix at or after the target that may be a candidate, or null. Valid until the next call. */
    Slice lowerBound(Slice target) {
        oversized.advanceTo(target);
        markers.advanceTo(target);
        return earlier(furthestPosting(target), earlier(oversized.suffix(), markers.suffix()));
    }

    /** Whether the suffix that {@link #lowerBound} has returned, copied, is a candidate. */
    boolean contains(Slice suffix) {
        if (oversized.isAt(suffix)
                || (markers.isAt(suffix) && IndexDescriptor.markerRevision(markers.value()) > revision)) {
            return true;
        }
        Slice furthest = furthestPosting(suffix);
        return furthest != null && TermCursor.compare(furthest, suffix) == 0;
    }

    /** Cursor moves since the last call, as a measure of the work done. */
    int takeMoveCount() {
        int count = moveCount;
        moveCount = 0;
        return count;
    }

    /** Moves every requirement's list to the target; null if one of them has ended. */
    private Slice furthestPosting(Slice target) {
        Slice furthest = null;
        for (int i = 0; i < unionCount; i++) {
            TermUnion union = unions.get(i);
            moveCount += union.advanceTo(furthest == null ? target : furthest);
            furthest = union.suffix();
            if (furthest == null) {
                return null;
            }
        }
        return furthest;
    }

    private static Slice earlier(Slice one, Slice other) {
        return one == null || (other != null && TermCursor.compare(one, other) > 0) ? other : one;
    }
}
