package io.stele.transport.server.port;

import io.stele.transport.tls.TlsContext;

/**
 * Whether a port takes TLS connections, plaintext ones, or both. As in etcd, an address may be listed with both
 * {@code http://} and {@code https://}.
 *
 * @param tls null for a port without TLS
 */
public record PortSecurity(TlsContext tls, boolean allowsPlaintext) {
    public static final PortSecurity PLAINTEXT = new PortSecurity(null, true);

    public PortSecurity {
        if (tls == null && !allowsPlaintext) {
            throw new IllegalArgumentException("a TLS port needs a TLS context");
        }
    }
}
