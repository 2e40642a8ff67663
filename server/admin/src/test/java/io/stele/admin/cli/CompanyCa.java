package io.stele.admin.cli;

import io.stele.transport.tls.CertificateSigner;
import io.stele.transport.tls.Pem;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralSubtree;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.NameConstraints;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/** A CA such as an operator brings, in two files. The certificate's file also has its issuer. */
record CompanyCa(X500Name name, KeyPair keys, Path certFile, Path keyFile) {
    /** {@code issuer} is null for a root. */
    static CompanyCa create(Path parent, CompanyCa issuer, Extension... limits) throws Exception {
        Path directory = Files.createTempDirectory(parent, "ca");
        CompanyCa ca = new CompanyCa(
                new X500Name("CN=" + directory.getFileName()),
                CertificateSigner.newKeys(),
                directory.resolve("ca.crt"),
                directory.resolve("ca.key"));
        Files.writeString(
                ca.keyFile, Pem.text("PRIVATE KEY", ca.keys.getPrivate().getEncoded()));
        Files.writeString(
                ca.certFile,
                ca.certificate(issuer == null ? ca : issuer, Duration.ofDays(1000), limits)
                        + (issuer == null ? "" : Files.readString(issuer.certFile)));
        return ca;
    }

    static Extension excluding(String name) throws IOException {
        GeneralSubtree[] excluded = {new GeneralSubtree(new GeneralName(GeneralName.dNSName, name))};
        return Extension.create(Extension.nameConstraints, true, new NameConstraints(null, excluded));
    }

    static Extension onlyFor(KeyPurposeId purpose) throws IOException {
        return Extension.create(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purpose));
    }

    /** As PEM. With a negative lifetime, it has expired. */
    String certificate(CompanyCa issuer, Duration lifetime, Extension... limits) throws Exception {
        X509v3CertificateBuilder builder = new JcaX509v3CertificateBuilder(
                issuer.name,
                BigInteger.ONE,
                Date.from(Instant.EPOCH),
                Date.from(Instant.now().plus(lifetime)),
                name,
                keys.getPublic());
        builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(true));
        for (Extension limit : limits) {
            builder.addExtension(limit);
        }
        return Pem.text(
                "CERTIFICATE",
                builder.build(new JcaContentSignerBuilder("SHA256withECDSA").build(issuer.keys.getPrivate()))
                        .getEncoded());
    }

    String[] replaceCa() {
        return new String[] {"replace-ca", "--ca-cert=" + certFile, "--ca-key=" + keyFile};
    }
}
