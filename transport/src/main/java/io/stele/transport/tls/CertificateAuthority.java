package io.stele.transport.tls;

import io.netty.util.NetUtil;
import io.stele.transport.PrivateFiles;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Date;
import java.util.List;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.CRLReason;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.X509v2CRLBuilder;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.ContentSigner;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/**
 * Generates P-256 certificates as PEM files, for auto-TLS, local clusters and tests. Each certificate is valid for
 * servers and for clients. The CA's own key is never written. This is the only class that needs Bouncy Castle.
 */
public final class CertificateAuthority {
    private static final Duration VALIDITY = Duration.ofDays(3650);
    /** Certificates are backdated by this much, for hosts whose clocks differ. */
    private static final Duration CLOCK_SKEW = Duration.ofHours(1);

    private static final int SERIAL_BITS = 127;

    private final Path directory;
    private final String name;
    private final KeyPair keys = newKeys();

    private CertificateAuthority(Path directory, String name) {
        this.directory = directory;
        this.name = name;
    }

    /** Creates a root CA and writes its certificate to {@code NAME.pem}. */
    public static CertificateAuthority create(Path directory, String name) {
        return create(directory, name, Instant.now().plus(VALIDITY));
    }

    public static CertificateAuthority create(Path directory, String name, Instant notAfter) {
        CertificateAuthority root = new CertificateAuthority(directory, name);
        root.sign(new CertificateFiles(root.certFile(), null), name, root.keys, notAfter, List.of());
        return root;
    }

    /** Writes a certificate that is signed by its own key and cannot sign others. */
    public static void selfSign(CertificateFiles files, String commonName, Instant notAfter, List<String> hosts) {
        CertificateAuthority self =
                new CertificateAuthority(files.certFile().toAbsolutePath().getParent(), commonName);
        self.sign(files, commonName, self.keys, notAfter, hosts);
    }

    public Path certFile() {
        return directory.resolve(name + ".pem");
    }

    /** Creates a CA below this one. */
    public CertificateAuthority intermediate(String intermediateName) {
        CertificateAuthority child = new CertificateAuthority(directory, intermediateName);
        sign(
                new CertificateFiles(child.certFile(), null),
                intermediateName,
                child.keys,
                Instant.now().plus(VALIDITY),
                List.of());
        return child;
    }

    /** Writes {@code CA-CN.pem} and {@code CA-CN-key.pem}. An empty common name is left out of the subject. */
    public CertificateFiles issue(String commonName, String... hosts) {
        return issue(
                CertificateFiles.named(directory, name + "-" + commonName.replaceAll("[^\\w.-]", "_")),
                commonName,
                hosts);
    }

    /** Writes or replaces the given files. */
    public CertificateFiles issue(CertificateFiles files, String commonName, String... hosts) {
        return issue(files, commonName, Instant.now().plus(VALIDITY), hosts);
    }

    public CertificateFiles issue(CertificateFiles files, String commonName, Instant notAfter, String... hosts) {
        sign(files, commonName, newKeys(), notAfter, List.of(hosts));
        return files;
    }

    /** Settings that present the given certificate and trust this CA. */
    public TlsSettings.Builder settings(CertificateFiles files) {
        return TlsSettings.builder()
                .certificate(files.certFile(), files.keyFile())
                .trustedCaFile(certFile());
    }

    /** Writes {@code NAME.crl} with exactly these certificates, and returns its path. */
    public Path revoke(CertificateFiles... revoked) {
        Path file = directory.resolve(name + ".crl");
        Date now = Date.from(Instant.now());
        X509v2CRLBuilder builder = new X509v2CRLBuilder(subject(name), now);
        for (CertificateFiles each : revoked) {
            builder.addCRLEntry(Pem.certificates(each.certFile()).get(0).getSerialNumber(), now, CRLReason.unspecified);
        }
        try {
            Pem.write(file, "X509 CRL", builder.build(signer()).getEncoded());
        } catch (IOException | OperatorCreationException e) {
            throw new TlsException("cannot write " + file + ": " + e, e);
        }
        return file;
    }

    /** Without a key file, the certificate is that of a CA. */
    private void sign(
            CertificateFiles files, String commonName, KeyPair subjectKeys, Instant notAfter, List<String> hosts) {
        boolean isCa = files.keyFile() == null;
        Instant notBefore = Collections.min(List.of(Instant.now(), notAfter)).minus(CLOCK_SKEW);
        X509v3CertificateBuilder builder = new JcaX509v3CertificateBuilder(
                subject(name),
                new BigInteger(SERIAL_BITS, new SecureRandom()),
                Date.from(notBefore),
                Date.from(notAfter),
                subject(commonName),
                subjectKeys.getPublic());
        try {
            JcaX509ExtensionUtils ids = new JcaX509ExtensionUtils();
            builder.addExtension(
                    Extension.subjectKeyIdentifier, false, ids.createSubjectKeyIdentifier(subjectKeys.getPublic()));
            builder.addExtension(
                    Extension.authorityKeyIdentifier, false, ids.createAuthorityKeyIdentifier(keys.getPublic()));
            builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(isCa));
            builder.addExtension(
                    Extension.keyUsage,
                    true,
                    new KeyUsage(isCa ? KeyUsage.keyCertSign | KeyUsage.cRLSign : KeyUsage.digitalSignature));
            if (!hosts.isEmpty()) {
                GeneralName[] names =
                        hosts.stream().map(CertificateAuthority::hostName).toArray(GeneralName[]::new);
                builder.addExtension(Extension.subjectAlternativeName, false, new GeneralNames(names));
            }
            PrivateFiles.createDirectories(directory);
            if (!isCa) {
                KeyPurposeId[] purposes = {KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth};
                builder.addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purposes));
                Pem.write(
                        files.keyFile(), "PRIVATE KEY", subjectKeys.getPrivate().getEncoded());
            }
            Pem.write(files.certFile(), "CERTIFICATE", builder.build(signer()).getEncoded());
        } catch (IOException | GeneralSecurityException | OperatorCreationException e) {
            throw new TlsException("cannot write " + files.certFile() + ": " + e, e);
        }
    }

    private ContentSigner signer() throws OperatorCreationException {
        return new JcaContentSignerBuilder("SHA256withECDSA").build(keys.getPrivate());
    }

    private static X500Name subject(String commonName) {
        X500NameBuilder builder = new X500NameBuilder().addRDN(BCStyle.O, "stele");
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

    private static KeyPair newKeys() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new TlsException("this JVM cannot generate P-256 keys: " + e.getMessage(), e);
        }
    }
}
