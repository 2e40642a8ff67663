package io.stele.systemtests.backup;

import io.stele.client.BlockingClient;
import io.stele.client.Bytes;
import io.stele.client.DeleteOptions;
import io.stele.client.GetOptions;
import io.stele.client.GetResult;
import io.stele.client.KeyValue;
import io.stele.client.PutOptions;
import io.stele.client.SteleException;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/** Puts, deletions, leases and compactions from several threads, with reads that record the state at a revision. */
final class RecordedLoad {
    static final Bytes PREFIX = Bytes.of("load/");

    private static final int THREADS = 4;
    private static final int KEY_COUNT = 50;
    private static final int STEPS_MAX = 200_000;

    /** Leaves CPU time to the members that restart. */
    private static final long PAUSE_NS = 10_000_000;

    final NavigableMap<Long, List<KeyValue>> reads = new ConcurrentSkipListMap<>();
    final AtomicLong compactions = new AtomicLong();

    private final BlockingClient client;
    private final List<FutureTask<Void>> threads = new ArrayList<>();
    private volatile boolean isStopped;

    RecordedLoad(BlockingClient client, long seed) {
        this.client = client;
        for (int i = 0; i < THREADS; i++) {
            SplittableRandom random = new SplittableRandom(seed + i);
            threads.add(new FutureTask<>(() -> run(random), null));
            new Thread(threads.get(i), "load-" + i).start();
        }
    }

    void stop() throws InterruptedException, ExecutionException {
        isStopped = true;
        for (FutureTask<Void> thread : threads) {
            thread.get();
        }
    }

    private void run(SplittableRandom random) {
        for (int i = 0; i < STEPS_MAX && !isStopped; i++) {
            try {
                step(random);
                LockSupport.parkNanos(PAUSE_NS);
            } catch (SteleException e) {
                // A kill, an expired lease or a racing compaction. Only the reads that succeed are compared.
            }
        }
    }

    private void step(SplittableRandom random) {
        Bytes key = PREFIX.plus(Integer.toString(random.nextInt(KEY_COUNT)));
        Bytes value = Bytes.of(Long.toString(random.nextLong()));
        int choice = random.nextInt(100);
        if (choice < 75) {
            client.put(key, value);
        } else if (choice < 85) {
            client.delete(key);
        } else if (choice < 86) {
            client.delete(key, DeleteOptions.DEFAULT.withPrefix());
        } else if (choice < 89) {
            client.put(key, value, PutOptions.DEFAULT.withLease(client.grant(2).leaseId()));
        } else {
            GetResult read = client.get(PREFIX, GetOptions.DEFAULT.withPrefix());
            reads.put(read.header().revision(), read.pairs());
            if (choice == 99) {
                client.compact(read.header().revision(), false);
                compactions.incrementAndGet();
            }
        }
    }
}
