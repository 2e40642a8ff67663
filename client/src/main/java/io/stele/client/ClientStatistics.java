package io.stele.client;

/**
 * The load of a client at one moment. See {@link SteleClient#statistics}.
 *
 * @param requestsInFlight the requests that count towards {@link ClientContext#inFlightMax}
 * @param bytesInFlight their length, which counts towards {@link ClientContext#inFlightBytesMax}
 * @param requestsQueued the requests that wait for capacity or a connection
 * @param retries how often a request has been sent again, since the client connected
 * @param watchLag the revisions by which the slowest watch trails the highest one that the client has seen; a watch
 *     without events learns its revision every few seconds
 */
public record ClientStatistics(
        int requestsInFlight, long bytesInFlight, int requestsQueued, long retries, long watchLag) {}
