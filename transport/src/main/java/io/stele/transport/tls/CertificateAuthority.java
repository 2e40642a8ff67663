package io.stele.transport.tls;

import io.stele.protocol.PrivateFiles;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/**
 * Generates P-256 certificates as PEM files, for auto-TLS, local clusters and tests. Each certificate is valid for
 * servers and for clients. The CA's own key is never written.
 */
public final class CertificateAuthority {
    private static final Duration VALIDITY = Duration.ofDays(3650);

    private final Path directory;
    private final String name;
    private final KeyPair keys = CertificateSigner.newKeys();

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
        sign(files, commonName, CertificateSigner.newKeys(), notAfter, List.of(hosts));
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
        List<BigInteger> serials = Stream.of(revoked)
                .map(each -> Pem.certificates(each.certFile()).get(0).getSerialNumber())
                .toList();
        try {
            Pem.write(file, "X509 CRL", new CertificateSigner(name, keys).revocationList(serials));
        } catch (IOException e) {
            throw new TlsException("cannot write " + file + ": " + e, e);
        }
        return file;
    }

    /** Without a key file, the certificate is that of a CA. */
    private void sign(
            CertificateFiles files, String commonName, KeyPair subjectKeys, Instant notAfter, List<String> hosts) {
        boolean isCa = files.keyFile() == null;
        CertificateSigner.Use use = isCa ? CertificateSigner.Use.AUTHORITY : CertificateSigner.Use.SERVER_AND_CLIENT;
        X509Certificate certificate = new CertificateSigner(name, keys)
                .sign(use, commonName, hosts, subjectKeys.getPublic(), Instant.now(), notAfter);
        try {
            PrivateFiles.createDirectories(directory);
            if (!isCa) {
                Pem.write(
                        files.keyFile(), "PRIVATE KEY", subjectKeys.getPrivate().getEncoded());
            }
            Pem.write(files.certFile(), "CERTIFICATE", certificate.getEncoded());
        } catch (IOException | GeneralSecurityException e) {
            throw new TlsException("cannot write " + files.certFile() + ": " + e, e);
        }
    }
}
