package io.stele.client.recipes;

import java.util.concurrent.CompletableFuture;

/**
 * One call's hold on a {@link Claim}. The calls of a session that name the same key have a share each, and the key
 * stays until the last is released. So no call can take the key from another by timing out or unlocking.
 */
final class Share {
    final Claim claim;

    /** Completes with the reason if the claim ends before this share is released. */
    final CompletableFuture<String> lost = new CompletableFuture<>();

    /** Completes at the same time, with the failure for a call that still waits. */
    final CompletableFuture<Throwable> failure = new CompletableFuture<>();

    private volatile boolean isReleased;

    Share(Claim claim) {
        this.claim = claim;
    }

    boolean isValid() {
        return !isReleased && claim.isValid();
    }

    /** Returns whether the key still existed, as far as is known. May be repeated. */
    CompletableFuture<Boolean> release() {
        return release(false, null);
    }

    /**
     * @param endsAll whether the key is deleted even if other shares remain
     * @param settlement replaces the deletion; may be null
     */
    CompletableFuture<Boolean> release(boolean endsAll, Settlement settlement) {
        isReleased = true;
        return claim.release(this, endsAll, settlement);
    }

    void onLost(String why, Throwable cause) {
        Internals.scheduler(claim.client()).complete(failure, cause);
        Internals.scheduler(claim.client()).complete(lost, why);
    }
}
