package io.stele.perf.lease;

import java.nio.charset.StandardCharsets;
import java.util.Locale;

/**
 * The settings of a lease run.
 *
 * @param firstId of the consecutive lease IDs
 * @param leases each has one key
 * @param ttl in seconds
 * @param connections shared by the leases
 * @param inFlight the limit of concurrent requests
 * @param seconds for how long the leases are kept alive, unless leaders are killed
 * @param kills of the leader while the leases are kept alive
 * @param graceMs by how much a lease may outlive its TTL
 */
public record LeasePlan(
        String prefix,
        long firstId,
        int leases,
        long ttl,
        int connections,
        int inFlight,
        int seconds,
        int kills,
        int killEverySeconds,
        long graceMs) {
    byte[] key(int number) {
        return String.format(Locale.ROOT, "%s%010d", prefix, number).getBytes(StandardCharsets.US_ASCII);
    }

    int number(String key) {
        return Integer.parseInt(key.substring(prefix.length()));
    }
}
