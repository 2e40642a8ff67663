package io.stele.transport.server.port;

/**
 * The operator's settings for the front ends that serve etcd's protocols.
 *
 * @param bcryptCost the cost of password hashes; each step doubles the work
 * @param enableV2 whether etcd's v2 API is served
 * @param streamsMax the limit of open calls on one gRPC connection
 * @param keepaliveMinMs a gRPC client that pings more often is disconnected
 * @param keepaliveIntervalMs a gRPC connection is pinged after this long without traffic
 * @param keepaliveTimeoutMs a pinged connection is closed unless it responds within this time
 * @param http the allowed origins and hosts for HTTP
 * @param measuresCalls whether call durations are recorded
 */
public record FrontEndSettings(
        int bcryptCost,
        boolean enableV2,
        int streamsMax,
        long keepaliveMinMs,
        long keepaliveIntervalMs,
        long keepaliveTimeoutMs,
        HttpAccess http,
        boolean measuresCalls) {
    /** etcd's defaults, except for the stream limit, which in etcd is four billion. */
    public static final FrontEndSettings DEFAULT =
            new FrontEndSettings(10, false, 10_000, 5_000, 7_200_000, 20_000, HttpAccess.DEFAULT, false);
}
