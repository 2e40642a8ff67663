package io.stele.client.recipes;

import io.stele.client.Bytes;
import io.stele.client.ClientView;
import io.stele.client.KeyValue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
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

/**
 * Spreads a fixed number of shards evenly over the live instances of a service. When an instance comes or goes, only
 * the shards move that must.
 *
 * <p>The owner of a shard is the leader of that shard's {@link LeaderLatch}, so it has a {@link LeaderLatch.Term} with
 * a fencing token and a condition for its writes. Instances that disagree on who should own a shard only queue for it.
 *
 * <pre>
 *   NAME/instances/ID     the {@link Registration} of an instance; its value is that instance's number of shards
 *   NAME/shards/7/LEASE   a key of the latch of shard 7; its value is the ID
 * </pre>
 */
public final class Shards implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(Shards.class.getName());

    private final ClientView client;
    private final String name;
    private final String id;
    private final Duration ttl;
    private final List<LeaderLatch.Listener> listeners;
    private final Bytes count;
    private final RestoreWait restoreWait;
    private final Notifications planning;
    private final Registration registration;
    private final CacheFollower cache;

    /** A stopped latch stays until it has finished, so that the calls of its shard's listener keep their order. */
    private final Map<Integer, LeaderLatch> latches = new ConcurrentSkipListMap<>();

    private boolean isPlanDue;
    private boolean isStandingBy;
    private boolean isClosed;

    private Shards(ClientView client, String name, String id, Duration ttl, List<LeaderLatch.Listener> listeners) {
        this.client = client;
        this.name = name;
        this.id = id;
        this.ttl = ttl;
        this.listeners = listeners;
        count = Bytes.of(Integer.toString(listeners.size()));
        restoreWait = new RestoreWait(client, ttl);
        planning = new Notifications(Internals.scheduler(client), "the shards " + name);
        synchronized (this) {
            registration = Registration.start(client, name + "/instances", id, count, ttl);
            cache = new CacheFollower(client, name + "/", event -> planSoon(), null);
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
        return (int) (crc.getValue() % listeners.size());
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
        CompletableFuture<Void> finished = registration.stop();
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
        List<String> plan = plan(cache.shown().pairs());
        for (int shard = 0; shard < plan.size(); shard++) {
            LeaderLatch latch = latches.get(shard);
            boolean isWanted = id.equals(plan.get(shard));
            if (isWanted && latch == null) {
                latch = LeaderLatch.start(client, latchName(shard), id, ttl, listeners.get(shard), restoreWait);
                latches.put(shard, latch);
                var unused = latch.finished().thenRun(this::planSoon);
            } else if (!isWanted && latch != null) {
                latch.stop();
            }
        }
    }

    private List<String> plan(NavigableMap<Bytes, KeyValue> pairs) {
        List<String> owners = new ArrayList<>();
        for (int shard = 0; shard < listeners.size(); shard++) {
            owners.add(oldestValue(pairs, Bytes.of(latchName(shard) + "/"))
                    .map(Bytes::utf8)
                    .orElse(null));
        }
        return ShardPlan.of(takers(pairs), owners);
    }

    /** With two numbers of shards in use, some shards would have no owner and some keys two, so the older holds. */
    private SortedSet<String> takers(NavigableMap<Bytes, KeyValue> pairs) {
        Bytes registered = Bytes.of(name + "/instances/");
        Bytes validCount = oldestValue(pairs, registered).orElse(count);
        if (!isStandingBy && !validCount.equals(count)) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "the instance {0} of {1} has {2} shards, so it owns none while older instances have {3}",
                    id,
                    name,
                    count,
                    validCount);
        }
        isStandingBy = !validCount.equals(count);
        SortedSet<String> instances = new TreeSet<>();
        for (KeyValue pair : under(pairs, registered)) {
            if (!isStandingBy && pair.value().equals(count)) {
                instances.add(pair.key().from(registered.length()).utf8());
            }
        }
        return instances;
    }

    private static Optional<Bytes> oldestValue(NavigableMap<Bytes, KeyValue> pairs, Bytes prefix) {
        return under(pairs, prefix).stream()
                .min(Comparator.comparingLong(KeyValue::createRevision))
                .map(KeyValue::value);
    }

    private String latchName(int shard) {
        return name + "/shards/" + shard;
    }

    private static Collection<KeyValue> under(NavigableMap<Bytes, KeyValue> pairs, Bytes prefix) {
        return pairs.subMap(prefix, prefix.prefixEnd()).values();
    }
}
