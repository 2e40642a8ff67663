package io.stele.transport.tls;

import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.OpenSslCachingX509KeyManagerFactory;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import io.netty.handler.ssl.util.KeyManagerFactoryWrapper;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;

/** Builds Netty's contexts for one generation of certificates, each on first use. */
final class NettyContexts {
    private static final int SESSIONS_MAX = 256;
    private static final int SESSION_SECONDS = 300;

    private final TlsSettings settings;
    private final CipherPolicy policy;
    private final CertificateCheck check;
    private final Identity serverIdentity;
    private final Identity clientIdentity;
    private final boolean isNative;
    private SslContext server;
    private SslContext jdkServer;
    private SslContext peerServer;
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
                && known.stream().allMatch(ProviderChoice::suitsNative)
                && OpenSsl.isAvailable()
                && !policy.configurableSuites().isEmpty()
                && policy.configurableSuites().stream().allMatch(OpenSsl::isCipherSuiteAvailable);
    }

    boolean isNative() {
        return isNative;
    }

    /** Prefers HTTP/2: a reverse proxy offers both protocols, and can carry gRPC only over that. */
    synchronized SslContext server() {
        if (server == null) {
            server = buildServer(isNative);
        }
        return server;
    }

    /** For the clients that BoringSSL cannot serve. */
    synchronized SslContext jdkServer() {
        if (jdkServer == null) {
            jdkServer = buildServer(false);
        }
        return jdkServer;
    }

    /**
     * The JDK's TLS without Netty's builder, which tests itself by loading all of Bouncy Castle and so takes a fifth of
     * a member's start. Unlike the other contexts, it does not verify the certificate of a resumed session.
     */
    synchronized SslContext peerServer() {
        if (peerServer == null) {
            SSLContext context = jdkContext(serverIdentity, check);
            context.getServerSessionContext().setSessionCacheSize(SESSIONS_MAX);
            context.getServerSessionContext().setSessionTimeout(SESSION_SECONDS);
            peerServer = new JdkSslContext(
                    context,
                    false,
                    policy.suites(),
                    SupportedCipherSuiteFilter.INSTANCE,
                    alpn("h2", "http/1.1"),
                    clientAuth(),
                    policy.protocols().toArray(String[]::new),
                    false);
        }
        return peerServer;
    }

    /** The identity may be null. */
    static SSLContext jdkContext(Identity identity, CertificateCheck check) {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(identity == null ? null : new KeyManager[] {identity}, new TrustManager[] {check}, null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new TlsException("cannot set up TLS: " + e.getMessage(), e);
        }
    }

    synchronized SslContext client() {
        if (client == null) {
            SslContextBuilder builder = clientBuilder();
            if (clientIdentity != null
                    && !ProviderChoice.suitsNative(clientIdentity.chain().get(0))) {
                builder.applicationProtocolConfig(alpn(ProviderChoice.JDK_REQUEST));
            }
            client = build(builder, isNative);
        }
        return client;
    }

    SslContext http2Client() {
        return build(clientBuilder().applicationProtocolConfig(alpn("h2")), isNative);
    }

    private SslContext buildServer(boolean useNative) {
        return build(
                SslContextBuilder.forServer(keys(serverIdentity, useNative))
                        .clientAuth(clientAuth())
                        .applicationProtocolConfig(alpn("h2", "http/1.1")),
                useNative);
    }

    private ClientAuth clientAuth() {
        return settings.requiresClientCertificate() ? ClientAuth.REQUIRE : ClientAuth.NONE;
    }

    private SslContextBuilder clientBuilder() {
        SslContextBuilder builder = SslContextBuilder.forClient();
        return clientIdentity == null ? builder : builder.keyManager(keys(clientIdentity, isNative));
    }

    private static KeyManagerFactory keys(Identity identity, boolean useNative) {
        KeyManagerFactory keys = new KeyManagerFactoryWrapper(identity);
        return useNative ? new OpenSslCachingX509KeyManagerFactory(keys) : keys;
    }

    private SslContext build(SslContextBuilder builder, boolean useNative) {
        try {
            return builder.sslProvider(useNative ? SslProvider.OPENSSL : SslProvider.JDK)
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
}
