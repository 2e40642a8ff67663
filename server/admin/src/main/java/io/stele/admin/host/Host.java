package io.stele.admin.host;

import io.stele.admin.files.FileLocks;
import io.stele.machine.record.MemberRecord;
import io.stele.settings.InitialMember;
import io.stele.settings.ListenUrl;
import io.stele.settings.ServerConfig;
import io.stele.storage.wal.Superblock;
import java.io.IOException;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A host, as its configuration describes it.
 *
 * @param directory null for an installation by hand
 * @param certificateValidity of the certificates in the host directory
 * @param flags the value of each server flag that has one, by its name without dashes
 */
public record Host(
        ServerConfig config, HostDirectory directory, Duration certificateValidity, Map<String, String> flags) {
    /** Names appear in YAML, in lists and in commands to paste, so they need no quoting. */
    public static final String NAME_PATTERN = "[A-Za-z0-9][A-Za-z0-9._-]{0,252}";

    private static final int JOIN_PORT_OFFSET = 2;

    /** The join port that belongs to a peer port. */
    public static ListenUrl joinUrl(ListenUrl peerUrl) {
        return peerUrl.withPort(peerUrl.port() + JOIN_PORT_OFFSET);
    }

    public static ListenUrl peerUrlOf(ListenUrl joinUrl) {
        return joinUrl.withPort(joinUrl.port() - JOIN_PORT_OFFSET);
    }

    /** The items of a comma-separated value. */
    public static List<String> items(String value) {
        return Stream.of(value.split(",", -1))
                .map(String::strip)
                .filter(item -> !item.isEmpty())
                .toList();
    }

    /** Empty if the flag has no value. */
    public String flag(String name) {
        return flags.getOrDefault(name, "");
    }

    public boolean isSetUp() {
        return directory != null && directory.isSetUp();
    }

    /** Whether this host issues its certificates. Otherwise the operator does, or it {@link #isKeyless}. */
    public boolean hasCa() {
        return directory != null && directory.hasCa();
    }

    /** Whether this host has joined as a plain replica, so that the other members issue its certificate. */
    public boolean isKeyless() {
        return directory != null && Files.exists(directory.keyless());
    }

    /** By its member's own list, which knows of a promotion, or else by the host's last join. */
    public boolean wasReplica() throws IOException {
        MemberRecord own = isSetUp() ? MemberLists.self(this, MemberLists.own(this)) : null;
        return own != null
                ? own.isReplica()
                : JoinRole.parse(records().read("role")).isReplica();
    }

    /**
     * The directory for the requests of commands and the record of the member's timeline. In a manual installation,
     * that is the data directory.
     */
    public HostDirectory records() {
        return directory == null ? new HostDirectory(config.dataDirectory()) : directory;
    }

    /** Whether the settings name the certificate that the host issues, even if its files are lost. */
    public boolean usesHostCa() {
        return directory != null
                && directory.member().certFile().equals(config.peerTls().certFile());
    }

    /** Whether a process on this host has the data directory open. That process itself must not call this. */
    public boolean isRunning() throws IOException {
        try {
            return FileLocks.isHeld(config.dataDirectory().resolve("lock"));
        } catch (OverlappingFileLockException e) {
            return true; // the member runs in this JVM
        }
    }

    public ListenUrl peerUrl() {
        return config.cluster().advertisePeerUrls().get(0);
    }

    /** As the member list should have them. */
    List<String> peerUrls() {
        return config.cluster().advertisePeerUrls().stream()
                .filter(each -> !HostSettings.isWildcard(each.host()))
                .map(ListenUrl::toString)
                .toList();
    }

    public ListenUrl listenPeerUrl() {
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
        return Stream.of(config.dataDirectory(), config.walDirectory())
                .filter(Objects::nonNull)
                .toList();
    }

    /** The last known members, with this one first and as it is configured now. */
    public List<InitialMember> members() throws IOException {
        if (!isSetUp()) {
            return MemberLists.find(this);
        }
        Stream<InitialMember> others = directory.members().stream()
                .skip(1)
                .filter(other ->
                        !other.name().equals(config.name()) && !other.peerUrls().contains(peerUrl()));
        return Stream.concat(Stream.of(self()), others).toList();
    }

    /** The names that the settings ask for in the member's certificate. */
    public List<String> certificateNames() {
        Stream<String> advertised = Stream.concat(
                        config.advertiseClientUrls().stream(), config.cluster().advertisePeerUrls().stream())
                .filter(url -> !url.isUnix())
                .map(ListenUrl::host);
        return Stream.concat(advertised, items(flag("host-san")).stream())
                .distinct()
                .toList();
    }

    public List<ListenUrl> listenUrls() {
        return Stream.of(
                        config.listenClientUrls(),
                        config.frontEnds().listenHttpUrls(),
                        config.frontEnds().listenMetricsUrls(),
                        config.cluster().listenPeerUrls())
                .flatMap(List::stream)
                .toList();
    }

    /** The directories of the backup, the logs and the Unix sockets. */
    public List<Path> outputDirectories() {
        Stream<String> logs = items(flag("log-outputs")).stream()
                .filter(target -> !target.matches("default|std(err|out)|systemd/journal"))
                .map(target -> target.replaceFirst("^file://(localhost)?", ""));
        Stream<String> sockets = listenUrls().stream().filter(ListenUrl::isUnix).map(ListenUrl::host);
        Stream<Path> parents = Stream.of(logs, sockets, Stream.of(flag("audit-log-file")))
                .flatMap(Function.identity())
                .map(Path::of)
                .filter(file -> file.isAbsolute() && !file.startsWith("/dev") && !file.startsWith("/proc"))
                .map(Path::getParent);
        return Stream.concat(Stream.of(config.backup().directory()), parents)
                .filter(Objects::nonNull)
                .distinct()
                .toList();
    }

    /** Flags can hold secrets. */
    @Override
    public String toString() {
        return "the host of " + config.name();
    }
}
