package io.stele.transport.client;

import io.stele.transport.tls.TlsContext;
import java.util.Objects;

/**
 * Whether a port takes TLS connections, plaintext ones, or both.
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

    public static PortSecurity tls(TlsContext context) {
        return new PortSecurity(context, false);
    }

    /** For an address that is listed with both {@code http://} and {@code https://}, which etcd allows. */
    public static PortSecurity tlsOrPlaintext(TlsContext context) {
        return new PortSecurity(Objects.requireNonNull(context), true);
    }
}
