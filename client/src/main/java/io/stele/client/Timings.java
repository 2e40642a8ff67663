package io.stele.client;

/**
 * The latency of a request by stage, in nanoseconds, on the member that executed it: for writes, the leader.
 *
 * @param queuedNs time in the member's request queue
 * @param durableNs time until the write was committed, or the read index confirmed
 * @param appliedNs time until the write was applied, or the first pairs read
 * @param repliedNs time until the end of the reply was passed to the network
 */
public record Timings(long queuedNs, long durableNs, long appliedNs, long repliedNs) {}
