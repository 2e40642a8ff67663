package io.stele.client;

/**
 * The progress of a client's watches.
 *
 * @param revision all events up to this revision have been delivered
 * @param isSynced whether all watches have passed their start revision and caught up with the member
 */
public record WatchProgress(long revision, boolean isSynced) {}
