package io.stele.admin.migrate;

import io.stele.settings.ConfigException;
import io.stele.transport.source.KeySourceProvider;
import io.stele.transport.tls.TlsSettings;
import java.nio.file.Path;
import java.util.ServiceLoader;
import picocli.CommandLine.Option;

/** The credentials with which a command reads etcd. etcdctl's flags. */
final class EtcdAccess {
    private static final String SOURCE = "etcd";

    @Option(
            names = "--user",
            description = "name:password of a user of etcd, or name with the password in ETCDCTL_PASSWORD.")
    private String user;

    @Option(names = "--cacert", description = "CA bundle that verifies etcd's certificate (default: the JVM's).")
    private Path caFile;

    @Option(names = "--cert", description = "Client certificate to present to etcd.")
    private Path certFile;

    @Option(names = "--key", description = "Private key of --cert.")
    private Path keyFile;

    @Option(names = "--insecure-skip-tls-verify", description = "Do not verify etcd's certificate, as with --auto-tls.")
    private boolean skipsVerification;

    String credentials() {
        String password = System.getenv("ETCDCTL_PASSWORD");
        return user == null || user.contains(":") || password == null ? user : user + ':' + password;
    }

    TlsSettings tls() {
        if ((certFile == null) != (keyFile == null)) {
            throw new ConfigException("--cert and --key must be given together");
        }
        return tlsWith(null, null, null);
    }

    /** The same settings, except for those that are given. */
    TlsSettings tlsWith(Path otherCaFile, Path otherCertFile, Path otherKeyFile) {
        return TlsSettings.builder()
                .trustedCaFile(otherCaFile == null ? caFile : otherCaFile)
                .certificate(
                        otherCertFile == null ? certFile : otherCertFile,
                        otherCertFile == null ? keyFile : otherKeyFile)
                .insecureSkipVerify(skipsVerification && otherCaFile == null)
                .build();
    }

    static KeySourceProvider provider() {
        for (KeySourceProvider provider : ServiceLoader.load(KeySourceProvider.class)) {
            if (provider.name().equals(SOURCE)) {
                return provider;
            }
        }
        throw new ConfigException("this build cannot read etcd: it lacks stele-gateway");
    }
}
