package io.stele.transport.tls;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;

/**
 * The certificates, keys, CA bundle and revocation lists of one end, kept current with their files. The files are read
 * again for every new connection, so no method but {@link #expiries} and {@link #isRevoked} may run on the node thread.
 * Each is replaced on its own: a bad certificate does not hold back a new revocation list. Thread-safe.
 */
public final class TlsContext {
    private static final String REJECT_RENEGOTIATION = "jdk.tls.rejectClientInitiatedRenegotiation";

    private final TlsSettings settings;
    private final TlsProvider provider;
    private final WatchedFiles<Identity> identity;
    private final WatchedFiles<Identity> clientIdentity;
    private final WatchedFiles<TrustedAuthorities> authorities;
    private final WatchedFiles<List<X509CRL>> revocations;
    private final CertificateCheck check;
    private final ProviderChoice choice = new ProviderChoice();
    private final ClientCertificates clients = new ClientCertificates();
    private final List<Runnable> revocationListeners = new CopyOnWriteArrayList<>();
    /** Null while the files are loaded for the first time. */
    private volatile NettyContexts contexts;

    private TlsContext(TlsSettings settings, TlsProvider provider, boolean isMember, ReloadListener listener) {
        this.settings = settings;
        this.provider = provider;
        Path caFile = settings.trustedCaFile();
        Path crlFile = settings.crlFile();
        identity = watchIdentity(settings.certFile(), settings.keyFile(), listener);
        clientIdentity = watchIdentity(settings.clientCertFile(), settings.clientKeyFile(), listener);
        authorities = new WatchedFiles<>(present(caFile), () -> loadAuthorities(caFile, isMember), listener);
        revocations = new WatchedFiles<>(
                present(crlFile), () -> crlFile == null ? List.of() : Pem.revocationLists(crlFile), listener);
        check = new CertificateCheck(settings, authorities::value, revocations::value);
        contexts = newContexts();
    }

    /** For outgoing connections, with the JDK's TLS. Throws {@link TlsException} if a file cannot be used. */
    public static TlsContext forClient(TlsSettings settings) {
        return forClient(settings, TlsProvider.JDK);
    }

    public static TlsContext forClient(TlsSettings settings, TlsProvider provider) {
        return new TlsContext(
                settings,
                provider,
                false,
                (files, cause) -> System.getLogger(TlsContext.class.getName())
                        .log(System.Logger.Level.WARNING, "keeping the previous TLS files: " + cause));
    }

    /** For listeners and outgoing connections. Throws {@link TlsException} if a file cannot be used. */
    public static TlsContext forServer(TlsSettings settings, TlsProvider provider, ReloadListener listener) {
        if (settings.certFile() == null) {
            throw new TlsException("a TLS listener needs a certificate and a key");
        }
        // Renegotiation would run a handshake on the node thread. BoringSSL refuses it; the JDK has only this switch.
        System.getProperties().putIfAbsent(REJECT_RENEGOTIATION, "true");
        TlsContext context = new TlsContext(settings, provider, true, listener);
        if (provider == TlsProvider.JDK) {
            context.contexts.peerServer();
        } else {
            context.contexts.server();
        }
        return context;
    }

    public TlsSettings settings() {
        return settings;
    }

    /** The provider that new connections use, except those of clients that only the JDK can serve. */
    public TlsProvider provider() {
        return contexts.isNative() ? TlsProvider.NATIVE : TlsProvider.JDK;
    }

    /** Also takes the keys that BoringSSL does not. {@code hello}: the client's first bytes, which stay unread. */
    @SuppressWarnings("FutureReturnValueIgnored") // the caller handles the result of the handshake
    public SslHandler newServerHandler(ByteBufAllocator allocator, InetAddress client, ByteBuf hello) {
        reload();
        NettyContexts current = contexts;
        if (!current.isNative() || !settings.requiresClientCertificate()) {
            return current.server().newHandler(allocator);
        }
        if (ProviderChoice.asksForJdk(hello)) {
            return current.jdkServer().newHandler(allocator);
        }
        boolean isJdk = choice.needsJdk(client);
        SslHandler handler = (isJdk ? current.jdkServer() : current.server()).newHandler(allocator);
        handler.handshakeFuture().addListener(result -> {
            if (isJdk) {
                choice.onJdkHandshake(
                        client,
                        result.isSuccess()
                                ? (X509Certificate)
                                        handler.engine().getSession().getPeerCertificates()[0]
                                : null);
            } else if (!result.isSuccess()) {
                choice.onNativeFailure(client);
            }
        });
        return handler;
    }

    /** For a peer port. A session may be resumed, so the caller must {@link #verifyPeer} before it reads anything. */
    public SslHandler newPeerHandler(ByteBufAllocator allocator) {
        reload();
        return contexts.peerServer().newHandler(allocator);
    }

    /** Verifies the certificates of a connection from {@link #newPeerHandler}. */
    public void verifyPeer(List<X509Certificate> chain) throws CertificateException {
        check.resumeClientTrusted(chain.toArray(X509Certificate[]::new), null);
    }

    /** Verifies that the server's certificate is valid for {@code host}. */
    public SslHandler newClientHandler(ByteBufAllocator allocator, String host, int port) {
        reload();
        return contexts.client().newHandler(allocator, serverName(host), port);
    }

    /** For a gRPC channel. It keeps the client certificate that is current now. */
    public SslContext http2ClientContext() {
        reload();
        return contexts.http2Client();
    }

    /** A new context, with the client certificate that is current now and the JDK's versions and cipher suites. */
    public SSLContext jdkClientContext() {
        reload();
        return NettyContexts.jdkContext(presentedToServers(), check);
    }

    /** Makes a full handshake over a connected socket, within its read timeout. Closing the result closes it. */
    public SSLSocket handshake(Socket connected, String host) throws IOException {
        SSLSocket socket = (SSLSocket) jdkClientContext()
                .getSocketFactory()
                .createSocket(connected, serverName(host), connected.getPort(), true);
        CipherPolicy policy = CipherPolicy.of(settings);
        socket.setEnabledProtocols(policy.protocols().toArray(String[]::new));
        socket.setEnabledCipherSuites(policy.suites().toArray(String[]::new));
        socket.startHandshake();
        return socket;
    }

    /** Reloads the files that have changed. */
    public synchronized void reload() {
        boolean isChanged = identity.reload();
        isChanged |= clientIdentity.reload();
        isChanged |= authorities.reload();
        if (isChanged) {
            contexts = newContexts();
        }
        reloadRevocations();
    }

    /** Reloads only the revocation lists, which also concern open connections. */
    public synchronized void reloadRevocations() {
        if (revocations.reload()) {
            revocationListeners.forEach(Runnable::run);
        }
    }

    public boolean isRevoked(List<X509Certificate> chain) {
        return check.isRevoked(chain);
    }

    /** Calls back whenever new revocation lists are in use, for as long as this context lives. */
    public void onRevocation(Runnable listener) {
        revocationListeners.add(listener);
    }

    /** The certificates with which clients have connected to this end. */
    public ClientCertificates clients() {
        return clients;
    }

    /** This end's certificates that are in use now, each once. */
    public List<CertificateExpiry> expiries() {
        return Stream.of(
                        expiries("server", settings.certFile(), chain(identity)),
                        expiries("client", settings.clientCertFile(), chain(clientIdentity)),
                        expiries(
                                "ca",
                                settings.trustedCaFile(),
                                authorities.value().certificates()))
                .flatMap(Function.identity())
                .distinct()
                .toList();
    }

    private static Stream<CertificateExpiry> expiries(String use, Path file, List<X509Certificate> certificates) {
        return certificates.stream()
                .map(each -> new CertificateExpiry(
                        use,
                        file.toString(),
                        each.getSubjectX500Principal().getName(),
                        each.getSerialNumber().toString(16),
                        each.getNotAfter().toInstant()));
    }

    private NettyContexts newContexts() {
        List<X509Certificate> known = new ArrayList<>(authorities.value().certificates());
        known.addAll(chain(identity));
        known.addAll(chain(clientIdentity));
        return new NettyContexts(settings, provider, check, identity.value(), presentedToServers(), known);
    }

    private Identity presentedToServers() {
        return settings.clientCertFile() == null ? identity.value() : clientIdentity.value();
    }

    private String serverName(String host) {
        return settings.serverName().isEmpty() ? host : settings.serverName();
    }

    private WatchedFiles<Identity> watchIdentity(Path certFile, Path keyFile, ReloadListener listener) {
        return new WatchedFiles<>(
                present(certFile, keyFile), () -> certFile == null ? null : loadIdentity(certFile, keyFile), listener);
    }

    private Identity loadIdentity(Path certFile, Path keyFile) {
        Identity loaded = new Identity(certFile, keyFile);
        requireValidReplacement(certFile, loaded.chain().subList(0, 1));
        return loaded;
    }

    private TrustedAuthorities loadAuthorities(Path file, boolean isMember) {
        TrustedAuthorities loaded = isMember ? TrustedAuthorities.ofMember(file) : new TrustedAuthorities(file);
        requireValidReplacement(file, loaded.certificates());
        return loaded;
    }

    /** As in etcd, expired files do not prevent a start. But they do not replace the ones in use. */
    private void requireValidReplacement(Path file, List<X509Certificate> anyOf) {
        if (contexts != null
                && anyOf.stream().map(Certificates::validityProblem).allMatch(Objects::nonNull)) {
            throw new TlsException(file + ": " + Certificates.validityProblem(anyOf.get(0)));
        }
    }

    private static List<X509Certificate> chain(WatchedFiles<Identity> watched) {
        return watched.value() == null ? List.of() : watched.value().chain();
    }

    private static List<Path> present(Path... files) {
        return Stream.of(files).filter(Objects::nonNull).toList();
    }
}
