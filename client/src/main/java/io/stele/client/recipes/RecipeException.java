package io.stele.client.recipes;

/** A recipe failed because of the state of its lock, election or barrier. */
public final class RecipeException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Why the recipe failed. */
    public enum Reason {
        /** The call would wait for ever, because the caller holds the other side of the {@link ReadWriteLock}. */
        LOCKED("mutex: Locked by another session"),
        /** The session's lease expired or was revoked. */
        SESSION_EXPIRED("mutex: session is expired"),
        /** The session is no longer the leader. */
        NOT_LEADER("election: not leader"),
        NO_LEADER("election: no leader"),
        /** The barrier is already held. */
        HELD("barrier: already held"),
        /** The double barrier is full. */
        TOO_MANY("too many clients"),
        /** Every attempt of an {@link Stm} transaction conflicted with other writes. */
        CONFLICT("stm: too many conflicts"),
        /** The participant left the double barrier while this call was waiting to enter it. */
        WITHDRAWN("withdrawn by another call of the session"),
        /** A condition of {@link Stm#require} does not hold, as after the loss of a lock. Nothing was written. */
        NOT_HELD("stm: a required condition does not hold");

        private final String text;

        Reason(String text) {
            this.text = text;
        }
    }

    private final Reason reason;

    RecipeException(Reason reason) {
        super(reason.text);
        this.reason = reason;
    }

    /** The message stays etcd's; the cause has the details. */
    RecipeException(Reason reason, String details) {
        super(reason.text, new IllegalStateException(details));
        this.reason = reason;
    }

    /** The cause as a constant, so that a caller need not examine the message. */
    public Reason reason() {
        return reason;
    }
}
