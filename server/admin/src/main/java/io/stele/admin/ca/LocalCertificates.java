package io.stele.admin.ca;

import io.stele.transport.tls.CertificateAuthority;
import io.stele.transport.tls.CertificateFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The CA and the certificates of {@code stele local --secure}: one for each member, and one for the user root. */
public final class LocalCertificates {
    private final Path directory;
    private final Path caFile;
    private final CertificateFiles root;
    private final List<String> members;

    /** Reuses the files of an earlier start. */
    public LocalCertificates(Path directory, List<String> members) {
        this.directory = directory;
        this.members = List.copyOf(members);
        caFile = directory.resolve("ca.pem");
        root = CertificateFiles.named(directory, "root");
        if (!Files.exists(root.certFile())) { // written last
            CertificateAuthority ca = CertificateAuthority.create(directory, "ca");
            members.forEach(name -> ca.issue(CertificateFiles.named(directory, name), name, "127.0.0.1", "localhost"));
            ca.issue(root, "root");
        }
    }

    /** Mutual TLS for clients and for peers. One CA signs both, so peers are told from clients by name. */
    public List<String> serverFlags(String member) {
        CertificateFiles files = CertificateFiles.named(directory, member);
        Stream<String> mutual = Stream.of("--", "--peer-")
                .flatMap(prefix -> Stream.of(
                        prefix + "cert-file=" + files.certFile(),
                        prefix + "key-file=" + files.keyFile(),
                        prefix + "trusted-ca-file=" + caFile,
                        prefix + "client-cert-auth=true"));
        return Stream.concat(mutual, Stream.of("--peer-cert-allowed-cn=" + String.join(",", members)))
                .toList();
    }

    /** For stelectl and etcdctl. */
    public List<String> clientFlags() {
        return List.of("--cacert=" + caFile, "--cert=" + root.certFile(), "--key=" + root.keyFile());
    }
}
