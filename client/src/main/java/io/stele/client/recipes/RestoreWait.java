package io.stele.client.recipes;

import io.stele.client.ClientView;
import java.time.Duration;

/**
 * Keeps a latch from leading for one TTL after a restore. The restored cluster may lack the key of a leader that has
 * not noticed the restore, and that leader's term ends within this time.
 */
final class RestoreWait {
    private final ClientView client;
    private final long ttlNs;
    private long restoreCount;
    private long endNs;

    RestoreWait(ClientView client, Duration ttl) {
        this.client = client;
        ttlNs = ttl.toNanos();
        restoreCount = client.restoreCount();
        endNs = Internals.scheduler(client).nanoTime();
    }

    synchronized long remainingNs() {
        long nowNs = Internals.scheduler(client).nanoTime();
        long count = client.restoreCount();
        if (count != restoreCount) {
            restoreCount = count;
            endNs = nowNs + ttlNs;
        }
        return Math.max(0, endNs - nowNs);
    }
}
