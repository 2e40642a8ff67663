package io.stele.transport.tls;

import java.io.IOException;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECKey;
import java.security.interfaces.EdECKey;
import java.security.interfaces.RSAKey;
import java.security.spec.PSSParameterSpec;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * What Go's {@code crypto/x509} demands of a single certificate. Each method returns the problem, or null. Unlike the
 * JDK, Go ignores a leaf's key usage and Netscape type, and holds a trusted CA to its own extensions.
 */
final class CertificateRules {
    private static final String KEY_USAGE = "2.5.29.15";
    private static final String BASIC_CONSTRAINTS = "2.5.29.19";
    static final String CRL_DISTRIBUTION_POINTS = "2.5.29.31";
    private static final String EXTENDED_KEY_USAGE = "2.5.29.37";
    private static final Set<String> MAY_BE_CRITICAL = Set.of(
            KEY_USAGE,
            BASIC_CONSTRAINTS,
            CRL_DISTRIBUTION_POINTS,
            EXTENDED_KEY_USAGE,
            PolicyConstraints.POLICIES,
            PolicyConstraints.MAPPINGS,
            PolicyConstraints.CONSTRAINTS,
            PolicyConstraints.INHIBIT_ANY_POLICY);

    // Object identifiers, as Der.text gives them.
    private static final String ANY_PURPOSE = new Der(0, new byte[] {0x55, 0x1D, 0x25, 0}).text();
    private static final String SERVER_AUTH = new Der(0, new byte[] {0x2B, 6, 1, 5, 5, 7, 3, 1}).text();
    private static final String CLIENT_AUTH = new Der(0, new byte[] {0x2B, 6, 1, 5, 5, 7, 3, 2}).text();

    private static final String SIGNATURES = "SHA(256|384|512)with(RSA|ECDSA)|Ed25519";
    static final String RSA_PSS = "RSASSA-PSS";
    private static final Map<String, Integer> PSS_SALT_LENGTHS = Map.of("SHA-256", 32, "SHA-384", 48, "SHA-512", 64);
    private static final int RSA_BITS_MIN = 1024;
    private static final int KEY_CERT_SIGN = 5;

    private CertificateRules() {}

    /** For a certificate at any place in a path. */
    static String problem(X509Certificate certificate) {
        if (certificate.getSerialNumber().signum() < 0) {
            return Certificates.describe(certificate) + " has a negative serial number";
        }
        if (!isSupported(certificate.getPublicKey())) {
            return Certificates.describe(certificate) + " has an unsupported key; use RSA of at least " + RSA_BITS_MIN
                    + " bits, ECDSA on P-256, P-384 or P-521, or Ed25519";
        }
        for (String oid : Objects.requireNonNullElse(certificate.getCriticalExtensionOIDs(), Set.<String>of())) {
            if (!isHandled(certificate, oid)) {
                return Certificates.describe(certificate) + " has the unhandled critical extension " + oid;
            }
        }
        return Certificates.validityProblem(certificate);
    }

    /** {@code below}: the number of intermediate CAs between this one and the leaf. */
    static String issuerProblem(X509Certificate ca, boolean isTrusted, int below) {
        String name = Certificates.describe(ca);
        boolean predatesExtensions = isTrusted && ca.getVersion() < 3;
        if (!predatesExtensions && ca.getBasicConstraints() < 0) {
            return name + " is not a CA: it lacks basicConstraints CA:TRUE";
        }
        if (!predatesExtensions && below > ca.getBasicConstraints()) {
            return name + " allows only " + ca.getBasicConstraints() + " intermediate CAs below it";
        }
        boolean[] usage = ca.getKeyUsage();
        if (usage != null && !usage[KEY_CERT_SIGN]) {
            return name + " may not sign certificates: its keyUsage lacks keyCertSign";
        }
        String problem = problem(ca);
        return problem == null ? null : "CA " + problem;
    }

    static String signatureAlgorithmProblem(X509Certificate certificate) {
        String algorithm = certificate.getSigAlgName();
        return algorithm.matches(SIGNATURES) || (algorithm.equals(RSA_PSS) && hasUsualPssParameters(certificate))
                ? null
                : Certificates.describe(certificate) + " is signed with " + algorithm
                        + ", which is insecure or unsupported; sign it again with SHA-256";
    }

    /** A CA's extended key usage limits the certificates below it. */
    static String purposeProblem(X509Certificate certificate, boolean isClient) {
        List<String> purposes = Der.sequence(certificate, EXTENDED_KEY_USAGE).stream()
                .map(Der::text)
                .toList();
        return purposes.isEmpty()
                        || purposes.contains(ANY_PURPOSE)
                        || purposes.contains(isClient ? CLIENT_AUTH : SERVER_AUTH)
                ? null
                : "the extended key usage of " + Certificates.describe(certificate) + " lacks "
                        + (isClient ? "clientAuth" : "serverAuth");
    }

    private static boolean isHandled(X509Certificate certificate, String oid) {
        return switch (oid) {
            case GeneralName.SUBJECT_ALTERNATIVE_NAME ->
                !GeneralName.alternativeNames(certificate).isEmpty();
            case NameConstraints.OID -> !new NameConstraints(certificate).hasOtherKind();
            default -> MAY_BE_CRITICAL.contains(oid);
        };
    }

    private static boolean isSupported(PublicKey key) {
        if (key instanceof RSAKey rsa) {
            return key.getAlgorithm().equals("RSA") && rsa.getModulus().bitLength() >= RSA_BITS_MIN;
        }
        return key instanceof ECKey
                || (key instanceof EdECKey edwards
                        && edwards.getParams().getName().equals("Ed25519"));
    }

    private static boolean hasUsualPssParameters(X509Certificate certificate) {
        byte[] encoded = certificate.getSigAlgParams();
        if (encoded == null) {
            return false;
        }
        try {
            AlgorithmParameters parameters = AlgorithmParameters.getInstance(RSA_PSS);
            parameters.init(encoded);
            PSSParameterSpec pss = parameters.getParameterSpec(PSSParameterSpec.class);
            return PSS_SALT_LENGTHS.getOrDefault(pss.getDigestAlgorithm(), -1) == pss.getSaltLength();
        } catch (GeneralSecurityException | IOException e) {
            throw new TlsException("cannot read the signature parameters of " + Certificates.describe(certificate), e);
        }
    }
}
