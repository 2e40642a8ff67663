package io.stele.admin.setup;

import io.stele.admin.files.FileAccess;
import io.stele.admin.files.Owner;
import io.stele.admin.files.SystemUser;
import io.stele.admin.host.ClusterCa;
import io.stele.admin.host.Host;
import io.stele.protocol.TextFile;
import io.stele.transport.tls.CertificateFiles;
import io.stele.transport.tls.Pem;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Writes the files from which stelectl takes its endpoints and certificates. */
public final class Contexts {
    private Contexts() {}

    /** For root on this host. Returns whether it has changed. */
    static boolean updateForHost(Host host) throws IOException {
        return update(
                host.directory().context(),
                host.directory().owner(),
                host,
                host.directory().admin().keyFile());
    }

    static Path fileOf(SystemUser user) {
        return user.home().resolve(".config/stele/context");
    }

    /** Whether the user has a context that {@link #updateForUser} has written. */
    static boolean isFromHost(Host host, SystemUser user) throws IOException {
        return Files.exists(fileOf(user))
                && FileAccess.use(fileOf(user), Contexts::lines)
                        .contains("cert: " + host.directory().admin().certFile());
    }

    /**
     * For an administrator who cannot read the host's keys. Only the key is copied, so the member's renewals reach this
     * context too. Returns whether it has changed.
     */
    static boolean updateForUser(Host host, SystemUser user) throws IOException {
        Path key = fileOf(user).resolveSibling("host-admin.key");
        user.owner().createDirectories(key.getParent(), Owner.PRIVATE_DIRECTORY);
        boolean isChanged = user.owner()
                .update(
                        key,
                        ClusterCa.pem(Pem.privateKey(host.directory().admin().keyFile())),
                        Owner.PRIVATE);
        return update(fileOf(user), user.owner(), host, key) || isChanged;
    }

    /** Adds the missing lines. It names only the local member, as {@code snapshot save} takes one endpoint. */
    private static boolean update(Path file, Owner owner, Host host, Path key) throws IOException {
        List<String> lines = new ArrayList<>(
                FileAccess.<List<String>>use(file, path -> Files.isRegularFile(path) ? lines(path) : List.of()));
        String endpoints = "endpoints: " + host.clientUrl();
        List<String> others = otherNames(host);
        lines.replaceAll(line -> line.startsWith("endpoints:") && !isOperators(line, others) ? endpoints : line);
        for (String wanted : List.of(
                endpoints,
                "cacert: " + host.directory().caCertificate(),
                "cert: " + host.directory().admin().certFile(),
                "key: " + key)) {
            if (lines.stream().noneMatch(line -> line.startsWith(wanted.substring(0, wanted.indexOf(' '))))) {
                lines.add(wanted);
            }
        }
        return owner.update(file, String.join("\n", lines) + "\n", Owner.PRIVATE);
    }

    private static List<String> lines(Path file) throws IOException {
        try {
            return TextFile.read(file).lines().map(String::strip).toList();
        } catch (FileSystemException e) {
            throw e; // it names the file
        } catch (IOException e) {
            throw new IOException(file + ": " + e.getMessage(), e);
        }
    }

    /** Only an operator writes several endpoints, or one with another name. */
    private static boolean isOperators(String endpoints, List<String> otherNames) {
        return endpoints.contains(",")
                || otherNames.stream()
                        .anyMatch(name -> endpoints
                                .replaceAll("[\\[\\]]", "")
                                .contains((name.startsWith("*") ? name.substring(1) : "/" + name) + ":"));
    }

    /** The other members' addresses, and the certificate's further names, such as a load balancer's. */
    private static List<String> otherNames(Host host) throws IOException {
        List<String> names = new ArrayList<>(Host.items(host.flag("host-san")));
        if (Files.exists(host.directory().names())) {
            names.addAll(Host.items(String.join(",", lines(host.directory().names()))));
        }
        if (host.isSetUp()) {
            host.members().forEach(member -> names.add(member.peerUrls().get(0).host()));
        }
        names.removeAll(List.of(host.clientUrl().host(), host.peerUrl().host()));
        return names;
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
