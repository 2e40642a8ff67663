package io.stele.perf.lease;

import java.util.List;
import org.HdrHistogram.Histogram;

/**
 * The outcome of a lease run.
 *
 * @param ttl the granted seconds
 * @param grantNs the time to grant all leases and put their keys
 * @param grants their latencies
 * @param burstNs the time to renew all leases once at full speed; 0 if the run stopped before that
 * @param renewals latencies of the periodic renewals, from when each was due
 * @param failedRenewals renewals without a response
 * @param unrenewed leases that expired because no renewal succeeded in time
 * @param expired leases that expired by the end
 * @param pauses the number of pauses of this process
 * @param pausedNs their total length
 * @param beyond delays from the earliest permitted expiry to the observed one
 * @param violations leases that expired too early or too late
 */
public record LeaseResult(
        long ttl,
        long grantNs,
        Histogram grants,
        long burstNs,
        Histogram renewals,
        long failedRenewals,
        long unrenewed,
        long expired,
        int leaderChanges,
        int pauses,
        long pausedNs,
        Histogram beyond,
        List<String> violations) {}
