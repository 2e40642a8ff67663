package io.stele.machine.index;

import io.stele.storage.page.layout.Slice;
import java.util.ArrayList;
import java.util.List;

/** The keys that have any of several terms, in order: a binary heap of cursors. */
final class TermUnion {
    private final List<TermCursor> heap = new ArrayList<>();

    void clear() {
        heap.clear();
    }

    /** Adds a cursor that is on an entry. */
    void add(TermCursor cursor) {
        int at = heap.size();
        heap.add(cursor);
        while (at > 0 && isBefore(cursor, heap.get((at - 1) / 2))) {
            heap.set(at, heap.get((at - 1) / 2));
            at = (at - 1) / 2;
        }
        heap.set(at, cursor);
    }

    /** The lowest suffix; null at the end. */
    Slice suffix() {
        return heap.isEmpty() ? null : heap.get(0).suffix();
    }

    /** Moves to the first suffix at or after the target. Returns how many cursors had to move. */
    int advanceTo(Slice target) {
        int moved = 0;
        for (; !heap.isEmpty() && TermCursor.compare(suffix(), target) < 0; moved++) {
            TermCursor first = heap.get(0);
            TermCursor next = first.advanceTo(target) ? first : heap.remove(heap.size() - 1);
            if (!heap.isEmpty()) {
                replaceFirst(next);
            }
        }
        return moved;
    }

    private void replaceFirst(TermCursor cursor) {
        int at = 0;
        for (int child = 1; child < heap.size(); child = 2 * at + 1) {
            if (child + 1 < heap.size() && isBefore(heap.get(child + 1), heap.get(child))) {
                child++;
            }
            if (!isBefore(heap.get(child), cursor)) {
                break;
            }
            heap.set(at, heap.get(child));
            at = child;
        }
        heap.set(at, cursor);
    }

    private static boolean isBefore(TermCursor one, TermCursor other) {
        return TermCursor.compare(one.suffix(), other.suffix()) < 0;
    }
}
