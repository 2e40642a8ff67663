package io.stele.transport.tls;

import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.OpenSslCachingX509KeyManagerFactory;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import io.netty.handler.ssl.util.KeyManagerFactoryWrapper;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECKey;
import java.security.interfaces.RSAKey;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLException;

/** Builds Netty's contexts for one generation of certificates, each on first use. */
final class NettyContexts {
    private static final int SESSIONS_MAX = 256;
    private static final int SESSION_SECONDS = 300;
    private static final int NATIVE_CURVE_BITS_MAX = 384;

    private final TlsSettings settings;
    private final CipherPolicy policy;
    private final CertificateCheck check;
    private final Identity serverIdentity;
    private final Identity clientIdentity;
    private final boolean isNative;
    private SslContext server;
    private SslContext client;

    /** The identities may be null. {@code known}: all own and CA certificates. */
    NettyContexts(
            TlsSettings settings,
            TlsProvider provider,
            CertificateCheck check,
            Identity serverIdentity,
            Identity clientIdentity,
            List<X509Certificate> known) {
        this.settings = settings;
        this.check = check;
        this.serverIdentity = serverIdentity;
        this.clientIdentity = clientIdentity;
        policy = CipherPolicy.of(settings);
        isNative = provider == TlsProvider.NATIVE
                && known.stream().allMatch(NettyContexts::hasNativeKeyType)
                && OpenSsl.isAvailable()
                && !policy.configurableSuites().isEmpty()
                && policy.configurableSuites().stream().allMatch(OpenSsl::isCipherSuiteAvailable);
    }

    boolean isNative() {
        return isNative;
    }

    /** Prefers HTTP/1.1, which curl and browsers offer beside HTTP/2: the gateway serves only gRPC over HTTP/2. */
    synchronized SslContext server() {
        if (server == null) {
            server = build(SslContextBuilder.forServer(keys(serverIdentity))
                    .clientAuth(settings.requiresClientCertificate() ? ClientAuth.REQUIRE : ClientAuth.NONE)
                    .applicationProtocolConfig(alpn("http/1.1", "h2")));
        }
        return server;
    }

    synchronized SslContext client() {
        if (client == null) {
            client = build(clientBuilder());
        }
        return client;
    }

    SslContext http2Client() {
        return build(clientBuilder().applicationProtocolConfig(alpn("h2")));
    }

    private SslContextBuilder clientBuilder() {
        SslContextBuilder builder = SslContextBuilder.forClient();
        return clientIdentity == null ? builder : builder.keyManager(keys(clientIdentity));
    }

    private KeyManagerFactory keys(Identity identity) {
        KeyManagerFactory keys = new KeyManagerFactoryWrapper(identity);
        return isNative ? new OpenSslCachingX509KeyManagerFactory(keys) : keys;
    }

    private SslContext build(SslContextBuilder builder) {
        try {
            return builder.sslProvider(isNative ? SslProvider.OPENSSL : SslProvider.JDK)
                    .trustManager(check)
                    .protocols(policy.protocols())
                    .ciphers(policy.suites(), SupportedCipherSuiteFilter.INSTANCE)
                    .sessionCacheSize(SESSIONS_MAX)
                    .sessionTimeout(SESSION_SECONDS)
                    .build();
        } catch (SSLException e) {
            throw new TlsException("cannot set up TLS: " + e.getMessage(), e);
        }
    }

    private static ApplicationProtocolConfig alpn(String... protocols) {
        return new ApplicationProtocolConfig(
                ApplicationProtocolConfig.Protocol.ALPN,
                ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
                ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
                protocols);
    }

    /** BoringSSL, as Netty configures it, verifies neither Ed25519 nor P-521 signatures. */
    private static boolean hasNativeKeyType(X509Certificate certificate) {
        PublicKey key = certificate.getPublicKey();
        return key instanceof RSAKey
                || (key instanceof ECKey ec && ec.getParams().getOrder().bitLength() <= NATIVE_CURVE_BITS_MAX);
    }
}
