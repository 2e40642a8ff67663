package io.stele.machine;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.stele.index.ChronicleKeyIndex;
import io.stele.index.IndexContext;
import io.stele.index.KeyIndex;
import io.stele.machine.kv.ReplyEncoder;
import io.stele.machine.model.Request;
import io.stele.machine.model.RequestCodec;
import io.stele.machine.record.MachineLimits;
import io.stele.machine.request.RequestType;
import io.stele.machine.request.Route;
import io.stele.machine.request.Router;
import io.stele.protocol.codec.MessageHeaderDecoder;
import io.stele.protocol.codec.OpenSessionReplyDecoder;
import io.stele.protocol.codec.PutRequestDecoder;
import io.stele.storage.file.FileStore;
import io.stele.storage.file.sim.SimDisk;
import io.stele.storage.page.PageStore;
import io.stele.storage.page.PageStoreContext;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableDirectByteBuffer;
import org.agrona.MutableDirectBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Puts, gets and deletions allocate nothing on the thread that applies them. */
@Tag("slow")
class AllocationTest {
    private static final int KEYS = 2000;

    @Test
    void shouldAllocateNothingPerPutGetDeleteAndCompactedVersion() {
        check(false);
    }

    @Test
    void shouldAllocateNothingPerDeduplicatedWrite() {
        check(true);
    }

    private static void check(boolean once) {
        IndexContext indexContext = new IndexContext().buildInBackground(false);
        try (FileStore files = new SimDisk().mount();
                PageStore store = PageStore.open(files, new PageStoreContext().regionBytes(128 * 1024 * 1024));
                KeyIndex index = new ChronicleKeyIndex(indexContext)) {
            StateMachine machine = new StateMachine(store, index, new MachineLimits());
            Script script = new Script(machine, once);
            script.run(8);
            ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
            // Garbage per operation shows in every round; a scratch buffer that grows shows in only one.
            long allocated = Long.MAX_VALUE;
            int operations = 0;
            for (int round = 0; round < 5; round++) {
                long before = threads.getCurrentThreadAllocatedBytes();
                operations = script.run(1);
                allocated = Math.min(allocated, threads.getCurrentThreadAllocatedBytes() - before);
            }
            assertTrue(allocated < operations, "allocated " + allocated + " B in " + operations + " operations");
        }
    }

    /** Repeats the same encoded requests. */
    private static final class Script {
        private final StateMachine machine;
        private final ReplyEncoder reply = new ReplyEncoder();
        private final List<MutableDirectBuffer> buffers = new ArrayList<>();
        private final List<Integer> lengths = new ArrayList<>();
        private final Router router = new Router();
        private final RequestCodec compact = new RequestCodec();

        /** Entries lie in one buffer, as in the WAL: a checksum allocates for each buffer that it has not seen. */
        private final MutableDirectBuffer segment = new ExpandableDirectByteBuffer();

        private long sessionId;
        private long sequence;

        Script(StateMachine machine, boolean once) {
            this.machine = machine;
            if (once) {
                apply(compact.buffer(), compact.encode(new Request.OpenSession(1), 1));
                OpenSessionReplyDecoder opened = new OpenSessionReplyDecoder();
                sessionId = opened.wrapAndApplyHeader(reply.buffer(), 0, new MessageHeaderDecoder())
                        .sessionId();
            }
            for (int i = 0; i < KEYS; i++) {
                add(new Request.Put("some/key/of/the/usual/length/" + i, "v".repeat(200), 0, i % 2 == 0, false, false));
                add(Request.get("some/key/of/the/usual/length/" + (KEYS - i)));
                if (i % 5 == 0) {
                    add(Request.delete("some/key/of/the/usual/length/" + i));
                }
            }
        }

        int run(int rounds) {
            int operations = 0;
            for (int round = 0; round < rounds; round++) {
                for (int i = 0; i < buffers.size(); i++) {
                    ask(buffers.get(i), lengths.get(i));
                    operations++;
                }
                ask(compact.buffer(), compact.encode(new Request.Compact(machine.revision() - 100), 1));
                int done;
                do {
                    done = machine.sweep().doBackgroundWork(500);
                } while (done > 0);
            }
            return operations;
        }

        private void ask(MutableDirectBuffer buffer, int length) {
            reply.reset();
            assertTrue(machine.checks().validate(buffer, 0, length) == null);
            if (router.route(RequestType.of(buffer, 0), buffer, 0, length) == Route.PROPOSE) {
                int block = MessageHeaderDecoder.ENCODED_LENGTH;
                buffer.putLong(block + PutRequestDecoder.sessionIdEncodingOffset(), sessionId);
                buffer.putLong(block + PutRequestDecoder.sequenceEncodingOffset(), sessionId == 0 ? 0 : ++sequence);
                apply(buffer, length);
            } else {
                machine.reads().read(buffer, 0, length, 1 << 20, reply);
            }
            assertTrue(reply.length() > 0);
        }

        private void apply(DirectBuffer buffer, int length) {
            segment.putBytes(0, buffer, 0, length);
            machine.apply(machine.appliedIndex() + 1, 1, StateMachine.COMMAND, segment, 0, length, reply);
        }

        private void add(Request request) {
            RequestCodec codec = new RequestCodec();
            lengths.add(codec.encode(request, 1));
            buffers.add(codec.buffer());
        }
    }
}
