package io.stele.client.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.client.Bytes;
import io.stele.client.GetResult;
import io.stele.client.Op;
import io.stele.client.Outcome;
import io.stele.client.SteleClient;
import io.stele.client.SteleException;
import io.stele.client.WatchEvent;
import io.stele.client.WatchOptions;
import io.stele.testkit.EmbeddedStele;
import io.stele.testkit.SteleExtension;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Cuts connections after seeded numbers of bytes. Each write must be in the history as often as its outcome says, and a
 * watch must deliver exactly that history. With even seeds, the server's protocol also changes between connections.
 */
@ExtendWith(SteleExtension.class)
@Tag("slow")
final class CutConnectionsTest {
    private static final int WRITE_COUNT = 300;

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Long.getLong("seeds", 4));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void shouldApplyEachWriteAtMostOnceAndDeliverEachEventOnce(long seed, EmbeddedStele server, SteleClient direct)
            throws Exception {
        String prefix = seed + "/";
        WatchOptions all = WatchOptions.DEFAULT.withPrefix().withPrevious();
        Random random = new Random(seed);
        Random faults = new Random(-seed);
        try (Proxy proxy = new Proxy(server.endpoints());
                SteleClient client = SteleClient.connect(proxy.context().inFlightMax(16))) {
            Recorder truth = Recorder.watch(direct, prefix, all);
            Recorder seen = Recorder.watch(client, prefix, all);
            proxy.budgets = () -> faults.nextInt(12_000);
            proxy.cut();
            List<CompletableFuture<Outcome>> outcomes = new ArrayList<>();
            List<CompletableFuture<GetResult>> reads = new ArrayList<>();
            for (int i = 0; i < WRITE_COUNT; i++) {
                Bytes key = Bytes.of(prefix + random.nextInt(20));
                CompletableFuture<?> write = random.nextBoolean()
                        ? client.kv().put(key, value(i))
                        : client.kv()
                                .txn()
                                .then(Op.put(key, value(i)), Op.put(key.plus("/twin"), Bytes.EMPTY))
                                .commit();
                outcomes.add(write.handle(
                        (done, failure) -> failure == null ? Outcome.APPLIED : ((SteleException) failure).outcome()));
                if (random.nextInt(8) == 0) {
                    reads.add(client.kv().get(key));
                    var unused = client.watch().requestProgress(); // it moves the revision at which the watch resumes
                    proxy.rejectionsLeft.set(seed % 2 == 0 && random.nextBoolean() ? 0 : Integer.MAX_VALUE);
                }
            }
            outcomes.forEach(CompletableFuture::join);
            reads.forEach(CompletableFuture::join);
            proxy.budgets = () -> Long.MAX_VALUE;
            direct.blocking().put(prefix + "end", "");

            List<WatchEvent> history = truth.until(prefix + "end");
            assertEquals(history, seen.until(prefix + "end"));
            List<Bytes> values =
                    history.stream().map(event -> event.pair().value()).toList();
            for (int i = 0; i < WRITE_COUNT; i++) {
                int count = Collections.frequency(values, value(i));
                Outcome outcome = outcomes.get(i).join();
                int expected = outcome == Outcome.UNKNOWN ? Math.min(count, 1) : outcome == Outcome.APPLIED ? 1 : 0;
                assertEquals(expected, count, "seed " + seed + ", write " + i + ", " + outcome);
            }
            assertTrue(proxy.cutCount.get() > 0 && !history.isEmpty());
            assertEquals(0, client.restoreCount());
        }
    }

    private static Bytes value(int number) {
        return Bytes.of(number + " ".repeat(200));
    }
}
