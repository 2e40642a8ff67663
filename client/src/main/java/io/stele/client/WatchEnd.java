package io.stele.client;

/**
 * Why a watch ended.
 *
 * @param text a one-line description
 * @param compactRevision for {@link Cause#COMPACTED}, the oldest revision that can still be watched
 */
public record WatchEnd(Cause cause, String text, long compactRevision) {
    /** The category of the reason. */
    public enum Cause {
        /** The watch was closed, or its listener threw an exception. */
        CANCELED,
        /** Undelivered events were compacted. Read the keys again and watch from the following revision. */
        COMPACTED,
        /** The server rejected or ended the watch, for example for lack of permission or of an index. */
        REFUSED,
        /** The client was closed. */
        CLOSED
    }
}
