package io.stele.client.internal.watch;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.stele.client.Header;
import io.stele.client.WatchEvent;
import io.stele.client.WatchEvents;
import io.stele.client.internal.Initializer;
import io.stele.client.internal.codec.EventView;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.codec.WatchEventsDecoder;
import io.stele.transport.dial.ServerIdentity;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.collections.IntArrayList;
import org.agrona.collections.LongArrayList;
import org.jspecify.annotations.Nullable;

/**
 * Reads one frame of watch events at a time. It makes objects of them only if a listener needs those, and only once.
 */
public final class WatchFrames {
    private final MessageSequence sequence = new MessageSequence();
    private final WatchEventsDecoder head = new WatchEventsDecoder();
    private final EventView event = new EventView(0);
    private final IntArrayList offsets = new IntArrayList();
    private final LongArrayList revisions = new LongArrayList();
    private ServerIdentity server;

    /** The events for watches without and with a selector; null until they are needed. */
    private @Nullable WatchEvents plain;

    private @Nullable WatchEvents selected;

    @Initializer
    public void wrap(DirectBuffer frame, int offset, int length, ServerIdentity from) {
        server = from;
        plain = null;
        selected = null;
        offsets.clear();
        revisions.clear();
        sequence.first(frame, offset, length).decode(head);
        for (long remaining = head.eventCount(); remaining > 0; remaining--) {
            offsets.addInt(sequence.position());
            revisions.addLong(event.next(sequence).pair.modRevision());
        }
        offsets.addInt(sequence.position());
    }

    /** The number of watches that the events are for. */
    int watchCount() {
        return head.watchIdsLength() / Long.BYTES;
    }

    long watchId(int i) {
        return buffer().getLong(
                        head.limit() + WatchEventsDecoder.watchIdsHeaderLength() + i * Long.BYTES, LITTLE_ENDIAN);
    }

    boolean isFragment() {
        return head.fragment() != 0;
    }

    int eventCount() {
        return revisions.size();
    }

    long revision(int index) {
        return revisions.getLong(index);
    }

    DirectBuffer buffer() {
        return sequence.buffer();
    }

    /** Where an event begins. For {@link #eventCount}, where the last one ends. */
    int offset(int index) {
        return offsets.getInt(index);
    }

    WatchEvents events(boolean hasSelector) {
        if (hasSelector) {
            selected = selected == null ? decode(true) : selected;
            return selected;
        }
        plain = plain == null ? decode(false) : plain;
        return plain;
    }

    private WatchEvents decode(boolean hasSelector) {
        List<WatchEvent> events = new ArrayList<>(eventCount());
        sequence.position(offset(0));
        while (events.size() < eventCount()) {
            events.add(event.next(sequence).copy(hasSelector));
        }
        Header from = new Header(server.clusterId(), server.memberId(), head.revision(), head.raftTerm());
        return new WatchEvents(from, events, isFragment());
    }
}
