package io.stele.client.recipes;

import io.stele.client.Bytes;
import io.stele.client.ClientView;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The claims of one session, from their start until they are over. They end with the session. */
final class SessionClaims {
    private record Use(Bytes prefix, Attempt attempt) {}

    private final LeaseSession session;
    private final Map<Claim, Use> claims = new LinkedHashMap<>();
    private final Map<Claim, Thread> receivers = new HashMap<>();
    private @Nullable String whyEnded;

    SessionClaims(LeaseSession session) {
        this.session = session;
    }

    /** Starts a claim on a new key under the prefix. */
    Claim start(Attempt attempt, ClientView client, Bytes prefix, Bytes value) {
        return start(attempt, prefix, ClaimRequest.on(session, client, prefix, value, ClaimRequest.NOW));
    }

    /** For keys that are counted. The new one never stands beside one that a call of the session has given up. */
    Claim startAfterWithdrawals(Attempt attempt, Bytes prefix) {
        CompletableFuture<?> gone = ClaimRequest.NOW;
        for (Claim earlier : under(prefix, true)) {
            var unused = earlier.release();
            gone = CompletableFuture.allOf(gone, earlier.over);
        }
        return start(attempt, prefix, ClaimRequest.on(session, session.client(), prefix, Bytes.EMPTY, gone));
    }

    private Claim start(Attempt attempt, Bytes prefix, ClaimRequest request) {
        Claim claim = new Claim(request);
        synchronized (this) {
            if (whyEnded != null) {
                throw new RecipeException(RecipeException.Reason.SESSION_EXPIRED, whyEnded);
            }
            claims.put(claim, new Use(prefix, attempt));
        }
        var unused = claim.over.thenRun(() -> forget(claim));
        claim.place();
        return claim;
    }

    /** The oldest claim under the prefix that is held or waited for, or null. */
    @Nullable
    Claim firstActive(Bytes prefix) {
        return under(prefix, false).stream().findFirst().orElse(null);
    }

    /** The current thread has waited for the claim, and now holds it. */
    synchronized void onReceived(Claim claim) {
        if (claims.containsKey(claim)) {
            receivers.put(claim, Thread.currentThread());
        }
    }

    /** Whether the current thread has received a claim under the prefix that is still held. */
    synchronized boolean hasReceived(Bytes prefix) {
        return under(prefix, false).stream()
                .anyMatch(claim -> Thread.currentThread().equals(receivers.get(claim)));
    }

    private synchronized List<Claim> under(Bytes prefix, boolean isGivenUp) {
        return claims.entrySet().stream()
                .filter(each -> each.getValue().prefix.equals(prefix))
                .filter(each -> isGivenUp
                        == (each.getKey().hasEnded() || each.getValue().attempt.hasCallFailed()))
                .map(Map.Entry::getKey)
                .toList();
    }

    private synchronized void forget(Claim claim) {
        claims.remove(claim);
        receivers.remove(claim);
    }

    /** The session has ended, and its keys go with its lease. */
    void end(String why) {
        List<Claim> all;
        synchronized (this) {
            whyEnded = why;
            all = List.copyOf(claims.keySet());
        }
        all.forEach(claim -> claim.end(why, new RecipeException(RecipeException.Reason.SESSION_EXPIRED, why)));
    }
}
