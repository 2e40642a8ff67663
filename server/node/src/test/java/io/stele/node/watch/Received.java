package io.stele.node.watch;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.machine.model.Reply.Pair;
import io.stele.machine.model.ReplyCodec;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.ReplySplitter;
import io.stele.protocol.codec.ErrorReplyDecoder;
import io.stele.protocol.codec.WatchCanceledReplyDecoder;
import io.stele.protocol.codec.WatchCreatedReplyDecoder;
import io.stele.protocol.codec.WatchEventDecoder;
import io.stele.protocol.codec.WatchEventsDecoder;
import io.stele.protocol.codec.WatchProgressReplyDecoder;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.agrona.DirectBuffer;

/** Reassembles and checks the watch frames of one connection, as a client does. */
public final class Received {
    /** A change; a deletion has a pair of which only key and mod revision are set. */
    public record Event(Pair pair, boolean isDeletion, Pair previous, boolean hasEntered, boolean hasLeft) {
        /** For a watch without a selector. */
        public Event(Pair pair, boolean isDeletion, Pair previous) {
            this(pair, isDeletion, previous, false, false);
        }
    }

    /** Everything that one watch has received. */
    public static final class Watch {
        /** The revision in the reply to the create request. */
        public long createdRevision;

        /** Complete revisions, in arrival order. */
        public final Map<Long, List<Event>> revisions = new TreeMap<>();

        public boolean isCanceled;
        public long compactRevision;
        public String reason;

        /** No event at or before this revision may follow. */
        public long bookmark;

        private final List<Event> open = new ArrayList<>();
        private long openRevision;

        void take(Event event) {
            long revision = event.pair().mod();
            assertFalse(isCanceled, "an event after the end");
            assertTrue(revision > bookmark, "revision " + revision + " after progress " + bookmark);
            if (openRevision != revision) {
                complete();
                openRevision = revision;
            }
            open.add(event);
        }

        void complete() {
            if (!open.isEmpty()) {
                bookmark = openRevision;
                assertEquals(null, revisions.put(openRevision, List.copyOf(open)));
                open.clear();
            }
            openRevision = 0;
        }
    }

    public final Map<Long, Watch> watches = new TreeMap<>();
    public final List<String> errors = new ArrayList<>();
    public int frameCount;
    public int eventCount;

    /** The last progress reply: its revision, and whether all watches were synced. */
    public long progressRevision;

    public boolean isProgressSynced;

    /** Accepts any watch frame. */
    public void onFrame(DirectBuffer buffer, int offset, int length) {
        MessageSequence frame = new MessageSequence().wrap(buffer, offset, length);
        frame.next();
        frameCount++;
        switch (frame.templateId()) {
            case WatchCreatedReplyDecoder.TEMPLATE_ID -> {
                WatchCreatedReplyDecoder reply = new WatchCreatedReplyDecoder()
                        .wrap(buffer, frame.bodyOffset(), frame.blockLength(), frame.version());
                Watch watch = new Watch();
                watch.createdRevision = reply.revision();
                assertEquals(null, watches.put(reply.watchId(), watch), "created twice");
            }
            case WatchCanceledReplyDecoder.TEMPLATE_ID -> onCanceled(frame);
            case WatchProgressReplyDecoder.TEMPLATE_ID -> onProgress(frame);
            case WatchEventsDecoder.TEMPLATE_ID -> onEvents(frame);
            case ErrorReplyDecoder.TEMPLATE_ID ->
                errors.add(new ErrorReplyDecoder()
                        .wrap(buffer, frame.bodyOffset(), frame.blockLength(), frame.version())
                        .text());
            default -> throw new AssertionError("message " + frame.templateId());
        }
    }

    private void onCanceled(MessageSequence frame) {
        WatchCanceledReplyDecoder reply = new WatchCanceledReplyDecoder()
                .wrap(frame.buffer(), frame.bodyOffset(), frame.blockLength(), frame.version());
        Watch watch = watches.get(reply.watchId());
        String reason = reply.reason();
        if (watch == null) {
            watch = new Watch();
            watches.put(reply.watchId(), watch);
        }
        watch.open.clear();
        watch.isCanceled = true;
        watch.compactRevision = reply.compactRevision();
        watch.reason = reason;
    }

    private void onProgress(MessageSequence frame) {
        WatchProgressReplyDecoder reply = new WatchProgressReplyDecoder()
                .wrap(frame.buffer(), frame.bodyOffset(), frame.blockLength(), frame.version());
        progressRevision = reply.revision();
        isProgressSynced = reply.synced() == 1;
        watches.forEach((id, watch) -> {
            if (reply.watchId() == id || reply.watchId() == -1) {
                assertTrue(watch.open.isEmpty() || watch.openRevision > reply.revision(), "progress within a revision");
                watch.bookmark = Math.max(watch.bookmark, reply.revision());
            }
        });
    }

    private void onEvents(MessageSequence frame) {
        DirectBuffer buffer = frame.buffer();
        assertTrue(ReplySplitter.isPartial(buffer, frame.messageOffset()), "a pushed frame is not a reply");
        WatchEventsDecoder head =
                new WatchEventsDecoder().wrap(buffer, frame.bodyOffset(), frame.blockLength(), frame.version());
        int idCount = head.watchIdsLength() / Long.BYTES;
        int idsAt = head.limit() + WatchEventsDecoder.watchIdsHeaderLength();
        List<Watch> targets = new ArrayList<>();
        for (int i = 0; i < idCount; i++) {
            Watch watch = watches.get(buffer.getLong(idsAt + i * Long.BYTES, ByteOrder.LITTLE_ENDIAN));
            assertTrue(watch != null, "events of an unknown watch");
            targets.add(watch);
        }
        for (long remaining = head.eventCount(); remaining > 0; remaining--) {
            Event event = event(frame);
            eventCount++;
            targets.forEach(watch -> watch.take(event));
            if (remaining == 1) {
                assertEquals(head.revision(), event.pair().mod());
            }
        }
        if (head.fragment() == 0) {
            targets.forEach(Watch::complete);
        }
        assertFalse(frame.next(), "the frame's length matches its content");
    }

    private static Event event(MessageSequence frame) {
        frame.next(WatchEventDecoder.TEMPLATE_ID);
        WatchEventDecoder event =
                new WatchEventDecoder().wrap(frame.buffer(), frame.bodyOffset(), frame.blockLength(), frame.version());
        boolean hasPrevious = event.flags().previous();
        boolean isDeletion = event.flags().deleted();
        byte[] key = new byte[event.keyLength()];
        event.getKey(key, 0, key.length);
        byte[] value = new byte[event.valueLength()];
        event.getValue(value, 0, value.length);
        Pair pair = new Pair(
                new String(key, ISO_8859_1),
                new String(value, ISO_8859_1),
                event.createRevision(),
                event.modRevision(),
                event.version(),
                event.lease());
        return new Event(
                pair,
                isDeletion,
                hasPrevious ? new ReplyCodec().pair(frame) : null,
                event.flags().entered(),
                event.flags().left());
    }
}
