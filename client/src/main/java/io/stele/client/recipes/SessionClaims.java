package io.stele.client.recipes;

import io.stele.client.Bytes;
import io.stele.client.ClientView;
import io.stele.client.KeyValue;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** The claims of one session. A key has one claim at a time, and the next begins when that is over. */
final class SessionClaims {
    private record Name(ClientView client, Bytes key) {}

    /** The claim is null while a key that an earlier user of the lease left is being removed. */
    private record Owner(Claim claim, CompletableFuture<Void> over) {}

    private static final Owner NONE = new Owner(null, CompletableFuture.completedFuture(null));

    private final LeaseSession session;
    private final Map<Name, Owner> owners = new LinkedHashMap<>();
    private String whyEnded;

    SessionClaims(LeaseSession session) {
        this.session = session;
    }

    /** Returns a share of the session's claim on the key, and starts a claim if none is active. */
    Share share(ClientView client, Bytes key, Bytes value) {
        Name name = new Name(client, key);
        Owner earlier;
        Claim claim;
        Share share;
        synchronized (this) {
            if (whyEnded != null) {
                throw new RecipeException(RecipeException.Reason.SESSION_EXPIRED, whyEnded);
            }
            earlier = owners.getOrDefault(name, NONE);
            share = earlier.claim == null ? null : earlier.claim.share();
            if (share != null) {
                return share;
            }
            claim = new Claim(ClaimRequest.on(session, client, key, value, earlier.over));
            share = claim.share();
            record(name, new Owner(claim, claim.over));
        }
        if (earlier.claim != null) { // it may be lost without having been released
            var unused = earlier.claim.release();
        }
        claim.place();
        return share;
    }

    /** Returns a share of the claim on the key if that is at the front of its queue, and otherwise null. */
    synchronized Share shareIfHeld(Bytes key) {
        return isHeld(key) ? owners.get(new Name(session.client(), key)).claim.share() : null;
    }

    synchronized boolean isHeld(Bytes key) {
        Claim claim = owners.getOrDefault(new Name(session.client(), key), NONE).claim;
        return claim != null && claim.hasHadTurn() && claim.isValid();
    }

    /** Deletes the session's key, whichever of its calls hold it. */
    CompletableFuture<Void> remove(Bytes key) {
        Name name = new Name(session.client(), key);
        Owner removal = new Owner(null, new CompletableFuture<>());
        Owner earlier;
        synchronized (this) {
            earlier = owners.getOrDefault(name, NONE);
            if (earlier.claim == null) {
                record(name, removal);
            }
        }
        if (earlier.claim != null) {
            earlier.claim.end(Claim.RELEASED, new RecipeException(RecipeException.Reason.WITHDRAWN));
            return earlier.claim.release().thenAccept(existed -> {});
        }
        Cleanup<Void> cleanup = new Cleanup<>(
                session.client(),
                () -> removeInherited(key),
                failure -> Failures.isUnavailable(failure) && session.isLive());
        var unused = CompletableFuture.allOf(earlier.over, cleanup.over).thenRun(() -> removal.over.complete(null));
        return cleanup.first;
    }

    private CompletableFuture<Void> removeInherited(Bytes key) {
        ClientView client = session.client();
        return client.kv().get(key).thenCompose(found -> {
            KeyValue pair = found.first();
            return pair == null || pair.lease() != session.leaseId() || session.isOfOldCluster()
                    ? CompletableFuture.completedFuture(null)
                    : Cleanup.deleteIfCreated(client, key, pair.createRevision());
        });
    }

    private void record(Name name, Owner owner) {
        owners.put(name, owner);
        var unused = owner.over.thenRun(() -> forget(name, owner));
    }

    private synchronized void forget(Name name, Owner owner) {
        owners.remove(name, owner);
    }

    /** The session has ended, and its keys go with its lease. */
    void end(String why) {
        List<Owner> all;
        synchronized (this) {
            whyEnded = why;
            all = List.copyOf(owners.values());
        }
        for (Owner owner : all) {
            if (owner.claim != null) {
                owner.claim.end(why, new RecipeException(RecipeException.Reason.SESSION_EXPIRED, why));
            }
        }
    }
}
