package io.stele.simulator.workload;

import io.stele.transport.server.port.Caller;

/**
 * The credentials that a simulated client sends.
 *
 * @param user empty for an anonymous client
 * @param token empty if the user is the common name of a client certificate
 * @param loginFrom the token was issued after this log index
 * @param loginTo and at or before this one
 */
public record Identity(String user, String token, long loginFrom, long loginTo) {
    public static final Identity ANONYMOUS = certificate("");
    public static final Identity ROOT = certificate("root");

    public static Identity certificate(String user) {
        return new Identity(user, "", 0, 0);
    }

    public boolean hasToken() {
        return !token.isEmpty();
    }

    public Caller caller() {
        return new Caller(token, hasToken() ? "" : user, "", false);
    }
}
