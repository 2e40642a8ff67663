package io.stele.perf.dev.fencing;

/**
 * The settings of a fencing run.
 *
 * @param runs each has its own lock and resources
 * @param batch the number of locks that one holder process takes
 * @param ttlSeconds of the holder's leases
 * @param pauseMs for how long the holder is paused
 */
public record FencingPlan(int runs, int batch, long ttlSeconds, long pauseMs) {}
