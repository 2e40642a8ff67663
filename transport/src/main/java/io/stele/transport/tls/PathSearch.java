package io.stele.transport.tls;

import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * One search for a valid path from a presented leaf to a trusted CA, by the rules of Go's {@code crypto/x509}. The
 * other presented certificates are candidates in any order, and one valid path is enough.
 * A path must also pass {@link JdkValidation}.
 */
final class PathSearch {
    /** Go's bound on the work that one handshake can cause. */
    private static final int SIGNATURE_CHECKS_MAX = 100;

    private final List<X509Certificate> trusted;
    private final List<X509Certificate> presented;
    private final boolean isClient;
    private final List<X509Certificate> path = new ArrayList<>();
    private int signatureChecks;
    private String problem;

    /** {@code presented}: the leaf first. */
    PathSearch(List<X509Certificate> trusted, List<X509Certificate> presented, boolean isClient) {
        this.trusted = trusted;
        this.presented = presented;
        this.isClient = isClient;
    }

    /** Throws {@link TlsException} if an extension on the path is malformed. */
    boolean find() {
        X509Certificate leaf = presented.get(0);
        path.add(leaf);
        return passes(CertificateRules.problem(leaf)) && (trusted.contains(leaf) ? isPathValid() : extend());
    }

    /** The first rule that a path broke; null if no issuer was found at all. */
    String problem() {
        return problem;
    }

    private boolean extend() {
        return trusted.stream().anyMatch(ca -> tryIssuer(ca, true))
                || presented.stream().skip(1).anyMatch(ca -> tryIssuer(ca, false));
    }

    private boolean tryIssuer(X509Certificate ca, boolean isTrusted) {
        X509Certificate child = path.get(path.size() - 1);
        if (!Arrays.equals(
                        child.getIssuerX500Principal().getEncoded(),
                        ca.getSubjectX500Principal().getEncoded())
                || isOnPath(ca)) {
            return false;
        }
        if (++signatureChecks > SIGNATURE_CHECKS_MAX) {
            return passes("its chain needs more than " + SIGNATURE_CHECKS_MAX + " signature checks");
        }
        if (!passes(CertificateRules.signatureAlgorithmProblem(child))
                || !Certificates.isSignedBy(child, ca)
                || !passes(CertificateRules.issuerProblem(ca, isTrusted, path.size() - 1))) {
            return false;
        }
        path.add(ca);
        boolean isFound = isTrusted ? isPathValid() : extend();
        path.remove(path.size() - 1);
        return isFound;
    }

    /** Cross-signed CAs form cycles. */
    private boolean isOnPath(X509Certificate ca) {
        return path.stream()
                .anyMatch(each -> each.getSubjectX500Principal().equals(ca.getSubjectX500Principal())
                        && each.getPublicKey().equals(ca.getPublicKey())
                        && Arrays.equals(
                                each.getExtensionValue(GeneralName.SUBJECT_ALTERNATIVE_NAME),
                                ca.getExtensionValue(GeneralName.SUBJECT_ALTERNATIVE_NAME)));
    }

    private boolean isPathValid() {
        for (int i = 0; i < path.size(); i++) {
            if (!passes(CertificateRules.purposeProblem(path.get(i), isClient))
                    || !passes(nameProblem(path.get(i), path.subList(0, i)))) {
                return false;
            }
        }
        return (PolicyConstraints.hold(path) || passes("it has no certificate policy that its CAs require"))
                && passes(JdkValidation.problem(path));
    }

    private static String nameProblem(X509Certificate ca, List<X509Certificate> below) {
        NameConstraints constraints = new NameConstraints(ca);
        for (X509Certificate certificate : below) {
            GeneralName name = constraints.violation(certificate);
            if (name != null) {
                return "the name constraints of CA " + Certificates.describe(ca) + " do not permit " + name.text();
            }
        }
        return null;
    }

    private boolean passes(String found) {
        if (problem == null) {
            problem = found;
        }
        return found == null;
    }
}
