package io.stele.admin.ca;

import io.stele.admin.files.FileAccess;
import io.stele.admin.host.ClusterCa;
import io.stele.admin.host.HostDirectory;
import io.stele.settings.ConfigException;
import io.stele.transport.tls.Pem;
import java.nio.file.Path;
import java.util.Collections;
import picocli.CommandLine.Option;

/** The flags that name the operator's own CA. */
public final class OwnCaOptions {
    @Option(
            names = "--ca-cert",
            paramLabel = "FILE",
            description = "The certificate of your own CA, in place of a new one.")
    private Path certificate;

    @Option(
            names = "--ca-key",
            paramLabel = "FILE",
            description = "The key of your own CA. Every member's host gets a copy.")
    private Path key;

    /** Null without the flag. */
    public Path key() {
        return key;
    }

    /** Whether the flags name another key than the host's, or a certificate that the host does not have. */
    public boolean differsFrom(HostDirectory directory) {
        return key != null
                && (!FileAccess.read(key, Pem::privateKey).equals(Pem.privateKey(directory.caKey()))
                        || (certificate != null
                                && Collections.disjoint(
                                        FileAccess.read(certificate, Pem::certificates),
                                        Pem.certificates(directory.caCertificate()))));
    }

    /** Without the file's unrelated CAs. Null without the flags. */
    public ClusterCa.Authority readChain() {
        return isGiven() ? ClusterCa.Authority.readChain(certificate, key) : null;
    }

    /** Null without the flags. */
    public ClusterCa.Authority read() {
        return isGiven() ? ClusterCa.Authority.read(certificate, key) : null;
    }

    private boolean isGiven() {
        if ((certificate == null) != (key == null)) {
            throw new ConfigException("give both --ca-cert and --ca-key");
        }
        return key != null;
    }
}
