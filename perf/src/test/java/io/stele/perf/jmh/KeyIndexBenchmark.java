package io.stele.perf.jmh;

import io.stele.index.AbsentKeyIndex;
import io.stele.index.ChronicleKeyIndex;
import io.stele.index.IndexContext;
import io.stele.index.KeyIndex;
import io.stele.machine.StateMachine;
import io.stele.machine.kv.ReplyEncoder;
import io.stele.machine.record.MachineLimits;
import io.stele.protocol.codec.MessageHeaderEncoder;
import io.stele.protocol.codec.PutRequestEncoder;
import io.stele.protocol.codec.RangeRequestEncoder;
import io.stele.protocol.codec.TxnRequestEncoder;
import io.stele.storage.page.PageStore;
import io.stele.storage.page.PageStoreContext;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.agrona.ExpandableDirectByteBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/** What the key index gains and costs: a state machine's time per key, from request to reply, with and without it. */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
@Fork(1)
public class KeyIndexBenchmark {
    private static final int VALUE_LENGTH = 256;
    private static final int TXN_KEYS = 128;
    private static final int PUTS = 50_000;
    /** A prime: multiplying by it puts the keys in a scattered order. */
    private static final long STRIDE = 1_000_000_007;

    @Param({"1000", "100000", "400000"})
    private long keyCount;

    /** As {@code --key-index-bytes}. */
    @Param({"0", "268435456"})
    private long indexBytes;

    private final BenchKeys keys = new BenchKeys();
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final RangeRequestEncoder range = new RangeRequestEncoder();
    private final ExpandableDirectByteBuffer request = new ExpandableDirectByteBuffer(1024);
    private final TxnRequestEncoder txn = new TxnRequestEncoder();
    private final PutRequestEncoder put = new PutRequestEncoder();
    private final UnsafeBuffer value = new UnsafeBuffer(new byte[VALUE_LENGTH]);
    private final ExpandableDirectByteBuffer txnRequest = new ExpandableDirectByteBuffer(32 * 1024);
    private final ExpandableDirectByteBuffer entry = new ExpandableDirectByteBuffer(1024);
    private final ReplyEncoder reply = new ReplyEncoder();
    private BenchDirectory directory;
    private PageStore store;
    private KeyIndex index;
    private StateMachine machine;

    @Setup
    public void setUp() throws IOException {
        directory = new BenchDirectory();
        store = PageStore.open(directory.files(), new PageStoreContext());
        index = indexBytes == 0
                ? new AbsentKeyIndex()
                : new ChronicleKeyIndex(new IndexContext().bytesMax(indexBytes).buildInBackground(false));
        machine = new StateMachine(store, index, new MachineLimits());
        write(keyCount);
    }

    /** Fills the index, and replaces the entries that puts have outdated. */
    @Setup(Level.Iteration)
    public void readAll() {
        for (long i = 0; i < keyCount; i++) {
            if (read(i) < VALUE_LENGTH) {
                throw new IllegalStateException("key " + i + " was not found");
            }
            index.doWork(0);
        }
    }

    @TearDown
    public void tearDown() {
        index.close();
        store.close();
        directory.close();
    }

    @Benchmark
    public int get() {
        return read(keys.nextNumber(keyCount));
    }

    @Benchmark
    @OperationsPerInvocation(TXN_KEYS)
    public int getMany() {
        int length = txn.wrapAndApplyHeader(txnRequest, 0, header)
                .successCount(TXN_KEYS)
                .limit();
        for (int i = 0; i < TXN_KEYS; i++) {
            length = encodeGet(txnRequest, length, keys.nextNumber(keyCount));
        }
        return answer(txnRequest, length);
    }

    /** The worst case, given enough keys: each put outdates an entry. */
    @Benchmark
    @BenchmarkMode(Mode.SingleShotTime)
    @Warmup(iterations = 10)
    @Measurement(iterations = 10)
    @OperationsPerInvocation(PUTS)
    public void put() {
        write(PUTS);
    }

    private void write(long count) {
        for (long i = 0; i < count; i++) {
            put.wrapAndApplyHeader(entry, 0, header)
                    .putKey(keys.key(i * STRIDE % keyCount), 0, BenchKeys.KEY_LENGTH)
                    .putValue(value, 0, VALUE_LENGTH);
            machine.apply(machine.appliedIndex() + 1, 1, StateMachine.COMMAND, entry, 0, put.limit(), null);
        }
    }

    private int read(long number) {
        return answer(request, encodeGet(request, 0, number));
    }

    private int encodeGet(ExpandableDirectByteBuffer into, int offset, long number) {
        return range.wrapAndApplyHeader(into, offset, header)
                .putKey(keys.key(number), 0, BenchKeys.KEY_LENGTH)
                .putRangeEnd(into, 0, 0)
                .limit();
    }

    private int answer(ExpandableDirectByteBuffer read, int length) {
        reply.reset();
        machine.reads().read(read, 0, length, Integer.MAX_VALUE, reply);
        return reply.length();
    }
}
