package io.stele.transport.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.math.BigInteger;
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
import java.util.Collection;
import java.util.Date;
import java.util.List;
import java.util.Set;
import javax.security.auth.x500.X500Principal;

/**
 * A certificate with an empty subject. etcd takes it, but the JDK parses it only if it has subject alternative names
 * that are marked critical. So the JDK parses a stand-in, which differs only in having a subject. The signature is
 * verified over the original.
 */
@SuppressWarnings({"serial", "deprecation"}) // it is serialized as its encoding; the old names must be implemented
final class SubjectlessCertificate extends X509Certificate {
    private static final X500Principal PLACEHOLDER = new X500Principal("OU=no subject");
    private static final int VERSION_TAG = 0xA0;
    /** After the serial number, the algorithm, the issuer and the dates. */
    private static final int SUBJECT_INDEX = 4;

    private final byte[] encoded;
    private final byte[] signed;
    private final X509Certificate standIn;

    private SubjectlessCertificate(byte[] encoded, byte[] signed, X509Certificate standIn) {
        this.encoded = encoded;
        this.signed = signed;
        this.standIn = standIn;
    }

    /** Parses any certificate in DER. Only one that the JDK refuses, and that has no subject, gets this class. */
    static X509Certificate parse(byte[] der, CertificateFactory jdk) throws CertificateException {
        Der.checkLengths(der);
        try {
            return (X509Certificate) jdk.generateCertificate(new ByteArrayInputStream(der));
        } catch (CertificateException refusal) {
            try {
                return withStandIn(der, jdk);
            } catch (TlsException e) {
                refusal.addSuppressed(e);
                throw refusal;
            }
        }
    }

    /** The JDK's validator parses a certificate's encoding again, but lets the certificate verify its signature. */
    static X509Certificate forValidator(X509Certificate certificate) throws CertificateException {
        if (certificate.getSubjectX500Principal().getName().isEmpty()
                // Netty wraps the certificates of BoringSSL.
                && parse(certificate.getEncoded(), CertificateFactory.getInstance("X.509"))
                        instanceof SubjectlessCertificate own) {
            return new SubjectlessCertificate(own.standIn.getEncoded(), own.signed, own.standIn);
        }
        return certificate;
    }

    private static SubjectlessCertificate withStandIn(byte[] der, CertificateFactory jdk) throws CertificateException {
        Der whole = new Der(0, der).child(0);
        Der signed = whole.child(0);
        int subject = SUBJECT_INDEX + (signed.child(0).tag() == VERSION_TAG ? 1 : 0);
        if (signed.child(subject).content().length > 0) {
            throw new TlsException("the certificate has a subject");
        }
        Der placeholder = new Der(0, PLACEHOLDER.getEncoded()).child(0);
        byte[] standIn = whole.with(0, signed.with(subject, placeholder)).encoded();
        return new SubjectlessCertificate(whole.encoded(), signed.encoded(), (X509Certificate)
                jdk.generateCertificate(new ByteArrayInputStream(standIn)));
    }

    @Override
    public void verify(PublicKey key) throws SignatureException {
        try {
            Signature signature = Signature.getInstance(getSigAlgName());
            signature.initVerify(key);
            if (getSigAlgName().equals(CertificateRules.RSA_PSS) && getSigAlgParams() != null) {
                signature.setParameter(CertificateRules.pssParameters(this));
            }
            signature.update(signed);
            if (signature.verify(getSignature())) {
                return;
            }
        } catch (GeneralSecurityException | IOException e) {
            throw new SignatureException(e.getMessage(), e);
        }
        throw new SignatureException("the signature does not match");
    }

    @Override
    public void verify(PublicKey key, String unusedProvider) throws SignatureException {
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

    /** The superclass reads the subject from the encoding. */
    @Override
    public Principal getSubjectDN() {
        return getSubjectX500Principal();
    }

    @Override
    public int getVersion() {
        return standIn.getVersion();
    }

    @Override
    public BigInteger getSerialNumber() {
        return standIn.getSerialNumber();
    }

    @Override
    public Principal getIssuerDN() {
        return standIn.getIssuerDN();
    }

    @Override
    public Date getNotBefore() {
        return standIn.getNotBefore();
    }

    @Override
    public Date getNotAfter() {
        return standIn.getNotAfter();
    }

    @Override
    public byte[] getSignature() {
        return standIn.getSignature();
    }

    @Override
    public String getSigAlgName() {
        return standIn.getSigAlgName();
    }

    @Override
    public String getSigAlgOID() {
        return standIn.getSigAlgOID();
    }

    @Override
    public byte[] getSigAlgParams() {
        return standIn.getSigAlgParams();
    }

    @Override
    public boolean[] getIssuerUniqueID() {
        return standIn.getIssuerUniqueID();
    }

    @Override
    public boolean[] getSubjectUniqueID() {
        return standIn.getSubjectUniqueID();
    }

    @Override
    public boolean[] getKeyUsage() {
        return standIn.getKeyUsage();
    }

    @Override
    public int getBasicConstraints() {
        return standIn.getBasicConstraints();
    }

    @Override
    public PublicKey getPublicKey() {
        return standIn.getPublicKey();
    }

    @Override
    public boolean hasUnsupportedCriticalExtension() {
        return standIn.hasUnsupportedCriticalExtension();
    }

    @Override
    public Set<String> getCriticalExtensionOIDs() {
        return standIn.getCriticalExtensionOIDs();
    }

    @Override
    public Set<String> getNonCriticalExtensionOIDs() {
        return standIn.getNonCriticalExtensionOIDs();
    }

    @Override
    public byte[] getExtensionValue(String oid) {
        return standIn.getExtensionValue(oid);
    }

    @Override
    public List<String> getExtendedKeyUsage() throws CertificateParsingException {
        return standIn.getExtendedKeyUsage();
    }

    @Override
    public Collection<List<?>> getSubjectAlternativeNames() throws CertificateParsingException {
        return standIn.getSubjectAlternativeNames();
    }

    @Override
    public void checkValidity() throws CertificateExpiredException, CertificateNotYetValidException {
        standIn.checkValidity();
    }

    @Override
    public void checkValidity(Date date) throws CertificateExpiredException, CertificateNotYetValidException {
        standIn.checkValidity(date);
    }

    @Override
    public String toString() {
        return standIn.toString();
    }
}
