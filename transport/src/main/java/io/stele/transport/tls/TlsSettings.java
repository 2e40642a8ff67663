package io.stele.transport.tls;

import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/**
 * The files and options of one end of a TLS connection, with the meaning of etcd's flags. An absent file is null.
 * Create instances with {@link #builder}: later releases may add components.
 *
 * @param certFile PEM certificate chain, leaf first
 * @param keyFile its PEM private key
 * @param clientCertFile the chain presented on outgoing connections instead of {@code certFile}
 * @param clientKeyFile its private key
 * @param trustedCaFile PEM bundle that the other end is verified against, instead of the JVM's trust store; as in
 *     etcd, it makes a listener require client certificates
 * @param crlFile certificate revocation lists, PEM or DER
 * @param clientCertAuth whether a listener requires a client certificate and takes its common name as the user
 * @param allowedCommonNames if not empty, a client certificate must have one of these common names
 * @param allowedHostnames if not empty, a client certificate must be valid for one of these hosts
 * @param skipClientSanVerification whether a peer may connect from an address that its certificate does not name
 * @param insecureSkipVerify whether outgoing connections accept any server certificate
 * @param serverName the name that a server's certificate must have instead of the dialled host; empty for none
 * @param cipherSuites TLS 1.2 cipher suites by IANA name; empty for the defaults
 * @param versionMin oldest protocol version
 * @param versionMax newest protocol version
 * @param autoTls whether a server without {@code certFile} generates a self-signed certificate
 * @param selfSignedValidityYears how long such a certificate is valid
 */
public record TlsSettings(
        Path certFile,
        Path keyFile,
        Path clientCertFile,
        Path clientKeyFile,
        Path trustedCaFile,
        Path crlFile,
        boolean clientCertAuth,
        List<String> allowedCommonNames,
        List<String> allowedHostnames,
        boolean skipClientSanVerification,
        boolean insecureSkipVerify,
        String serverName,
        List<String> cipherSuites,
        TlsVersion versionMin,
        TlsVersion versionMax,
        boolean autoTls,
        int selfSignedValidityYears) {
    /** No files, and the default options. */
    public static final TlsSettings NONE = new TlsSettings(
            null,
            null,
            null,
            null,
            null,
            null,
            false,
            List.of(),
            List.of(),
            false,
            false,
            "",
            List.of(),
            TlsVersion.TLS_1_2,
            TlsVersion.TLS_1_3,
            false,
            1);

    public TlsSettings {
        allowedCommonNames = List.copyOf(allowedCommonNames);
        allowedHostnames = List.copyOf(allowedHostnames);
        cipherSuites = List.copyOf(cipherSuites);
        serverName = Objects.requireNonNullElse(serverName, "");
        requirePair(certFile, keyFile);
        requirePair(clientCertFile, clientKeyFile);
    }

    public static Builder builder() {
        return NONE.toBuilder();
    }

    public Builder toBuilder() {
        return new Builder(this);
    }

    /** Whether a server with these settings has a certificate, given or generated. */
    public boolean hasCertificate() {
        return certFile != null || autoTls;
    }

    /** Whether a listener rejects clients that present no trusted certificate. */
    public boolean requiresClientCertificate() {
        return clientCertAuth || trustedCaFile != null;
    }

    private static void requirePair(Path certificate, Path key) {
        if (certificate != null && key == null) {
            throw new TlsException("the certificate " + certificate + " was given without a key file");
        }
        if (certificate == null && key != null) {
            throw new TlsException("the key " + key + " was given without a certificate file");
        }
    }

    /** Collects the values of a {@link TlsSettings}; see there for their meaning. */
    public static final class Builder {
        private Path certFile;
        private Path keyFile;
        private Path clientCertFile;
        private Path clientKeyFile;
        private Path trustedCaFile;
        private Path crlFile;
        private boolean clientCertAuth;
        private List<String> allowedCommonNames;
        private List<String> allowedHostnames;
        private boolean skipClientSanVerification;
        private boolean insecureSkipVerify;
        private String serverName;
        private List<String> cipherSuites;
        private TlsVersion versionMin;
        private TlsVersion versionMax;
        private boolean autoTls;
        private int selfSignedValidityYears;

        private Builder(TlsSettings from) {
            certFile = from.certFile();
            keyFile = from.keyFile();
            clientCertFile = from.clientCertFile();
            clientKeyFile = from.clientKeyFile();
            trustedCaFile = from.trustedCaFile();
            crlFile = from.crlFile();
            clientCertAuth = from.clientCertAuth();
            allowedCommonNames = from.allowedCommonNames();
            allowedHostnames = from.allowedHostnames();
            skipClientSanVerification = from.skipClientSanVerification();
            insecureSkipVerify = from.insecureSkipVerify();
            serverName = from.serverName();
            cipherSuites = from.cipherSuites();
            versionMin = from.versionMin();
            versionMax = from.versionMax();
            autoTls = from.autoTls();
            selfSignedValidityYears = from.selfSignedValidityYears();
        }

        public Builder certificate(Path certificate, Path key) {
            certFile = certificate;
            keyFile = key;
            return this;
        }

        public Builder clientCertificate(Path certificate, Path key) {
            clientCertFile = certificate;
            clientKeyFile = key;
            return this;
        }

        public Builder trustedCaFile(Path value) {
            trustedCaFile = value;
            return this;
        }

        public Builder crlFile(Path value) {
            crlFile = value;
            return this;
        }

        public Builder clientCertAuth(boolean value) {
            clientCertAuth = value;
            return this;
        }

        public Builder allowedCommonNames(List<String> value) {
            allowedCommonNames = value;
            return this;
        }

        public Builder allowedHostnames(List<String> value) {
            allowedHostnames = value;
            return this;
        }

        public Builder skipClientSanVerification(boolean value) {
            skipClientSanVerification = value;
            return this;
        }

        public Builder insecureSkipVerify(boolean value) {
            insecureSkipVerify = value;
            return this;
        }

        public Builder serverName(String value) {
            serverName = value;
            return this;
        }

        public Builder cipherSuites(List<String> value) {
            cipherSuites = value;
            return this;
        }

        public Builder versionMin(TlsVersion value) {
            versionMin = value;
            return this;
        }

        public Builder versionMax(TlsVersion value) {
            versionMax = value;
            return this;
        }

        public Builder autoTls(boolean value) {
            autoTls = value;
            return this;
        }

        public Builder selfSignedValidityYears(int value) {
            selfSignedValidityYears = value;
            return this;
        }

        public TlsSettings build() {
            return new TlsSettings(
                    certFile,
                    keyFile,
                    clientCertFile,
                    clientKeyFile,
                    trustedCaFile,
                    crlFile,
                    clientCertAuth,
                    allowedCommonNames,
                    allowedHostnames,
                    skipClientSanVerification,
                    insecureSkipVerify,
                    serverName,
                    cipherSuites,
                    versionMin,
                    versionMax,
                    autoTls,
                    selfSignedValidityYears);
        }
    }
}
