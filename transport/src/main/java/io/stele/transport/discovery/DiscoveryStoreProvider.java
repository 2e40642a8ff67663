package io.stele.transport.discovery;

import io.stele.transport.tls.TlsSettings;

/** Connects to a server with etcd's API. It is found by {@code ServiceLoader}, so the server does not depend on it. */
public interface DiscoveryStoreProvider {
    /**
     * Connects, and logs in if a user is given.
     *
     * @param endpoint {@code http://host:port} or {@code https://host:port}
     * @param user {@code name:password}, or null
     * @param tls for an https endpoint
     * @param timeoutNs of each call
     */
    DiscoveryStore open(String endpoint, String user, TlsSettings tls, long timeoutNs);
}
