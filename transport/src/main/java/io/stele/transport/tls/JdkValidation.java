package io.stele.transport.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.CertPathValidator;
import java.security.cert.CertPathValidatorException;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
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
 * that its parser refuses, and with name constraints that it applies more strictly than Go does or cannot apply at all.
 * There the checks of {@link PathSearch} decide alone. Those also cover what the JDK leaves out and etcd refuses: the
 * trusted CA's own extensions, SHA-1, and policy extensions that are not marked critical.
 */
final class JdkValidation {
    private JdkValidation() {}

    /** Returns the problem, or null. {@code path}: from the leaf to the trusted CA. */
    static String problem(List<X509Certificate> path) {
        X509Certificate ca = path.get(path.size() - 1);
        List<X509Certificate> below = path.subList(0, path.size() - 1);
        try {
            if (below.isEmpty() || !areParsedByJdk(below)) {
                return null;
            }
            PKIXParameters parameters =
                    new PKIXParameters(Set.of(new TrustAnchor(ca.getSubjectX500Principal(), ca.getPublicKey(), null)));
            parameters.setRevocationEnabled(false); // CertificateCheck applies the CRL file
            parameters.setPolicyQualifiersRejected(false);
            parameters.addCertPathChecker(new DistributionPoints());
            CertPathValidator.getInstance("PKIX")
                    .validate(CertificateFactory.getInstance("X.509").generateCertPath(below), parameters);
            return null;
        } catch (CertPathValidatorException | RuntimeException e) {
            return hasNameConstraints(below) && isAboutNames(e) ? null : String.valueOf(e.getMessage());
        } catch (GeneralSecurityException e) {
            throw new TlsException("cannot validate certificates: " + e.getMessage(), e);
        }
    }

    /** Asks the JDK's own factory, because {@link NamelessCertificates} may be the first. */
    private static boolean areParsedByJdk(List<X509Certificate> certificates) throws GeneralSecurityException {
        CertificateFactory jdk = CertificateFactory.getInstance("X.509", "SUN");
        try {
            for (X509Certificate certificate : certificates) {
                jdk.generateCertificate(new ByteArrayInputStream(certificate.getEncoded()));
            }
            return true;
        } catch (CertificateException e) {
            return false;
        }
    }

    private static boolean hasNameConstraints(List<X509Certificate> certificates) {
        return certificates.stream().anyMatch(each -> each.getExtensionValue(NameConstraints.OID) != null);
    }

    /**
     * The JDK reports a name outside the constraints by a reason, and a name that it cannot read by an I/O error. It
     * throws unchecked exceptions for an empty DNS constraint, and when it compares other names (such as Active
     * Directory's UPN), EDI party names or registered IDs.
     */
    private static boolean isAboutNames(Exception failure) {
        return !(failure instanceof CertPathValidatorException refusal)
                || refusal.getReason() == PKIXReason.INVALID_NAME
                || refusal.getCause() instanceof IOException;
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
