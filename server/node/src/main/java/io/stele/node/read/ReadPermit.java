package io.stele.node.read;

import io.stele.machine.auth.Principal;
import io.stele.machine.auth.ReadableKeys;
import io.stele.transport.server.port.Caller;

/**
 * The node's decision that I/O threads may answer one caller's reads of these keys. It holds within one view, and only
 * while the node renews it, because a token can expire without a log entry.
 */
public final class ReadPermit {
    private final Caller caller;
    private final Principal principal;
    private final ReadableKeys keys;
    private volatile long expiresNs;

    /** It is not valid before {@link #renew}. */
    public ReadPermit(Caller caller, Principal principal, ReadableKeys keys, long nowNs) {
        this.caller = caller;
        this.principal = principal;
        this.keys = keys;
        expiresNs = nowNs;
    }

    public Caller caller() {
        return caller;
    }

    public Principal principal() {
        return principal;
    }

    public void renew(long untilNs) {
        expiresNs = untilNs;
    }

    public boolean isExpired(long nowNs) {
        return nowNs - expiresNs >= 0;
    }

    ReadableKeys keys() {
        return keys;
    }
}
