package io.stele.client.recipes;

import io.stele.client.Bytes;
import io.stele.client.ClientView;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The key that a {@link Claim} is to create.
 *
 * @param ttl of the claim's own lease, in seconds
 * @param value what the creation writes
 * @param refusal the failure if the key turns out to be another's
 * @param isOnOwnLease whether the key stays on the claim's own lease
 * @param session the lease that the key ends up on, or null. With {@code isOnOwnLease}, it is the own lease.
 * @param after completes normally when an earlier claim can no longer write the key
 */
record ClaimRequest(
        ClientView client,
        long ttl,
        Creation creation,
        Bytes value,
        Supplier<RuntimeException> refusal,
        boolean isOnOwnLease,
        @Nullable LeaseSession session,
        CompletableFuture<?> after) {
    /** Bounds how long a key stays if its process dies before moving it. */
    private static final long MOVE_TTL_MAX = 60;

    static final CompletableFuture<?> NOW = CompletableFuture.completedFuture(null);

    /** A key under a queue's prefix, named after the claim's own lease. */
    static ClaimRequest inQueue(ClientView client, long ttl, Bytes prefix, String suffix, Bytes value) {
        return onOwnLease(
                client,
                ttl,
                id -> Creation.put(client, WaitQueue.keyOf(prefix, id).plus(suffix), value, id, 0),
                value);
    }

    /** A key on the claim's own lease that is written even if it exists. */
    static ClaimRequest replacing(ClientView client, long ttl, Bytes key, Bytes value) {
        long restoreCount = client.restoreCount();
        Creation creation = id -> client.kv().get(key).thenCompose(found -> {
            if (client.restoreCount() != restoreCount) { // a restored lease is never revoked, so it voids no write
                throw new Claim.LostException("the cluster was restored");
            }
            return Creation.put(
                    client,
                    key,
                    value,
                    id,
                    found.first() == null ? 0 : found.first().modRevision());
        });
        return onOwnLease(client, ttl, creation, value);
    }

    static ClaimRequest onOwnLease(ClientView client, long ttl, Creation creation, Bytes value) {
        return new ClaimRequest(client, ttl, creation, value, ClaimRequest::retry, true, null, NOW);
    }

    /**
     * A key under a queue's prefix and on the session's lease. No other claim has its name, which is etcd's only for
     * the one claim of a single-use session.
     */
    static ClaimRequest on(
            LeaseSession session, ClientView client, Bytes prefix, Bytes value, CompletableFuture<?> after) {
        boolean isOnlyUse = session.takeSingleUse();
        String suffix = isOnlyUse && !session.isAdopted()
                ? ""
                : "-" + Long.toHexString(Internals.scheduler(client).random(0, Long.MAX_VALUE));
        Bytes key = WaitQueue.keyOf(prefix, session.leaseId()).plus(suffix);
        return new ClaimRequest(
                client,
                Math.min(MOVE_TTL_MAX, session.ttl()),
                id -> Creation.put(client, key, value, id, 0),
                value,
                ClaimRequest::retry,
                isOnlyUse,
                session,
                after);
    }

    /** A key without a lease. */
    static ClaimRequest permanent(
            ClientView client, Bytes key, Supplier<RuntimeException> refusal, CompletableFuture<?> after) {
        return new ClaimRequest(
                client,
                LeaseSession.TTL_UNKNOWN,
                id -> Creation.put(client, key, Bytes.EMPTY, id, 0),
                Bytes.EMPTY,
                refusal,
                false,
                null,
                after);
    }

    private static RuntimeException retry() {
        return new Claim.LostException("another client was first");
    }
}
