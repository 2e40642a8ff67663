package io.stele.perf.kubernetes;

/**
 * The Kubernetes workload for one server.
 *
 * @param prefix of all resources
 * @param objects of all resources together
 * @param valueLength bytes of an object
 * @param watchers of pods; events have one
 * @param inFlight concurrent writes
 * @param pageLimit objects per page of a paged list
 * @param lists of each kind, run without other load
 * @param firstLease of the consecutive lease IDs
 * @param compacts whether the run may compact the whole store
 */
public record ObjectPlan(
        String prefix,
        int objects,
        int valueLength,
        int watchers,
        int inFlight,
        int pageLimit,
        int lists,
        long firstLease,
        boolean compacts) {}
