package io.stele.node.auth;

import io.stele.protocol.ApiError;

/** Receives the outcome of a login or of a token entry, on the node thread. */
@FunctionalInterface
public interface TokenResult {
    /** Exactly one of the two is null. */
    void accept(String token, ApiError error);
}
