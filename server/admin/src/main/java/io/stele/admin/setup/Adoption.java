package io.stele.admin.setup;

import io.stele.admin.host.ClusterCa;
import io.stele.admin.host.Host;
import io.stele.admin.host.HostDirectory;
import io.stele.admin.host.HostSettings;
import io.stele.settings.ConfigException;
import io.stele.settings.InitialMember;
import io.stele.settings.ListenUrl;
import io.stele.transport.tls.Pem;
import io.stele.transport.tls.TlsSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Converts a member that was installed by hand into a managed host. Its data, its identity and its users stay. With the
 * key of its CA, the host also issues its certificates from then on; without it, those stay the operator's.
 */
public final class Adoption {
    private final Host present;

    private final List<InitialMember> members;
    private final ClusterCa.Authority authority;

    /** Changes only the settings. {@code caKey} may be null. */
    public Adoption(Host present, HostDirectory directory, Path caKey, HostSettings settings) throws IOException {
        this.present = present;
        members = present.members();
        Path key = caKey == null && directory.hasCa() ? directory.caKey() : caKey;
        authority = key == null ? null : authority(key);
        ListenUrl own = members.get(0).peerUrls().get(0);
        settings.putIfAbsent(HostSettings.PEER_URLS, own);
        if (HostSettings.isWildcard(present.clientUrl().host())) {
            settings.putIfAbsent(
                    "advertise-client-urls",
                    new ListenUrl(
                            own.host(),
                            present.clientUrl().port(),
                            present.clientUrl().scheme()));
        }
        settings.useDirectory(directory);
        if (authority != null) {
            settings.useCertificates(directory);
        }
    }

    /** Fills the host directory. The member uses it once the settings are written. */
    void install(Host planned) throws IOException {
        HostDirectory directory = planned.directory();
        if (!present.isSetUp()) {
            directory.beginSetUp(HostDirectory.SET_UP_BY_ADOPTION);
        }
        if (authority != null) {
            Convergence.keepOwnNames(
                    planned,
                    List.of(
                            present.config().clientTls().certFile(),
                            present.config().peerTls().certFile()));
            ClusterCa.install(directory, authority);
        }
        directory.saveMembers(members);
    }

    /** One certificate will serve clients and peers, so both must accept it. */
    private ClusterCa.Authority authority(Path key) {
        TlsSettings client = present.config().clientTls();
        TlsSettings peer = present.config().peerTls();
        if (!present.clientUrl().isTls()
                || !present.peerUrl().isTls()
                || !client.clientCertAuth()
                || Stream.of(client, peer).anyMatch(tls -> tls.trustedCaFile() == null || tls.certFile() == null)
                || !Set.copyOf(Pem.certificates(client.trustedCaFile()))
                        .equals(Set.copyOf(Pem.certificates(peer.trustedCaFile())))) {
            throw new ConfigException("--ca-key needs mutual TLS for clients and peers, with the same trusted CAs;"
                    + " leave it out to keep your certificates");
        }
        requireAllowed(peer, "peer-cert-allowed-cn", ClusterCa.MEMBER_NAME);
        requireAllowed(client, "client-cert-allowed-cn", ClusterCa.ROOT);
        if (!client.allowedHostnames().isEmpty()) {
            throw new ConfigException("--ca-key: client-cert-allowed-hostname would refuse the certificate of root");
        }
        return ClusterCa.Authority.read(peer.trustedCaFile(), key);
    }

    private static void requireAllowed(TlsSettings tls, String flag, String name) {
        if (!tls.allowedCommonNames().isEmpty() && !tls.allowedCommonNames().contains(name)) {
            throw new ConfigException(
                    "--ca-key: first add " + name + " to " + flag + " on all members, and restart them");
        }
    }
}
