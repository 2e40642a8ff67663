package io.stele.node.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.protocol.ReplySplitter;
import io.stele.protocol.SendResult;
import io.stele.transport.server.ClientHandler;
import io.stele.transport.server.ClientLink;
import io.stele.transport.server.LentValues;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.collections.LongHashSet;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

final class RepliesTest {
    private static final int MIB = 1024 * 1024;

    private final Link link = new Link();
    private final Replies replies = new Replies(link);
    private final UnsafeBuffer frame = new UnsafeBuffer(new byte[2 * MIB]);

    /** A link whose slow connections accept nothing. */
    private static final class Link implements ClientLink {
        private final LongHashSet slow = new LongHashSet();
        private final List<Long> closed = new ArrayList<>();
        private long sent;
        private long queuedBytes;
        private long queuedBytesThen;
        private int wakeCount;

        @Override
        public int poll(ClientHandler handler, int limit) {
            return 0;
        }

        @Override
        public int send(long connectionId, DirectBuffer buffer, int offset, int length) {
            if (slow.contains(connectionId)) {
                return SendResult.BACK_PRESSURED;
            }
            sent += length;
            return SendResult.QUEUED;
        }

        @Override
        public void flush() {}

        @Override
        public long queuedBytes(long connectionId) {
            return queuedBytes;
        }

        @Override
        public void wakeWhenTaken(long connectionId) {
            wakeCount++;
            queuedBytes = queuedBytesThen;
        }

        @Override
        public int frameLengthMax(long connectionId) {
            return Integer.MAX_VALUE;
        }

        @Override
        public void close(long connectionId, int reasonCode, String reason) {
            closed.add(connectionId);
        }

        @Override
        public void close() {}
    }

    private record Values(boolean isIntact, List<String> calls) implements LentValues {
        @Override
        public int count() {
            return 1;
        }

        @Override
        public int offset(int index) {
            return 50;
        }

        @Override
        public int length(int index) {
            return 50;
        }

        @Override
        public boolean copyTo(MutableDirectBuffer buffer, int frameOffset) {
            calls.add("copy");
            return isIntact;
        }

        @Override
        public void close() {
            calls.add("close");
        }
    }

    @Test
    void shouldReturnLentValuesBeforeAFrameWaitsAndSendNothingAfterAFailedCopy() {
        List<String> calls = new ArrayList<>();
        link.slow.add(1);
        replies.send(1, frame, 100, new Values(true, calls));
        replies.send(2, frame, 100, new Values(false, calls));
        replies.send(2, frame, 0, 5);
        replies.retry();

        assertEquals(List.of("copy", "close", "copy", "close"), calls);
        assertEquals(100, replies.waitingBytes());
        assertEquals(0, link.sent);
        assertEquals(List.of(2L), link.closed);
    }

    @Test
    void shouldQueueRepliesForASlowClient() {
        link.slow.add(1);
        replies.send(1, frame, 0, 100);
        replies.send(1, frame, 0, 200);
        replies.send(2, frame, 0, 5);
        assertEquals(5, link.sent);
        assertTrue(replies.isBackPressured(1));
        assertEquals(300, replies.waitingBytes());
        link.slow.remove(1);
        replies.retry();
        assertEquals(305, link.sent);
        assertEquals(0, replies.waitingBytes());
        assertFalse(replies.isBackPressured(1));
    }

    /** Otherwise the node would sleep while it could send, which doubles the time of long lists. */
    @Test
    void shouldWakeUpWhenAConnectionHasCapacityAgain() {
        link.queuedBytes = 100;
        assertTrue(replies.hasCapacity(1, 100));
        assertEquals(0, link.wakeCount);
        link.queuedBytesThen = 101;
        link.queuedBytes = 101;
        assertFalse(replies.hasCapacity(1, 100));
        assertEquals(1, link.wakeCount);
        link.queuedBytesThen = 0; // drained while the wake-up was being requested, so none would come
        assertTrue(replies.hasCapacity(1, 100));
    }

    @Test
    void shouldCloseAClientWithTooManyQueuedReplies() {
        link.slow.add(1);
        while (link.closed.isEmpty()) {
            assertTrue(replies.waitingBytes() <= Replies.WAITING_BYTES_MAX);
            replies.send(1, frame, 0, MIB);
        }
        assertEquals(0, replies.waitingBytes());
        replies.send(1, frame, 0, MIB);
        replies.retry();
        assertEquals(0, replies.waitingBytes(), "nothing is kept for a connection that is being closed");
        assertEquals(List.of(1L), link.closed);
        replies.onDisconnected(1);
        assertEquals(0, replies.waitingCount());
    }

    @Test
    void shouldDropTheRepliesForAStoppedMemberBeforeThoseOfAClient() {
        link.slow.add(1);
        replies.send(1, frame, 0, 2 * MIB);
        for (long request = 1; request <= 200; request++) {
            link.slow.add(Long.MIN_VALUE | request);
            replies.send(Long.MIN_VALUE | request, frame, 0, MIB / 2);
            assertTrue(replies.waitingBytes() <= Replies.ALL_WAITING_BYTES_MAX);
        }
        assertFalse(link.closed.contains(1L));
        link.slow.clear();
        replies.retry();
        assertEquals(0, replies.waitingCount());
    }

    @Test
    void shouldDiscardTheRestOfAForwardedReplyThatHasLostFrames() {
        long forwarded = Long.MIN_VALUE | 1;
        UnsafeBuffer partial = new UnsafeBuffer(new byte[MIB]);
        partial.setMemory(0, MIB, (byte) -1);
        assertTrue(ReplySplitter.isPartial(partial, 0));
        link.slow.add(forwarded);
        while (link.closed.isEmpty()) {
            replies.send(forwarded, partial, 0, MIB);
        }
        link.slow.clear();
        replies.retry();
        replies.send(forwarded, partial, 0, MIB);
        replies.send(forwarded, frame, 0, MIB);
        replies.retry();
        assertEquals(0, link.sent);
        assertEquals(0, replies.waitingCount());
    }

    @Test
    void shouldCloseTheLargestQueuesWhenTheTotalLimitIsExceeded() {
        for (int round = 0; round < 14; round++) {
            for (long id = 1; id <= 100; id++) {
                link.slow.add(id);
                replies.send(id, frame, 0, id == 50 ? 3 * MIB / 4 : MIB / 10);
                assertTrue(replies.waitingBytes() <= Replies.ALL_WAITING_BYTES_MAX);
            }
        }
        assertEquals(50L, link.closed.get(0));
        assertTrue(link.closed.size() > 1 && link.closed.size() < 100, link.closed.size() + " closed");
        for (long id = 1; id <= 100; id++) {
            replies.onDisconnected(id);
        }
        assertEquals(0, replies.waitingBytes());
    }
}
