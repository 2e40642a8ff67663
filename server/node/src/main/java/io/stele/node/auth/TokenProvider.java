package io.stele.node.auth;

import io.stele.machine.auth.Principal;
import io.stele.protocol.ApiError;
import java.util.function.Consumer;

/** One type of token. Belongs to the node thread. */
sealed interface TokenProvider permits SimpleTokens, JwtTokens {
    /** Issues a token to a user whose password was correct at this auth revision. */
    void issue(String user, long authRevision, TokenResult onResult);

    /** Makes a token invalid on all members. Calls back with null if it is, also if it was invalid before. */
    void revoke(String token, long nowNs, Consumer<ApiError> onResult);

    /** The token's principal; null if the token is invalid, or not known to be valid before {@link #verify}. */
    Principal principal(String token, long nowNs);

    /** How long a token that {@link #principal} has just accepted is sure to stay valid, unless the state changes. */
    long remainingNs(String token);

    /** Whether {@link #verify} may change the answer of {@link #principal}. */
    boolean needsVerification(String token);

    /** Does the slow part of checking a token, and then calls back on the node thread. */
    void verify(String token, Runnable onVerified);

    /** Whether the token shows that this member has not yet applied the state in which it was issued. */
    boolean isAhead(String token);

    void onTick(long nowNs);
}
