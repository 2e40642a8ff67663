package io.stele.transport.tls;

import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertPath;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidator;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXParameters;
import java.security.cert.PKIXReason;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;

/**
 * The CA certificates that chains are validated against.
 *
 * <p>The JDK is stricter than etcd in two ways. It needs a subject in a CA or a self-signed certificate. And under the
 * name constraints of an intermediate CA that is not itself trusted, it refuses a constrained name of a form that it
 * cannot compare, such as Active Directory's user principal name.
 */
final class TrustedAuthorities {
    /** As in the JDK's TLS. It bounds the signature checks of one handshake. */
    private static final int CHAIN_LENGTH_MAX = 10;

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

    /**
     * Validates the path from a leaf to one of the CAs, and that it is for clients or for servers. The presented CAs
     * may be in any order. The JDK's path builder is not used: it names no cause, and does not bound its work.
     */
    void validate(X509Certificate[] chain, boolean isClient) throws CertificateException {
        String name = Certificates.describe(chain[0]);
        List<List<X509Certificate>> paths;
        try {
            paths = paths(chain);
        } catch (TlsException e) { // the default CAs cannot be read
            throw new CertificateException(name + " is not trusted: " + e.getMessage(), e);
        }
        TlsException problem = null;
        for (List<X509Certificate> path : paths) {
            try {
                CertificateRules.check(path, isClient);
                validateByJdk(path);
                return;
            } catch (TlsException e) {
                problem = problem == null ? e : problem;
            }
        }
        if (problem != null) {
            throw new CertificateException(name + " is not trusted: " + problem.getMessage(), problem);
        }
        X500Principal issuer = chain[chain.length - 1].getIssuerX500Principal();
        boolean isNamed =
                trusted().stream().anyMatch(ca -> ca.getSubjectX500Principal().equals(issuer));
        throw new CertificateException(
                name + " is signed by an unknown authority: " + (isNamed ? "the key of its issuer" : "its issuer")
                        + " \"" + issuer.getName() + "\" is not in " + source,
                new CertPathBuilderException("no path to a trusted CA"));
    }

    /**
     * Follows the issuers' names through the chain. Of two presented CAs with the same subject, the first counts. Each
     * path ends at a trusted certificate.
     */
    private List<List<X509Certificate>> paths(X509Certificate[] chain) {
        if (trusted().contains(chain[0])) {
            return List.of(List.of(chain[0]));
        }
        List<List<X509Certificate>> paths = new ArrayList<>();
        List<X509Certificate> below = new ArrayList<>();
        X509Certificate next = chain[0];
        while (next != null && below.size() < CHAIN_LENGTH_MAX) {
            X509Certificate child = next;
            below.add(child);
            trusted().stream()
                    .filter(ca -> isNamedIssuer(ca, child) && Certificates.isSignedBy(child, ca))
                    .forEach(ca -> paths.add(
                            Stream.concat(below.stream(), Stream.of(ca)).toList()));
            next = Stream.of(chain)
                    .filter(ca -> isNamedIssuer(ca, child) && !below.contains(ca))
                    .findFirst()
                    .orElse(null);
        }
        return paths;
    }

    private static boolean isNamedIssuer(X509Certificate ca, X509Certificate child) {
        return ca.getSubjectX500Principal().equals(child.getIssuerX500Principal());
    }

    /** By RFC 5280. The JDK also throws unchecked exceptions, for name constraints that it cannot compare. */
    private static void validateByJdk(List<X509Certificate> path) {
        X509Certificate ca = path.get(path.size() - 1);
        try {
            PKIXParameters parameters =
                    new PKIXParameters(Set.of(new TrustAnchor(ca.getSubjectX500Principal(), ca.getPublicKey(), null)));
            parameters.setRevocationEnabled(false); // CertificateCheck applies the CRL file
            parameters.setPolicyQualifiersRejected(false);
            List<X509Certificate> untrusted = new ArrayList<>();
            for (X509Certificate certificate : path.subList(0, path.size() - 1)) {
                untrusted.add(SubjectlessCertificate.forValidator(certificate));
            }
            CertPath below = CertificateFactory.getInstance("X.509").generateCertPath(untrusted);
            CertPathValidator.getInstance("PKIX").validate(below, parameters);
        } catch (GeneralSecurityException | RuntimeException e) {
            boolean isName =
                    e instanceof CertPathValidatorException refusal && refusal.getReason() == PKIXReason.INVALID_NAME;
            throw new TlsException(
                    isName
                            ? "the name constraints of an intermediate CA do not permit one of its names; without a"
                                    + " DNS name, its CN counts as one"
                            : String.valueOf(e.getMessage()),
                    e);
        }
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
