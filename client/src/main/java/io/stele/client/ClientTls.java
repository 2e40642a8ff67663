package io.stele.client;

import io.stele.transport.tls.TlsContext;
import io.stele.transport.tls.TlsException;
import io.stele.transport.tls.TlsProvider;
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
    public static final ClientTls DEFAULT = new ClientTls(null, null, null, "", false, false);

    private final Path caFile;
    private final Path certFile;
    private final Path keyFile;
    private final String serverName;
    private final boolean skipsVerification;
    private final boolean isNative;

    private ClientTls(
            Path caFile, Path certFile, Path keyFile, String serverName, boolean skipsVerification, boolean isNative) {
        this.isNative = isNative;
        this.caFile = caFile;
        this.certFile = certFile;
        this.keyFile = keyFile;
        this.serverName = serverName;
        this.skipsVerification = skipsVerification;
    }

    /** Trusts only the certificate authorities in this bundle, like {@code etcdctl --cacert}. */
    public ClientTls withTrustedCa(Path file) {
        return new ClientTls(Objects.requireNonNull(file), certFile, keyFile, serverName, skipsVerification, isNative);
    }

    /** Presents this certificate to servers (mutual TLS), like {@code etcdctl --cert --key}. */
    public ClientTls withCertificate(Path certificate, Path key) {
        return new ClientTls(
                caFile,
                Objects.requireNonNull(certificate),
                Objects.requireNonNull(key),
                serverName,
                skipsVerification,
                isNative);
    }

    /** Expects this name in server certificates instead of the endpoint's host. */
    public ClientTls withServerName(String name) {
        return new ClientTls(caFile, certFile, keyFile, Objects.requireNonNull(name), skipsVerification, isNative);
    }

    /** Accepts any server certificate. Traffic is encrypted, but the server can be impersonated. */
    public ClientTls withInsecureSkipVerify() {
        return new ClientTls(caFile, certFile, keyFile, serverName, true, isNative);
    }

    /**
     * Encrypts with the bundled BoringSSL on Linux, and with the JDK elsewhere. From Java 24 on, loading it prints a
     * warning unless the JVM runs with {@code --enable-native-access=ALL-UNNAMED}.
     */
    public ClientTls withNativeProvider() {
        return new ClientTls(caFile, certFile, keyFile, serverName, skipsVerification, true);
    }

    TlsContext load() {
        try {
            return TlsContext.forClient(
                    TlsSettings.builder()
                            .trustedCaFile(caFile)
                            .certificate(certFile, keyFile)
                            .serverName(serverName)
                            .insecureSkipVerify(skipsVerification)
                            .build(),
                    isNative ? TlsProvider.NATIVE : TlsProvider.JDK);
        } catch (TlsException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }
}
