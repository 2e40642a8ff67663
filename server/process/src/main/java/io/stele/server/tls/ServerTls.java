package io.stele.server.tls;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.stele.protocol.PrintableText;
import io.stele.settings.ListenUrl;
import io.stele.settings.ServerConfig;
import io.stele.transport.tls.CertificateExpiry;
import io.stele.transport.tls.ReloadListener;
import io.stele.transport.tls.TlsContext;
import io.stele.transport.tls.TlsProvider;
import io.stele.transport.tls.TlsSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A member's TLS contexts, for clients and for peers, and the thread that keeps them current between handshakes: it
 * reloads changed files, renews self-signed certificates and warns before certificates expire. A member without TLS
 * loads no TLS library and starts no thread.
 */
public final class ServerTls implements ReloadListener, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ServerTls.class);
    private static final long REVOCATION_INTERVAL_SECONDS = 1;

    /** Each handshake reloads the files, so this only keeps the log and the metrics current. */
    private static final long RELOAD_INTERVAL_SECONDS = 5;

    /** Shorter than the alert's delay, so that the log names the client by then. */
    private static final long CLIENTS_INTERVAL_SECONDS = 60;

    private static final long EXPIRY_INTERVAL_SECONDS = TimeUnit.HOURS.toSeconds(12);
    /** A certificate causes warnings for so long before it expires. */
    public static final Duration EXPIRY_WARNING = Duration.ofDays(14);

    private final List<SelfSignedCertificate> generated = new ArrayList<>();
    private final List<TlsContext> contexts = new ArrayList<>();
    private final Set<CertificateExpiry> warnedClients = new HashSet<>();
    private final TlsContext client;
    private final TlsContext peer;
    private ScheduledExecutorService timer;

    private ServerTls(ServerConfig config) {
        client = config.clientTls().hasCertificate() ? openClient(config) : null;
        peer = config.peerTls().hasCertificate() ? openPeer(config) : null;
    }

    /** Call it once the data directory is open. Throws {@link TlsException} if a file cannot be used. */
    public static ServerTls open(ServerConfig config) {
        config.requireCertificates();
        TlsWarnings.of(config).forEach(LOG::warn);
        ServerTls tls = new ServerTls(config);
        if (!tls.contexts.isEmpty()) {
            tls.warnOfExpiry();
            tls.timer = Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("stele-tls-reload", true));
            tls.repeat(REVOCATION_INTERVAL_SECONDS, () -> tls.contexts.forEach(TlsContext::reloadRevocations));
            tls.repeat(RELOAD_INTERVAL_SECONDS, () -> tls.contexts.forEach(TlsContext::reload));
            tls.repeat(EXPIRY_INTERVAL_SECONDS, () -> tls.generated.forEach(SelfSignedCertificate::renewIfNeeded));
            tls.repeat(EXPIRY_INTERVAL_SECONDS, tls::warnOfExpiry);
            tls.repeat(EXPIRY_INTERVAL_SECONDS, tls.warnedClients::clear);
            tls.repeat(CLIENTS_INTERVAL_SECONDS, tls::warnOfClients);
        }
        return tls;
    }

    /** Null without a TLS listener for clients or metrics. */
    public TlsContext client() {
        return client;
    }

    /** Null without a peer certificate. */
    public TlsContext peer() {
        return peer;
    }

    /** For the metrics. Anyone may read those, so of the clients' certificates they get only the first expiry. */
    public List<CertificateExpiry> expiries() {
        List<CertificateExpiry> all = ownExpiries();
        clientExpiries().stream()
                .findFirst()
                .ifPresent(first -> all.add(new CertificateExpiry(first.use(), "", "", "", first.notAfter())));
        return all;
    }

    private List<CertificateExpiry> clientExpiries() {
        return client == null ? List.of() : client.clients().inUse(Instant.now());
    }

    private List<CertificateExpiry> ownExpiries() {
        List<CertificateExpiry> all = new ArrayList<>(client == null ? List.of() : client.expiries());
        if (peer != null) {
            for (CertificateExpiry each : peer.expiries()) {
                all.add(new CertificateExpiry(
                        "peer-" + each.use(), each.file(), each.subject(), each.serial(), each.notAfter()));
            }
        }
        return all;
    }

    @Override
    public void onReloaded(List<Path> files) {
        LOG.info("reloaded the TLS files {}", files);
    }

    @Override
    public void onRejected(List<Path> files, String cause) {
        LOG.warn("cannot reload a TLS file, so its previous content stays in use: {}", PrintableText.of(cause));
    }

    @Override
    public void close() {
        if (timer != null) {
            timer.shutdown();
        }
    }

    private TlsContext openClient(ServerConfig config) {
        List<ListenUrl> urls = new ArrayList<>(config.listenClientUrls());
        urls.addAll(config.frontEnds().listenHttpUrls());
        urls.addAll(config.frontEnds().listenMetricsUrls());
        if (urls.stream().noneMatch(ListenUrl::isTls)) {
            LOG.warn("ignoring --cert-file and --auto-tls because no client or metrics URL starts with https://");
            return null;
        }
        urls.addAll(config.advertiseClientUrls());
        TlsSettings settings = config.clientTls();
        return load(
                "client",
                TlsProvider.NATIVE,
                settings.certFile() == null
                        ? selfSigned(config, "client", urls, settings).build()
                        : settings);
    }

    /** Peer TLS carries no log entries, so it uses the provider that takes every kind of certificate. */
    private TlsContext openPeer(ServerConfig config) {
        TlsSettings settings = config.peerTls();
        if (settings.certFile() != null) {
            return load("peer", TlsProvider.JDK, settings);
        }
        if (settings.requiresClientCertificate()) {
            LOG.warn("members are not authenticated: --peer-auto-tls overrides --peer-client-cert-auth and"
                    + " --peer-trusted-ca-file; set --peer-cert-file to enforce them");
        }
        return load(
                "peer",
                TlsProvider.JDK,
                selfSigned(config, "peer", config.cluster().advertisePeerUrls(), settings)
                        .trustedCaFile(null)
                        .clientCertAuth(false)
                        .insecureSkipVerify(true)
                        .build());
    }

    private TlsSettings.Builder selfSigned(
            ServerConfig config, String use, List<ListenUrl> urls, TlsSettings settings) {
        SelfSignedCertificate certificate =
                new SelfSignedCertificate(config.dataDirectory(), use, urls, settings.selfSignedValidityYears());
        certificate.renewIfNeeded();
        generated.add(certificate);
        return settings.toBuilder()
                .certificate(certificate.files().certFile(), certificate.files().keyFile());
    }

    private TlsContext load(String use, TlsProvider provider, TlsSettings settings) {
        TlsContext context = TlsContext.forServer(settings, provider, this);
        contexts.add(context);
        LOG.info(
                "{} TLS: certificate {}, valid until {}; mutual TLS {}; provider {}",
                use,
                settings.certFile(),
                context.expiries().get(0).notAfter(),
                settings.requiresClientCertificate() ? "required" : "off",
                context.provider() == TlsProvider.NATIVE ? "BoringSSL" : "JDK");
        return context;
    }

    private void warnOfExpiry() {
        Instant now = Instant.now();
        for (CertificateExpiry each : ownExpiries()) {
            if (each.notAfter().isBefore(now.plus(EXPIRY_WARNING))) {
                LOG.warn(
                        "certificate \"{}\" in {} {} at {}; replace the file, which needs no restart",
                        PrintableText.of(each.subject()),
                        each.file(),
                        each.notAfter().isBefore(now) ? "expired" : "expires",
                        each.notAfter());
            }
        }
    }

    private void warnOfClients() {
        Instant now = Instant.now();
        for (CertificateExpiry each : clientExpiries()) {
            if (each.notAfter().isBefore(now.plus(EXPIRY_WARNING)) && warnedClients.add(each)) {
                LOG.warn(
                        "a client's certificate \"{}\" with serial {} {} at {}; give that client a new one",
                        PrintableText.of(each.subject()),
                        each.serial(),
                        each.notAfter().isBefore(now) ? "expired" : "expires",
                        each.notAfter());
            }
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the task logs its own failures
    private void repeat(long seconds, Runnable task) {
        Runnable logged = () -> {
            try {
                task.run();
            } catch (RuntimeException e) {
                LOG.error("cannot update the TLS certificates; retrying in {} s", seconds, e);
            }
        };
        timer.scheduleWithFixedDelay(logged, seconds, seconds, TimeUnit.SECONDS);
    }
}
