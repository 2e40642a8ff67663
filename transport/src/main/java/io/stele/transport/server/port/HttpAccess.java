package io.stele.transport.server.port;

import java.util.List;

/**
 * The origins and host names that the HTTP routes accept. They restrain only browsers, since other clients can forge
 * both headers.
 *
 * @param origins the origins that may send cross-origin requests; {@code *} for all
 * @param hosts the accepted Host headers, against DNS rebinding; {@code *} for all. If it is empty, only browsers that
 *     use a name that the member does not advertise are refused.
 * @param servesJson whether the v3 API is served as JSON
 */
public record HttpAccess(List<String> origins, List<String> hosts, boolean servesJson) {
    private static final String ALL = "*";

    /** Unlike in etcd, the pages of other sites have no access. */
    public static final HttpAccess DEFAULT = new HttpAccess(List.of(), List.of(), true);

    public HttpAccess {
        origins = List.copyOf(origins);
        hosts = List.copyOf(hosts);
    }

    /** The Access-Control-Allow-Origin value for this origin, which may be null; null if it is not allowed. */
    public String allowedOrigin(String origin) {
        if (origins.contains(ALL)) {
            return ALL;
        }
        return origin != null && origins.contains(origin) ? origin : null;
    }

    /** Whether the list of hosts is empty, or accepts this Host header. */
    public boolean knowsHost(String host) {
        return hosts.isEmpty() || hosts.contains(ALL) || hosts.contains(host);
    }
}
