package io.stele.client;

/** What is known about the effect of a request that failed. */
public enum Outcome {
    /** The request had no effect and never will. It is safe to retry. */
    NOT_APPLIED,
    /** The request took effect once, but its result is not available. */
    APPLIED,
    /** The request may have been applied, or may still be. */
    UNKNOWN
}
