package io.stele.simulator.cluster.check;

import io.stele.simulator.message.Change;
import io.stele.simulator.model.ReferenceModel;
import java.util.Arrays;
import java.util.List;

/** All changes of the committed log, in order: the reference for every watch. */
public final class EventHistory {
    private final List<Change> changes;

    public EventHistory(ReferenceModel model) {
        changes = model.changes();
    }

    int count() {
        return changes.size();
    }

    Change at(int place) {
        return changes.get(place);
    }

    /** The version or deletion that a change replaced, which may be of the same revision; null if there is none. */
    Change replacedBy(int place) {
        Change change = at(place);
        for (int i = place - 1; i >= 0 && at(i).revision() == change.revision(); i--) {
            if (Arrays.equals(at(i).key(), change.key())) {
                return at(i);
            }
        }
        return change.previous();
    }

    /** The position of the first change at or after this revision. */
    int firstAt(long revision) {
        int low = 0;
        int high = changes.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (changes.get(middle).revision() < revision) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** The position of this key's change in this revision; -1 if there is none. */
    int find(Change event) {
        int place = firstAt(event.revision());
        while (place < count() && at(place).revision() == event.revision()) {
            if (Arrays.equals(at(place).key(), event.key())) {
                return place;
            }
            place++;
        }
        return -1;
    }
}
