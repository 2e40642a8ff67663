package io.stele.client;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.stele.transport.MessageSequence;
import io.stele.transport.codec.EventFlagsDecoder;
import io.stele.transport.codec.KeyValueDecoder;
import io.stele.transport.codec.WatchEventDecoder;
import io.stele.transport.codec.WatchEventsDecoder;
import io.stele.transport.dial.ServerIdentity;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.agrona.DirectBuffer;

/** Reads the frames of watch events. */
final class WatchFrames {
    private final MessageSequence sequence = new MessageSequence();
    private final WatchEventsDecoder head = new WatchEventsDecoder();
    private final WatchEventDecoder event = new WatchEventDecoder();
    private final KeyValueDecoder pair = new KeyValueDecoder();
    private final EventFlagsDecoder flags = new EventFlagsDecoder();

    /** The events of the last frame that are flagged as entering a selection. */
    private final BitSet entered = new BitSet();

    private int idsOffset;
    private int idCount;

    /** Decodes a frame of events. {@link #watchId} then gives the watches that they are for. */
    WatchEvents read(DirectBuffer frame, int offset, int length, ServerIdentity server) {
        sequence.wrap(frame, offset, length);
        sequence.next(WatchEventsDecoder.TEMPLATE_ID);
        head.wrap(frame, sequence.bodyOffset(), sequence.blockLength(), sequence.version());
        long count = head.eventCount();
        boolean isFragment = head.fragment() != 0;
        Header from = new Header(server.clusterId(), server.memberId(), head.revision(), head.raftTerm());
        idCount = head.watchIdsLength() / Long.BYTES;
        idsOffset = head.limit() + WatchEventsDecoder.watchIdsHeaderLength();
        List<WatchEvent> events = new ArrayList<>((int) Math.min(count, 1024));
        entered.clear();
        for (long remaining = count; remaining > 0; remaining--) {
            events.add(readEvent(events.size()));
        }
        return new WatchEvents(from, events, isFragment);
    }

    /** The last frame as a selector watch presents it: only an event that enters the selection has no previous pair. */
    WatchEvents selected(WatchEvents batch) {
        List<WatchEvent> events = new ArrayList<>(batch.events().size());
        for (WatchEvent event : batch.events()) {
            KeyValue previous = event.previous() == null
                    ? new KeyValue(event.pair().key(), Bytes.EMPTY, 0, 0, 0, 0)
                    : event.previous();
            events.add(new WatchEvent(event.isDelete(), event.pair(), entered.get(events.size()) ? null : previous));
        }
        return new WatchEvents(batch.header(), events, batch.isFragment());
    }

    int watchCount() {
        return idCount;
    }

    long watchId(int i) {
        return sequence.buffer().getLong(idsOffset + i * Long.BYTES, LITTLE_ENDIAN);
    }

    private WatchEvent readEvent(int index) {
        sequence.next(WatchEventDecoder.TEMPLATE_ID);
        event.wrap(sequence.buffer(), sequence.bodyOffset(), sequence.blockLength(), sequence.version());
        flags.wrap(sequence.buffer(), sequence.bodyOffset() + WatchEventDecoder.flagsEncodingOffset());
        boolean isDelete = flags.deleted() || flags.left();
        if (flags.entered()) {
            entered.set(index);
        }
        boolean hasPrevious = flags.previous();
        byte[] key = new byte[event.keyLength()];
        event.getKey(key, 0, key.length);
        byte[] value = new byte[event.valueLength()];
        event.getValue(value, 0, value.length);
        KeyValue now = new KeyValue(
                Bytes.wrap(key),
                Bytes.wrap(value),
                event.createRevision(),
                event.modRevision(),
                event.version(),
                event.lease());
        return new WatchEvent(isDelete, now, hasPrevious ? readPrevious(now.key()) : null);
    }

    private KeyValue readPrevious(Bytes key) {
        sequence.next(KeyValueDecoder.TEMPLATE_ID);
        pair.wrap(sequence.buffer(), sequence.bodyOffset(), sequence.blockLength(), sequence.version());
        pair.skipKey();
        byte[] value = new byte[pair.valueLength()];
        pair.getValue(value, 0, value.length);
        return new KeyValue(
                key, Bytes.wrap(value), pair.createRevision(), pair.modRevision(), pair.version(), pair.lease());
    }
}
