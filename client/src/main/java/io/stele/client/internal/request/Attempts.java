package io.stele.client.internal.request;

import io.stele.client.internal.Initializer;
import io.stele.transport.dial.ServerIdentity;

/** Where the current attempt of a {@link Request} went, and what the earlier ones mean for the next. */
public final class Attempts {
    private ServerIdentity server;
    private Authenticator.Token authToken;
    private int backoffCount;
    private int tokenRefreshCount;
    private boolean hasFailed;
    private boolean isLost;
    private boolean isUncertain;

    void reset() {
        backoffCount = 0;
        tokenRefreshCount = 0;
        hasFailed = false;
        isUncertain = false;
    }

    @Initializer
    public void begin(ServerIdentity target, Authenticator.Token token) {
        server = target;
        authToken = token;
        isLost = false;
    }

    /** The current attempt has ended without the server's refusal, so the next one needs no backoff. */
    public void onLost() {
        isLost = true;
    }

    void onFailed(boolean mayHaveBeenApplied) {
        hasFailed = true;
        isUncertain |= mayHaveBeenApplied;
    }

    /** Returns the number of earlier backoffs. */
    int countBackoff() {
        return backoffCount++;
    }

    /** Returns false once the request has had its share of new tokens. */
    boolean tryRefreshToken() {
        return tokenRefreshCount++ < Authenticator.REFRESHES_MAX;
    }

    public ServerIdentity server() {
        return server;
    }

    Authenticator.Token authToken() {
        return authToken;
    }

    public boolean isFirst() {
        return !hasFailed;
    }

    boolean isLost() {
        return isLost;
    }

    /** Whether an earlier attempt may have been applied without its reply arriving. */
    boolean isUncertain() {
        return isUncertain;
    }
}
