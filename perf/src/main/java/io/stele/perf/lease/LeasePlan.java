package io.stele.perf.lease;

/**
 * The settings of a lease run.
 *
 * @param leases each has one key
 * @param ttl in seconds
 * @param connections shared by the leases
 * @param inFlight the limit of concurrent requests
 * @param seconds for how long the leases are kept alive, unless leaders are killed
 * @param kills of the leader while the leases are kept alive
 * @param graceMs by how much a lease may outlive its TTL
 */
public record LeasePlan(
        int leases,
        long ttl,
        int connections,
        int inFlight,
        int seconds,
        int kills,
        int killEverySeconds,
        long graceMs) {}
