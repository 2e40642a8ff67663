package io.stele.client;

import static io.stele.client.ModelCluster.MS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.client.ModelCluster.Node;
import io.stele.harness.Tier;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Test;

/**
 * A get succeeds whenever a put with the same timeout would, and no value crosses the network twice in a healthy
 * cluster.
 *
 * <p>A seed chooses the distances, a narrow link, a slow consumer, and what happens to the followers. Each get is
 * followed at once by its put. {@code -Dget.seeds=1000} runs more seeds.
 */
final class GetsBesidePutsTest {
    private static final Bytes KEY = Bytes.of("k");
    private static final int STEPS = 150;
    private static final long MEMORY_MAX = 4 << 20;

    private enum Fault {
        NONE,
        SLOW_MINORITY,
        HUNG_MINORITY,
        /** The followers are well, but the client no longer reaches any. */
        UNREACHABLE_FOLLOWERS
    }

    private record Pair(CompletableFuture<GetResult> get, CompletableFuture<Boolean> isPutInTime, String name) {}

    @Test
    void shouldServeGetsWheneverPutsSucceedAndSendEachValueOnce() {
        for (int seed = 0; seed < Integer.getInteger("get.seeds", Tier.count(8, 60)); seed++) {
            new Run(seed).check();
        }
    }

    private static final class Run implements BufferClient.Handler {
        private final String name;
        private final ModelCluster cluster;
        private final SplittableRandom random;
        private final Fault fault;
        private final SteleClient client;
        private final List<Pair> pairs = new ArrayList<>();

        /** It polls one reply in so many steps, and sends all that it may. */
        private final BufferClient slowConsumer;

        private final int pollPeriod;
        private int consumerGetCount;
        private int serializableCount;

        Run(int seed) {
            name = "seed " + seed;
            cluster = new ModelCluster(seed % 3 == 0 ? 5 : 3, seed);
            random = cluster.random;
            fault = List.of(Fault.values()).get(seed % Fault.values().length);
            for (Node node : cluster.nodes) {
                node.delayNs = random.nextLong(MS / 10, MS << random.nextInt(7));
                node.peerDelayNs = random.nextLong(MS / 10, MS << random.nextInt(5));
            }
            cluster.valueLength = random.nextBoolean() ? 100 : 50_000;
            cluster.bytesPerSecond =
                    random.nextBoolean() ? 0 : cluster.valueLength * random.nextLong(100, 400) + 50_000;
            client = SteleClient.connect(cluster.context().memoryMax(MEMORY_MAX));
            slowConsumer = client.newBufferClient();
            pollPeriod = 1 + random.nextInt(2 * STEPS);
            cluster.join(client.kv().get(KEY));
            cluster.park(2000 * MS);
            cluster.valueCount = 0;
        }

        void check() {
            int faultStep = random.nextInt(STEPS);
            boolean hasSlowConsumer = random.nextBoolean();
            if (hasSlowConsumer) {
                flood();
                cluster.park(5000 * MS);
            }
            for (int step = 0; step < STEPS; step++) {
                if (step == faultStep) {
                    injectFault();
                }
                if (hasSlowConsumer && step % pollPeriod == 0) {
                    slowConsumer.poll(this, 1);
                    flood();
                }
                startPair(step);
                cluster.park(random.nextLong(40) * MS);
                assertTrue(client.core.dispatcher.budget.usedBytes() <= MEMORY_MAX, name);
            }
            while (slowConsumer.pendingCount() > 0) {
                slowConsumer.poll(this, Integer.MAX_VALUE);
                cluster.park(100 * MS);
            }
            cluster.park(20_000 * MS);
            checkResults();
        }

        private void checkResults() {
            for (Pair pair : pairs) {
                assertTrue(pair.get.isDone() && pair.isPutInTime.isDone(), pair.name);
                assertTrue(
                        !pair.get.isCompletedExceptionally() || !pair.isPutInTime.join(),
                        () -> pair.name + ": " + pair.get);
            }
            assertTrue(pairs.stream().anyMatch(pair -> pair.isPutInTime.join()), name);
            int repeatsMax = fault == Fault.NONE ? 0 : serializableCount;
            assertTrue(
                    cluster.valueCount <= pairs.size() + consumerGetCount + repeatsMax,
                    name + ": " + cluster.valueCount + " values for " + (pairs.size() + consumerGetCount) + " gets");
            assertTrue(client.statistics().retries() <= repeatsMax, name);
            assertEquals(0, client.core.dispatcher.budget.usedBytes(), name);
        }

        private void flood() {
            DirectBuffer key = BufferClient.wrap(KEY.array());
            for (BufferRequest get = slowConsumer.tryClaim(); get != null; get = slowConsumer.tryClaim()) {
                get.timeout(Duration.ofHours(1)).get(key, 0, 1).send(consumerGetCount++);
            }
        }

        /** A near member has a link of its own, on which a get may wait for earlier values while no put does. */
        private void startPair(int step) {
            boolean isSerializable = cluster.bytesPerSecond == 0 && random.nextInt(3) == 0;
            serializableCount += isSerializable ? 1 : 0;
            Duration timeout = Duration.ofMillis(random.nextLong(1, 16L << random.nextInt(8)));
            KvClient kv = client.kv().withTimeout(timeout);
            long deadlineNs = cluster.nanoTime() + timeout.toNanos();
            pairs.add(new Pair(
                    kv.get(KEY, isSerializable ? GetOptions.DEFAULT.withSerializable() : GetOptions.DEFAULT),
                    kv.put(KEY, KEY).handle((put, failure) -> failure == null && cluster.nanoTime() <= deadlineNs),
                    name + ", step " + step + ", " + timeout + (isSerializable ? ", serializable" : "")));
        }

        private void injectFault() {
            List<Node> followers = cluster.nodes.subList(1, cluster.nodes.size());
            for (Node node :
                    fault == Fault.UNREACHABLE_FOLLOWERS ? followers : followers.subList(0, followers.size() / 2)) {
                if (fault == Fault.SLOW_MINORITY || fault == Fault.HUNG_MINORITY) {
                    node.lags = true;
                    node.delayNs += random.nextLong(400 * MS);
                    node.peerDelayNs = Long.MAX_VALUE;
                }
                node.isMute = fault == Fault.HUNG_MINORITY || fault == Fault.UNREACHABLE_FOLLOWERS;
            }
        }

        @Override
        public void onReply(long token, BufferReply reply) {
            assertEquals(cluster.valueLength, reply.nextPair().valueLength(), name);
        }

        @Override
        public void onFailure(long token, SteleException failure) {
            throw new AssertionError(name + ": the slow consumer has lost a get", failure);
        }
    }
}
