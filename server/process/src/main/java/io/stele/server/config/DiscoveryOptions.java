package io.stele.server.config;

import io.stele.protocol.GoDuration;
import io.stele.settings.ConfigException;
import io.stele.settings.InitialMember;
import io.stele.settings.ListenUrl;
import io.stele.transport.discovery.DiscoveryStoreProvider;
import io.stele.transport.tls.TlsContext;
import io.stele.transport.tls.TlsSettings;
import java.nio.file.Path;
import java.util.List;
import java.util.ServiceLoader;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** The flags of etcd's v3 discovery, by which the members of a new cluster find each other. */
final class DiscoveryOptions {
    private static final long POLL_INTERVAL_MS = 500;

    @Flag(topic = HelpTopic.DISCOVERY, scope = FlagClass.HOST)
    @Option(
            names = "--discovery-endpoints",
            paramLabel = "URLS",
            defaultValue = "",
            description = "Comma-separated client addresses of an etcd or Stele cluster in which the initial members"
                    + " find each other.")
    private String endpoints;

    @Flag(topic = HelpTopic.DISCOVERY, scope = FlagClass.HOST)
    @Option(
            names = "--discovery-token",
            paramLabel = "TOKEN",
            defaultValue = "",
            description = "Name under which the initial members register at --discovery-endpoints. It replaces"
                    + " --initial-cluster-token.")
    private String token;

    @Flag(topic = HelpTopic.DISCOVERY, scope = FlagClass.HOST)
    @Option(
            names = "--discovery-dial-timeout",
            paramLabel = "DURATION",
            defaultValue = "2s",
            description = "Time for connecting to the discovery service (default: ${DEFAULT-VALUE}).")
    private String dialTimeout;

    @Flag(topic = HelpTopic.DISCOVERY, scope = FlagClass.HOST)
    @Option(
            names = "--discovery-request-timeout",
            paramLabel = "DURATION",
            defaultValue = "5s",
            description = "Further time for a request to the discovery service, before the next endpoint is tried"
                    + " (default: ${DEFAULT-VALUE}).")
    private String requestTimeout;

    @Flag(topic = HelpTopic.DISCOVERY, scope = FlagClass.HOST)
    @Option(
            names = "--discovery-cacert",
            paramLabel = "FILE",
            defaultValue = "",
            description = "CA bundle that verifies the discovery service.")
    private String caFile;

    @Flag(topic = HelpTopic.DISCOVERY, scope = FlagClass.HOST)
    @Option(
            names = "--discovery-cert",
            paramLabel = "FILE",
            defaultValue = "",
            description = "Client certificate for the discovery service.")
    private String certFile;

    @Flag(topic = HelpTopic.DISCOVERY, scope = FlagClass.HOST)
    @Option(
            names = "--discovery-key",
            paramLabel = "FILE",
            defaultValue = "",
            description = "Private key of --discovery-cert.")
    private String keyFile;

    @Flag(topic = HelpTopic.DISCOVERY, scope = FlagClass.HOST)
    @Option(
            names = "--discovery-insecure-transport",
            arity = "0..1",
            fallbackValue = "true",
            defaultValue = "true",
            description = "Set to false to use TLS for discovery endpoints without a scheme, even without a"
                    + " certificate flag (default: ${DEFAULT-VALUE}).")
    private boolean allowsPlaintext;

    @Flag(topic = HelpTopic.DISCOVERY, scope = FlagClass.HOST)
    @Option(
            names = "--discovery-insecure-skip-tls-verify",
            arity = "0..1",
            fallbackValue = "true",
            defaultValue = "false",
            description = "Accept any certificate of the discovery service. For tests only.")
    private boolean skipsVerification;

    @Flag(topic = HelpTopic.DISCOVERY, scope = FlagClass.HOST)
    @Option(
            names = "--discovery-user",
            paramLabel = "NAME[:PASSWORD]",
            defaultValue = "",
            description = "User at the discovery service.")
    private String user;

    @Flag(topic = HelpTopic.DISCOVERY, scope = FlagClass.HOST)
    @Option(
            names = "--discovery-password",
            paramLabel = "PASSWORD",
            defaultValue = "",
            description = "Password of --discovery-user.")
    private String password;

    /** The token, or null if discovery is not used. */
    String token() {
        if (token.isEmpty() != endpoints.isEmpty()) {
            throw new ConfigException("both --discovery-token and --discovery-endpoints must be set");
        }
        return token.isEmpty() ? null : token;
    }

    /** Registers the member, and waits without a limit until all have. */
    List<InitialMember> discover(InitialMember self) {
        if (self.name().matches("(?s).*[,=].*")
                || !self.name().equals(self.name().trim())) {
            throw new ConfigException("--name must have no comma, equals sign or outer space for discovery");
        }
        TlsSettings tls = tls();
        List<String> urls = urls(!allowsPlaintext || !tls.equals(TlsSettings.NONE));
        String credentials = credentials();
        long timeoutNs = positiveNs("--discovery-dial-timeout", dialTimeout)
                + positiveNs("--discovery-request-timeout", requestTimeout);
        DiscoveryStoreProvider provider = ServiceLoader.load(DiscoveryStoreProvider.class)
                .findFirst()
                .orElseThrow(() -> new ConfigException("--discovery-endpoints needs stele-gateway on the class path"));
        try (TokenDiscovery discovery = new TokenDiscovery(
                token,
                self,
                urls,
                url -> provider.open(url, credentials, url.startsWith("https:") ? tls : TlsSettings.NONE, timeoutNs))) {
            List<InitialMember> members;
            while ((members = discovery.poll()) == null) {
                Thread.sleep(POLL_INTERVAL_MS);
            }
            return members;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for discovery", e);
        }
    }

    private List<String> urls(boolean prefersTls) {
        return Stream.of(endpoints.split(",", -1))
                .map(String::trim)
                .map(text -> text.contains("://") ? text : (prefersTls ? "https://" : "http://") + text)
                .map(text -> ListenUrl.parse("--discovery-endpoints", text).toString())
                .toList();
    }

    private TlsSettings tls() {
        if (certFile.isEmpty() != keyFile.isEmpty()) {
            throw new ConfigException("--discovery-cert and --discovery-key must be given together");
        }
        TlsSettings settings = TlsSettings.builder()
                .trustedCaFile(path(caFile))
                .certificate(path(certFile), path(keyFile))
                .insecureSkipVerify(skipsVerification)
                .build();
        TlsContext.forClient(settings); // reports an unusable file now, and not as a failure to connect
        return settings;
    }

    private static Path path(String text) {
        return text.isEmpty() ? null : Path.of(text);
    }

    private String credentials() {
        if (user.isEmpty() && password.isEmpty()) {
            return null;
        }
        if (user.isEmpty() || user.startsWith(":") || user.contains(":") != password.isEmpty()) {
            throw new ConfigException(
                    "--discovery-user must be name:password, or a name together with --discovery-password");
        }
        return password.isEmpty() ? user : user + ":" + password;
    }

    private static long positiveNs(String flag, String text) {
        long ns = GoDuration.parseNsOrZero(text);
        if (ns <= 0) {
            throw new ConfigException(flag + " must be a positive duration, such as 5s, got '" + text + "'");
        }
        return Math.min(ns, Long.MAX_VALUE / 4);
    }
}
