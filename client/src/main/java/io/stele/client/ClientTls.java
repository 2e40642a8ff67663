package io.stele.client;

import io.stele.transport.dial.Dialer;
import io.stele.transport.tls.TlsContext;
import io.stele.transport.tls.TlsException;
import io.stele.transport.tls.TlsProvider;
import io.stele.transport.tls.TlsSettings;
import java.nio.file.Path;
import java.util.Objects;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;

/**
 * TLS settings of a client. Immutable: each {@code with} method returns a modified copy.
 *
 * <p>Files are PEM. They are read again for each new connection, so they can be replaced while the client runs.
 */
public final class ClientTls {
    /** Verifies servers against the JVM's trust store and presents no client certificate. */
    public static final ClientTls DEFAULT = new ClientTls(null, null, null, "", false, false, null);

    private final @Nullable Path caFile;
    private final @Nullable Path certFile;
    private final @Nullable Path keyFile;
    private final String serverName;
    private final boolean skipsVerification;
    private final boolean isNative;
    private final @Nullable Supplier<SSLContext> contexts;

    private ClientTls(
            @Nullable Path caFile,
            @Nullable Path certFile,
            @Nullable Path keyFile,
            String serverName,
            boolean skipsVerification,
            boolean isNative,
            @Nullable Supplier<SSLContext> contexts) {
        this.contexts = contexts;
        this.isNative = isNative;
        this.caFile = caFile;
        this.certFile = certFile;
        this.keyFile = keyFile;
        this.serverName = serverName;
        this.skipsVerification = skipsVerification;
    }

    /** Trusts only the certificate authorities in this bundle, like {@code etcdctl --cacert}. */
    public ClientTls withTrustedCa(Path file) {
        return new ClientTls(
                Objects.requireNonNull(file), certFile, keyFile, serverName, skipsVerification, isNative, contexts);
    }

    /** Presents this certificate to servers (mutual TLS), like {@code etcdctl --cert --key}. */
    public ClientTls withCertificate(Path certificate, Path key) {
        return new ClientTls(
                caFile,
                Objects.requireNonNull(certificate),
                Objects.requireNonNull(key),
                serverName,
                skipsVerification,
                isNative,
                contexts);
    }

    /** Expects this name in server certificates instead of the endpoint's host. */
    public ClientTls withServerName(String name) {
        return new ClientTls(
                caFile, certFile, keyFile, Objects.requireNonNull(name), skipsVerification, isNative, contexts);
    }

    /** Accepts any server certificate. Traffic is encrypted, but the server can be impersonated. */
    public ClientTls withInsecureSkipVerify() {
        return new ClientTls(caFile, certFile, keyFile, serverName, true, isNative, contexts);
    }

    /**
     * Encrypts with the bundled BoringSSL on Linux, and with the JDK elsewhere. From Java 24 on, loading it prints a
     * warning unless the JVM runs with {@code --enable-native-access=ALL-UNNAMED}.
     */
    public ClientTls withNativeProvider() {
        return new ClientTls(caFile, certFile, keyFile, serverName, skipsVerification, true, contexts);
    }

    /**
     * Takes keys and trust from a JDK context instead of PEM files. The supplier is called on a network thread for each
     * new connection, so it must not block. The client verifies the server's host name.
     */
    public ClientTls withSslContext(Supplier<SSLContext> supplier) {
        return new ClientTls(
                caFile, certFile, keyFile, serverName, skipsVerification, isNative, Objects.requireNonNull(supplier));
    }

    boolean isNative() {
        return isNative;
    }

    Dialer.Security load() {
        if (contexts == null) {
            return Dialer.Security.of(loadFiles());
        }
        if (caFile != null || certFile != null || skipsVerification || isNative) {
            throw new IllegalArgumentException("withSslContext can only be combined with withServerName");
        }
        Objects.requireNonNull(contexts.get(), "the supplier of withSslContext returned null");
        return Dialer.Security.ofEngines(this::newEngine);
    }

    /** For a connection that does not use the client's own Netty. */
    SSLEngine newJdkEngine(String host, int port) {
        if (contexts != null) {
            return newEngine(host, port);
        }
        // This context's trust manager verifies the host name itself.
        SSLEngine engine =
                loadFiles().jdkClientContext().createSSLEngine(serverName.isEmpty() ? host : serverName, port);
        engine.setUseClientMode(true);
        return engine;
    }

    private SSLEngine newEngine(String host, int port) {
        SSLEngine engine =
                Objects.requireNonNull(contexts).get().createSSLEngine(serverName.isEmpty() ? host : serverName, port);
        engine.setUseClientMode(true);
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        engine.setSSLParameters(parameters);
        return engine;
    }

    private TlsContext loadFiles() {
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
