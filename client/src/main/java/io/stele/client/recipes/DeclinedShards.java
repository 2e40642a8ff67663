package io.stele.client.recipes;

import io.stele.client.Bytes;
import io.stele.client.ClientView;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Tells the other instances of {@link Shards} on which shards this one has failed to start. Without that, the plan
 * would give each of them to this instance again. A decline lasts one TTL, and twice as long after each further
 * failure.
 */
final class DeclinedShards {
    private static final int DOUBLINGS_MAX = 5;

    private record Decline(Registration key, CompletableFuture<Void> timer) {}

    private final ClientView client;
    private final String name;
    private final String id;
    private final Duration ttl;
    private final Map<Integer, Decline> declines = new TreeMap<>();
    private final Map<Integer, Integer> failureCounts = new TreeMap<>();
    private boolean isStopped;

    DeclinedShards(ClientView client, String name, String id, Duration ttl) {
        this.client = client;
        this.name = name;
        this.id = id;
        this.ttl = ttl;
    }

    /** Returns a listener that declines the shard when the given one's {@code onGranted} throws. */
    LeaderLatch.Listener guard(int shard, LeaderLatch.Listener listener) {
        return new LeaderLatch.Listener() {
            @Override
            public void onGranted(LeaderLatch.Term term) {
                try {
                    listener.onGranted(term);
                } catch (Exception | Error e) {
                    decline(shard);
                    throw e;
                }
                onStarted(shard);
            }

            @Override
            public void onRevoked(LeaderLatch.Term term, String why) {
                listener.onRevoked(term, why);
            }
        };
    }

    private synchronized void onStarted(int shard) {
        failureCounts.remove(shard);
    }

    private synchronized void decline(int shard) {
        if (isStopped || client.isClosed() || declines.containsKey(shard)) {
            return;
        }
        int doublings = Math.min(DOUBLINGS_MAX, failureCounts.merge(shard, 1, Integer::sum) - 1);
        Registration key = Registration.start(client, ShardKeys.declines(name, shard), id, Bytes.EMPTY, ttl);
        CompletableFuture<Void> timer = Internals.scheduler(client).delay(ttl.toNanos() << doublings);
        declines.put(shard, new Decline(key, timer));
        Internals.beforeClose(client, () -> timer.cancel(false), timer);
        var unused = timer.thenCompose(passed -> key.stop()).thenRun(() -> forget(shard));
    }

    private synchronized void forget(int shard) {
        declines.remove(shard);
    }

    /** Completes when it has tried to remove all keys. */
    synchronized CompletableFuture<Void> stop() {
        isStopped = true;
        declines.values().forEach(decline -> decline.timer.cancel(false));
        return CompletableFuture.allOf(
                declines.values().stream().map(decline -> decline.key.stop()).toArray(CompletableFuture<?>[]::new));
    }
}
