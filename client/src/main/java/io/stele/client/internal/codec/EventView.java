package io.stele.client.internal.codec;

import io.stele.client.Bytes;
import io.stele.client.KeyValue;
import io.stele.client.WatchEvent;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.codec.WatchEventDecoder;

/** Reads a {@code WatchEvent} message and its previous pair in place. */
public final class EventView {
    public final PairView pair;
    public final PairView previous;
    private final WatchEventDecoder event = new WatchEventDecoder();

    public EventView(int prefixLength) {
        pair = new PairView(prefixLength);
        previous = new PairView(prefixLength);
    }

    /** Moves past the next event and its previous pair. */
    public EventView next(MessageSequence messages) {
        messages.next(WatchEventDecoder.TEMPLATE_ID);
        pair.wrap(messages.decode(event));
        if (hasPrevious()) {
            previous.nextPrevious(messages, pair);
        }
        return this;
    }

    /** With a selector, only an event that enters the selection has no previous pair. */
    public WatchEvent copy(boolean hasSelector) {
        KeyValue current = pair.copy();
        KeyValue before = hasPrevious() ? previous.copy(current.key()) : null;
        if (hasSelector && hasEntered()) {
            before = null;
        } else if (hasSelector && before == null) {
            before = new KeyValue(current.key(), Bytes.EMPTY, 0, 0, 0, 0);
        }
        return new WatchEvent(isDelete(), current, before);
    }

    public boolean isDelete() {
        return event.flags().deleted() || event.flags().left();
    }

    public boolean hasEntered() {
        return event.flags().entered();
    }

    public boolean hasPrevious() {
        return event.flags().previous();
    }
}
