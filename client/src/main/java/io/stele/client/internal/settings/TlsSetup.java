package io.stele.client.internal.settings;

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

/** The values of a {@code ClientTls}, and the TLS engines that they make. */
public record TlsSetup(
        @Nullable Path caFile,
        @Nullable Path certFile,
        @Nullable Path keyFile,
        String serverName,
        boolean skipsVerification,
        boolean isNative,
        @Nullable Supplier<SSLContext> contexts) {
    public static final TlsSetup DEFAULT = new TlsSetup(null, null, null, "", false, false, null);

    public TlsSetup withTrustedCa(Path file) {
        return new TlsSetup(file, certFile, keyFile, serverName, skipsVerification, isNative, contexts);
    }

    public TlsSetup withCertificate(Path certificate, Path key) {
        return new TlsSetup(caFile, certificate, key, serverName, skipsVerification, isNative, contexts);
    }

    public TlsSetup withServerName(String name) {
        return new TlsSetup(caFile, certFile, keyFile, name, skipsVerification, isNative, contexts);
    }

    public TlsSetup withInsecureSkipVerify() {
        return new TlsSetup(caFile, certFile, keyFile, serverName, true, isNative, contexts);
    }

    public TlsSetup withNativeProvider() {
        return new TlsSetup(caFile, certFile, keyFile, serverName, skipsVerification, true, contexts);
    }

    public TlsSetup withSslContext(Supplier<SSLContext> supplier) {
        return new TlsSetup(caFile, certFile, keyFile, serverName, skipsVerification, isNative, supplier);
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
    public SSLEngine newJdkEngine(String host, int port) {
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
