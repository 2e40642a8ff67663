package io.stele.client.recipes;

import io.stele.client.Bytes;
import io.stele.client.ClientView;
import io.stele.client.Compare;
import io.stele.transport.codec.CompareResult;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/**
 * The key that a {@link Claim} is to create.
 *
 * @param ttl of the claim's own lease, in seconds
 * @param key the name, given the ID of that lease
 * @param conditions of the creation, given the name
 * @param refusal the failure if they do not hold
 * @param isOnOwnLease whether the key stays on the claim's own lease
 * @param session the lease that the key ends up on, or null. With {@code isOnOwnLease}, it is the own lease.
 * @param after completes normally when an earlier claim can no longer write the key
 */
record ClaimRequest(
        ClientView client,
        long ttl,
        LongFunction<Bytes> key,
        Bytes value,
        Function<Bytes, List<Compare>> conditions,
        Supplier<RuntimeException> refusal,
        boolean isOnOwnLease,
        LeaseSession session,
        CompletableFuture<?> after) {
    /** Bounds how long a key stays if its process dies before moving it. */
    private static final long MOVE_TTL_MAX = 60;

    private static final CompletableFuture<?> NOW = CompletableFuture.completedFuture(null);

    /** A key under a queue's prefix, named after the claim's own lease. */
    static ClaimRequest inQueue(ClientView client, long ttl, Bytes prefix, Bytes value) {
        return new ClaimRequest(
                client,
                ttl,
                id -> WaitQueue.keyOf(prefix, id),
                value,
                ClaimRequest::isAbsent,
                ClaimRequest::retry,
                true,
                null,
                NOW);
    }

    /** A key on the claim's own lease that is written if the conditions hold, even if it exists. */
    static ClaimRequest when(ClientView client, long ttl, Bytes key, Bytes value, List<Compare> conditions) {
        return new ClaimRequest(
                client, ttl, id -> key, value, name -> conditions, ClaimRequest::retry, true, null, NOW);
    }

    /** A key on the session's lease. */
    static ClaimRequest on(
            LeaseSession session, ClientView client, Bytes key, Bytes value, CompletableFuture<?> after) {
        long ttl = Math.min(MOVE_TTL_MAX, session.ttl());
        return new ClaimRequest(
                client,
                ttl,
                id -> key,
                value,
                ClaimRequest::isAbsent,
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
                id -> key,
                Bytes.EMPTY,
                ClaimRequest::isAbsent,
                refusal,
                false,
                null,
                after);
    }

    private static RuntimeException retry() {
        return new Claim.LostException("another client was first");
    }

    private static List<Compare> isAbsent(Bytes key) {
        return List.of(Compare.createRevision(key, CompareResult.EQUAL, 0));
    }
}
