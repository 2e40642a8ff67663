package io.stele.transport.server.port;

import java.util.concurrent.TimeUnit;

/**
 * Remembers that the node has accepted a connection's credentials. Without that, a request is buffered and decoded only
 * up to {@link #UNCHECKED_LENGTH_MAX}. It grants nothing: the node still authorizes each request.
 */
public final class Clearance {
    /** Enough for any login. */
    public static final int UNCHECKED_LENGTH_MAX = 16 * 1024;

    /** For this long after a revocation, a client can still make the member buffer requests that it then denies. */
    private static final long VALID_NS = TimeUnit.SECONDS.toNanos(10);

    private String credentials;
    private long grantedNs;

    public void grant(String accepted, long nowNs) {
        credentials = accepted;
        grantedNs = nowNs;
    }

    public boolean covers(String presented, long nowNs) {
        return presented.equals(credentials) && nowNs - grantedNs < VALID_NS;
    }
}
