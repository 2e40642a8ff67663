package io.stele.machine.auth;

import io.stele.machine.record.AuthRecord;

/** Read access to the {@link TokenTable}. */
public interface TokensView {
    /** Rises whenever a token is renewed or removed. Not replicated. */
    long changeCount();

    long count();

    /** Whether the tokens take over half of the places for them. */
    boolean isCrowded();

    /** Null if there is no such token. */
    AuthRecord.Token find(long issuedIndex);

    /** The lowest renewal index of any token; {@link Long#MAX_VALUE} if there is no token. */
    long oldestRenewedIndex();
}
