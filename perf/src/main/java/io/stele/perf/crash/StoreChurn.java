package io.stele.perf.crash;

import io.stele.client.Bytes;
import io.stele.client.GetOptions;
import io.stele.client.KvClient;
import io.stele.client.Op;
import io.stele.perf.load.Pacing;
import io.stele.perf.load.Schedule;
import io.stele.perf.load.ScrapedMetrics;
import io.stele.perf.process.ProcessCluster;
import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import java.util.stream.Stream;

/** Requests that make members replace what their readers use: the key index, old versions, or the whole state. */
final class StoreChurn {
    private static final Bytes KEY = Bytes.of("store-churn");
    private static final int IN_FLIGHT = 4;
    private static final int KEYS_PER_READ = 100;

    /** Of 100,000 keys and over 20 MB: enough to build a key index, and to outgrow its first sizes. */
    private static final int READS = 1_000;

    private static final String LONG_PREFIX = "absent/".repeat(30);
    private static final int VALUE_LENGTH = 1024 * 1024;

    /** A leader retains 256 MiB of WAL for a lagging follower. */
    private static final int VALUES = 320;

    private static final int VALUES_PER_COMPACTION = 32;

    private StoreChurn() {}

    /** Reads absent keys that no earlier round has read, with another request beside each read. */
    static void growIndex(KvClient member, int round, LongFunction<CompletableFuture<Void>> beside)
            throws InterruptedException {
        GetOptions local = GetOptions.DEFAULT.withSerializable();
        Pacing.puts(Schedule.closed(IN_FLIGHT, READS), read -> {
            Op[] gets = new Op[KEYS_PER_READ];
            Arrays.setAll(gets, i -> Op.get(Bytes.of(LONG_PREFIX + round + "/" + read + "/" + i), local));
            return CompletableFuture.allOf(member.txn().then(gets).commit(), beside.apply(read));
        });
    }

    static void compact(KvClient kv) {
        kv.compact(kv.put(KEY, KEY).join().header().revision(), true).join();
    }

    /** Writes more than the retained log, and leaves the state as small as it was. */
    static void outrunLog(KvClient kv) throws InterruptedException {
        byte[] bytes = new byte[VALUE_LENGTH];
        new Random(1).nextBytes(bytes);
        Bytes value = Bytes.of(bytes);
        for (int written = 0; written < VALUES; written += VALUES_PER_COMPACTION) {
            Pacing.puts(Schedule.closed(IN_FLIGHT, VALUES_PER_COMPACTION), put -> kv.put(KEY, value));
            compact(kv);
        }
    }

    /** The reads that the I/O threads of the member's process have answered. */
    static long hitCount(ProcessCluster cluster, int member) throws IOException {
        URI metrics = URI.create(cluster.clientUrl(member) + "/metrics");
        try (InputStream page = metrics.toURL().openConnection(Proxy.NO_PROXY).getInputStream()) {
            return (long) ScrapedMetrics.parse(new String(page.readAllBytes(), StandardCharsets.UTF_8))
                    .value("stele_io_thread_reads_total");
        }
    }

    /** The installs that leaders have logged. */
    static long snapshotCount(ProcessCluster cluster) throws IOException {
        long count = 0;
        for (int i = 0; i < cluster.count(); i++) {
            try (Stream<String> lines = Files.lines(cluster.log(i))) {
                count += lines.filter(line -> line.contains("installed the snapshot"))
                        .count();
            }
        }
        return count;
    }
}
