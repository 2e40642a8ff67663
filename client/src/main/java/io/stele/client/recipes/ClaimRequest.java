package io.stele.client.recipes;

import io.stele.client.Bytes;
import io.stele.client.ClientView;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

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
        LeaseSession session,
        CompletableFuture<?> after) {
    /** Bounds how long a key stays if its process dies before moving it. */
    private static final long MOVE_TTL_MAX = 60;

    private static final CompletableFuture<?> NOW = CompletableFuture.completedFuture(null);

    /** A key under a queue's prefix, named after the claim's own lease. */
    static ClaimRequest inQueue(ClientView client, long ttl, Bytes prefix, Bytes value) {
        return onOwnLease(client, ttl, id -> Creation.put(client, WaitQueue.keyOf(prefix, id), value, id, 0), value);
    }

    /** A key on the claim's own lease that is written even if it exists. */
    static ClaimRequest replacing(ClientView client, long ttl, Bytes key, Bytes value) {
        long restoreCount = client.restoreCount();
        Creation creation = id -> client.kv().get(key).thenCompose(found -> {
            if (client.restoreCount() != restoreCount) { // a restored lease is never revoked, so it fences no write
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

    /** A key on the session's lease. */
    static ClaimRequest on(
            LeaseSession session, ClientView client, Bytes key, Bytes value, CompletableFuture<?> after) {
        long ttl = Math.min(MOVE_TTL_MAX, session.ttl());
        return new ClaimRequest(
                client,
                ttl,
                id -> Creation.put(client, key, value, id, 0),
                value,
                Claim.TakenException::new,
                session.isSingleUse(),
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
