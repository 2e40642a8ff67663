package io.stele.transport.tls;

import io.netty.util.NetUtil;
import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.interfaces.EdECKey;
import java.security.interfaces.RSAKey;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Date;
import java.util.List;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.CRLReason;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.SubjectKeyIdentifier;
import org.bouncycastle.cert.X509v2CRLBuilder;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.ContentSigner;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/** Signs certificates and revocation lists. This is the only class that needs Bouncy Castle. */
public final class CertificateSigner {
    /** Certificates are backdated by this much, for hosts whose clocks differ. */
    private static final Duration CLOCK_SKEW = Duration.ofHours(1);

    private static final int SERIAL_BITS = 127;

    /** What a certificate may be used for. */
    public enum Use {
        AUTHORITY,
        SERVER_AND_CLIENT,
        CLIENT,
        /** A client for which {@link Certificates#isForBrowser} holds. */
        BROWSER
    }

    private final X500Name issuer;
    private final KeyPair keys;

    /** The issuer's subject key identifier; null to derive it from the key. */
    private final byte[] keyId;

    /** For an issuer whose own certificate this class makes. */
    public CertificateSigner(String commonName, KeyPair keys) {
        issuer = subject("", commonName);
        this.keys = keys;
        keyId = null;
    }

    public CertificateSigner(X509Certificate authority, PrivateKey key) {
        issuer = X500Name.getInstance(authority.getSubjectX500Principal().getEncoded());
        keys = new KeyPair(authority.getPublicKey(), key);
        byte[] extension = authority.getExtensionValue(Extension.subjectKeyIdentifier.getId());
        keyId = extension == null
                ? null
                : SubjectKeyIdentifier.getInstance(
                                ASN1OctetString.getInstance(extension).getOctets())
                        .getKeyIdentifier();
    }

    public static KeyPair newKeys() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new TlsException("this JVM cannot generate P-256 keys: " + e.getMessage(), e);
        }
    }

    /** An empty common name is left out of the subject. */
    public X509Certificate sign(
            Use use, String commonName, List<String> hosts, PublicKey key, Instant now, Instant notAfter) {
        String unit = use == Use.BROWSER ? Certificates.BROWSER_UNIT : "";
        return sign(use, subject(unit, commonName), hosts, key, now, notAfter);
    }

    /** A member's certificate from which {@link Certificates#keylessMemberId} reads this ID. */
    public X509Certificate signKeyless(
            long memberId, String commonName, List<String> hosts, PublicKey key, Instant now, Instant notAfter) {
        X500Name subject = subject(Certificates.KEYLESS_UNIT + Long.toHexString(memberId), commonName);
        return sign(Use.SERVER_AND_CLIENT, subject, hosts, key, now, notAfter);
    }

    private X509Certificate sign(
            Use use, X500Name subject, List<String> hosts, PublicKey key, Instant now, Instant notAfter) {
        boolean isCa = use == Use.AUTHORITY;
        X509v3CertificateBuilder builder = new JcaX509v3CertificateBuilder(
                issuer,
                new BigInteger(SERIAL_BITS, new SecureRandom()),
                Date.from(Collections.min(List.of(now, notAfter)).minus(CLOCK_SKEW)),
                Date.from(notAfter),
                subject,
                key);
        try {
            JcaX509ExtensionUtils ids = new JcaX509ExtensionUtils();
            builder.addExtension(Extension.subjectKeyIdentifier, false, ids.createSubjectKeyIdentifier(key));
            builder.addExtension(
                    Extension.authorityKeyIdentifier,
                    false,
                    keyId == null
                            ? ids.createAuthorityKeyIdentifier(keys.getPublic())
                            : new AuthorityKeyIdentifier(keyId));
            builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(isCa));
            builder.addExtension(
                    Extension.keyUsage,
                    true,
                    new KeyUsage(isCa ? KeyUsage.keyCertSign | KeyUsage.cRLSign : KeyUsage.digitalSignature));
            if (!hosts.isEmpty()) {
                GeneralName[] names =
                        hosts.stream().map(CertificateSigner::hostName).toArray(GeneralName[]::new);
                builder.addExtension(Extension.subjectAlternativeName, false, new GeneralNames(names));
            }
            if (!isCa) {
                KeyPurposeId[] purposes = use != Use.SERVER_AND_CLIENT
                        ? new KeyPurposeId[] {KeyPurposeId.id_kp_clientAuth}
                        : new KeyPurposeId[] {KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth};
                builder.addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purposes));
            }
            return new JcaX509CertificateConverter().getCertificate(builder.build(signer()));
        } catch (IOException | GeneralSecurityException | OperatorCreationException e) {
            throw new TlsException("cannot sign a certificate for '" + subject + "': " + e, e);
        }
    }

    /** In DER format. */
    byte[] revocationList(List<BigInteger> serials) {
        Date now = Date.from(Instant.now());
        X509v2CRLBuilder builder = new X509v2CRLBuilder(issuer, now);
        serials.forEach(serial -> builder.addCRLEntry(serial, now, CRLReason.unspecified));
        try {
            return builder.build(signer()).getEncoded();
        } catch (IOException | OperatorCreationException e) {
            throw new TlsException("cannot sign a revocation list: " + e, e);
        }
    }

    private ContentSigner signer() throws OperatorCreationException {
        String algorithm = keys.getPrivate() instanceof EdECKey edwards
                ? edwards.getParams().getName()
                : keys.getPrivate() instanceof RSAKey ? "SHA256withRSA" : "SHA256withECDSA";
        return new JcaContentSignerBuilder(algorithm).build(keys.getPrivate());
    }

    private static X500Name subject(String unit, String commonName) {
        X500NameBuilder builder = new X500NameBuilder().addRDN(BCStyle.O, "stele");
        if (!unit.isEmpty()) {
            builder.addRDN(BCStyle.OU, unit);
        }
        return commonName.isEmpty()
                ? builder.build()
                : builder.addRDN(BCStyle.CN, commonName).build();
    }

    private static GeneralName hostName(String host) {
        byte[] address = NetUtil.createByteArrayFromIpAddressString(host);
        return address == null
                ? new GeneralName(GeneralName.dNSName, host)
                : new GeneralName(GeneralName.iPAddress, NetUtil.bytesToIpAddress(address));
    }
}
