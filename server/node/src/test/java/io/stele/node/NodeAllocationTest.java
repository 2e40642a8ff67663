package io.stele.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.stele.index.ChronicleKeyIndex;
import io.stele.index.IndexContext;
import io.stele.machine.model.Request;
import io.stele.machine.model.RequestCodec;
import io.stele.protocol.SendResult;
import io.stele.protocol.codec.ErrorReplyDecoder;
import io.stele.protocol.codec.MessageHeaderDecoder;
import io.stele.settings.ClusterConfig;
import io.stele.settings.InitialMember;
import io.stele.settings.ListenUrl;
import io.stele.settings.ServerConfig;
import io.stele.storage.file.DiskFileStore;
import io.stele.transport.server.ClientHandler;
import io.stele.transport.server.ClientLink;
import java.lang.management.ManagementFactory;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The node's duty cycle allocates nothing, from a request's bytes through Raft, the WAL and the state to its reply. */
@Tag("slow")
class NodeAllocationTest {
    private static final int KEYS = 2_000;
    private static final int REQUESTS_PER_ROUND = 10_000;
    private static final int REQUESTS_PER_CYCLE = 250;
    private static final long CYCLE_NS = 100_000;
    private static final int LOG_SEGMENT_BYTES = 4 * 1024 * 1024;

    /** Less than one allocation per duty cycle: a round has 40 or more cycles. */
    private static final long BYTES_PER_ROUND_MAX = 500;

    private final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private final EndlessClient client = new EndlessClient();
    private long nowNs;

    @TempDir
    private Path directory;

    @Test
    void shouldAllocateNothingPerPut() {
        List<Request> puts = new ArrayList<>();
        for (int i = 0; i < KEYS; i++) {
            puts.add(new Request.Put("some/key/of/the/usual/length/" + i, "v".repeat(200), 0, false, false, false));
        }
        check(puts);
    }

    @Test
    void shouldAllocateNothingPerLinearizableGet() {
        List<Request> requests = new ArrayList<>();
        for (int i = 0; i < KEYS; i++) {
            String key = "some/key/of/the/usual/length/" + i;
            requests.add(
                    i % 10 == 0 ? new Request.Put(key, "v".repeat(200), 0, false, false, false) : Request.get(key));
        }
        check(requests);
    }

    private void check(List<Request> requests) {
        client.repeat(requests);
        Node node = open();
        try {
            node.nodeAgent().onStart();
            for (int round = 0; round < 12; round++) {
                run(node);
            }
            // Garbage per request or cycle shows in every round; checkpoints and growing buffers show in only some.
            long allocated = Long.MAX_VALUE;
            for (int round = 0; round < 8; round++) {
                allocated = Math.min(allocated, run(node));
            }
            assertEquals(0, client.errorCount);
            assertTrue(
                    allocated < BYTES_PER_ROUND_MAX,
                    "allocated " + allocated + " B in " + REQUESTS_PER_ROUND + " requests");
        } finally {
            node.nodeAgent().onClose();
            node.close();
        }
    }

    /** Serves that many requests, and returns the bytes that the node's own steps allocated. */
    private long run(Node node) {
        long allocated = 0;
        long until = client.replyCount + REQUESTS_PER_ROUND;
        for (int cycle = 0; client.replyCount < until; cycle++) {
            assertTrue(cycle < 10_000, "no replies");
            nowNs += CYCLE_NS;
            client.offered = node.nodeAgent().status().ready() ? REQUESTS_PER_CYCLE : 0;
            long before = threads.getCurrentThreadAllocatedBytes();
            node.nodeAgent().doWork();
            allocated += threads.getCurrentThreadAllocatedBytes() - before;
            node.syncAgent().doWork();
            node.spaceAgent().doWork();
            node.checkpointAgent().doWork();
        }
        return allocated;
    }

    private Node open() {
        List<ListenUrl> peer = List.of(new ListenUrl("m", 2380));
        var config = new ServerConfig.Builder(
                "m", directory, ClusterConfig.of("alone", peer, List.of(new InitialMember("m", peer))));
        config.maxRequestBytes = 64 * 1024;
        config.walSegmentBytes = LOG_SEGMENT_BYTES;
        return Node.open(new NodeContext()
                .config(config.build())
                .files(DiskFileStore.open(directory))
                .index(() -> new ChronicleKeyIndex(new IndexContext().buildInBackground(false)))
                .clients(identity -> client)
                .clock(() -> nowNs)
                .seed(7)
                .ballastBytes(0)
                .checkpointBytes(4 * LOG_SEGMENT_BYTES)
                .walRetainedBytes(0));
    }

    /** One connection that repeats the same request without allocating. */
    private static final class EndlessClient implements ClientLink {
        private static final long CONNECTION = 1;

        private final List<DirectBuffer> frames = new ArrayList<>();
        private boolean connected;
        private int next;
        private int offered;
        private long replyCount;
        private long errorCount;

        void repeat(List<Request> requests) {
            for (Request request : requests) {
                RequestCodec codec = new RequestCodec();
                int length = codec.encode(request, frames.size());
                frames.add(new UnsafeBuffer(codec.buffer(), 0, length));
            }
        }

        @Override
        public int poll(ClientHandler handler, int limit) {
            if (!connected) {
                connected = true;
                handler.onConnected(CONNECTION);
            }
            int count = Math.min(limit, offered);
            offered = 0;
            for (int i = 0; i < count; i++) {
                DirectBuffer frame = frames.get(next);
                next = (next + 1) % frames.size();
                handler.onRequest(CONNECTION, frame, 0, frame.capacity());
            }
            return count;
        }

        @Override
        public int send(long connectionId, DirectBuffer buffer, int offset, int length) {
            replyCount++;
            int template =
                    buffer.getShort(offset + MessageHeaderDecoder.templateIdEncodingOffset(), ByteOrder.LITTLE_ENDIAN);
            errorCount += template == ErrorReplyDecoder.TEMPLATE_ID ? 1 : 0;
            return SendResult.QUEUED;
        }

        @Override
        public void flush() {}

        @Override
        public long queuedBytes(long connectionId) {
            return 0;
        }

        @Override
        public int frameLengthMax(long connectionId) {
            return 1 << 20;
        }

        @Override
        public void close(long connectionId, int reasonCode, String reason) {}

        @Override
        public void close() {}
    }
}
