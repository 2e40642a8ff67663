package io.stele.client.internal.connection;

import io.stele.client.ReplyHandler;
import io.stele.client.internal.codec.PooledBuffer;
import io.stele.client.internal.request.Authenticator;
import org.jspecify.annotations.Nullable;

/**
 * One slot of a connection's {@link PendingRequests}. The caller takes it. Once the network thread has seen the
 * request, only that thread touches the slot, so a reply, a timeout and a lost connection cannot race.
 */
final class Pending {
    enum Kind {
        READ,
        WRITE,
        /** A probe or a request for a read index. */
        PROBE,
        /** The connection's own question, in a reserved slot. */
        RESERVED
    }

    long correlationId;
    Kind kind = Kind.READ;

    @Nullable
    ReplyHandler handler;

    long token;
    Authenticator.Token authToken = Authenticator.Token.NONE;
    int length;
    boolean isSent;
    boolean wasUsed;
    long sentNs;
    long deadlineNs;

    /** The number of the probe that a linearizable get follows; otherwise 0. */
    long probeNumber;

    /** Whether the result needs the {@link ReadConfirmer}'s verdict. */
    boolean needsVerdict;

    /**
     * The last frame of such a result, while it is in {@link UnconfirmedResults}; null until the slot has needed it.
     */
    @Nullable
    PooledBuffer result;

    int resultLength;

    /** How long the member may be silent before this request goes to the leader. */
    long patienceNs = Long.MAX_VALUE;

    Pending(int slot) {
        correlationId = slot;
    }

    boolean isWrite() {
        return kind == Kind.WRITE;
    }

    boolean isProbe() {
        return kind == Kind.PROBE;
    }
}
