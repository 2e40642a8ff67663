package io.stele.transport.tls;

import java.io.IOException;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.cert.X509CertSelector;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECKey;
import java.security.interfaces.EdECKey;
import java.security.interfaces.RSAKey;
import java.security.spec.PSSParameterSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Refuses what etcd refuses and the JDK's validator lets pass. The JDK takes only the name and key of a trusted CA,
 * leaves the extended key usage to its caller, accepts SHA-1 from a private CA, and ignores a non-critical extension
 * that it cannot parse. These rules only add refusals: a path that passes them must still pass the JDK.
 */
final class CertificateRules {
    private static final String ALTERNATIVE_NAMES = "2.5.29.17";
    private static final String NAME_CONSTRAINTS = "2.5.29.30";
    private static final String POLICY_CONSTRAINTS = "2.5.29.36";
    private static final String INHIBIT_ANY_POLICY = "2.5.29.54";
    private static final String EXTENDED_KEY_USAGE = "2.5.29.37";
    private static final String ANY_PURPOSE = "2.5.29.37.0";
    private static final String SERVER_AUTH = "1.3.6.1.5.5.7.3.1";
    private static final String CLIENT_AUTH = "1.3.6.1.5.5.7.3.2";

    private static final String SIGNATURES = "SHA-?(256|384|512)with(RSA|ECDSA)|Ed25519";
    static final String RSA_PSS = "RSASSA-PSS";
    private static final int RSA_BITS_MIN = 1024;
    private static final int KEY_CERT_SIGN = 5;
    private static final int DIRECTORY_NAME = 4;
    private static final int EXCLUDED_TAG = 0xA1;
    private static final int DNS_NAME_TAG = 0x82;

    private CertificateRules() {}

    /** Throws {@link TlsException} with the cause. {@code path}: from the leaf to the trusted certificate. */
    static void check(List<X509Certificate> path, boolean isClient) {
        for (int i = 0; i < path.size(); i++) {
            X509Certificate certificate = path.get(i);
            try {
                checkContent(certificate, isClient);
                if (i < path.size() - 1) {
                    checkSignatureAlgorithm(certificate);
                    checkAnyPolicy(certificate, path);
                }
                if (i > 0) {
                    checkIssuer(certificate, i == path.size() - 1, i - 1);
                    checkNameConstraints(certificate, path.subList(0, i));
                }
            } catch (GeneralSecurityException | IOException e) {
                throw new TlsException("cannot read " + Certificates.describe(certificate) + ": " + e.getMessage(), e);
            }
        }
    }

    private static void checkContent(X509Certificate certificate, boolean isClient) throws GeneralSecurityException {
        String problem = Certificates.validityProblem(certificate);
        if (problem != null) {
            throw new TlsException(problem);
        }
        require(
                isSupported(certificate.getPublicKey()),
                certificate,
                "has an unsupported key; use RSA of at least " + RSA_BITS_MIN
                        + " bits, ECDSA on P-256, P-384 or P-521, or Ed25519");
        require(!certificate.hasUnsupportedCriticalExtension(), certificate, "has an unknown critical extension");
        require(
                certificate.getExtensionValue(ALTERNATIVE_NAMES) == null
                        || certificate.getSubjectAlternativeNames() != null,
                certificate,
                "has a malformed subject alternative name, such as a URI without a scheme");
        List<String> purposes = certificate.getExtendedKeyUsage();
        require(
                purposes == null
                        ? certificate.getExtensionValue(EXTENDED_KEY_USAGE) == null
                        : purposes.contains(ANY_PURPOSE) || purposes.contains(isClient ? CLIENT_AUTH : SERVER_AUTH),
                certificate,
                "lacks " + (isClient ? "clientAuth" : "serverAuth") + " in its extended key usage");
    }

    private static boolean isSupported(PublicKey key) {
        if (key instanceof RSAKey rsa) {
            return key.getAlgorithm().equals("RSA") && rsa.getModulus().bitLength() >= RSA_BITS_MIN;
        }
        return key instanceof ECKey
                || (key instanceof EdECKey edwards
                        && edwards.getParams().getName().equals("Ed25519"));
    }

    private static void checkSignatureAlgorithm(X509Certificate certificate)
            throws GeneralSecurityException, IOException {
        String algorithm = certificate.getSigAlgName();
        if (algorithm.equals(RSA_PSS) && certificate.getSigAlgParams() != null) {
            algorithm = pssParameters(certificate).getDigestAlgorithm() + "withRSA";
        }
        require(
                algorithm.matches(SIGNATURES),
                certificate,
                "is signed with " + algorithm + ", which is insecure or unsupported; sign it again with SHA-256");
    }

    static PSSParameterSpec pssParameters(X509Certificate certificate) throws GeneralSecurityException, IOException {
        AlgorithmParameters parameters = AlgorithmParameters.getInstance(RSA_PSS);
        parameters.init(certificate.getSigAlgParams());
        return parameters.getParameterSpec(PSSParameterSpec.class);
    }

    /** The JDK ignores this extension unless it is critical. It matters only where a CA requires a policy. */
    private static void checkAnyPolicy(X509Certificate certificate, List<X509Certificate> path) {
        require(
                certificate.getExtensionValue(INHIBIT_ANY_POLICY) == null
                        || certificate.getCriticalExtensionOIDs().contains(INHIBIT_ANY_POLICY)
                        || path.stream().allMatch(each -> each.getExtensionValue(POLICY_CONSTRAINTS) == null),
                certificate,
                "has an inhibitAnyPolicy extension that is not marked critical");
    }

    /** {@code below}: the number of intermediate CAs between this one and the leaf. */
    private static void checkIssuer(X509Certificate ca, boolean isTrusted, int below) {
        if (!isTrusted || ca.getVersion() >= 3) { // earlier versions have no extensions
            int allowed = ca.getBasicConstraints();
            require(allowed >= 0, ca, "is not a CA: it lacks basicConstraints CA:TRUE");
            require(below <= allowed, ca, "allows only " + allowed + " intermediate CAs below it");
        }
        boolean[] usage = ca.getKeyUsage();
        require(usage == null || usage[KEY_CERT_SIGN], ca, "may not sign certificates: its keyUsage lacks keyCertSign");
    }

    /** Asks the JDK about each name. Its check of a whole certificate would take a user's CN for a DNS name. */
    private static void checkNameConstraints(X509Certificate ca, List<X509Certificate> below)
            throws GeneralSecurityException, IOException {
        byte[] extension = ca.getExtensionValue(NAME_CONSTRAINTS);
        if (extension == null) {
            return;
        }
        Der constraints = new Der(0, extension).child(0);
        new X509CertSelector().setNameConstraints(constraints.content()); // throws if the JDK would ignore them
        List<String> excluded = excludedDomains(constraints.child(0));
        for (X509Certificate certificate : below) {
            List<List<?>> names = new ArrayList<>(Certificates.alternativeNames(certificate));
            String subject = certificate.getSubjectX500Principal().getName();
            if (!subject.isEmpty()) {
                names.add(List.of(DIRECTORY_NAME, subject));
            }
            for (List<?> name : names) {
                if (name.get(1) instanceof String text && !permits(ca, excluded, (Integer) name.get(0), text)) {
                    throw new TlsException(
                            "the name constraints of CA " + Certificates.describe(ca) + " do not permit " + text);
                }
            }
        }
    }

    private static boolean permits(X509Certificate ca, List<String> excluded, int type, String name) {
        boolean isDns = type == Certificates.DNS_NAME;
        X509CertSelector selector = new X509CertSelector();
        try {
            // It parses no wildcard. Only a constraint on the whole domain permits two of its hosts.
            for (String label : List.of("x", "y")) {
                selector.addPathToName(type, isDns ? name.replaceFirst("^\\*", label) : name);
            }
            return selector.match(ca) && !(isDns && excluded.stream().anyMatch(domain -> overlaps(name, domain)));
        } catch (IOException | RuntimeException e) {
            return false; // the JDK cannot compare this name with the constraints
        }
    }

    private static List<String> excludedDomains(Der constraints) {
        return constraints.children().stream()
                .filter(subtrees -> subtrees.tag() == EXCLUDED_TAG)
                .flatMap(subtrees -> subtrees.children().stream())
                .map(subtree -> subtree.child(0))
                .filter(base -> base.tag() == DNS_NAME_TAG)
                .map(base -> base.text().toLowerCase(Locale.ROOT))
                .toList();
    }

    /**
     * The exclusions that the JDK misses: of all names, of a host that a wildcard covers, and in some releases of a
     * domain with a leading dot.
     */
    private static boolean overlaps(String name, String excluded) {
        String host = name.toLowerCase(Locale.ROOT);
        return excluded.isEmpty()
                || host.equals(excluded.replaceFirst("^[^.]+", "*"))
                || (excluded.startsWith(".") && host.endsWith(excluded));
    }

    private static void require(boolean holds, X509Certificate certificate, String otherwise) {
        if (!holds) {
            throw new TlsException(Certificates.describe(certificate) + " " + otherwise);
        }
    }
}
