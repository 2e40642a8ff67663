package io.stele.transport.source;

import io.stele.transport.tls.TlsSettings;

/** Opens sources of one kind; found by {@code ServiceLoader}, so that whoever reads need not know what there is. */
public interface KeySourceProvider {
    /** What it is called on the command line. */
    String name();

    /**
     * Connects and pins a revision.
     *
     * @param endpoint {@code http://host:port} or {@code https://host:port}
     * @param user {@code name:password}, or null
     * @param revision which one to read; 0: the newest
     * @param tls the CA and client certificate for an https endpoint
     */
    KeySource open(String endpoint, String user, long revision, TlsSettings tls);
}
