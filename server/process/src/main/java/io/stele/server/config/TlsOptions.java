package io.stele.server.config;

import io.stele.settings.ConfigException;
import io.stele.transport.tls.TlsSettings;
import io.stele.transport.tls.TlsVersion;
import java.nio.file.Path;
import picocli.CommandLine.Option;

/** etcd's TLS flags, for clients and for peers. An empty value is the same as none. */
final class TlsOptions {
    private static final int VALIDITY_YEARS_MAX = 1000;

    @Flag(topic = HelpTopic.CLIENT_TLS, scope = FlagClass.HOST)
    @Option(
            names = "--cert-file",
            paramLabel = "FILE",
            defaultValue = "",
            description = "PEM certificate chain of the https:// client and metrics listeners. All TLS files are"
                    + " reloaded when they change.")
    private String certFile;

    @Flag(topic = HelpTopic.CLIENT_TLS, scope = FlagClass.HOST)
    @Option(
            names = "--key-file",
            paramLabel = "FILE",
            defaultValue = "",
            description = "PEM private key of --cert-file.")
    private String keyFile;

    @Flag(topic = HelpTopic.CLIENT_TLS, scope = FlagClass.CLUSTER)
    @Option(
            names = "--trusted-ca-file",
            paramLabel = "FILE",
            defaultValue = "",
            description = "PEM bundle of CAs. Clients must present a certificate signed by one of them.")
    private String trustedCaFile;

    @Flag(topic = HelpTopic.CLIENT_TLS, scope = FlagClass.CLUSTER)
    @Option(
            names = "--client-cert-auth",
            arity = "0..1",
            defaultValue = "false",
            fallbackValue = "true",
            paramLabel = "BOOL",
            description = "Require a client certificate, and use its common name as the user of requests without a"
                    + " token.")
    private boolean clientCertAuth;

    @Flag(topic = HelpTopic.CLIENT_TLS, scope = FlagClass.CLUSTER)
    @Option(
            names = "--client-crl-file",
            paramLabel = "FILE",
            defaultValue = "",
            description = "Revocation list for client certificates, in PEM or DER format.")
    private String clientCrlFile;

    @Flag(topic = HelpTopic.CLIENT_TLS, scope = FlagClass.CLUSTER)
    @Option(
            names = "--client-cert-allowed-cn",
            paramLabel = "NAMES",
            defaultValue = "",
            description = "Accept only client certificates with one of these common names.")
    private String clientCertAllowedCn;

    @Flag(topic = HelpTopic.CLIENT_TLS, scope = FlagClass.CLUSTER)
    @Option(
            names = "--client-cert-allowed-hostname",
            paramLabel = "HOSTS",
            defaultValue = "",
            description = "Accept only client certificates that are valid for one of these hosts.")
    private String clientCertAllowedHostname;

    @Flag(topic = HelpTopic.CLIENT_TLS, scope = FlagClass.HOST)
    @Option(
            names = "--auto-tls",
            arity = "0..1",
            defaultValue = "false",
            fallbackValue = "true",
            paramLabel = "BOOL",
            description = "Generate a self-signed certificate for the client listeners if --cert-file is not set.")
    private boolean autoTls;

    @Flag(topic = HelpTopic.CLIENT_TLS, scope = FlagClass.HOST)
    @Option(
            names = "--client-cert-file",
            paramLabel = "FILE",
            defaultValue = "",
            description = "The certificate that etcd uses to connect to itself. Stele checks the file, but makes no"
                    + " such connection.")
    private String clientCertFile;

    @Flag(topic = HelpTopic.CLIENT_TLS, scope = FlagClass.HOST)
    @Option(
            names = "--client-key-file",
            paramLabel = "FILE",
            defaultValue = "",
            description = "PEM private key of --client-cert-file.")
    private String clientKeyFile;

    @Flag(topic = HelpTopic.PEER_TLS, scope = FlagClass.HOST)
    @Option(
            names = "--peer-cert-file",
            paramLabel = "FILE",
            defaultValue = "",
            description = "PEM certificate chain that this member presents to other members.")
    private String peerCertFile;

    @Flag(topic = HelpTopic.PEER_TLS, scope = FlagClass.HOST)
    @Option(
            names = "--peer-key-file",
            paramLabel = "FILE",
            defaultValue = "",
            description = "PEM private key of --peer-cert-file.")
    private String peerKeyFile;

    @Flag(topic = HelpTopic.PEER_TLS, scope = FlagClass.CLUSTER)
    @Option(
            names = "--peer-trusted-ca-file",
            paramLabel = "FILE",
            defaultValue = "",
            description = "PEM bundle of CAs. Members must present a certificate signed by one of them.")
    private String peerTrustedCaFile;

    @Flag(topic = HelpTopic.PEER_TLS, scope = FlagClass.CLUSTER)
    @Option(
            names = "--peer-client-cert-auth",
            arity = "0..1",
            defaultValue = "false",
            fallbackValue = "true",
            paramLabel = "BOOL",
            description = "Require a certificate from connecting members. Implied by --peer-trusted-ca-file.")
    private boolean peerClientCertAuth;

    @Flag(topic = HelpTopic.PEER_TLS, scope = FlagClass.CLUSTER)
    @Option(
            names = "--peer-crl-file",
            paramLabel = "FILE",
            defaultValue = "",
            description = "Revocation list for peer certificates, in PEM or DER format.")
    private String peerCrlFile;

    @Flag(topic = HelpTopic.PEER_TLS, scope = FlagClass.CLUSTER)
    @Option(
            names = "--peer-cert-allowed-cn",
            paramLabel = "NAMES",
            defaultValue = "",
            description = "Accept only peer certificates with one of these common names.")
    private String peerCertAllowedCn;

    @Flag(topic = HelpTopic.PEER_TLS, scope = FlagClass.CLUSTER)
    @Option(
            names = "--peer-cert-allowed-hostname",
            paramLabel = "HOSTS",
            defaultValue = "",
            description = "Accept only peer certificates that are valid for one of these hosts.")
    private String peerCertAllowedHostname;

    @Flag(topic = HelpTopic.PEER_TLS, scope = FlagClass.CLUSTER)
    @Option(
            names = "--peer-skip-client-san-verification",
            arity = "0..1",
            defaultValue = "false",
            fallbackValue = "true",
            paramLabel = "BOOL",
            description = "Accept a member that connects from an address that its certificate does not list, as"
                    + " behind NAT.")
    private boolean peerSkipClientSanVerification;

    @Flag(topic = HelpTopic.PEER_TLS, scope = FlagClass.HOST)
    @Option(
            names = "--peer-auto-tls",
            arity = "0..1",
            defaultValue = "false",
            fallbackValue = "true",
            paramLabel = "BOOL",
            description = "Generate a self-signed peer certificate if --peer-cert-file is not set. Traffic is"
                    + " encrypted, but members are not authenticated.")
    private boolean peerAutoTls;

    @Flag(topic = HelpTopic.PEER_TLS, scope = FlagClass.HOST)
    @Option(
            names = "--peer-client-cert-file",
            paramLabel = "FILE",
            defaultValue = "",
            description = "Certificate for outgoing peer connections (default: --peer-cert-file).")
    private String peerClientCertFile;

    @Flag(topic = HelpTopic.PEER_TLS, scope = FlagClass.HOST)
    @Option(
            names = "--peer-client-key-file",
            paramLabel = "FILE",
            defaultValue = "",
            description = "PEM private key of --peer-client-cert-file.")
    private String peerClientKeyFile;

    @Flag(topic = HelpTopic.TLS, scope = FlagClass.CLUSTER)
    @Option(
            names = "--tls-min-version",
            paramLabel = "VERSION",
            defaultValue = "",
            description = "Oldest TLS version, for clients and peers: TLS1.2 or TLS1.3 (default: TLS1.2).")
    private String tlsMinVersion;

    @Flag(topic = HelpTopic.TLS, scope = FlagClass.CLUSTER)
    @Option(
            names = "--tls-max-version",
            paramLabel = "VERSION",
            defaultValue = "",
            description = "Newest TLS version, for clients and peers (default: TLS1.3).")
    private String tlsMaxVersion;

    @Flag(topic = HelpTopic.TLS, scope = FlagClass.CLUSTER)
    @Option(
            names = "--cipher-suites",
            paramLabel = "NAMES",
            defaultValue = "",
            description = "TLS 1.2 cipher suites by IANA name (default: ECDHE with AES-GCM or ChaCha20-Poly1305).")
    private String cipherSuites;

    @Flag(topic = HelpTopic.TLS, scope = FlagClass.HOST)
    @Option(
            names = "--self-signed-cert-validity",
            paramLabel = "YEARS",
            defaultValue = "1",
            description = "Validity of generated certificates, which are renewed before they expire (default:"
                    + " ${DEFAULT-VALUE}).")
    private int selfSignedCertValidity;

    TlsSettings client() {
        requirePair("--", certFile, keyFile);
        requirePair("--client-", clientCertFile, clientKeyFile);
        TlsSettings settings = shared().certificate(path(certFile), path(keyFile))
                .clientCertificate(path(clientCertFile), path(clientKeyFile))
                .trustedCaFile(path(trustedCaFile))
                .clientCertAuth(clientCertAuth)
                .crlFile(path(clientCrlFile))
                .allowedCommonNames(FrontEndOptions.names(clientCertAllowedCn))
                .allowedHostnames(FrontEndOptions.names(clientCertAllowedHostname))
                .autoTls(autoTls)
                .build();
        checkAllowedNames(settings, "--client-cert-allowed-", "--trusted-ca-file");
        return settings;
    }

    TlsSettings peer() {
        requirePair("--peer-", peerCertFile, peerKeyFile);
        requirePair("--peer-client-", peerClientCertFile, peerClientKeyFile);
        TlsSettings settings = shared().certificate(path(peerCertFile), path(peerKeyFile))
                .clientCertificate(path(peerClientCertFile), path(peerClientKeyFile))
                .trustedCaFile(path(peerTrustedCaFile))
                .clientCertAuth(peerClientCertAuth)
                .crlFile(path(peerCrlFile))
                .allowedCommonNames(FrontEndOptions.names(peerCertAllowedCn))
                .allowedHostnames(FrontEndOptions.names(peerCertAllowedHostname))
                .skipClientSanVerification(peerSkipClientSanVerification)
                .autoTls(peerAutoTls)
                .build();
        checkAllowedNames(settings, "--peer-cert-allowed-", "--peer-trusted-ca-file");
        return settings;
    }

    private TlsSettings.Builder shared() {
        TlsVersion min = version("--tls-min-version", tlsMinVersion, TlsVersion.TLS_1_2);
        TlsVersion max = version("--tls-max-version", tlsMaxVersion, TlsVersion.TLS_1_3);
        if (min.compareTo(max) > 0) {
            throw new ConfigException(
                    "--tls-min-version " + tlsMinVersion + " is greater than --tls-max-version " + tlsMaxVersion);
        }
        if ((autoTls || peerAutoTls) && (selfSignedCertValidity < 0 || selfSignedCertValidity > VALIDITY_YEARS_MAX)) {
            throw new ConfigException("--self-signed-cert-validity must be between 1 and " + VALIDITY_YEARS_MAX
                    + " years, got " + selfSignedCertValidity);
        }
        return TlsSettings.builder()
                .versionMin(min)
                .versionMax(max)
                .cipherSuites(FrontEndOptions.names(cipherSuites))
                .selfSignedValidityYears(Math.max(1, selfSignedCertValidity));
    }

    private static TlsVersion version(String flag, String text, TlsVersion unset) {
        return switch (text) {
            case "" -> unset;
            case "TLS1.2" -> TlsVersion.TLS_1_2;
            case "TLS1.3" -> TlsVersion.TLS_1_3;
            default -> throw new ConfigException(flag + " must be TLS1.2 or TLS1.3, got '" + text + "'");
        };
    }

    private static void requirePair(String prefix, String certificate, String key) {
        if (certificate.isEmpty() != key.isEmpty()) {
            throw new ConfigException(prefix + "cert-file and " + prefix + "key-file must be set together");
        }
    }

    private static void checkAllowedNames(TlsSettings settings, String prefix, String caFlag) {
        boolean byName = !settings.allowedCommonNames().isEmpty();
        boolean byHost = !settings.allowedHostnames().isEmpty();
        if (byName && byHost) {
            throw new ConfigException(prefix + "cn and " + prefix + "hostname are mutually exclusive");
        }
        if ((byName || byHost) && !settings.requiresClientCertificate()) {
            throw new ConfigException(prefix + (byName ? "cn" : "hostname") + " needs " + caFlag);
        }
    }

    private static Path path(String text) {
        return text.isEmpty() ? null : Path.of(text);
    }
}
