package io.stele.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.client.internal.watch.OpenWatch;
import io.stele.client.internal.watch.WatchFrames;
import io.stele.protocol.HeapBuffer;
import io.stele.protocol.TimelineMark;
import io.stele.protocol.codec.MessageHeaderEncoder;
import io.stele.protocol.codec.WatchEventEncoder;
import io.stele.protocol.codec.WatchEventsEncoder;
import io.stele.transport.dial.ServerIdentity;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** How a watch turns a server's frames into listener calls. */
final class WatchTest {
    private final List<WatchEvents> batches = new ArrayList<>();
    private final OpenWatch watch = new OpenWatch(
            null, 1, Bytes.of("a"), WatchOptions.DEFAULT.withPrefix().withFragments().fields, new WatchListener() {
                @Override
                public void onEvents(WatchEvents events) {
                    batches.add(events);
                }

                @Override
                public void onEnd(WatchEnd end) {
                    throw new AssertionError(end);
                }
            });

    private void receive(boolean isFragment, WatchEvent... events) {
        watch.onEvents(frame(isFragment, events));
    }

    static WatchFrames frame(boolean isFragment, WatchEvent... events) {
        HeapBuffer buffer = new HeapBuffer();
        MessageHeaderEncoder header = new MessageHeaderEncoder();
        byte[] none = {};
        int limit = new WatchEventsEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .eventCount(events.length)
                .fragment((short) (isFragment ? 1 : 0))
                .putWatchIds(none, 0, 0)
                .limit();
        for (WatchEvent event : events) {
            byte[] key = event.pair().key().array();
            limit = new WatchEventEncoder()
                    .wrapAndApplyHeader(buffer, limit, header)
                    .modRevision(event.pair().modRevision())
                    .putKey(key, 0, key.length)
                    .putValue(none, 0, 0)
                    .limit();
        }
        WatchFrames frame = new WatchFrames();
        frame.wrap(buffer, 0, limit, new ServerIdentity(1, 1, limit, TimelineMark.UNKNOWN));
        return frame;
    }

    static WatchEvent event(String key, long revision) {
        KeyValue pair = new KeyValue(Bytes.of(key), Bytes.EMPTY, revision, revision, 1, 0);
        return new WatchEvent(false, pair, null);
    }

    /** The keys of each batch, with a + if more events of its last revision follow. */
    private List<String> delivered() {
        return batches.stream()
                .map(batch -> String.join(
                                ",",
                                batch.events().stream()
                                        .map(event -> event.pair().key().utf8())
                                        .toList())
                        + (batch.isFragment() ? "+" : ""))
                .toList();
    }

    @Test
    void shouldReportTheEndOfAFragmentedRevision() {
        watch.onCreated(1);
        receive(true, event("a1", 2));
        assertEquals(2, watch.nextRevision());
        receive(false); // the revision's other events are for other watches
        assertEquals(Arrays.asList("a1+", ""), delivered());
        assertFalse(batches.get(1).isFragment());
        assertEquals(2, batches.get(1).header().revision());
        assertEquals(3, watch.nextRevision());
        receive(false); // no revision is incomplete
        assertEquals(2, batches.size());
    }

    @Test
    void shouldResumeWithinARevisionAfterADisconnect() {
        watch.onCreated(1);
        receive(true, event("a1", 2), event("a1", 3), event("a2", 3));
        receive(true, event("a3", 3));
        for (int i = 0; i < 2; i++) {
            watch.onLost();
            watch.onCreated(3);
            receive(true, event("a1", 3), event("a2", 3));
        }
        assertEquals(2, batches.size());
        watch.onBookmark(3); // the revision is incomplete
        assertEquals(3, watch.nextRevision());
        receive(false, event("a3", 3), event("a4", 3), event("a1", 4));
        assertEquals(List.of("a1,a1,a2+", "a3+", "a4,a1"), delivered());
        assertEquals(5, watch.nextRevision());
    }

    @Test
    void shouldReportTheEndOfARevisionWhoseLastFragmentWasLost() {
        watch.onCreated(1);
        receive(true, event("a1", 2));
        watch.onLost();
        watch.onCreated(2);
        receive(false, event("a1", 2));
        assertEquals(List.of("a1+", ""), delivered());
        assertTrue(batches.get(1).events().isEmpty());
        assertEquals(3, watch.nextRevision());
    }
}
