package io.stele.client;

import io.stele.client.SteleException.Status;

/**
 * Why a watch ended.
 *
 * @param status the kind of failure; for {@link Cause#REFUSED}, the one that the server has sent
 * @param text a one-line description
 * @param compactRevision for {@link Cause#COMPACTED}, the oldest revision that can still be watched; 0 after a
 *     restore
 */
public record WatchEnd(Cause cause, Status status, String text, long compactRevision) {
    /** The category of the reason. */
    public enum Cause {
        /** The watch was closed, or its listener threw an exception. */
        CANCELED,
        /**
         * Undelivered events were compacted, or the cluster {@linkplain WatchEnd#isRestore was restored}. Read the keys
         * again and watch from the following revision.
         */
        COMPACTED,
        /** The server rejected or ended the watch, for example for lack of permission or of an index. */
        REFUSED,
        /** The client was closed. */
        CLOSED
    }

    /** Whether the cluster was restored or replaced, so that delivered events may have been undone. */
    public boolean isRestore() {
        return cause == Cause.COMPACTED && compactRevision == 0;
    }

    /** Returns the reason as an exception. */
    public SteleException toException() {
        return SteleException.of(status, Outcome.NOT_APPLIED, text);
    }
}
