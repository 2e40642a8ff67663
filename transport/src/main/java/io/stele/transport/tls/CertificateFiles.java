package io.stele.transport.tls;

import java.nio.file.Path;

/** The PEM files of a certificate and of its private key. */
public record CertificateFiles(Path certFile, Path keyFile) {
    /** {@code NAME.pem} and {@code NAME-key.pem}, as cfssl names them. */
    public static CertificateFiles named(Path directory, String name) {
        return new CertificateFiles(directory.resolve(name + ".pem"), directory.resolve(name + "-key.pem"));
    }
}
