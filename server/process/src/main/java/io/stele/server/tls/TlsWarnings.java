package io.stele.server.tls;

import io.stele.settings.ListenUrl;
import io.stele.settings.ServerConfig;
import io.stele.transport.tls.Pem;
import io.stele.transport.tls.TlsSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Finds the set-ups that start, as they do in etcd, but protect less than the operator may expect. */
final class TlsWarnings {
    private TlsWarnings() {}

    static List<String> of(ServerConfig config) {
        List<ListenUrl> clients = new ArrayList<>(config.listenClientUrls());
        clients.addAll(config.frontEnds().listenHttpUrls());
        List<ListenUrl> peers =
                config.cluster().isListening() ? config.cluster().listenPeerUrls() : List.of();
        List<ListenUrl> exposed = new ArrayList<>(clients);
        exposed.addAll(peers);
        exposed.removeIf(url -> url.isTls() || url.isLoopback());
        List<String> warnings = new ArrayList<>();
        if (!exposed.isEmpty()) {
            warnings.add("listening without TLS on " + exposed + ": keys, values and passwords cross the network"
                    + " unencrypted; use https:// URLs with --cert-file and --peer-cert-file");
        }
        check(config.clientTls(), clients, "--", warnings);
        check(config.peerTls(), peers, "--peer-", warnings);
        if (peers.stream().anyMatch(ListenUrl::isTls) && clientsPassAsPeers(config.clientTls(), config.peerTls())) {
            warnings.add("a client certificate would be accepted as a member's, which bypasses all permissions: the"
                    + " peer port trusts the CA of the clients; use another CA for peers, or set"
                    + " --peer-cert-allowed-cn to names that no client has");
        }
        return warnings;
    }

    private static boolean clientsPassAsPeers(TlsSettings client, TlsSettings peer) {
        boolean isRestricted =
                !peer.allowedCommonNames().isEmpty() || !peer.allowedHostnames().isEmpty();
        boolean namesClients = !Collections.disjoint(peer.allowedCommonNames(), client.allowedCommonNames())
                || !Collections.disjoint(peer.allowedHostnames(), client.allowedHostnames())
                || peer.allowedCommonNames().contains("root");
        return client.trustedCaFile() != null
                && peer.trustedCaFile() != null
                && (!isRestricted || namesClients)
                && covers(peer.trustedCaFile(), client.trustedCaFile());
    }

    /** Whether a CA of the first bundle is, or has issued, one of the second. A pipe can be read only once. */
    private static boolean covers(Path peerCas, Path clientCas) {
        if (!Files.isRegularFile(peerCas) || !Files.isRegularFile(clientCas)) {
            return peerCas.equals(clientCas);
        }
        List<X509Certificate> ofClients = Pem.certificates(clientCas);
        return Pem.certificates(peerCas).stream()
                .anyMatch(ca -> ofClients.stream()
                        .anyMatch(other -> ca.getPublicKey().equals(other.getPublicKey())
                                || (ca.getSubjectX500Principal().equals(other.getIssuerX500Principal())
                                        && !other.getIssuerX500Principal().equals(other.getSubjectX500Principal()))));
    }

    private static void check(TlsSettings tls, List<ListenUrl> urls, String prefix, List<String> warnings) {
        if (tls.requiresClientCertificate() && !urls.stream().allMatch(ListenUrl::isTls)) {
            warnings.add("certificates are not checked on "
                    + urls.stream().filter(url -> !url.isTls()).toList() + ": " + prefix + "client-cert-auth and "
                    + prefix + "trusted-ca-file apply only to TLS listeners");
        }
        if (tls.clientCertAuth() && tls.trustedCaFile() == null) {
            warnings.add(prefix + "client-cert-auth is set without " + prefix
                    + "trusted-ca-file: every CA that the system trusts is accepted");
        }
        if (tls.crlFile() != null && !tls.requiresClientCertificate()) {
            warnings.add(
                    tls.crlFile() + " does not restrict incoming connections without " + prefix + "trusted-ca-file");
        }
        if (tls.autoTls() && tls.certFile() != null) {
            warnings.add("ignoring " + prefix + "auto-tls because " + prefix + "cert-file is set");
        }
    }
}
