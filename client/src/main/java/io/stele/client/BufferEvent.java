package io.stele.client;

import io.stele.client.KeyValueHandler.KeyValueView;
import io.stele.client.internal.codec.EventView;
import java.util.NoSuchElementException;

/** A {@link WatchEvent} that is read in place. It and its pairs are valid only during the handler's call. */
public final class BufferEvent {
    final EventView view;
    boolean isLastOfRevision;

    BufferEvent(int prefixLength) {
        view = new EventView(prefixLength);
    }

    /** Whether the key was deleted, or has stopped matching the selector. */
    public boolean isDelete() {
        return view.isDelete();
    }

    /** Whether the key has started to match the watch's selector. */
    public boolean hasEntered() {
        return view.hasEntered();
    }

    /** The new pair. For a deleted key, only the key and the mod revision are set. */
    public KeyValueView pair() {
        return view.pair;
    }

    /** False if the previous pair was not requested, did not exist or was compacted. */
    public boolean hasPrevious() {
        return view.hasPrevious();
    }

    /** The pair before this event. Throws {@link NoSuchElementException} unless {@link #hasPrevious} is true. */
    public KeyValueView previous() {
        if (!hasPrevious()) {
            throw new NoSuchElementException("the event has no previous pair");
        }
        return view.previous;
    }

    /** Whether the watch has no further event of this revision, so that a copy of its keys is consistent now. */
    public boolean isLastOfRevision() {
        return isLastOfRevision;
    }
}
