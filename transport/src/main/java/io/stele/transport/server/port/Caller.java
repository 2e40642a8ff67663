package io.stele.transport.server.port;

import io.stele.protocol.RequestFrame;
import io.stele.protocol.TraceParent;
import io.stele.protocol.codec.LeaseKeepAliveRequestDecoder;
import java.util.Objects;
import org.agrona.DirectBuffer;

/**
 * What the transport knows about the sender of a request. Absent values are empty strings.
 *
 * @param token the authentication token as the client sent it, not yet verified
 * @param certificateName the common name of a client certificate that was verified under {@code --client-cert-auth}
 * @param address the client's {@code host:port}, or {@code unix} for a Unix domain socket
 * @param isPeerPort whether the request arrived on the peer port
 * @param hasCertificate whether the client has presented a verified certificate, even one that names no user
 * @param trace the span that the request continues, or null
 */
public record Caller(
        String token,
        String certificateName,
        String address,
        boolean isPeerPort,
        boolean hasCertificate,
        TraceParent trace) {
    public static final Caller ANONYMOUS = new Caller("", "", "", false);

    /** The member's own health checks and metrics pages, not a read's probe. No connection has this address. */
    public static final Caller PROBE = new Caller("", "", "probe", false);

    public Caller {
        Objects.requireNonNull(token, "token");
        Objects.requireNonNull(certificateName, "certificateName");
        Objects.requireNonNull(address, "address");
    }

    public Caller(String token, String certificateName, String address, boolean isPeerPort) {
        this(token, certificateName, address, isPeerPort, !certificateName.isEmpty());
    }

    public Caller(String token, String certificateName, String address, boolean isPeerPort, boolean hasCertificate) {
        this(token, certificateName, address, isPeerPort, hasCertificate, null);
    }

    public boolean isProbe() {
        return address.equals(PROBE.address) && equals(PROBE); // a quick test first, since this runs for every request
    }

    /** Whether this caller's request goes ahead of those that wait for the node: a keep-alive or a probe. */
    public boolean isUrgent(DirectBuffer request, int offset) {
        return RequestFrame.templateId(request, offset) == LeaseKeepAliveRequestDecoder.TEMPLATE_ID || isProbe();
    }

    /** What names its user, if it has one: the token, or else the name in the certificate. */
    public String credentials() {
        return token.isEmpty() ? certificateName : token;
    }

    /** Its address without the port. */
    public String host() {
        int colon = address.lastIndexOf(':');
        return colon < 0 ? address : address.substring(0, colon);
    }

    /** This caller with another token; this instance if the token is the same. */
    public Caller withToken(String value) {
        return token.equals(value)
                ? this
                : new Caller(value, certificateName, address, isPeerPort, hasCertificate, trace);
    }

    /** This caller in another span, or with null in none; this instance if that changes nothing. */
    public Caller withTrace(TraceParent value) {
        return Objects.equals(trace, value)
                ? this
                : new Caller(token, certificateName, address, isPeerPort, hasCertificate, value);
    }

    /** Omits the token, which must not reach a log. */
    @Override
    public String toString() {
        return certificateName.isEmpty() ? address : address + " (CN " + certificateName + ")";
    }

    /** Written out, because linking the generated methods of a process's first record delays a request. */
    @Override
    public boolean equals(Object other) {
        return other instanceof Caller caller
                && token.equals(caller.token)
                && certificateName.equals(caller.certificateName)
                && address.equals(caller.address)
                && isPeerPort == caller.isPeerPort
                && hasCertificate == caller.hasCertificate
                && Objects.equals(trace, caller.trace);
    }

    @Override
    public int hashCode() {
        return 31 * (31 * token.hashCode() + certificateName.hashCode()) + address.hashCode();
    }
}
