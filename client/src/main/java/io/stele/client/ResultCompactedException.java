package io.stele.client;

import io.stele.protocol.codec.ErrorCode;

/**
 * A write has run, but its reply was lost, and the history was compacted before the client could ask again. Only the
 * keys and values of its result are missing. The outcome is {@link Outcome#APPLIED} if the write has changed a key, and
 * {@link Outcome#NOT_APPLIED} if not.
 */
public final class ResultCompactedException extends SteleException {
    private static final long serialVersionUID = 1L;

    private final boolean succeeded;
    private final long revision;

    ResultCompactedException(Outcome outcome, boolean succeeded, long revision) {
        super(
                ErrorCode.OUT_OF_RANGE,
                Reason.RESULT_LOST,
                outcome,
                "the write has " + (outcome == Outcome.APPLIED ? "made" : "changed nothing at") + " revision "
                        + revision
                        + (succeeded ? "" : ", and a comparison did not hold")
                        + "; its reply was lost, and the keys and values in it have been compacted");
        this.succeeded = succeeded;
        this.revision = revision;
    }

    /** Whether the transaction's comparisons held. True for any other write. */
    public boolean succeeded() {
        return succeeded;
    }

    /** The revision that the header of the result would have had. */
    public long revision() {
        return revision;
    }
}
