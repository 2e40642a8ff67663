package io.stele.transport.tls;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.SignatureException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.PKIXReason;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import javax.security.auth.x500.X500Principal;

/** The CA certificates that chains are validated against. Unlike the JDK alone, it stops trusting an expired CA. */
final class TrustedAuthorities {
    private final List<X509Certificate> certificates;
    private final String source;
    private List<X509Certificate> valid;
    private X509TrustManager validator;

    /** {@code file}: null for the JVM's trust store, which is loaded on first use. */
    TrustedAuthorities(Path file) {
        certificates = file == null ? List.of() : Pem.certificates(file);
        source = file == null ? "the JVM's trust store (no CA file is set)" : file.toString();
    }

    /** Empty for the JVM's trust store. */
    List<X509Certificate> certificates() {
        return certificates;
    }

    /** Validates the path from a leaf to one of the CAs, and that the leaf is for clients or for servers. */
    void validate(X509Certificate[] chain, boolean isClient) throws CertificateException {
        try {
            if (isClient) {
                validator().checkClientTrusted(chain, "UNKNOWN");
            } else {
                validator().checkServerTrusted(chain, "UNKNOWN");
            }
        } catch (GeneralSecurityException | IOException e) {
            throw new CertificateException(Certificates.describe(chain[0]) + " " + explain(chain, e), e);
        }
    }

    static boolean isUnknownAuthority(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof CertPathBuilderException
                    || cause instanceof SignatureException
                    || (cause instanceof CertPathValidatorException invalid
                            && invalid.getReason() == PKIXReason.NO_TRUST_ANCHOR)) {
                return true;
            }
        }
        return false;
    }

    private String explain(X509Certificate[] chain, Exception failure) {
        X500Principal issuer = chain[chain.length - 1].getIssuerX500Principal();
        List<X509Certificate> named = certificates.stream()
                .filter(ca -> ca.getSubjectX500Principal().equals(issuer))
                .toList();
        if (!named.isEmpty()
                && named.stream().map(Certificates::validityProblem).allMatch(Objects::nonNull)) {
            return "is not trusted: CA " + Certificates.validityProblem(named.get(0));
        }
        if (isUnknownAuthority(failure)) {
            return "is signed by an unknown authority: "
                    + (named.isEmpty() ? "its issuer" : "the key of its issuer") + " \"" + issuer.getName()
                    + "\" is not in " + source;
        }
        return "is not trusted: " + failure.getMessage();
    }

    private synchronized X509TrustManager validator() throws GeneralSecurityException, IOException {
        List<X509Certificate> validNow = certificates.stream()
                .filter(ca -> Certificates.validityProblem(ca) == null)
                .toList();
        if (validNow.isEmpty() && !certificates.isEmpty()) {
            throw new CertificateException("no CA certificate in " + source + " is valid now");
        }
        if (!validNow.equals(valid)) {
            KeyStore store = KeyStore.getInstance("PKCS12");
            store.load(null, null);
            for (X509Certificate ca : validNow) {
                store.setCertificateEntry("ca" + store.size(), ca);
            }
            TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
            factory.init(certificates.isEmpty() ? null : store);
            validator = (X509TrustManager) factory.getTrustManagers()[0];
            valid = validNow;
        }
        return validator;
    }
}
