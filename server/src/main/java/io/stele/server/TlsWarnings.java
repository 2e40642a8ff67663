package io.stele.server;

import io.stele.server.config.ListenUrl;
import io.stele.server.config.ServerConfig;
import io.stele.transport.tls.TlsSettings;
import java.util.ArrayList;
import java.util.List;

/** Finds the set-ups that start, as they do in etcd, but protect less than the operator may expect. */
final class TlsWarnings {
    private TlsWarnings() {}

    static List<String> of(ServerConfig config) {
        List<ListenUrl> clients = new ArrayList<>(config.listenClientUrls());
        clients.addAll(config.faces().listenHttpUrls());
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
        return warnings;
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
