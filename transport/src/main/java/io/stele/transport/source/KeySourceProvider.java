package io.stele.transport.source;

import io.stele.transport.tls.TlsSettings;

/** Opens sources of one kind. It is found by {@code ServiceLoader}, so the server does not depend on it. */
public interface KeySourceProvider {
    /** The source's name on the command line. */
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

    /** Opens a member, to follow its cluster. It connects at the first call. */
    SourceMember openMember(String endpoint, String user, TlsSettings tls);
}
