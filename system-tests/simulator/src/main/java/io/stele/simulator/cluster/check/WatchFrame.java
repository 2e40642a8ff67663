package io.stele.simulator.cluster.check;

import static io.stele.simulator.message.Messages.bytes;
import static io.stele.simulator.message.Messages.decode;

import io.stele.protocol.MessageSequence;
import io.stele.protocol.codec.EventFlagsEncoder;
import io.stele.protocol.codec.KeyValueDecoder;
import io.stele.protocol.codec.WatchEventDecoder;
import io.stele.protocol.codec.WatchEventsDecoder;
import io.stele.simulator.Violation;
import io.stele.simulator.message.Change;
import io.stele.simulator.message.Messages;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;

/**
 * A frame of events for some of a connection's watches.
 *
 * @param transitions for each event, its flags {@code entered} and {@code left}
 */
public record WatchFrame(
        long revision, boolean isFragment, List<Long> watchIds, List<Change> events, List<Byte> transitions) {
    public static WatchFrame read(byte[] bytes) {
        MessageSequence m = Messages.of(bytes);
        m.next();
        var d = decode(m, new WatchEventsDecoder()::wrap);
        List<Long> watchIds = new ArrayList<>();
        int from = d.limit() + WatchEventsDecoder.watchIdsHeaderLength();
        for (int at = from; at < from + d.watchIdsLength(); at += Long.BYTES) {
            watchIds.add(m.buffer().getLong(at, ByteOrder.LITTLE_ENDIAN));
        }
        List<Change> events = new ArrayList<>();
        List<Byte> transitions = new ArrayList<>();
        boolean wantsPrevious = false;
        while (m.next()) {
            if (m.templateId() == WatchEventDecoder.TEMPLATE_ID && !wantsPrevious) {
                var event = decode(m, new WatchEventDecoder()::wrap);
                wantsPrevious = event.flags().previous();
                byte entered = EventFlagsEncoder.entered((byte) 0, event.flags().entered());
                transitions.add(EventFlagsEncoder.left(entered, event.flags().left()));
                events.add(read(event));
            } else if (m.templateId() == KeyValueDecoder.TEMPLATE_ID && wantsPrevious) {
                wantsPrevious = false;
                events.add(with(events.remove(events.size() - 1), Messages.pair(m)));
            } else {
                throw new Violation("watch protocol", "message " + m.templateId() + " among events");
            }
        }
        if (wantsPrevious || events.size() != d.eventCount()) {
            throw new Violation("watch protocol", d.eventCount() + " events announced, " + events.size() + " there");
        }
        return new WatchFrame(d.revision(), d.fragment() == 1, watchIds, events, transitions);
    }

    private static Change read(WatchEventDecoder event) {
        boolean isDeleted = event.flags().deleted();
        if (isDeleted != (event.version() == 0)) {
            throw new Violation("watch event", "the kind of " + event);
        }
        byte[] key = bytes(event::wrapKey);
        byte[] value = bytes(event::wrapValue);
        return new Change(
                event.modRevision(), key, event.createRevision(), event.version(), event.lease(), value, null);
    }

    private static Change with(Change event, Change previous) {
        return new Change(
                event.revision(),
                event.key(),
                event.createRevision(),
                event.version(),
                event.lease(),
                event.value(),
                previous);
    }
}
