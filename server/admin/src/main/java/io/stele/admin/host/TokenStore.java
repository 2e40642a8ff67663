package io.stele.admin.host;

import io.stele.admin.files.Owner;
import io.stele.settings.ListenUrl;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The join tokens that this host has issued, each in a file that is named by its hash. They are not in the key space,
 * where clients would see them and a restore would bring used ones back.
 */
public final class TokenStore {

    /** For so long, a refusal can say that a token has expired. */
    private static final Duration KEPT_AFTER_EXPIRY = Duration.ofDays(30);

    /**
     * The record of a token.
     *
     * @param replacedId the member that the new host replaces, or 0
     * @param role the most that the new host may become
     * @param hostHash of the ID of the host that has claimed the token; empty until then, as are the next two
     * @param memberId the member that the token has added, or 0
     */
    public record Entry(
            String id,
            Instant expiry,
            long replacedId,
            JoinRole role,
            String hostHash,
            String name,
            String peerUrl,
            long memberId) {
        boolean isClaimed() {
            return !hostHash.isEmpty();
        }

        public Entry claimedBy(String hostId, String memberName, String url) {
            return new Entry(id, expiry, replacedId, role, JoinToken.idOf(hostId), memberName, url, memberId);
        }

        public Entry admitted(long addedId) {
            return new Entry(id, expiry, replacedId, role, hostHash, name, peerUrl, addedId);
        }
    }

    private final HostDirectory directory;

    public TokenStore(HostDirectory directory) {
        this.directory = directory;
    }

    public JoinToken issue(ListenUrl peerUrl, Instant now, Duration ttl, long replacedId, JoinRole role)
            throws IOException {
        for (Entry entry : all()) {
            if (entry.expiry().plus(KEPT_AFTER_EXPIRY).isBefore(now)) {
                Owner.delete(directory.tokens().resolve(entry.id()));
            }
        }
        JoinToken token = JoinToken.random(
                Host.joinUrl(peerUrl), ClusterCa.load(directory).pin());
        directory.owner().createDirectories(directory.tokens(), Owner.PRIVATE_DIRECTORY);
        save(new Entry(token.id(), now.plus(ttl), replacedId, role, "", "", "", 0));
        return token;
    }

    public void revokeAll() throws IOException {
        for (Path file : files()) {
            Owner.delete(file);
        }
    }

    /** The record of a token that this host ID may use now. */
    public Entry check(String secret, String hostId, Instant now) throws IOException {
        Path file = directory.tokens().resolve(JoinToken.idOf(secret));
        if (!Files.exists(file)) {
            throw refusal("is unknown: it was revoked, or the cluster was recovered or restored since");
        }
        Entry entry = read(file);
        if (entry.isClaimed() && !entry.hostHash().equals(JoinToken.idOf(hostId))) {
            throw used(entry);
        }
        if (!now.isBefore(entry.expiry())) {
            throw refusal("expired at " + entry.expiry().truncatedTo(ChronoUnit.SECONDS));
        }
        return entry;
    }

    public static JoinRefusedException used(Entry entry) {
        return refusal(
                "was already used, by " + entry.name() + (entry.peerUrl().isEmpty() ? "" : " at " + entry.peerUrl()));
    }

    public void save(Entry entry) throws IOException {
        Fields fields = new Fields()
                .with("expiry", entry.expiry().toEpochMilli())
                .with("replaces", entry.replacedId())
                .with("role", entry.role())
                .with("host", entry.hostHash())
                .with("name", entry.name())
                .with("peer-url", entry.peerUrl())
                .with("member", entry.memberId());
        directory.owner().write(directory.tokens().resolve(entry.id()), fields.encode(), Owner.PRIVATE);
    }

    public List<Entry> all() throws IOException {
        List<Entry> entries = new ArrayList<>();
        for (Path file : files()) {
            entries.add(read(file));
        }
        return entries;
    }

    private List<Path> files() throws IOException {
        // Otherwise root would write and delete wherever a link of the service points.
        if (Files.isSymbolicLink(directory.tokens())) {
            throw new IOException(directory.tokens() + " must not be a link; remove it");
        }
        if (!Files.isDirectory(directory.tokens())) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory.tokens())) {
            return files.filter(file -> file.getFileName().toString().matches("[0-9a-f]{64}"))
                    .toList();
        }
    }

    private static Entry read(Path file) throws IOException {
        Fields fields = Fields.parse(Files.readString(file));
        return new Entry(
                file.getFileName().toString(),
                Instant.ofEpochMilli(fields.number("expiry")),
                fields.number("replaces"),
                JoinRole.parse(fields.text("role")),
                fields.text("host"),
                fields.text("name"),
                fields.text("peer-url"),
                fields.number("member"));
    }

    private static JoinRefusedException refusal(String reason) {
        return new JoinRefusedException(
                "the join token " + reason + "; get a new one with 'stele token' on any voter", true);
    }
}
