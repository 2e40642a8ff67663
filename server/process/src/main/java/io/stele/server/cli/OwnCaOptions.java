package io.stele.server.cli;

import io.stele.server.config.ConfigException;
import io.stele.server.host.ClusterCa;
import java.nio.file.Path;
import picocli.CommandLine.Option;

/** The flags that name the operator's own CA. */
final class OwnCaOptions {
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
    Path key() {
        return key;
    }

    /** Null without the flags. */
    ClusterCa.Authority read() {
        if ((certificate == null) != (key == null)) {
            throw new ConfigException("give both --ca-cert and --ca-key");
        }
        return key == null ? null : ClusterCa.Authority.read(certificate, key);
    }
}
