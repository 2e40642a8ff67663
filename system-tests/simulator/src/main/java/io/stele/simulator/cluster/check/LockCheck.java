package io.stele.simulator.cluster.check;

import io.stele.simulator.Violation;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks fencing tokens: a client that acquires the lock has a higher token than every client that held it before the
 * request. A protected resource can then reject holders that have lost the lock unknowingly.
 */
public final class LockCheck {
    private record Taken(long leaseId, long token, long returnedNs) {}

    private final List<Taken> acquisitions = new ArrayList<>();

    /** A client acquired the lock, with a request and a reply at these times. */
    public void onTaken(long leaseId, long token, long askedNs, long returnedNs) {
        for (Taken before : acquisitions) {
            if (before.returnedNs < askedNs && before.token >= token) {
                throw new Violation(
                        "lock",
                        "lease " + leaseId + " has the lock with token " + token + ", which lease " + before.leaseId
                                + " had with token " + before.token + " before");
            }
        }
        acquisitions.add(new Taken(leaseId, token, returnedNs));
    }
}
