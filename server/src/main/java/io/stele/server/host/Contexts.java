package io.stele.server.host;

import io.stele.transport.tls.CertificateFiles;
import io.stele.transport.tls.Pem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Writes the files from which stelectl takes its endpoints and certificates. */
public final class Contexts {
    private Contexts() {}

    /** For root on this host. It names only the local member, as {@code snapshot save} takes one endpoint. */
    public static void writeForHost(Host host) throws IOException {
        write(
                host.directory().context(),
                host.directory().owner(),
                host.clientUrl().toString(),
                host.directory().caCertificate(),
                host.directory().admin());
    }

    /**
     * For an administrator who cannot read the host's keys. Only the key is copied, so the member's renewals reach this
     * context too. Returns its file, or null if the user has a context of another cluster.
     */
    public static Path writeForUser(Host host, SystemUser user) throws IOException {
        Path directory = user.home().resolve(".config/stele");
        Path file = directory.resolve("context");
        CertificateFiles admin = host.directory().admin();
        if (Files.exists(file) && !Files.readAllLines(file).contains("cert: " + admin.certFile())) {
            return null;
        }
        Path key = directory.resolve("host-admin.key");
        user.owner().createDirectories(directory, Owner.PRIVATE_DIRECTORY);
        user.owner()
                .write(
                        key,
                        Pem.text("PRIVATE KEY", Pem.privateKey(admin.keyFile()).getEncoded()),
                        Owner.PRIVATE);
        write(
                file,
                user.owner(),
                host.clientUrl().toString(),
                host.directory().caCertificate(),
                new CertificateFiles(admin.certFile(), key));
        return file;
    }

    /** Relative paths start at the context's own directory. */
    public static void write(Path file, Owner owner, String endpoints, Path ca, CertificateFiles client)
            throws IOException {
        owner.write(
                file,
                "endpoints: " + endpoints + "\ncacert: " + ca + "\ncert: " + client.certFile() + "\nkey: "
                        + client.keyFile() + "\n",
                Owner.PRIVATE);
    }
}
