package io.stele.client;

import io.stele.transport.tls.TlsContext;
import io.stele.transport.tls.TlsException;
import io.stele.transport.tls.TlsSettings;
import java.nio.file.Path;
import java.util.Objects;

/**
 * TLS settings of a client. Immutable: each {@code with} method returns a modified copy.
 *
 * <p>Files are PEM. They are read again for each new connection, so they can be replaced while the client runs.
 */
public final class ClientTls {
    /** Verifies servers against the JVM's trust store and presents no client certificate. */
    public static final ClientTls DEFAULT = new ClientTls(null, null, null, "", false);

    private final Path caFile;
    private final Path certFile;
    private final Path keyFile;
    private final String serverName;
    private final boolean skipsVerification;

    private ClientTls(Path caFile, Path certFile, Path keyFile, String serverName, boolean skipsVerification) {
        this.caFile = caFile;
        this.certFile = certFile;
        this.keyFile = keyFile;
        this.serverName = serverName;
        this.skipsVerification = skipsVerification;
    }

    /** Trusts only the certificate authorities in this bundle, like {@code etcdctl --cacert}. */
    public ClientTls withTrustedCa(Path file) {
        return new ClientTls(Objects.requireNonNull(file), certFile, keyFile, serverName, skipsVerification);
    }

    /** Presents this certificate to servers (mutual TLS), like {@code etcdctl --cert --key}. */
    public ClientTls withCertificate(Path certificate, Path key) {
        return new ClientTls(
                caFile,
                Objects.requireNonNull(certificate),
                Objects.requireNonNull(key),
                serverName,
                skipsVerification);
    }

    /** Expects this name in server certificates instead of the endpoint's host. */
    public ClientTls withServerName(String name) {
        return new ClientTls(caFile, certFile, keyFile, Objects.requireNonNull(name), skipsVerification);
    }

    /** Accepts any server certificate. Traffic is encrypted, but the server can be impersonated. */
    public ClientTls withInsecureSkipVerify() {
        return new ClientTls(caFile, certFile, keyFile, serverName, true);
    }

    TlsContext load() {
        try {
            return TlsContext.forClient(TlsSettings.builder()
                    .trustedCaFile(caFile)
                    .certificate(certFile, keyFile)
                    .serverName(serverName)
                    .insecureSkipVerify(skipsVerification)
                    .build());
        } catch (TlsException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }
}
