package io.stele.client;

import io.stele.client.internal.settings.TlsSetup;
import java.nio.file.Path;
import java.util.Objects;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;

/**
 * TLS settings of a client. Immutable: each {@code with} method returns a modified copy.
 *
 * <p>Files are PEM. They are read again for each new connection, so they can be replaced while the client runs.
 */
public final class ClientTls {
    /** Verifies servers against the JVM's trust store and presents no client certificate. */
    public static final ClientTls DEFAULT = new ClientTls(TlsSetup.DEFAULT);

    final TlsSetup setup;

    private ClientTls(TlsSetup setup) {
        this.setup = setup;
    }

    /** Trusts only the certificate authorities in this bundle, like {@code etcdctl --cacert}. */
    public ClientTls withTrustedCa(Path file) {
        return new ClientTls(setup.withTrustedCa(Objects.requireNonNull(file)));
    }

    /** Presents this certificate to servers (mutual TLS), like {@code etcdctl --cert --key}. */
    public ClientTls withCertificate(Path certificate, Path key) {
        return new ClientTls(setup.withCertificate(Objects.requireNonNull(certificate), Objects.requireNonNull(key)));
    }

    /** Expects this name in server certificates instead of the endpoint's host. */
    public ClientTls withServerName(String name) {
        return new ClientTls(setup.withServerName(Objects.requireNonNull(name)));
    }

    /** Accepts any server certificate. Traffic is encrypted, but the server can be impersonated. */
    public ClientTls withInsecureSkipVerify() {
        return new ClientTls(setup.withInsecureSkipVerify());
    }

    /**
     * Encrypts with the bundled BoringSSL on Linux, and with the JDK elsewhere. From Java 24 on, loading it prints a
     * warning unless the JVM runs with {@code --enable-native-access=ALL-UNNAMED}.
     */
    public ClientTls withNativeProvider() {
        return new ClientTls(setup.withNativeProvider());
    }

    /**
     * Takes keys and trust from a JDK context instead of PEM files. The supplier is called on a network thread for each
     * new connection, so it must not block. The client verifies the server's host name.
     */
    public ClientTls withSslContext(Supplier<SSLContext> supplier) {
        return new ClientTls(setup.withSslContext(Objects.requireNonNull(supplier)));
    }
}
