package io.stele.client.recipes;

import io.stele.client.Bytes;
import io.stele.client.ClientView;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/**
 * Spreads a fixed number of shards evenly over the live instances of a service. When an instance comes or goes, only
 * the shards move that must.
 *
 * <p>The owner of a shard is the leader of that shard's {@link LeaderLatch}, so it has a {@link LeaderLatch.Term} with
 * a fencing token and a condition for its writes. Instances that disagree on who should own a shard only queue for it.
 *
 * <p>Under two numbers of shards, a key belongs to two latches. So a latch also waits until every older key of another
 * number has gone, and each key has one owner at a time even then.
 */
public final class Shards implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(Shards.class.getName());

    private final ClientView client;
    private final String name;
    private final String id;
    private final Duration ttl;
    private final List<LeaderLatch.Listener> listeners;
    private final int count;
    private final LeaderLatch.Rules rules;
    private final DeclinedShards declined;
    private final Notifications planning;
    private final Registration registration;
    private final CacheUpdater cache;

    /** A stopped latch stays until it has finished, so that the calls of its shard's listener keep their order. */
    private final Map<Integer, LeaderLatch> latches = new ConcurrentSkipListMap<>();

    /** The keys of the latches that have not been seen to be older than all keys of other numbers of shards. */
    private final Map<Claim, CompletableFuture<Void>> admissions = new LinkedHashMap<>();

    private boolean isPlanDue;
    private boolean isStandingBy;
    private boolean isClosed;

    private Shards(ClientView client, String name, String id, Duration ttl, List<LeaderLatch.Listener> listeners) {
        this.client = client;
        this.name = name;
        this.id = id;
        this.ttl = ttl;
        this.listeners = listeners;
        count = listeners.size();
        rules = new LeaderLatch.Rules(new RestoreWait(client, ttl), ShardKeys.latchKeySuffix(count), this::admission);
        declined = new DeclinedShards(client, name, id, ttl);
        planning = new Notifications(Internals.scheduler(client), "the shards " + name);
        synchronized (this) {
            registration =
                    Registration.start(client, ShardKeys.instances(name), id, Bytes.of(Integer.toString(count)), ttl);
            cache = new CacheUpdater(client, name + "/", event -> planSoon(), null);
            cache.start();
        }
    }

    /**
     * Joins the instances and returns at once, even if the cluster is unreachable.
     *
     * <p>An instance that comes back with the same ID before its TTL has ended gets the same shards.
     *
     * @param id unique among the instances, and without a slash
     * @param count the number of shards, each of which takes a lease. An instance owns none while the oldest instance
     *     has another number.
     * @param ttl whole seconds; the shards of a dead instance move after this time
     */
    public static Shards start(ClientView client, String name, String id, int count, Duration ttl) {
        return start(client, name, id, count, ttl, shard -> LeaderLatch.NO_LISTENER);
    }

    /**
     * Also reports each term of a shard to that shard's listener. The listeners of different shards run concurrently.
     * A shard that is handed over gets its next owner when {@code onRevoked} has returned, or after the TTL.
     * If {@code onGranted} throws, the term ends, and the shard goes to another instance for at least the TTL.
     *
     * @param listeners is called once for each shard, before this method returns
     */
    public static Shards start(
            ClientView client,
            String name,
            String id,
            int count,
            Duration ttl,
            IntFunction<LeaderLatch.Listener> listeners) {
        if (count < 1) {
            throw new IllegalArgumentException("count must be at least 1, not " + count);
        }
        return new Shards(
                client,
                name,
                id,
                ttl,
                List.copyOf(IntStream.range(0, count).mapToObj(listeners).toList()));
    }

    /** Returns the shard of a key: the CRC-32 of its UTF-8 bytes, modulo the number of shards. */
    public int shardOf(String key) {
        CRC32 crc = new CRC32();
        crc.update(Bytes.of(key).toArray());
        return (int) (crc.getValue() % count);
    }

    /** Returns this instance's term as the owner of the shard, if it is valid now. */
    public Optional<LeaderLatch.Term> term(int shard) {
        return Optional.ofNullable(latches.get(shard)).flatMap(LeaderLatch::term);
    }

    /** Returns the terms that are valid now, by shard. */
    public SortedMap<Integer, LeaderLatch.Term> owned() {
        SortedMap<Integer, LeaderLatch.Term> terms = new TreeMap<>();
        latches.forEach((shard, latch) -> latch.term().ifPresent(term -> terms.put(shard, term)));
        return terms;
    }

    /** Hands all shards to the other instances. Waits up to three seconds for that, unless a listener calls it. */
    @Override
    public void close() {
        synchronized (this) {
            isClosed = true;
        }
        cache.close();
        List<LeaderLatch> all = List.copyOf(latches.values());
        CompletableFuture<Void> finished = CompletableFuture.allOf(registration.stop(), declined.stop());
        for (LeaderLatch latch : all) {
            latch.stop();
            finished = CompletableFuture.allOf(finished, latch.finished());
        }
        if (all.stream().noneMatch(LeaderLatch::inListener)) {
            ClaimLoop.awaitFinished(Internals.scheduler(client), finished, "the instance " + id + " of " + name);
        }
    }

    private synchronized void planSoon() {
        if (!isPlanDue && !isClosed && !client.isClosed()) {
            isPlanDue = true;
            var unused = planning.send(this::followPlan);
        }
    }

    private synchronized void followPlan() {
        isPlanDue = false;
        if (isClosed || cache.isClosed()) {
            return;
        }
        latches.values().removeIf(latch -> latch.finished().isDone());
        ShardKeys keys = new ShardKeys(name, cache.shown().pairs());
        List<@Nullable String> plan = plan(keys);
        for (int shard = 0; shard < plan.size(); shard++) {
            LeaderLatch latch = latches.get(shard);
            boolean isWanted = id.equals(plan.get(shard));
            if (isWanted && latch == null) {
                latch = LeaderLatch.start(
                        client,
                        ShardKeys.latch(name, shard),
                        id,
                        ttl,
                        declined.guard(shard, listeners.get(shard)),
                        rules);
                latches.put(shard, latch);
                var unused = latch.finished().thenRun(this::planSoon);
            } else if (!isWanted && latch != null) {
                latch.stop();
            }
        }
        admit(keys);
    }

    private synchronized CompletableFuture<Void> admission(Claim claim) {
        CompletableFuture<Void> admitted = new CompletableFuture<>();
        admissions.put(claim, admitted);
        planSoon();
        return admitted;
    }

    /**
     * A revision that has a key also has every older key that still exists, so a cache that lags only delays a term.
     */
    private void admit(ShardKeys keys) {
        admissions.values().removeIf(CompletableFuture::isDone);
        long oldestOther = admissions.isEmpty() ? 0 : keys.oldestOfOtherCount(id, count);
        admissions.forEach((claim, admitted) -> {
            if (claim.revision() < oldestOther && keys.contains(claim)) {
                Internals.scheduler(client).complete(admitted, null);
            }
        });
    }

    private List<@Nullable String> plan(ShardKeys keys) {
        return ShardPlan.of(
                takers(keys),
                IntStream.range(0, count).mapToObj(keys::owner).toList(),
                IntStream.range(0, count).mapToObj(keys::decliners).toList());
    }

    /** The instances of one number of shards own them all: that of the oldest instance. */
    private SortedSet<String> takers(ShardKeys keys) {
        String own = Integer.toString(count);
        String validCount = keys.validCount().orElse(own);
        if (!isStandingBy && !validCount.equals(own)) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "the instance {0} of {1} has {2} shards, so it owns none while older instances have {3}",
                    id,
                    name,
                    own,
                    validCount);
        }
        isStandingBy = !validCount.equals(own);
        return isStandingBy ? new TreeSet<>() : keys.instancesWith(count);
    }
}
