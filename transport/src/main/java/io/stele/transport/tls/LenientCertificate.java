package io.stele.transport.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.Principal;
import java.security.PublicKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateFactory;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.security.spec.PSSParameterSpec;
import java.util.Arrays;
import java.util.Collection;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import javax.security.auth.x500.X500Principal;

/**
 * A certificate that etcd accepts and the JDK's parser refuses: its subject or issuer is empty, or a critical extension
 * has a name that the JDK cannot represent. The JDK parses a copy in which the empty names are filled in and those
 * extensions are not critical; {@link GeneralName} reads them. All that this class returns is the original's.
 */
@SuppressWarnings({"serial", "JavaUtilDate"}) // a Certificate is serialized as its encoding
final class LenientCertificate extends X509Certificate {
    private static final int VERSION_TAG = 0xA0;
    private static final int EXTENSIONS_TAG = 0xA3;
    private static final int BOOLEAN_TAG = 0x01;

    /** The extensions that hold names, by their identifiers as {@link Der#text} gives them. */
    private static final Map<String, String> NAME_EXTENSIONS = Map.of(
            new Der(0, new byte[] {0x55, 0x1D, 0x11}).text(), GeneralName.SUBJECT_ALTERNATIVE_NAME,
            new Der(0, new byte[] {0x55, 0x1D, 0x1E}).text(), NameConstraints.OID);

    private final byte[] encoded;
    private final byte[] signed;
    private final X500Principal issuer;
    private final X500Principal subject;
    private final X509Certificate named;
    private final Set<String> madeNonCritical = new TreeSet<>();

    private LenientCertificate(byte[] encoded, CertificateFactory jdk) throws CertificateException {
        this.encoded = encoded;
        Der whole = new Der(0, encoded).child(0);
        Der body = whole.child(0);
        List<Der> fields = body.children();
        signed = body.encoded();
        if (!Arrays.equals(whole.encoded(), encoded)
                || !Arrays.equals(Der.of(whole.tag(), whole.children()).encoded(), encoded)
                || !Arrays.equals(Der.of(body.tag(), fields).encoded(), signed)) {
            throw new CertificateParsingException("the certificate is not in DER");
        }
        int issuerAt = body.child(0).tag() == VERSION_TAG ? 3 : 2;
        int subjectAt = issuerAt + 2;
        issuer = new X500Principal(body.child(issuerAt).encoded());
        subject = new X500Principal(body.child(subjectAt).encoded());
        for (int at : new int[] {issuerAt, subjectAt}) {
            if (fields.get(at).content().length == 0) {
                fields.set(at, placeholderName());
            }
        }
        fields.replaceAll(field -> field.tag() == EXTENSIONS_TAG ? withNonCriticalNames(field) : field);
        named = (X509Certificate) jdk.generateCertificate(new ByteArrayInputStream(
                whole.with(0, Der.of(body.tag(), fields)).encoded()));
    }

    private Der withNonCriticalNames(Der field) {
        List<Der> extensions = field.child(0).children();
        extensions.replaceAll(extension -> {
            String oid = NAME_EXTENSIONS.get(extension.child(0).text());
            Der flag = extension.child(1);
            if (oid == null || flag.tag() != BOOLEAN_TAG || flag.count() == 0) {
                return extension;
            }
            madeNonCritical.add(oid);
            return Der.of(extension.tag(), List.of(extension.child(0), extension.child(2)));
        });
        return field.with(0, Der.of(field.child(0).tag(), extensions));
    }

    /** Stands in for an empty name in what the JDK parses. */
    static Der placeholderName() {
        return new Der(0, new X500Principal("O=none").getEncoded()).child(0);
    }

    /** Parses any certificate in DER. One that has another fault than its names fails as it does in the JDK. */
    static X509Certificate parse(byte[] encoded, CertificateFactory jdk) throws CertificateException {
        Der.checkLengths(encoded);
        try {
            return (X509Certificate) jdk.generateCertificate(new ByteArrayInputStream(encoded));
        } catch (CertificateException refusal) {
            try {
                return new LenientCertificate(encoded, jdk);
            } catch (CertificateException | TlsException | IllegalArgumentException e) {
                refusal.addSuppressed(e);
                throw refusal;
            }
        }
    }

    @Override
    public void verify(PublicKey key) throws SignatureException {
        boolean isValid;
        try {
            Signature signature = Signature.getInstance(getSigAlgName());
            if (getSigAlgName().equals(CertificateRules.RSA_PSS)) {
                AlgorithmParameters parameters = AlgorithmParameters.getInstance(CertificateRules.RSA_PSS);
                parameters.init(getSigAlgParams());
                signature.setParameter(parameters.getParameterSpec(PSSParameterSpec.class));
            }
            signature.initVerify(key);
            signature.update(signed);
            isValid = signature.verify(getSignature());
        } catch (GeneralSecurityException | IOException e) {
            throw new SignatureException(e.getMessage(), e);
        }
        if (!isValid) {
            throw new SignatureException("the signature does not match");
        }
    }

    @Override
    public void verify(PublicKey key, String provider) throws SignatureException {
        verify(key);
    }

    @Override
    public byte[] getEncoded() {
        return encoded.clone();
    }

    @Override
    public byte[] getTBSCertificate() {
        return signed.clone();
    }

    @Override
    public X500Principal getIssuerX500Principal() {
        return issuer;
    }

    @Override
    public X500Principal getSubjectX500Principal() {
        return subject;
    }

    @Override
    @Deprecated
    @SuppressWarnings("InlineMeSuggester")
    public Principal getIssuerDN() {
        return issuer;
    }

    @Override
    @Deprecated
    @SuppressWarnings("InlineMeSuggester")
    public Principal getSubjectDN() {
        return subject;
    }

    @Override
    public String toString() {
        return Certificates.describe(this);
    }

    @Override
    public void checkValidity() throws CertificateExpiredException, CertificateNotYetValidException {
        named.checkValidity();
    }

    @Override
    public void checkValidity(Date date) throws CertificateExpiredException, CertificateNotYetValidException {
        named.checkValidity(date);
    }

    @Override
    public int getVersion() {
        return named.getVersion();
    }

    @Override
    public BigInteger getSerialNumber() {
        return named.getSerialNumber();
    }

    @Override
    public Date getNotBefore() {
        return named.getNotBefore();
    }

    @Override
    public Date getNotAfter() {
        return named.getNotAfter();
    }

    @Override
    public byte[] getSignature() {
        return named.getSignature();
    }

    @Override
    public String getSigAlgName() {
        return named.getSigAlgName();
    }

    @Override
    public String getSigAlgOID() {
        return named.getSigAlgOID();
    }

    @Override
    public byte[] getSigAlgParams() {
        return named.getSigAlgParams();
    }

    @Override
    public boolean[] getIssuerUniqueID() {
        return named.getIssuerUniqueID();
    }

    @Override
    public boolean[] getSubjectUniqueID() {
        return named.getSubjectUniqueID();
    }

    @Override
    public boolean[] getKeyUsage() {
        return named.getKeyUsage();
    }

    @Override
    public List<String> getExtendedKeyUsage() throws CertificateParsingException {
        return named.getExtendedKeyUsage();
    }

    @Override
    public Collection<List<?>> getSubjectAlternativeNames() throws CertificateParsingException {
        return named.getSubjectAlternativeNames();
    }

    @Override
    public int getBasicConstraints() {
        return named.getBasicConstraints();
    }

    @Override
    public PublicKey getPublicKey() {
        return named.getPublicKey();
    }

    @Override
    public boolean hasUnsupportedCriticalExtension() {
        return named.hasUnsupportedCriticalExtension();
    }

    @Override
    public Set<String> getCriticalExtensionOIDs() {
        if (madeNonCritical.isEmpty()) {
            return named.getCriticalExtensionOIDs();
        }
        Set<String> critical = new TreeSet<>(madeNonCritical);
        critical.addAll(named.getCriticalExtensionOIDs());
        return critical;
    }

    @Override
    public Set<String> getNonCriticalExtensionOIDs() {
        if (madeNonCritical.isEmpty()) {
            return named.getNonCriticalExtensionOIDs();
        }
        Set<String> others = new TreeSet<>(named.getNonCriticalExtensionOIDs());
        others.removeAll(madeNonCritical);
        return others;
    }

    @Override
    public byte[] getExtensionValue(String oid) {
        return named.getExtensionValue(oid);
    }
}
