package io.stele.server.host;

import io.stele.server.config.InitialMember;
import io.stele.server.config.ListenUrl;
import io.stele.server.config.ServerConfig;
import io.stele.storage.wal.Superblock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * A host, as its configuration describes it.
 *
 * @param certificateValidity of the certificates in the host directory
 */
public record Host(ServerConfig config, HostDirectory directory, Duration certificateValidity) {
    /** Names appear in YAML, in lists and in commands to paste, so they need no quoting. */
    public static final String NAME_PATTERN = "[A-Za-z0-9][A-Za-z0-9._-]{0,252}";

    private static final int JOIN_PORT_OFFSET = 2;

    /** The join port that belongs to a peer port. */
    static ListenUrl joinUrl(ListenUrl peerUrl) {
        return peerUrl.withPort(peerUrl.port() + JOIN_PORT_OFFSET);
    }

    public ListenUrl peerUrl() {
        return config.cluster().advertisePeerUrls().get(0);
    }

    ListenUrl listenPeerUrl() {
        return config.cluster().listenPeerUrls().get(0);
    }

    /** An advertised URL of this member itself, with TLS if there is one. */
    public ListenUrl clientUrl() {
        List<ListenUrl> urls = config.advertiseClientUrls();
        return urls.stream()
                .filter(url -> url.scheme() == ListenUrl.Scheme.HTTPS)
                .findFirst()
                .orElse(urls.get(0));
    }

    public InitialMember self() {
        return new InitialMember(config.name(), List.of(peerUrl()));
    }

    public boolean hasData() {
        return Files.exists(config.dataDirectory().resolve(Superblock.NAME));
    }

    /** The data directory, and the WAL directory if there is one. */
    public List<Path> dataDirectories() {
        return Stream.of(config.dataDirectory(), config.optional().walDirectory())
                .filter(Objects::nonNull)
                .toList();
    }

    /** The last known members, with this one first and as it is configured now. */
    public List<InitialMember> members() throws IOException {
        Stream<InitialMember> others = directory.members().stream()
                .skip(1)
                .filter(other ->
                        !other.name().equals(config.name()) && !other.peerUrls().contains(peerUrl()));
        return Stream.concat(Stream.of(self()), others).toList();
    }

    /** Renews those of this host's certificates that need it, and returns their files. */
    public List<Path> renewCertificates(List<String> moreNames) throws IOException {
        List<String> names = new ArrayList<>(moreNames);
        Stream.concat(config.advertiseClientUrls().stream(), config.cluster().advertisePeerUrls().stream())
                .filter(url -> !url.isUnix())
                .forEach(url -> names.add(url.host()));
        return ClusterCa.load(directory).renew(names, Instant.now(), certificateValidity);
    }
}
