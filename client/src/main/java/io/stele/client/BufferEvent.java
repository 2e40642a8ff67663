package io.stele.client;

import io.stele.client.KeyValueHandler.KeyValueView;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.codec.WatchEventDecoder;
import java.util.NoSuchElementException;

/** A {@link WatchEvent} that is read in place. It and its pairs are valid only during the handler's call. */
public final class BufferEvent {
    final PairView pair;
    final PairView previous;
    boolean isLastOfRevision;

    private final WatchEventDecoder event = new WatchEventDecoder();

    BufferEvent(int prefixLength) {
        pair = new PairView(prefixLength);
        previous = new PairView(prefixLength);
    }

    /** Moves past the next event and its previous pair. */
    BufferEvent next(MessageSequence messages) {
        messages.next(WatchEventDecoder.TEMPLATE_ID);
        pair.wrap(messages.decode(event));
        if (hasPrevious()) {
            previous.nextPrevious(messages, pair);
        }
        return this;
    }

    /** With a selector, only an event that enters the selection has no previous pair. */
    WatchEvent copy(boolean hasSelector) {
        KeyValue current = pair.copy();
        KeyValue before = hasPrevious() ? previous.copy(current.key()) : null;
        if (hasSelector && hasEntered()) {
            before = null;
        } else if (hasSelector && before == null) {
            before = new KeyValue(current.key(), Bytes.EMPTY, 0, 0, 0, 0);
        }
        return new WatchEvent(isDelete(), current, before);
    }

    /** Whether the key was deleted, or has stopped matching the selector. */
    public boolean isDelete() {
        return event.flags().deleted() || event.flags().left();
    }

    /** Whether the key has started to match the watch's selector. */
    public boolean hasEntered() {
        return event.flags().entered();
    }

    /** The new pair. For a deleted key, only the key and the mod revision are set. */
    public KeyValueView pair() {
        return pair;
    }

    /** False if the previous pair was not requested, did not exist or was compacted. */
    public boolean hasPrevious() {
        return event.flags().previous();
    }

    /** The pair before this event. Throws {@link NoSuchElementException} unless {@link #hasPrevious} is true. */
    public KeyValueView previous() {
        if (!hasPrevious()) {
            throw new NoSuchElementException("the event has no previous pair");
        }
        return previous;
    }

    /** Whether the watch has no further event of this revision, so that a copy of its keys is consistent now. */
    public boolean isLastOfRevision() {
        return isLastOfRevision;
    }
}
