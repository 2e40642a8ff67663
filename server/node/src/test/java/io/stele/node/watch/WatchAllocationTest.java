package io.stele.node.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.stele.index.ChronicleKeyIndex;
import io.stele.index.IndexContext;
import io.stele.index.KeyIndex;
import io.stele.machine.StateMachine;
import io.stele.machine.auth.Principal;
import io.stele.machine.model.Request;
import io.stele.machine.model.RequestCodec;
import io.stele.machine.record.MachineLimits;
import io.stele.storage.file.FileStore;
import io.stele.storage.file.sim.SimDisk;
import io.stele.storage.page.PageStore;
import io.stele.storage.page.PageStoreContext;
import io.stele.transport.server.limit.ClientBudget;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Recording, matching and sending events allocates nothing on the node's thread. */
class WatchAllocationTest {
    private static final int PUTS = 2000;

    /** An output that accepts every frame. */
    private static final class Output implements WatchOutput {
        private long frameCount;

        @Override
        public boolean hasCapacity(long connectionId) {
            return true;
        }

        @Override
        public boolean send(long connectionId, DirectBuffer buffer, int offset, int length) {
            frameCount++;
            return true;
        }

        @Override
        public void reply(long connectionId, DirectBuffer buffer, int offset, int length) {}

        @Override
        public long raftTerm() {
            return 1;
        }
    }

    @Test
    @Tag("slow")
    void shouldAllocateNothingPerEvent() {
        IndexContext indexContext = new IndexContext().buildInBackground(false);
        try (FileStore files = new SimDisk().mount();
                PageStore store = PageStore.open(files, new PageStoreContext().regionBytes(128 * 1024 * 1024));
                KeyIndex index = new ChronicleKeyIndex(indexContext)) {
            StateMachine machine = new StateMachine(store, index, new MachineLimits());
            Output output = new Output();
            WatchHub hub = new WatchHub(machine, new WatchLimits().logBytes(1 << 18), output, 1);
            for (int i = 1; i <= 50; i++) {
                watch(hub, i % 5, i, i % 3 == 0 ? "key/" : "key/" + i, i % 3 == 0 ? "key0" : "", i % 2 == 0);
            }
            ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
            Puts puts = new Puts(machine, hub);
            for (int round = 0; round < 8; round++) {
                puts.run();
            }
            long allocated = Long.MAX_VALUE;
            long frames = output.frameCount;
            for (int round = 0; round < 5; round++) {
                long before = threads.getCurrentThreadAllocatedBytes();
                puts.run();
                allocated = Math.min(allocated, threads.getCurrentThreadAllocatedBytes() - before);
            }
            assertTrue(output.frameCount > frames + PUTS, "events were sent");
            assertEquals(0, hub.sessionsBehind());
            assertTrue(allocated < PUTS, "allocated " + allocated + " B for " + PUTS + " puts");
        }
    }

    private static void watch(WatchHub hub, long connectionId, long watchId, String key, String end, boolean previous) {
        NewWatch watch = new NewWatch(
                watchId,
                0,
                key.getBytes(StandardCharsets.US_ASCII),
                end.getBytes(StandardCharsets.US_ASCII),
                new WatchOptions(previous, false, false, false, false),
                null,
                Principal.ANONYMOUS,
                new WatchQuota(),
                ClientBudget.UNCHARGED);
        hub.create(connectionId, watchId, watch, 0);
    }

    /** Repeats the same encoded puts, and delivers their events a few at a time. */
    private static final class Puts {
        private final StateMachine machine;
        private final WatchHub hub;
        private final DirectBuffer[] requests = new DirectBuffer[PUTS];
        private final int[] lengths = new int[PUTS];

        Puts(StateMachine machine, WatchHub hub) {
            this.machine = machine;
            this.hub = hub;
            RequestCodec codec = new RequestCodec();
            for (int i = 0; i < PUTS; i++) {
                lengths[i] = codec.encode(Request.put("key/" + i, "v".repeat(100)), i);
                ExpandableArrayBuffer copy = new ExpandableArrayBuffer(lengths[i]);
                copy.putBytes(0, codec.buffer(), 0, lengths[i]);
                requests[i] = copy;
            }
        }

        void run() {
            for (int i = 0; i < PUTS; i++) {
                machine.apply(machine.appliedIndex() + 1, 1, StateMachine.COMMAND, requests[i], 0, lengths[i], null);
                if (i % 7 == 0) {
                    hub.deliver(0);
                }
            }
            hub.deliver(0);
        }
    }
}
