package io.stele.transport.tls;

import java.security.GeneralSecurityException;
import java.security.cert.CertPathValidator;
import java.security.cert.CertPathValidatorException;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXCertPathChecker;
import java.security.cert.PKIXParameters;
import java.security.cert.PKIXReason;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Set;

/**
 * Has the JDK validate a path by RFC 5280. It cannot finish on two kinds of path that etcd accepts: with a certificate
 * that its parser refuses, and with names that it holds to stricter constraints than Go does. There the checks of
 * {@link PathSearch} decide alone. Those also cover what the JDK leaves out and etcd refuses: the trusted CA's own
 * extensions, SHA-1, and policy extensions that are not marked critical.
 */
final class JdkValidation {
    private JdkValidation() {}

    /** Returns the problem, or null. {@code path}: from the leaf to the trusted CA. */
    static String problem(List<X509Certificate> path) {
        X509Certificate ca = path.get(path.size() - 1);
        List<X509Certificate> below = path.subList(0, path.size() - 1);
        if (below.isEmpty() || below.stream().anyMatch(NamelessCertificate::isRefusedByJdk)) {
            return null;
        }
        try {
            PKIXParameters parameters =
                    new PKIXParameters(Set.of(new TrustAnchor(ca.getSubjectX500Principal(), ca.getPublicKey(), null)));
            parameters.setRevocationEnabled(false); // CertificateCheck applies the CRL file
            parameters.setPolicyQualifiersRejected(false);
            parameters.addCertPathChecker(new DistributionPoints());
            CertPathValidator.getInstance("PKIX")
                    .validate(CertificateFactory.getInstance("X.509").generateCertPath(below), parameters);
            return null;
        } catch (CertPathValidatorException e) {
            return e.getReason() == PKIXReason.INVALID_NAME ? null : e.getMessage();
        } catch (GeneralSecurityException e) {
            throw new TlsException("cannot validate certificates: " + e.getMessage(), e);
        }
    }

    /** As in etcd, distribution points are never fetched, even if their extension is critical. */
    private static final class DistributionPoints extends PKIXCertPathChecker {
        @Override
        public void init(boolean isForward) {}

        @Override
        public boolean isForwardCheckingSupported() {
            return true;
        }

        @Override
        public Set<String> getSupportedExtensions() {
            return Set.of(CertificateRules.CRL_DISTRIBUTION_POINTS);
        }

        @Override
        public void check(Certificate certificate, Collection<String> unresolvedCriticalExtensions) {
            unresolvedCriticalExtensions.remove(CertificateRules.CRL_DISTRIBUTION_POINTS);
        }
    }
}
