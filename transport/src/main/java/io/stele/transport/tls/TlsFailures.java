package io.stele.transport.tls;

import io.stele.protocol.PrintableText;
import java.nio.channels.ClosedChannelException;
import java.security.cert.CertificateException;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;

/** Turns the exceptions of the JDK and of BoringSSL into one line that names the cause of a failed handshake. */
public final class TlsFailures {
    private static final String NOT_TLS = "the remote end does not use TLS on this port: use an http:// URL";
    private static final String NEXT_ATTEMPT = ", which BoringSSL cannot use; the JDK's TLS serves a client's retry";

    private record Cause(Pattern symptom, String text) {
        Cause(String symptom, String text) {
            this(Pattern.compile(symptom, Pattern.CASE_INSENSITIVE), text);
        }
    }

    private static final Cause NAMELESS = new Cause(
            "Empty (issuer|subject) DN|subject field is empty",
            "the remote end's certificate or its CA has no subject, which Java cannot parse: issue it with one, in"
                    + " cert-manager by setting spec.commonName or spec.subject.organizations");

    /** The first match counts. */
    private static final List<Cause> CAUSES = List.of(
            new Cause("Empty client certificate", "the client sent no certificate"),
            new Cause(
                    "PEER_DID_NOT_RETURN_A_CERT",
                    "the client has no certificate, or one with an Ed25519 or P-521 key" + NEXT_ATTEMPT),
            new Cause("KEY_USAGE_BIT_INCORRECT", "the certificate's keyUsage lacks digitalSignature" + NEXT_ATTEMPT),
            new Cause("alert.*certificate_required", "the server requires a client certificate"),
            new Cause(
                    "alert.*certificate_expired", "the remote end rejected our certificate: expired or not yet valid"),
            new Cause("alert.*certificate_revoked", "the remote end rejected our certificate: revoked"),
            new Cause("alert.*unknown_ca", "the remote end rejected our certificate: signed by an unknown authority"),
            new Cause(
                    "alert.*(bad_certificate|certificate_unknown|unsupported_certificate)",
                    "the remote end rejected our certificate: it is missing, expired, revoked, signed by an"
                            + " unknown authority, or has the wrong name or key usage; or the endpoint is a peer port,"
                            + " such as 2380, which admits only members (see its log)"),
            new Cause("protocol.version|UNSUPPORTED_PROTOCOL|requested protocol", "no TLS version in common"),
            new Cause("NO_SHARED_CIPHER|no cipher suites in common", "no cipher suite in common"),
            new Cause(
                    "alert.*handshake_failure|HANDSHAKE_FAILURE_ON",
                    "the remote end refused the handshake: no cipher suite in common, or no client certificate"),
            new Cause("not an SSL/TLS record|unrecognized SSL message|WRONG_VERSION_NUMBER", NOT_TLS));

    private TlsFailures() {}

    /** Whether TLS itself failed, as opposed to a timeout or a lost connection, which a retry may cure. */
    public static boolean isRejection(Throwable failure) {
        return knownCause(failure) != null;
    }

    /** The cause, safe to log: it may quote a certificate that the remote end chose. */
    public static String describe(Throwable failure) {
        String known = knownCause(failure);
        if (known != null) {
            return PrintableText.of(known);
        }
        Throwable root = failure;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        return root instanceof ClosedChannelException
                ? "the remote end closed the connection"
                : PrintableText.of(Objects.requireNonNullElse(root.getMessage(), root.toString()));
    }

    private static String knownCause(Throwable failure) {
        StringBuilder symptoms = new StringBuilder();
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (NAMELESS.symptom().matcher(String.valueOf(cause.getMessage())).find()) {
                return NAMELESS.text();
            }
            if (cause instanceof CertificateException || cause instanceof TlsException) {
                return cause.getMessage();
            }
            if (cause instanceof SSLException) {
                symptoms.append(cause.getMessage()).append('\n');
            }
        }
        return CAUSES.stream()
                .filter(cause -> cause.symptom().matcher(symptoms).find())
                .map(Cause::text)
                .findFirst()
                .orElse(null);
    }
}
