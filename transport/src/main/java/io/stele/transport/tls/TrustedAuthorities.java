package io.stele.transport.tls;

import java.nio.file.Path;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.Supplier;
import javax.security.auth.x500.X500Principal;

/** The CA certificates that chains are validated against. */
final class TrustedAuthorities {
    private final List<X509Certificate> certificates;
    private final String source;
    private final Supplier<List<X509Certificate>> loader;
    private List<X509Certificate> trusted;

    /** {@code file}: null for the JVM's trust store. */
    TrustedAuthorities(Path file) {
        this(file, "the JVM's trust store", DefaultAuthorities::ofJvm);
    }

    /** Without a file, the defaults are loaded on first use. */
    private TrustedAuthorities(Path file, String defaultSource, Supplier<List<X509Certificate>> defaults) {
        certificates = file == null ? List.of() : Pem.certificates(file);
        source = file == null ? defaultSource + " (no CA file is set)" : file.toString();
        loader = file == null ? defaults : this::certificates;
    }

    /** {@code file}: null for the host's CAs, as in etcd. */
    static TrustedAuthorities ofMember(Path file) {
        return new TrustedAuthorities(file, "the system's CAs", () -> DefaultAuthorities.ofHost(System.getenv()));
    }

    /** Empty without a CA file. */
    List<X509Certificate> certificates() {
        return certificates;
    }

    /** Validates the path from a leaf to one of the CAs, and that it is for clients or for servers. */
    void validate(X509Certificate[] chain, boolean isClient) throws CertificateException {
        String name = Certificates.describe(chain[0]);
        PathSearch search;
        try {
            search = new PathSearch(trusted(), List.of(chain), isClient);
            if (search.find()) {
                return;
            }
        } catch (TlsException e) {
            throw new CertificateException(name + " is not trusted: " + e.getMessage(), e);
        }
        if (search.problem() != null) {
            throw new CertificateException(name + " is not trusted: " + search.problem());
        }
        X500Principal issuer = chain[chain.length - 1].getIssuerX500Principal();
        boolean isNamed =
                trusted().stream().anyMatch(ca -> ca.getSubjectX500Principal().equals(issuer));
        throw new CertificateException(
                name + " is signed by an unknown authority: " + (isNamed ? "the key of its issuer" : "its issuer")
                        + " \"" + issuer.getName() + "\" is not in " + source,
                new CertPathBuilderException("no path to a trusted CA"));
    }

    static boolean isUnknownAuthority(CertificateException failure) {
        return failure.getCause() instanceof CertPathBuilderException;
    }

    private synchronized List<X509Certificate> trusted() {
        if (trusted == null) {
            trusted = loader.get();
        }
        return trusted;
    }
}
